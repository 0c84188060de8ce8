package invitations

import (
	"context"
	"errors"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/querypb"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/shard"
)

var inviteCall = regioncall.Declare("/parley.link.v1.Region/Invite", server.serveInvite,
	regioncall.Policy{Timeout: shard.Timeout, Callers: regioncall.AnyRegion, Unreachable: regioncall.Fails})

// server is Invitations, which may pass a change on to a third region.
type server interface {
	regioncall.Host
	serveInvite(context.Context, *querypb.InviteRequest) (*querypb.InviteReply, error)
}

// listIn returns another region's invitations to a conversation.
func (in *Invitations) listIn(ctx context.Context, region string, conv event.Conv) ([]*logpb.Invitation, error) {
	reply, err := inviteCall.Ask(ctx, in, region, &querypb.InviteRequest{Conv: conv[:]})
	return reply.GetInvitations(), err
}

// changeIn sends a change of an invitation to the other region that stores it.
func (in *Invitations) changeIn(ctx context.Context, region string, x *logpb.InvitationChange) error {
	reply, err := inviteCall.Ask(ctx, in, region, &querypb.InviteRequest{Change: x})
	if reply.GetCode() != "" {
		return state.DecodeRefusal(coded.Code(reply.GetCode()), reply.GetMessage(), reply.GetDetail())
	}
	return err
}

// serveInvite responds to listIn and changeIn.
func (in *Invitations) serveInvite(ctx context.Context, q *querypb.InviteRequest) (*querypb.InviteReply, error) {
	if q.GetChange() != nil {
		err := in.Change(ctx, in.name, q.GetChange())
		if e, ok := errors.AsType[*coded.Error](err); ok { // 1.3.0 needs it in the reply
			return &querypb.InviteReply{Code: string(e.Code), Message: e.Message, Detail: e.Detail()}, nil
		}
		return &querypb.InviteReply{}, err
	}

	conv, err := event.ConvFromBytes(q.GetConv())
	if err != nil {
		return nil, coded.Errorf(coded.BadRequest, "conv: %v", err)
	}
	all, err := in.Own(ctx, conv)
	return &querypb.InviteReply{Invitations: all}, err
}
