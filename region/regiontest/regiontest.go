package regiontest

import (
	"context"
	"log/slog"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// Open returns the shards of a new commit log of the region aa, with a single voter. sharedVersion is as in
// commitlog.Config, and may be nil. The log is closed when the test ends.
func Open(t testing.TB, count int, sharedVersion func() uint32) shard.Set {
	t.Helper()
	log, err := commitlog.Open(t.Context(), commitlog.Config{
		Region:        "aa",
		Dir:           t.TempDir(),
		Shards:        count,
		SegmentBytes:  256 << 10,
		SharedVersion: sharedVersion,
		Logger:        slog.New(slog.DiscardHandler),
	})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, log.Close()) })
	require.NoError(t, log.WaitLeadership(t.Context()))
	var shards shard.Set
	for _, s := range log.Shards() {
		shards = append(shards, shard.Local(s))
	}
	return shards
}

// Execute appends a command that must succeed, and returns the ID of its event.
func Execute(t testing.TB, s shard.Shard, cmd *logpb.Command) event.ID {
	t.Helper()
	result, err := s.Execute(t.Context(), cmd)
	require.NoError(t, err)
	return result.ID
}

// Leaderless is a shard without a leader. Its queries fail.
type Leaderless struct {
	shard.Client

	Waits bool // queries first wait until the caller gives up
}

// Query implements shard.Client.
func (s Leaderless) Query(ctx context.Context, _ shard.Query) error {
	if s.Waits {
		<-ctx.Done()
	}
	return shard.ErrUnavailable
}
