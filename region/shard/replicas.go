package shard

import (
	"context"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/querypb"
)

// ConversationSnapshot returns what another region needs to start a replica of a conversation.
func (s Shard) ConversationSnapshot(ctx context.Context, conv event.Conv) (*logpb.ConversationSnapshot, error) {
	return snapshotQuery.ask(ctx, s, conv)
}

var snapshotQuery = register(query[event.Conv, *logpb.ConversationSnapshot]{
	encodeRequest: func(conv event.Conv) *request {
		return &request{Of: &querypb.AskRequest_ConversationSnapshot{ConversationSnapshot: conv[:]}}
	},
	decodeRequest: func(r *request) (event.Conv, error) { return ToConv(r.GetConversationSnapshot()), nil },
	read:          leader.ConversationSnapshot,
	encodeReply:   func(c *logpb.ConversationSnapshot) *reply { return &reply{ConversationSnapshot: c} },
	decodeReply:   field((*reply).GetConversationSnapshot),
})

// DropReplica removes the events of a conversation up to drop.Upto, which its history region has, in several entries.
// It stops without an error if the replica is needed again.
func (s Shard) DropReplica(ctx context.Context, drop *logpb.DropReplica) error {
	for len(drop.GetUpto()) > 0 {
		result, err := s.AppendSync(ctx, &logpb.Command{DropReplica: drop})
		switch {
		case err != nil:
			return err
		case result.Refusal != nil && result.Refusal.Code == coded.Conflict:
			return nil // or the previous entry has ended the grace period
		case result.Refusal != nil:
			return result.Refusal
		case result.Progress == 0:
			return nil
		}
	}
	return nil
}

// Reconcile returns a page of the state that another region must compare with its own, starting at start. next is the
// start of the next page, or nil at the end.
func (s Shard) Reconcile(
	ctx context.Context, region string, start []byte,
) (items []*logpb.ReplicationItem, next []byte, err error) {
	page, err := reconcileQuery.ask(ctx, s, &querypb.ReconcileQuery{Region: region, After: start})
	return page.items, page.next, err
}

type reconcilePage struct {
	items []*logpb.ReplicationItem
	next  []byte
}

var reconcileQuery = register(query[*querypb.ReconcileQuery, reconcilePage]{
	encodeRequest: func(q *querypb.ReconcileQuery) *request {
		return &request{Of: &querypb.AskRequest_Reconcile{Reconcile: q}}
	},
	decodeRequest: field((*request).GetReconcile),
	read: func(l leader, q *querypb.ReconcileQuery) (p reconcilePage, err error) {
		p.items, p.next, err = l.Reconcile(q.GetRegion(), q.GetAfter())
		return p, err
	},
	encodeReply: func(p reconcilePage) *reply { return &reply{Items: p.items, Next: p.next} },
	decodeReply: func(a *reply) (reconcilePage, error) { return reconcilePage{a.GetItems(), a.GetNext()}, nil },
})
