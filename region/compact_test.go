package region

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/job"
)

// The leader has indexed all earlier data long before the upgrade is finalized.
func TestLeaderSweepsAfterTheUpgradeIsFinalized(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		var version atomic.Uint32
		version.Store(3)
		r, logger := New("aa", regiontest.Open(t, 1, version.Load), nil), slog.New(slog.DiscardHandler)
		sh, room := r.shards[0], event.NewRoom()
		members := []*logpb.Member{{User: "ann", Home: "aa"}, {User: "bob", Home: "aa"}, {User: "bob:bot", Home: "aa"}}
		for _, cmd := range []*logpb.Command{
			{CreateConversation: &logpb.ConversationChange{
				Conv: room[:], By: "ann", Kind: event.ConvRoom, Members: members,
			}},
			{RemoveMembers: &logpb.ConversationChange{Conv: room[:], By: "ann", Members: members[1:2]}},
		} {
			_, err := sh.Execute(t.Context(), cmd)
			require.NoError(t, err)
		}

		ctx, cancel := context.WithCancel(t.Context())
		var compacting sync.WaitGroup
		defer compacting.Wait()
		defer cancel()
		leads := func(context.Context, int) (<-chan struct{}, error) { return ctx.Done(), nil }
		jobs := &job.Runner{Leadership: leads, Logger: logger}
		compacting.Go(func() { r.Compactor.Run(ctx, jobs, func(int) uint64 { return 0 }) })
		hasBotAfterATick := func() bool {
			time.Sleep(compactInterval + time.Second) // virtual time
			view, err := sh.View(ctx, room, "bob:bot")
			require.NoError(t, err)
			return view != nil
		}
		require.True(t, hasBotAfterATick())
		version.Store(4)
		require.False(t, hasBotAfterATick())
	})
}
