package link

import (
	"context"
	"errors"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/link/linkpb"
)

// ListRooms implements rooms.Remote.
func (l *Links) ListRooms(ctx context.Context, name string, q *logpb.RoomsQuery) (page *logpb.ListedRooms, err error) {
	err = l.callRegion(ctx, name, func(ctx context.Context, client linkpb.RegionClient) (err error) {
		page, err = client.ListRooms(ctx, q)
		return err
	})
	return page, err
}

// ListRooms implements the gRPC service.
func (s *Service) ListRooms(ctx context.Context, q *logpb.RoomsQuery) (*logpb.ListedRooms, error) {
	if err := s.ready(); err != nil {
		return nil, err
	}
	ctx, cancel := s.boundLookup(ctx)
	defer cancel()
	return s.region.Rooms.ListHere(ctx, q), nil
}

// ChangeRoom implements rooms.Remote.
func (l *Links) ChangeRoom(ctx context.Context, name string, command *logpb.Command) error {
	var reply *linkpb.ChangeRoomReply
	err := l.callRegion(ctx, name, func(ctx context.Context, client linkpb.RegionClient) (err error) {
		reply, err = client.ChangeRoom(ctx, command)
		return err
	})
	if reply.GetCode() != "" {
		return state.DecodeRefusal(coded.Code(reply.GetCode()), reply.GetMessage(), reply.GetDetail())
	}
	return err
}

// ChangeRoom implements the gRPC service.
func (s *Service) ChangeRoom(ctx context.Context, command *logpb.Command) (*linkpb.ChangeRoomReply, error) {
	if err := s.ready(); err != nil {
		return nil, err
	}
	err := s.region.Rooms.ChangeHere(ctx, command)
	if refusal := (*coded.Error)(nil); errors.As(err, &refusal) {
		reply := &linkpb.ChangeRoomReply{Code: string(refusal.Code), Message: refusal.Message, Detail: refusal.Detail()}
		return reply, nil
	}
	return &linkpb.ChangeRoomReply{}, toStatus(err)
}

// Confirm implements rooms.Remote.
func (l *Links) Confirm(
	ctx context.Context, name string, number, count int, upto *logpb.LinkPosition,
) (end *logpb.LinkPosition, err error) {
	q := &linkpb.ConfirmRequest{Region: event.RegionOf(upto.GetOrigin()), Origin: upto.GetOrigin(), Row: upto.GetRow()}
	q.Shard, q.Shards = uint32(number), uint32(count)
	err = l.callRegion(ctx, name, func(ctx context.Context, client linkpb.RegionClient) (err error) {
		end, err = client.Confirm(ctx, q)
		return err
	})
	return end, err
}

// Confirm implements the gRPC service.
func (s *Service) Confirm(ctx context.Context, q *linkpb.ConfirmRequest) (*logpb.LinkPosition, error) {
	if err := s.ready(); err != nil {
		return nil, err
	}
	sh, err := s.shard(q)
	if err != nil {
		return nil, err
	}

	c, err := sh.Confirmation(ctx, q.GetRegion())
	if err != nil || !state.HasReached(c.Read, &logpb.LinkPosition{Origin: q.GetOrigin(), Row: q.GetRow()}) {
		return &logpb.LinkPosition{}, toStatus(err)
	}

	bootstrap, err := sh.Bootstrap(ctx)
	return &logpb.LinkPosition{Origin: bootstrap.GetOrigin(), Row: c.LastRow}, toStatus(err)
}

// callRegion sends a request to a region, unless it is known to be unreachable.
func (l *Links) callRegion(
	ctx context.Context, name string, call func(context.Context, linkpb.RegionClient) error,
) error {
	p, err := l.peer(name)
	if err != nil {
		return err
	}
	ctx, cancel, err := p.whileReachable(ctx)
	if err != nil {
		return err
	}
	defer cancel()

	return p.fromStatus(call(ctx, p.client))
}
