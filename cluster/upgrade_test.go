package cluster

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/state"
)

func TestShardsAreFinalizedTogether(t *testing.T) {
	const day = 24 * time.Hour
	for name, c := range map[string]struct {
		change func(hour int, shards []shardVersion) // before each check
		want   time.Duration                         // when this node finalizes the first shard
	}{
		"after the configured time": {func(int, []shardVersion) {}, day},
		"also if another node has led meanwhile": {func(hour int, shards []shardVersion) {
			if hour == 20 {
				shards[0].upgrade = nil
			}
		}, day},
		"at once when another node has finalized a shard": {func(hour int, shards []shardVersion) {
			if hour >= 3 {
				shards[1].InUse = state.Version
			}
		}, 3 * time.Hour},
		"later if a voter has gone back": {func(hour int, shards []shardVersion) {
			if hour == 9 {
				shards[0].Possible, shards[1].Possible = state.MinVersion, state.MinVersion
			}
		}, day + 10*time.Hour},
	} {
		clocktest.Bubble(t, func(t *testing.T) {
			f, start := &finalizer{after: day, log: slog.New(slog.DiscardHandler)}, time.Now()
			var after time.Duration
			upgrade := func(context.Context) error { after = time.Since(start); return nil }
			for hour := 0; after == 0 && hour < 100; hour++ {
				pending := commitlog.Format{InUse: state.MinVersion, Possible: state.Version}
				shards := []shardVersion{{pending, upgrade, 0}, {pending, nil, 1}}
				c.change(hour, shards)
				require.NoError(t, f.check(t.Context(), shards))
				retry.Sleep(t.Context(), time.Hour) // virtual time
			}
			require.Equal(t, c.want, after, name)
		})
	}
}

func TestOlderBinaryCannotBecomeAVoterAfterFinalizing(t *testing.T) {
	t.Parallel()
	r := startNodes(t, "a")
	_, err := r.all["a"].FinalizeUpgrade(r.ctx)
	require.NoError(t, err)

	r.start("b")
	require.NoError(t, r.found["b"].UpdateSelf(func(n *gossip.Node) { n.MaxEntryVersion = state.Version - 1 }))
	require.NoError(t, retry.Until(r.ctx, func() (bool, error) {
		n, _ := r.found["a"].Find("b")
		return n.MaxEntryVersion == state.Version-1, nil
	}))

	_, err = r.all["a"].AddVoter(r.ctx, "b")
	require.ErrorContains(t, err, "node b runs an older version (test): upgrade it first")
	r.vote("a", "a")
}
