package cluster

import (
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/event"
)

// A recovered log replaces every one that was bootstrapped before, also one that does not continue the same log: the region
// may have been started with empty logs before a backup was found.
func TestRecoveredLogReplacesAllEarlierOnes(t *testing.T) {
	t.Parallel()
	day := func(n int) time.Time { return time.Date(2026, 1, n, 0, 0, 0, 0, time.UTC) }
	log := func(first, latest int) commitlog.LogID {
		return commitlog.LogID{FirstOrigin: event.NewOrigin("us-east", day(first)), BootstrappedAt: day(latest).UnixMilli()}
	}
	node := func(id commitlog.LogID) gossip.Node {
		return gossip.Node{FirstOrigin: id.FirstOrigin, BootstrappedAt: id.BootstrappedAt}
	}
	first, recovered, restarted := log(1, 1), log(1, 5), log(3, 3)
	for _, x := range []struct {
		name      string
		own       commitlog.LogID
		other     gossip.Node
		isInvalid bool
	}{
		{"the former log", first, node(recovered), true},
		{"an empty log from before the recovery", restarted, node(recovered), true},
		{"the recovered log", recovered, node(restarted), false},
		{"a log beside an empty one", first, node(restarted), false},
		{"an empty log beside the former one", restarted, node(first), false},
		{"an empty log from after the recovery", log(7, 7), node(recovered), false},
		{"the same log", recovered, node(recovered), false},
		{"beside a node without a log", first, gossip.Node{}, false},
		{"no log yet", commitlog.LogID{}, node(recovered), false},
	} {
		require.Equal(t, x.isInvalid, latestRecovery(x.own.BootstrappedAt, []gossip.Node{x.other}) != 0, x.name)
	}
}

// recoverApart recovers the region from a stopped voter's data, on a machine whose clock is ahead by some time.
func (r *nodes) recoverApart(name string, ahead time.Duration) {
	r.t.Helper()
	require.NoError(r.t, commitlog.Recover(r.ctx, commitlog.Config{
		Region: "us-east", Node: name, Dir: r.data(name), Shards: 3, SegmentBytes: 1 << 20,
		Now: func() time.Time { return time.Now().Add(ahead) }, Logger: slog.New(slog.DiscardHandler),
	}, nil, nil))
}

// awaitSelf waits until a node describes itself in some way.
func (r *nodes) awaitSelf(name, want string, is func(gossip.Node) bool) {
	r.t.Helper()
	for self, _ := r.found[name].Find(name); !is(self); self, _ = r.found[name].Find(name) {
		require.True(r.t, retry.Sleep(r.ctx, retryDelay), "want that %s %s: %+v", name, want, self)
	}
}

func hasOutlived(n gossip.Node) bool { return n.Outlived != 0 }

// The old log has events that the recovered one lacks, but all of them are from before the recovery.
func TestVotersAndEdgesGiveWayIfTheyHaveNotServedSinceTheRecovery(t *testing.T) {
	t.Parallel()
	r := startNodes(t, "a", "b", "c")
	r.start("edge")
	r.stop("c")
	r.say("edge", 1)
	for _, name := range []string{"edge", "a", "b"} {
		r.stop(name)
	}
	r.recoverApart("c", 0)
	r.start("c")
	r.start("a", "b", "edge")
	recovered := r.all["c"].logID().BootstrappedAt
	for _, name := range []string{"a", "b", "edge"} {
		r.awaitSelf(name, "follows the recovered log", func(n gossip.Node) bool { return n.Follows == recovered })
	}
	require.Len(t, commitlog.MovedAside(r.data("a")), 1)
	require.Len(t, commitlog.MovedAside(r.data("b")), 1)
}

// By the clocks, the old log has done nothing since the recovery.
func TestServingLogOutlivesARecoveryWhateverTheClocksSay(t *testing.T) {
	t.Parallel()
	r := startNodes(t, "a", "b", "c")
	r.stop("c")
	r.say("a", 1)
	r.recoverApart("c", time.Hour)
	r.start("c")
	r.awaitSelf("a", "has outlived the recovery", hasOutlived)
	r.awaitSelf("b", "has outlived the recovery", hasOutlived)
	r.start("edge")
	r.holds("edge")

	for _, name := range []string{"edge", "a", "b"} {
		r.stop(name)
	}
	r.change = func(_ string, cfg *commitlog.Config) {
		cfg.Now = func() time.Time { return time.Now().Add(2 * time.Hour) } // the recovery is no longer in the future
	}
	r.start("a", "b")
	r.holds("b")
}

// The voters have recorded nothing but their entries, as after a crash, or an upgrade from an older binary.
func TestEntriesShowThatALogHasOutlivedARecovery(t *testing.T) {
	t.Parallel()
	r := startNodes(t, "a", "b", "c")
	r.stop("c")
	r.recoverApart("c", 0)
	r.say("a", 1)
	for _, name := range []string{"a", "b"} {
		r.stop(name)
		require.NoError(t, os.RemoveAll(filepath.Join(r.data(name), sideFile)))
	}
	r.start("c")
	r.start("a", "b")
	r.holds("a")
	require.Len(t, r.found["a"].Rivals(), 1)
}

func TestVoterThatWasDownSinceTheRecoveryStaysWithItsLog(t *testing.T) {
	t.Parallel()
	r := startNodes(t, "a", "b", "c", "d", "e")
	r.stop("d")
	r.stop("e")
	r.recoverApart("e", 0)
	r.start("e")
	r.awaitSelf("a", "has outlived the recovery", hasOutlived)
	r.start("d")
	require.Equal(t, r.all["a"].logID(), r.all["d"].logID())
	require.Empty(t, commitlog.MovedAside(r.data("d")))
}
