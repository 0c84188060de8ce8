package shard

import (
	"context"
	"maps"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/querypb"
)

// Threads describes the threads that a query selects. It fails if the query names a conversation and a user who is not
// a member of it.
func (s Shard) Threads(ctx context.Context, q *logpb.ThreadsQuery) ([]*logpb.ThreadView, error) {
	return threadsQuery.ask(ctx, s, q)
}

var threadsQuery = register(query[*logpb.ThreadsQuery, []*logpb.ThreadView]{
	isBulk: true,
	encodeRequest: func(q *logpb.ThreadsQuery) *request {
		return &request{Of: &querypb.AskRequest_Threads{Threads: q}}
	},
	decodeRequest: field((*request).GetThreads),
	read:          func(l leader, q *logpb.ThreadsQuery) ([]*logpb.ThreadView, error) { return l.Threads(q) },
	encodeReply:   func(views []*logpb.ThreadView) *reply { return &reply{Threads: views} },
	decodeReply:   func(a *reply) ([]*logpb.ThreadView, error) { return a.GetThreads(), nil },
	memberOf:      func(q *logpb.ThreadsQuery) event.Conv { return ToConv(q.GetConv()) },
})

// ThreadMarks returns a user's marks in the threads of some events.
func (s Shard) ThreadMarks(
	ctx context.Context, conv event.Conv, user string, events []*event.Event,
) (state.ThreadMarks, error) {
	return threadMarksQuery.ask(ctx, s, messagesArgs{conv, state.RootsOf(events), user})
}

var threadMarksQuery = register(query[messagesArgs, state.ThreadMarks]{
	encodeRequest: func(q messagesArgs) *request {
		x := &querypb.MessagesQuery{Conv: q.conv[:], Ids: logpb.FromIDs(q.ids)}
		return &request{Of: &querypb.AskRequest_ThreadMarks{ThreadMarks: x}, Member: q.user}
	},
	decodeRequest: func(r *request) (messagesArgs, error) {
		x := r.GetThreadMarks()
		return messagesArgs{ToConv(x.GetConv()), logpb.ToIDs(x.GetIds()), r.GetMember()}, nil
	},
	read: func(l leader, q messagesArgs) (state.ThreadMarks, error) {
		return l.ThreadMarksAt(q.conv, q.user, q.ids)
	},
	encodeReply: func(marks state.ThreadMarks) *reply {
		return &reply{ThreadMarks: slices.Collect(maps.Values(marks))}
	},
	decodeReply: func(a *reply) (state.ThreadMarks, error) {
		marks := make(state.ThreadMarks)
		for _, m := range a.GetThreadMarks() {
			marks[logpb.ToID(m.GetRoot())] = m
		}
		return marks, nil
	},
})

// FollowedRoots returns the roots of the threads that a user follows in a conversation. A non-member has none.
func (s Shard) FollowedRoots(ctx context.Context, conv event.Conv, user string) ([]event.ID, error) {
	return followedRootsQuery.ask(ctx, s, &logpb.ThreadsQuery{Conv: conv[:], User: user})
}

var followedRootsQuery = register(query[*logpb.ThreadsQuery, []event.ID]{
	encodeRequest: func(q *logpb.ThreadsQuery) *request {
		return &request{Of: &querypb.AskRequest_FollowedRoots{FollowedRoots: q}}
	},
	decodeRequest: field((*request).GetFollowedRoots),
	read: func(l leader, q *logpb.ThreadsQuery) ([]event.ID, error) {
		return l.FollowedRoots(ToConv(q.GetConv()), q.GetUser())
	},
	encodeReply: func(roots []event.ID) *reply { return &reply{FollowedRoots: logpb.FromIDs(roots)} },
	decodeReply: func(a *reply) ([]event.ID, error) { return logpb.ToIDs(a.GetFollowedRoots()), nil },
})
