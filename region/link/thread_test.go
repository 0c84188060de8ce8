package link

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/shard"
)

// A region whose replica begins after a message reads the thread of that message through the history region, and adds the
// replies that are newer. Threads that began later need no other region.
func TestThreadBeginsBeforeTheReplica(t *testing.T) {
	w := newTestRegions(t, "aa", "bb")
	aa, bb := w.sites["aa"], w.sites["bb"]
	room := event.NewRoom()
	w.compared("bb", room) // otherwise it could fetch all events
	members := func(users ...string) *logpb.ConversationChange {
		x := &logpb.ConversationChange{Conv: room[:], By: "a0", Kind: event.ConvRoom}
		for _, user := range users {
			x.Members = append(x.Members, &logpb.Member{User: user, Home: user[:1] + user[:1], Role: event.RoleMember})
		}
		return x
	}
	aa.do(room, &logpb.Command{CreateConversation: members("a0")})
	reply := func(s *testRegion, from, text string, ref, thread event.ID) event.ID {
		return s.do(room, &logpb.Command{PostEvent: &logpb.Event{
			Conv: room[:], From: from, Key: text, Kind: event.KindMessage, Text: text, RefOrigin: ref.Origin, RefSeq: ref.Seq, ThreadOrigin: thread.Origin, ThreadSeq: thread.Seq,
		}})
	}
	first := aa.say(room, "a0", "first")
	early := reply(aa, "a0", "early", first, event.ID{})
	edited := aa.say(room, "a0", "edited")
	aa.do(room, &logpb.Command{PostEvent: &logpb.Event{
		Conv: room[:], From: "a0", Key: "edit", Kind: event.KindEdit, Text: "edited before", RefOrigin: edited.Origin, RefSeq: edited.Seq,
	}})
	joined := aa.do(room, &logpb.Command{AddMembers: members("b0")})
	bb.waitFor(room, event.Cursor{{Origin: joined.Origin, Seq: joined.Seq}})
	late := reply(bb, "b0", "late", early, first)
	young := bb.say(room, "b0", "young")
	reply(bb, "b0", "answer", young, event.ID{})
	aa.waitFor(room, event.Cursor{{Origin: late.Origin, Seq: late.Seq + 2}})

	thread := func(s *testRegion, q history.Query) (texts []string, replies int) {
		q.Limit, q.CountReplies = max(q.Limit, 1), true
		for more := true; more; {
			page, err := s.History.Page(t.Context(), room, q)
			require.NoError(t, err)
			for _, e := range page.Events {
				q.After = q.After.With(e.Origin, e.Seq)
				texts = append(texts, e.Text)
			}
			replies, more = max(replies, page.Replies[page.Thread]), page.More
		}
		return texts, replies
	}
	for _, s := range []*testRegion{aa, bb} {
		for _, id := range []event.ID{first, early, late} {
			texts, replies := thread(s, history.Query{Forward: true, Thread: id})
			require.Equal(t, []string{"first", "early", "late"}, texts, "%s in %s", id, s.Name())
			require.Equal(t, 2, replies, "%s in %s", id, s.Name())
		}
	}
	summary, err := bb.History.Page(t.Context(), room, history.Query{Limit: 100, Member: "b0", CountReplies: true})
	require.NoError(t, err)
	require.Len(t, summary.Threads, 2)
	require.Equal(t, []string{"b0", "a0"}, summary.Threads[0].GetParticipants())
	require.True(t, summary.Threads[0].GetFollowing())

	page, err := bb.History.Page(t.Context(), room, history.Query{Messages: []event.ID{young, edited}})
	require.NoError(t, err)
	require.Equal(t, []string{"young", "edited before"}, []string{page.Events[0].Text, page.Events[1].Text})
	for _, q := range []history.Query{{Limit: 1}, {Bytes: 1}} {
		q.Messages = []event.ID{joined, edited, young} // the first one is no message
		page, err = bb.History.Page(t.Context(), room, q)
		require.NoError(t, err)
		require.True(t, page.More)
		require.Len(t, page.Events, 1)
		require.Equal(t, "edited before", page.Events[0].Text)
	}
	_, err = bb.History.Page(t.Context(), room, history.Query{Messages: []event.ID{young}, Member: "stranger"})
	require.ErrorAs(t, err, new(*state.Refusal))

	w.stop("aa")
	texts, replies := thread(bb, history.Query{Thread: young, Limit: 10})
	require.Equal(t, []string{"young", "answer"}, texts)
	require.Equal(t, 1, replies)
	_, err = bb.History.Page(t.Context(), room, history.Query{Thread: first, Limit: 10})
	require.ErrorIs(t, err, shard.ErrUnavailable)
}
