package scenarios

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/shard"
)

// thread reads a thread one page at a time, and returns its texts and its count of replies.
func (s *site) thread(r *room, q history.Query) (texts []string, replies int) {
	s.t.Helper()
	q.Limit, q.CountReplies = max(q.Limit, 1), true
	for more := true; more; {
		page, err := s.History.Page(s.w.ctx, r.id, q)
		require.NoError(s.t, err)
		for _, e := range page.Events {
			q.After = q.After.With(e.Origin, e.Seq)
			texts = append(texts, e.Text)
		}
		replies, more = max(replies, page.Replies[page.Thread]), page.More
	}
	return texts, replies
}

// A region whose replica begins after a message reads that message's thread through the history region, and adds the
// newer replies. Threads that began later need no other region.
func TestThreadBeginsBeforeTheReplica(t *testing.T) {
	run(t, withPartialReplicas(twoRegions), func(t *testing.T, w *world) {
		aa, bb := w.aa, w.bb
		tea := w.open("ann")
		first := aa.say(tea, "ann", "first")
		early := aa.send(tea, "ann", wire.Send{Text: "early", Ref: first}).ID
		edited := aa.say(tea, "ann", "edited")
		aa.send(tea, "ann", wire.Send{Kind: event.KindEdit, Text: "edited before", Ref: edited})
		w.add(tea, "ann", "ben")
		joined := event.ID{Origin: first.Origin, Seq: tea.head.Get(first.Origin)}
		late := bb.send(tea, "ben", wire.Send{Text: "late", Ref: early, Thread: first}).ID
		young := bb.say(tea, "ben", "young")
		bb.send(tea, "ben", wire.Send{Text: "answer", Ref: young})
		aa.waitFor(tea)

		for _, s := range w.sites {
			for _, id := range []event.ID{first, early, late} {
				texts, replies := s.thread(tea, history.Query{Forward: true, Thread: id})
				require.Equal(t, []string{"first", "early", "late"}, texts, "%s in %s", id, s.Name())
				require.Equal(t, 2, replies, "%s in %s", id, s.Name())
			}
		}
		summary := bb.page(tea, history.Query{Limit: 100, Member: "ben", CountReplies: true})
		require.Len(t, summary.Threads, 2)
		require.Equal(t, []string{"ben", "ann"}, summary.Threads[0].GetParticipants())
		require.True(t, summary.Threads[0].GetFollowing())

		byID := history.Query{Messages: []event.ID{young, edited}}
		require.Equal(t, []string{"young", "edited before"}, bb.messages(tea, byID))
		for _, q := range []history.Query{{Limit: 1}, {Bytes: 1}} {
			q.Messages = []event.ID{joined, edited, young} // the first one is not a message
			page := bb.page(tea, q)
			require.True(t, page.More)
			require.Len(t, page.Events, 1)
			require.Equal(t, "edited before", page.Events[0].Text)
		}
		_, err := bb.History.Page(w.ctx, tea.id, history.Query{Messages: []event.ID{young}, Member: "stranger"})
		require.ErrorAs(t, err, new(*coded.Error))

		aa.stop()
		texts, replies := bb.thread(tea, history.Query{Thread: young, Limit: 10})
		require.Equal(t, []string{"young", "answer"}, texts)
		require.Equal(t, 1, replies)
		_, err = bb.History.Page(w.ctx, tea.id, history.Query{Thread: first, Limit: 10})
		require.ErrorIs(t, err, shard.ErrUnavailable)
	})
}

func TestThreadListIsIncompleteWithoutTheRegionThatHasTheReplies(t *testing.T) {
	run(t, withPartialReplicas(twoRegions), func(t *testing.T, w *world) {
		tea := w.open("ann")
		answered, unanswered := w.aa.say(tea, "ann", "answered"), w.aa.say(tea, "ann", "unanswered")
		w.aa.send(tea, "ann", wire.Send{Text: "answer", Ref: answered})
		w.add(tea, "ann", "ben")
		ben := w.bb.user("ben")
		for _, root := range []event.ID{answered, unanswered} {
			_, err := ben.Follow(w.ctx, tea.id, root, true)
			require.NoError(t, err)
		}
		list, err := ben.Threads(w.ctx, wire.ListThreads{})
		require.NoError(t, err)
		require.Len(t, list.Threads, 1)
		require.False(t, list.Incomplete)

		w.aa.stop()
		list, err = ben.Threads(w.ctx, wire.ListThreads{})
		require.NoError(t, err)
		require.Empty(t, list.Threads)
		require.True(t, list.Incomplete)
	})
}
