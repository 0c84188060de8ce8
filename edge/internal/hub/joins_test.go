package hub

import (
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/internal/sendqueue"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// joiner is the session and the client of a user who joins a room.
type joiner struct {
	*Subscriber

	room event.Conv

	mu     sync.Mutex
	frames []string
}

func newJoiner(t *testing.T) *joiner {
	h, j := newTestHub(), &joiner{room: event.NewRoom()}
	j.Subscriber = newTestSubscriber(t, h, "bob", j, false)
	j.local = &user{name: j.User, conversations: make(map[event.Conv]*localConversation)}
	j.local.sessions = []*Subscriber{j.Subscriber}
	h.users[j.User] = j.local
	return j
}

func (j *joiner) Write(batch []*sendqueue.Message) error {
	j.mu.Lock()
	defer j.mu.Unlock()
	for _, m := range batch {
		switch f := m.Frame.(type) {
		case *wire.Conversation:
			j.frames = append(j.frames, fmt.Sprint("conversation re ", f.Re))
		case *wire.Error:
			j.frames = append(j.frames, fmt.Sprint(f.Code, " re ", f.Re))
		}
	}
	return nil
}

func (*joiner) CloseWith(int, string) {}

// take returns the frames that the client has received since the last call.
func (j *joiner) take() []string {
	synctest.Wait()
	j.mu.Lock()
	defer j.mu.Unlock()
	frames := j.frames
	j.frames = nil
	return frames
}

// receiveReplica gives the region a replica of the room, in which the user is a member.
func (j *joiner) receiveReplica() {
	head := event.Cursor(nil).With("far.1", 2)
	info := &state.ConversationInfo{Kind: event.ConvRoom, Head: head, Joined: []string{j.User}}
	change := &state.MembersChanged{Snapshot: &logpb.ConversationSnapshot{Conv: j.room[:]}, Info: info}
	j.hub.Apply(0, commitlog.Batch{Rows: []*state.Row{{Change: change}}})
}

// receiveJoin applies the event by which the user joins the room.
func (j *joiner) receiveJoin(data string) {
	e := &event.Event{Conv: j.room, Origin: "near.1", Seq: 1, Kind: event.KindJoin, Data: []byte(data)}
	info := &state.ConversationInfo{Kind: event.ConvRoom, Joined: []string{j.User}}
	j.hub.Apply(0, commitlog.Batch{Rows: []*state.Row{{Change: &state.EventAdded{Event: e, Info: info}}}})
}

func TestEachJoinGetsOneResponse(t *testing.T) {
	for name, test := range map[string]func(*testing.T, *joiner){
		"its own event answers a join at once": func(t *testing.T, j *joiner) {
			pending := j.BeginJoin(j.room, 1, event.SelfJoin)
			j.receiveJoin(event.SelfJoin)
			require.Equal(t, []string{"conversation re 1"}, j.take())
			require.False(t, pending.Finish(false), "although its result is lost")
		},
		"an add doesn't answer a running join": func(t *testing.T, j *joiner) {
			pending := j.BeginJoin(j.room, 1, event.SelfJoin)
			j.receiveJoin("")
			require.Equal(t, []string{"conversation re 0"}, j.take())
			require.True(t, pending.Finish(true))
		},
		"a snapshot doesn't answer a running join": func(t *testing.T, j *joiner) {
			pending := j.BeginJoin(j.room, 1, event.SelfJoin)
			j.receiveReplica()
			require.Equal(t, []string{"conversation re 0"}, j.take())
			require.True(t, pending.Finish(true))
		},
		"the caller reports a failure": func(t *testing.T, j *joiner) {
			require.True(t, j.BeginJoin(j.room, 1, event.SelfJoin).Finish(false))
		},
		"a waiting announcement times out only if a removal discards it": func(t *testing.T, j *joiner) {
			j.welcomed = false // announcements wait, as they do if the queue is full
			pending := j.BeginJoin(j.room, 1, event.SelfJoin)
			j.receiveJoin(event.SelfJoin)
			require.False(t, pending.Finish(true))
			time.Sleep(announcementTimeout) // virtual time
			require.Empty(t, j.take())

			j.hub.mu.Lock()
			j.endConversationLocked(j.hub.conversations[j.room])
			j.hub.mu.Unlock()
			time.Sleep(announcementTimeout) // virtual time
			require.Equal(t, []string{"unavailable re 1"}, j.take())
		},
		"a late announcement answers all joins": func(t *testing.T, j *joiner) {
			require.False(t, j.BeginJoin(j.room, 1, event.SelfJoin).Finish(true))
			require.False(t, j.BeginJoin(j.room, 2, event.SelfJoin).Finish(true))
			j.receiveReplica()
			require.Equal(t, []string{"conversation re 1", "conversation re 2"}, j.take())
		},
		"the caller answers a member": func(t *testing.T, j *joiner) {
			j.receiveReplica()
			require.True(t, j.BeginJoin(j.room, 1, event.SelfJoin).Finish(true))
			require.Equal(t, []string{"conversation re 0"}, j.take())
		},
		"a create succeeds although its result is lost": func(t *testing.T, j *joiner) {
			pending := j.BeginCreate(j.room, 1)
			j.receiveReplica()
			require.Equal(t, []string{"conversation re 1"}, j.take())
			require.False(t, pending.Finish(false))
		},
		"a join without an announcement times out": func(t *testing.T, j *joiner) {
			require.False(t, j.BeginJoin(j.room, 1, event.SelfJoin).Finish(true))
			time.Sleep(announcementTimeout) // virtual time
			require.Equal(t, []string{"unavailable re 1"}, j.take())
			j.receiveReplica()
			require.Equal(t, []string{"conversation re 0"}, j.take())
		},
	} {
		t.Run(name, func(t *testing.T) {
			clocktest.Bubble(t, func(t *testing.T) {
				j := newJoiner(t)
				test(t, j)
				time.Sleep(announcementTimeout) // virtual time
				require.Empty(t, j.take())
				require.Empty(t, j.joins)
			})
		})
	}
}
