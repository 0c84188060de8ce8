package history

import (
	"cmp"
	"context"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// maxUncounted is how many of a thread's latest events are searched for replies that another region lacks.
const maxUncounted = 200

// addThreads describes the threads in a page. This region knows what the member has read, and the latest replies.
// So far, page.Threads has what other regions know of the threads that begin below the history start.
//
// Clients add to a count the replies that are later than the last one, so the count must include exactly those up to
// it. That is why page.Replies, which was read earlier, is raised too. It is never lowered: a reply that was deleted
// meanwhile may be among the page's events.
func addThreads(ctx context.Context, sh shard.Shard, conv event.Conv, member string, page Page) (Page, error) {
	var roots []event.ID
	for _, e := range page.Events {
		if page.Replies[e.ID()] > 0 {
			roots = append(roots, e.ID())
		}
	}
	if !page.Thread.IsZero() {
		roots = []event.ID{page.Thread}
	}

	older := page.Threads
	page.Threads = nil
	if len(roots) == 0 {
		return page, nil
	}

	views, err := sh.Threads(ctx, &logpb.ThreadsQuery{Conv: conv[:], User: member, Events: logpb.FromIDs(roots)})
	if err != nil {
		return Page{}, err
	}

	if page.Replies == nil {
		page.Replies = make(map[event.ID]int)
	}
	for _, v := range views {
		root := logpb.ToID(v.GetRoot())
		for _, other := range older {
			if logpb.ToID(other.GetRoot()) != root {
				continue
			}
			if err := addOlderReplies(ctx, sh, v, other); err != nil {
				return Page{}, err
			}
		}

		v.Replies = max(v.GetReplies(), uint32(page.Replies[root]))
		if v.GetReplies() > 0 {
			page.Replies[root] = int(v.GetReplies())
		}
	}

	page.Threads = views
	return page, nil
}

// addOlderReplies completes a thread's summary with the summary from a region that has the start of the thread. Either
// region may have replies that are still on their way to the other.
func addOlderReplies(ctx context.Context, sh shard.Shard, v, older *logpb.ThreadView) error {
	count := older.GetReplies()
	people := [][]string{v.GetParticipants(), older.GetParticipants()}
	switch last := older.GetLastReply(); {
	case isLater(v.GetLastReply(), last):
		uncounted, err := countRepliesAfter(ctx, sh, v, last)
		if err != nil {
			return err
		}
		count += uncounted
	case isLater(last, v.GetLastReply()):
		own, err := sh.Event(ctx, event.Conv(v.GetConv()), logpb.ToID(last.GetId()))
		if err != nil {
			return err
		}
		if own == nil || !own.IsDeleted() || v.GetLastReply() == nil {
			v.LastReply = last
			slices.Reverse(people)
		}
	}

	v.First = cmp.Or(v.GetFirst(), older.GetFirst())
	v.Replies = max(v.GetReplies(), count)
	v.Participants = people[0]
	for _, user := range people[1] {
		if len(v.GetParticipants()) < state.MaxParticipants && !slices.Contains(v.GetParticipants(), user) {
			v.Participants = append(v.Participants, user)
		}
	}
	return nil
}

// countRepliesAfter counts the replies of a summary that are later than one, which may be nil.
func countRepliesAfter(ctx context.Context, sh shard.Shard, v *logpb.ThreadView, after *logpb.Preview) (uint32, error) {
	q := state.Query{Thread: logpb.ToID(v.GetRoot()), Limit: maxUncounted}
	page, err := sh.Page(ctx, event.Conv(v.GetConv()), q)

	count := uint32(0)
	for _, e := range page.Events {
		isReply := e.Kind == event.KindMessage && e.ID() != q.Thread && !e.IsDeleted()
		reply := &logpb.Preview{Id: logpb.FromID(e.ID()), Ts: e.Stamp.TS}
		if isReply && isLater(reply, after) && !isLater(reply, v.GetLastReply()) {
			count++
		}
	}
	return count, err
}

// isLater reports whether a reply is known to be later than another one. Any reply is later than nil.
func isLater(a, b *logpb.Preview) bool {
	if a == nil || b == nil {
		return a != nil
	}
	if x, y := logpb.ToID(a.GetId()), logpb.ToID(b.GetId()); x.Origin == y.Origin {
		return x.Seq > y.Seq
	}
	return a.GetTs() > b.GetTs()
}
