package shard

import (
	"context"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/querypb"
)

// Unfinished returns the work that the shard has recorded, with a page of the erasures of the users after a name.
func (s Shard) Unfinished(ctx context.Context, afterUser string) (*logpb.Unfinished, error) {
	return unfinishedQuery.ask(ctx, s, afterUser)
}

var unfinishedQuery = register(query[string, *logpb.Unfinished]{
	encodeRequest: func(after string) *request {
		return &request{Of: &querypb.AskRequest_Unfinished{Unfinished: after}}
	},
	decodeRequest: func(r *request) (string, error) { return r.GetUnfinished(), nil },
	read:          func(l leader, after string) (*logpb.Unfinished, error) { return l.Unfinished(after) },
	encodeReply:   func(x *logpb.Unfinished) *reply { return &reply{Unfinished: x} },
	decodeReply:   field((*reply).GetUnfinished),
})

// AreGone returns state.Reader.IsGone for each of some events in the shard's conversations.
func (s Shard) AreGone(ctx context.Context, events []*event.Event) ([]bool, error) {
	return goneQuery.ask(ctx, s, events)
}

var goneQuery = register(query[[]*event.Event, []bool]{
	encodeRequest: func(events []*event.Event) *request {
		q := &querypb.GoneQuery{}
		for _, e := range events {
			q.Events = append(q.Events, logpb.FromEvent(e.Trimmed()))
		}
		return &request{Of: &querypb.AskRequest_Gone{Gone: q}}
	},
	decodeRequest: func(r *request) (events []*event.Event, _ error) {
		for _, x := range r.GetGone().GetEvents() {
			e, err := x.Event()
			if err != nil {
				return nil, err
			}
			events = append(events, e)
		}
		return events, nil
	},
	read: func(l leader, events []*event.Event) (areGone []bool, _ error) {
		for _, e := range events {
			isGone, err := l.IsGone(e)
			if err != nil {
				return nil, err
			}
			areGone = append(areGone, isGone)
		}
		return areGone, nil
	},
	encodeReply: func(areGone []bool) *reply { return &reply{Gone: areGone} },
	decodeReply: field((*reply).GetGone),
})
