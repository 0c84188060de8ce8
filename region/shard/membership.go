package shard

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/querypb"
)

// CheckMember returns state.NotMember unless a user is in all of the conversations. It sends one query to each of their
// shards.
func (s Set) CheckMember(ctx context.Context, user string, convs ...event.Conv) error {
	byShard := make(map[int][]event.Conv)
	for _, conv := range convs {
		number := conv.Shard(len(s))
		byShard[number] = append(byShard[number], conv)
	}

	numbers := slices.Sorted(maps.Keys(byShard))
	missing, err := fanout.All(ctx, Timeout, numbers, func(ctx context.Context, n int) ([]event.Conv, error) {
		return s[n].ConversationsWithout(ctx, user, byShard[n])
	})
	if err != nil {
		return err
	}

	if all := slices.Concat(missing...); len(all) > 0 {
		return state.NotMember(all[0])
	}
	return nil
}

// ConversationsWithout returns those of the conversations that a user isn't in.
func (s Shard) ConversationsWithout(ctx context.Context, user string, convs []event.Conv) ([]event.Conv, error) {
	q := &querypb.MembershipQuery{User: user}
	for _, conv := range convs {
		q.Convs = append(q.Convs, conv[:])
	}
	return membershipQuery.ask(ctx, s, q)
}

// membershipQuery isn't bulk, so that a read that is complete doesn't queue again.
var membershipQuery = register(query[*querypb.MembershipQuery, []event.Conv]{
	encodeRequest: func(q *querypb.MembershipQuery) *request {
		return &request{Of: &querypb.AskRequest_Membership{Membership: q}}
	},
	decodeRequest: field((*request).GetMembership),
	read: func(l leader, q *querypb.MembershipQuery) (missing []event.Conv, _ error) {
		for _, id := range q.GetConvs() {
			err := l.CheckMember(ToConv(id), q.GetUser())
			if errors.As(err, new(*coded.Error)) {
				missing = append(missing, ToConv(id))
			} else if err != nil {
				return nil, err
			}
		}
		return missing, nil
	},
	encodeReply: encodeConvs,
	decodeReply: decodeConvs,
})
