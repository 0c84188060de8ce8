package link

import (
	"context"

	"github.com/parley-chat/parley/region/querypb"
)

// Remove implements removal.Remote.
func (l *Links) Remove(ctx context.Context, name string, q *querypb.RemovalRequest) (*querypb.RemovalReply, error) {
	p, err := l.peer(name)
	if err != nil {
		return nil, err
	}
	ctx, cancel, err := p.whileReachable(ctx)
	if err != nil {
		return nil, err
	}
	defer cancel()

	reply, err := p.client.Remove(ctx, q)
	return reply, p.fromStatus(err)
}

// Remove implements the gRPC service.
func (s *Service) Remove(ctx context.Context, q *querypb.RemovalRequest) (*querypb.RemovalReply, error) {
	if err := s.ready(); err != nil {
		return nil, err
	}
	reply, err := s.region.Remover.Answer(ctx, q)
	return reply, toStatus(err)
}
