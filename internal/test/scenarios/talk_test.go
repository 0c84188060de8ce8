package scenarios

import (
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"slices"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
)

// room is a conversation, with what the regions have acknowledged in it.
type room struct {
	id      event.Conv
	members []string // who talks in it
	said    []string // by talk
	head    event.Cursor
}

// upTo returns the cursor that ends with an event.
func upTo(id event.ID) event.Cursor { return event.Cursor{{Origin: id.Origin, Seq: id.Seq}} }

// createRoom has the first of some users create a room with the others.
func (w *world) createRoom(users ...string) *room {
	w.t.Helper()
	for _, user := range users {
		w.homeOf(user).user(user)
	}
	s := w.homeOf(users[0])
	created, err := s.user(users[0]).Create(w.ctx, wire.Create{Kind: event.ConvRoom, Name: "tea", Members: users[1:]})
	require.NoError(w.t, err)
	return &room{id: created.ID, members: users, head: s.view(created.ID).Head}
}

// open is createRoom, and waits until all members have the room.
func (w *world) open(users ...string) *room {
	w.t.Helper()
	r := w.createRoom(users...)
	w.waitForMessages(r)
	return r
}

// add has a member add a user to a room, and waits until that user's home has it.
func (w *world) add(r *room, by, user string) {
	w.t.Helper()
	w.homeOf(user).user(user)
	w.homeOf(by).change(r, by, (*client.Client).Add, user)
	r.members = append(r.members, user)
	w.homeOf(user).waitFor(r)
}

// change has a member add or remove a user.
func (s *site) change(
	r *room, by string, request func(*client.Client, context.Context, event.Conv, ...string) error, user string,
) {
	s.t.Helper()
	require.NoError(s.t, request(s.user(by).Client, s.w.ctx, r.id, user))
	r.head = r.head.Max(s.view(r.id).Head)
}

// remove has a member remove a user from a room, or leave it.
func (s *site) remove(r *room, by, user string) {
	s.t.Helper()
	s.change(r, by, (*client.Client).Remove, user)
}

// send sends an event from a user's client at this region. Its key follows from its kind and text, so a
// second call is a retry. The default kind is a message.
func (s *site) send(r *room, from string, f wire.Send) *wire.Sent {
	s.t.Helper()
	f.Conv, f.Kind = r.id, cmp.Or(f.Kind, event.KindMessage)
	f.Key = base64.RawURLEncoding.EncodeToString([]byte(f.Kind + f.Text))
	sent, err := s.user(from).Send(s.w.ctx, f)
	require.NoError(s.t, err)
	r.head = r.head.Max(upTo(sent.ID))
	return sent
}

func (s *site) say(r *room, from, text string) event.ID {
	s.t.Helper()
	return s.send(r, from, wire.Send{Text: text}).ID
}

// execute writes a command about a room to this region's commit log, for what no client can do here.
func (s *site) execute(r *room, command *logpb.Command) event.ID {
	s.t.Helper()
	result, err := s.ShardOf(r.id).AppendSync(s.w.ctx, command)
	require.NoError(s.t, err)
	require.Nil(s.t, result.Refusal)
	if result.ID != (event.ID{}) {
		r.head = r.head.Max(upTo(result.ID))
	}
	return result.ID
}

// post is say without a client, so the region need not serve the sender.
func (s *site) post(r *room, from, text string, mentions ...string) event.ID {
	s.t.Helper()
	e := &event.Event{Conv: r.id, From: from, Key: text, Kind: event.KindMessage, Text: text, Mentions: mentions}
	return s.execute(r, &logpb.Command{PostEvent: logpb.FromEvent(e)})
}

// withMembers returns the body of a command that creates a room with users at their first homes.
func (w *world) withMembers(r *room, users ...string) *logpb.ConversationChange {
	x := &logpb.ConversationChange{Conv: r.id[:], By: users[0], Kind: event.ConvRoom, Name: "tea"}
	for _, user := range users {
		x.Members = append(x.Members, &logpb.Member{User: user, Home: w.homeOf(user).Name(), Role: event.RoleMember})
	}
	return x
}

// talk has some users take turns in all their rooms, without waiting for each other's messages.
func (w *world) talk(rooms []*room, users ...string) {
	w.t.Helper()
	for range 5 {
		for _, r := range rooms {
			for _, user := range users {
				if slices.Contains(r.members, user) {
					r.said = append(r.said, fmt.Sprint(user, " ", len(r.said)))
					w.homeOf(user).say(r, user, r.said[len(r.said)-1])
				}
			}
		}
	}
}

// markRead has a user read a whole room at this region, and waits until some regions know that.
func (s *site) markRead(r *room, user string, knownIn ...*site) event.Cursor {
	s.t.Helper()
	upto := slices.Clone(r.head)
	require.NoError(s.t, s.user(user).Mark(r.id, upto))
	for _, other := range knownIn {
		other.waitForMark(r, user, upto)
	}
	return upto
}

// writeMark is markRead up to an event and without a client, so the region need not serve the user.
func (s *site) writeMark(r *room, user string, id event.ID) {
	s.t.Helper()
	s.execute(r, &logpb.Command{ReadMark: &logpb.ReadMark{Conv: r.id[:], User: user, Upto: logpb.FromCursor(upTo(id))}})
}

func (s *site) waitForMark(r *room, user string, upto event.Cursor) {
	s.t.Helper()
	s.w.Eventually(s.Name()+" has the read mark of "+user, func() bool {
		read, err := s.ShardOf(r.id).ReadUpTo(s.w.ctx, r.id, user)
		require.NoError(s.t, err)
		return read.Covers(upto)
	})
}

// view returns the region's state of a conversation, or nil.
func (s *site) view(conv event.Conv) *state.View {
	s.t.Helper()
	view, err := s.ShardOf(conv).Conversation(s.w.ctx, conv)
	require.NoError(s.t, err)
	return view
}

// hasHistory reports whether the region has a complete replica of a room.
func (s *site) hasHistory(r *room) bool {
	view := s.view(r.id)
	return view != nil && view.NeedsReplica && len(view.HistoryStart) == 0
}

// waitForHistory waits until the region has complete replicas of some rooms.
func (s *site) waitForHistory(rooms ...*room) {
	s.t.Helper()
	for _, r := range rooms {
		s.w.Eventually(s.Name()+" has a complete replica", func() bool { return s.hasHistory(r) })
	}
}

// waitFor waits until the region has all that was acknowledged in some rooms.
func (s *site) waitFor(rooms ...*room) {
	s.t.Helper()
	for _, r := range rooms {
		s.w.Eventually(fmt.Sprint(s.Name(), " has the events up to ", r.head), func() bool {
			view := s.view(r.id)
			return view != nil && view.Head.Covers(r.head)
		})
	}
}

// waitForMessages waits until all members of some rooms can read all their events.
func (w *world) waitForMessages(rooms ...*room) {
	w.t.Helper()
	for _, r := range rooms {
		for _, user := range r.members {
			s := w.homeOf(user)
			s.waitFor(r)
			w.Eventually(user+" reads all events", func() bool { return !slices.Contains(s.events(r), "lost ") })
		}
	}
}

// waitForRole waits until a user has a role in a room, or is not in it if role is "".
func (s *site) waitForRole(r *room, user, role string) {
	s.t.Helper()
	s.w.Eventually(fmt.Sprintf("%s has the role %q in %s", user, role, s.Name()), func() bool {
		view, err := s.ShardOf(r.id).View(s.w.ctx, r.id, user)
		require.NoError(s.t, err)
		return view == nil && role == "" || view != nil && role != "" && view.Role == role
	})
}

// events returns the kind and text of each event in a room, as the region replays them to clients.
func (s *site) events(r *room) []string {
	s.t.Helper()
	return s.eventsAfter(r, nil)
}

// eventsAfter is events after a cursor. It reads small pages, and checks that they leave no holes.
func (s *site) eventsAfter(r *room, after event.Cursor) (texts []string) {
	s.t.Helper()
	for q, more := (history.Query{Forward: true, After: after, Limit: 3}), true; more; {
		page := s.page(r, q)
		for _, e := range page.Events {
			require.Equal(s.t, q.After.Get(e.Origin)+1, e.Seq, "no holes in %s", s.Name())
			q.After = q.After.With(e.Origin, e.Seq)
			texts = append(texts, e.Kind+" "+e.Text)
		}
		more = page.More
	}
	return texts
}

// page reads a page of history, and waits for any region that it needs.
func (s *site) page(r *room, q history.Query) history.Page {
	s.t.Helper()
	page, err := whenAvailable(s.w, func() (history.Page, error) { return s.History.Page(s.w.ctx, r.id, q) })
	require.NoError(s.t, err)
	return page
}

// messages returns the texts of the messages in a page.
func (s *site) messages(r *room, q history.Query) (texts []string) {
	s.t.Helper()
	for _, e := range s.page(r, q).Events {
		if e.Kind == event.KindMessage {
			texts = append(texts, e.Text)
		}
	}
	return texts
}
