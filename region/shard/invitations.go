package shard

import (
	"context"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/querypb"
)

// Invitations returns the invitations to a conversation that this region stores, including those that have ended.
func (s Shard) Invitations(ctx context.Context, conv event.Conv) ([]*logpb.Invitation, error) {
	return invitationsQuery.ask(ctx, s, conv)
}

var invitationsQuery = register(query[event.Conv, []*logpb.Invitation]{
	encodeRequest: func(conv event.Conv) *request {
		return &request{Of: &querypb.AskRequest_Invitations{Invitations: conv[:]}}
	},
	decodeRequest: func(r *request) (event.Conv, error) { return ToConv(r.GetInvitations()), nil },
	read:          leader.Invitations,
	encodeReply:   func(all []*logpb.Invitation) *reply { return &reply{Invitations: all} },
	decodeReply:   field((*reply).GetInvitations),
})
