package shard

import (
	"context"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/querypb"
)

// Unfinished returns the work that the shard has recorded, with a page of the erasures of the users after a name.
func (s Shard) Unfinished(ctx context.Context, afterUser string) (*logpb.Unfinished, error) {
	return unfinishedQuery.ask(ctx, s, &querypb.UnfinishedQuery{After: afterUser})
}

var unfinishedQuery = declare("unfinished", func(l leader, q *querypb.UnfinishedQuery) (*logpb.Unfinished, error) {
	return l.Unfinished(q.GetAfter())
})

// AreGone returns state.Reader.IsGone for each of some events in the shard's conversations.
func (s Shard) AreGone(ctx context.Context, events []*event.Event) ([]bool, error) {
	q := &querypb.GoneQuery{}
	for _, e := range events {
		q.Events = append(q.Events, logpb.FromEvent(e.Trimmed()))
	}
	reply, err := goneQuery.ask(ctx, s, q)
	return reply.GetGone(), err
}

var goneQuery = declare("gone", func(l leader, q *querypb.GoneQuery) (*querypb.GoneReply, error) {
	reply := &querypb.GoneReply{}
	for _, x := range q.GetEvents() {
		e, err := x.Event()
		if err != nil {
			return nil, err
		}
		isGone, err := l.IsGone(e)
		if err != nil {
			return nil, err
		}
		reply.Gone = append(reply.Gone, isGone)
	}
	return reply, nil
})
