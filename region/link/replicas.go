package link

import (
	"context"

	"github.com/parley-chat/parley/region/querypb"
)

// ConfirmReplicas implements replicas.Remote.
func (l *Links) ConfirmReplicas(
	ctx context.Context, name string, q *querypb.ReplicasRequest,
) (*querypb.ReplicasReply, error) {
	p, err := l.peer(name)
	if err != nil {
		return nil, err
	}
	ctx, cancel, err := p.whileReachable(ctx)
	if err != nil {
		return nil, err
	}
	defer cancel()

	reply, err := p.client.ConfirmReplicas(ctx, q)
	return reply, p.fromStatus(err)
}

// ConfirmReplicas implements the gRPC service.
func (s *Service) ConfirmReplicas(ctx context.Context, q *querypb.ReplicasRequest) (*querypb.ReplicasReply, error) {
	if err := s.ready(); err != nil {
		return nil, err
	}
	reply, err := s.region.Replicas.Confirm(ctx, q)
	return reply, toStatus(err)
}
