package hub

import (
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

func TestNewMemberGetsNoEventThatTheAnnouncedHeadCovers(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		h, conv := newTestHub(), event.NewRoom()
		connect := func(name string) (*user, *recorder) {
			u, client := &user{name: name, conversations: make(map[event.Conv]*localConversation)}, &recorder{}
			u.sessions = []*Subscriber{newTestSubscriber(t, h, name, client, false)}
			h.users[name] = u
			return u, client
		}
		apply := func(origin string, seq uint64, info *state.ConversationInfo) {
			e := &event.Event{Conv: conv, Origin: origin, Seq: seq, Kind: event.KindMessage}
			h.Apply(0, commitlog.Batch{Rows: []*state.Row{{Change: &state.EventAdded{Event: e, Info: info}}}})
			synctest.Wait()
		}
		alice, toAlice := connect("alice")
		h.addLocalMemberLocked(0, alice, conv, event.ConvRoom, event.Cursor(nil).With("old.1", 2))
		_, toBob := connect("bob")

		// A snapshot has raised the head to 3, and that event arrives only after Bob's join.
		head := event.Cursor(nil).With("old.1", 3)
		apply("new.1", 1, &state.ConversationInfo{Kind: event.ConvRoom, Head: head, Joined: []string{"bob"}})
		apply("old.1", 3, nil)
		apply("old.1", 4, nil)

		_, frames, _ := toAlice.counts()
		require.Equal(t, 3, frames, "all three events")
		_, frames, _ = toBob.counts()
		require.Equal(t, 3, frames, "the announcement, his join and the last event")
	})
}
