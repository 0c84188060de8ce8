package scenarios

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/event"
)

// addAndWait adds a user to a room, and waits until their region has the join.
func (w *world) addAndWait(t *testing.T, by *worldtest.User, room event.Conv, added *worldtest.User) {
	t.Helper()
	require.NoError(t, by.Add(t.Context(), room, added.Name))
	w.WaitUntil("the room has arrived", func(ctx context.Context) error {
		_, err := added.Info(ctx, room)
		return err
	})
}

func TestFirstMemberFromARegionGetsTheLastMessage(t *testing.T) {
	run(t, withPartialReplicas(twoRegions), func(t *testing.T, w *world) {
		ann, eva := w.Region("aa").SignIn("ann"), w.Region("bb").SignIn("eva")
		room := ann.CreateRoom("ticket")
		listed := func() *event.Event {
			list, err := eva.List(t.Context(), wire.List{Limit: wire.MaxPage})
			require.NoError(t, err)
			require.Len(t, list.Conversations, 1)
			return list.Conversations[0].LastMessage
		}

		first, second := ann.Say(room, "first"), ann.Say(room, "second")
		w.aa.postMany(room, 1, event.Event{Kind: event.KindEdit, Ref: first, Text: "edited"})
		w.aa.postMany(room, 5, event.Event{Kind: event.KindMessage, Ref: first, InThread: true, Text: "reply"})
		w.addAndWait(t, ann, room, eva)
		require.NotNil(t, listed())
		require.Equal(t, "second", listed().Text)

		deletion := w.aa.postMany(room, 1, event.Event{Kind: event.KindDelete, Ref: second})
		w.Eventually("the deletion has arrived", func() bool {
			e, err := w.bb.ShardOf(room).Event(t.Context(), room, deletion)
			return err == nil && e != nil
		})
		info, err := eva.Info(t.Context(), room)
		require.NoError(t, err)
		require.Equal(t, "edited", info.LastMessage.Text)

		w.Cut("aa", "bb")
		require.NotNil(t, listed(), "it is cached")

		time.Sleep(time.Minute) // virtual time
		require.Nil(t, listed(), "the list works without it")
		start := time.Now()
		require.Nil(t, listed())
		require.Less(t, time.Since(start), time.Second, "the failure is cached") // virtual time
	})
}

func TestLastMessageArrivesOverASlowLink(t *testing.T) {
	cfg := twoRegions
	cfg.Delay = 600 * time.Millisecond // a round trip takes longer than a request waits
	run(t, withPartialReplicas(cfg), func(t *testing.T, w *world) {
		ann, eva := w.Region("aa").SignIn("ann"), w.Region("bb").SignIn("eva")
		room := ann.CreateRoom("ticket")
		ann.Say(room, "help")
		w.addAndWait(t, ann, room, eva)

		w.Eventually("a later request has it", func() bool {
			info, err := eva.Info(t.Context(), room)
			return err == nil && info.LastMessage != nil
		})
	})
}
