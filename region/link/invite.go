package link

import (
	"context"
	"errors"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/link/linkpb"
)

// Invite implements invitations.Remote.
func (l *Links) Invite(
	ctx context.Context, name string, x *logpb.InvitationChange, conv event.Conv,
) ([]*logpb.Invitation, error) {
	p, err := l.peer(name)
	if err != nil {
		return nil, err
	}
	ctx, cancel, err := p.whileReachable(ctx)
	if err != nil {
		return nil, err
	}
	defer cancel()

	reply, err := p.client.Invite(ctx, &linkpb.InviteRequest{Change: x, Conv: conv[:]})
	switch {
	case err != nil:
		return nil, p.fromStatus(err)
	case reply.GetCode() != "":
		return nil, state.DecodeRefusal(coded.Code(reply.GetCode()), reply.GetMessage(), reply.GetDetail())
	}
	return reply.GetInvitations(), nil
}

// Invite implements the gRPC service.
func (s *Service) Invite(ctx context.Context, q *linkpb.InviteRequest) (*linkpb.InviteReply, error) {
	if err := s.ready(); err != nil {
		return nil, err
	}

	if q.GetChange() != nil {
		err := s.region.Invitations.Change(ctx, s.region.Name(), q.GetChange())
		if refusal := (*coded.Error)(nil); errors.As(err, &refusal) {
			reply := &linkpb.InviteReply{Code: string(refusal.Code), Message: refusal.Message, Detail: refusal.Detail()}
			return reply, nil
		}
		return &linkpb.InviteReply{}, toStatus(err)
	}

	conv, err := event.ConvFromBytes(q.GetConv())
	if err != nil {
		return nil, status.Error(codes.InvalidArgument, err.Error())
	}
	all, err := s.region.Invitations.Own(ctx, conv)
	return &linkpb.InviteReply{Invitations: all}, toStatus(err)
}

// Adopt implements invitations.Remote.
func (l *Links) Adopt(ctx context.Context, name string, x *logpb.Invitation) error {
	p, err := l.peer(name)
	if err != nil {
		return err
	}
	ctx, cancel, err := p.whileReachable(ctx)
	if err != nil {
		return err
	}
	defer cancel()

	_, err = p.client.Adopt(ctx, x)
	return p.fromStatus(err)
}

// Adopt implements the gRPC service.
func (s *Service) Adopt(ctx context.Context, x *logpb.Invitation) (*linkpb.InviteReply, error) {
	if err := s.ready(); err != nil {
		return nil, err
	}
	return &linkpb.InviteReply{}, toStatus(s.region.Invitations.Adopt(ctx, x))
}
