package regiontest

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// Execute appends a command that must succeed, and returns the ID of its event.
func Execute(t testing.TB, s shard.Shard, cmd *logpb.Command) event.ID {
	t.Helper()
	result, err := s.Execute(t.Context(), cmd)
	require.NoError(t, err)
	return result.ID
}

// Leaderless is a shard without a leader. Its queries and commands fail.
type Leaderless struct {
	shard.Client

	Waits bool // queries first wait until the caller gives up
}

// AppendSync implements shard.Client.
func (Leaderless) AppendSync(context.Context, *logpb.Command) (state.Result, error) {
	return state.Result{}, shard.ErrUnavailable
}

// Query implements shard.Client.
func (s Leaderless) Query(ctx context.Context, _ shard.Query) error {
	if s.Waits {
		<-ctx.Done()
	}
	return shard.ErrUnavailable
}
