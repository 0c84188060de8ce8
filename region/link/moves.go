package link

import (
	"context"
	"fmt"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/homes"
	"github.com/parley-chat/parley/region/link/linkpb"
	"github.com/parley-chat/parley/region/shard"
)

// A user's former home drops the conversations that the new home reports as complete. The new home may have recorded
// events as lost while it couldn't ask the former one, so it fetches those first.

// MoveProgress implements homes.Remote.
func (l *Links) MoveProgress(
	ctx context.Context, name string, user *logpb.UserHome, convs []event.Conv,
) (homes.MoveProgress, error) {
	p, err := l.peer(name)
	if err != nil {
		return homes.MoveProgress{}, err
	}
	ctx, cancel, err := p.whileReachable(ctx)
	if err != nil {
		return homes.MoveProgress{}, err
	}
	defer cancel()

	q := &linkpb.ArrivedRequest{UserHome: user}
	q.Region, _ = p.ownRegion()
	for _, c := range convs {
		q.Convs = append(q.Convs, c[:])
	}
	reply, err := p.client.Arrived(ctx, q)
	if err != nil {
		return homes.MoveProgress{}, p.fromStatus(err)
	}

	a := homes.MoveProgress{
		HomeApplied: reply.GetHomeApplied(),
		Backfilling: int(reply.GetBackfilling()),
		Obstacle:    reply.GetObstacle(),
		Complete:    make(map[event.Conv]event.Cursor),
	}
	for _, w := range reply.GetComplete() {
		conv, err := event.ConvFromBytes(w.GetConv())
		if err != nil {
			return a, fmt.Errorf("region %s: %w", name, err)
		}
		a.Complete[conv] = logpb.ToCursor(w.GetHeads())
	}
	return a, nil
}

// Arrived implements the gRPC service. It returns how far this region has processed a move.
func (s *Service) Arrived(ctx context.Context, q *linkpb.ArrivedRequest) (*linkpb.ArrivedReply, error) {
	if err := s.ready(); err != nil {
		return nil, err
	}

	convs := make([]event.Conv, len(q.GetConvs()))
	for i, b := range q.GetConvs() {
		var err error
		if convs[i], err = event.ConvFromBytes(b); err != nil {
			return nil, status.Error(codes.InvalidArgument, err.Error())
		}
	}

	a, err := s.region.Moves.Progress(ctx, q.GetUserHome(), convs)
	if err != nil {
		return nil, toStatus(err)
	}

	reply := &linkpb.ArrivedReply{
		HomeApplied: a.HomeApplied,
		Backfilling: uint32(a.Backfilling),
		Obstacle:    a.Obstacle,
		FillsGaps:   q.GetUserHome() != nil,
	}

	for conv, heads := range a.Complete {
		if reply.GetFillsGaps() {
			isComplete, err := s.takeLostEvents(ctx, q.GetRegion(), conv)
			if err != nil {
				return nil, toStatus(err)
			}
			if !isComplete {
				continue
			}
		}

		reply.Complete = append(reply.Complete, &linkpb.CompleteConversation{
			Conv:  conv[:],
			Heads: logpb.FromCursor(heads),
		})
	}
	return reply, nil
}

// takeLostEvents fills the gaps of a complete conversation from a former home, or from all regions if that is "". It
// reports whether the conversation is still complete, because the events may arrive without their content.
func (s *Service) takeLostEvents(ctx context.Context, formerHome string, conv event.Conv) (bool, error) {
	links := s.links.Load()
	if links == nil {
		return false, fmt.Errorf("%w: this node is starting", shard.ErrUnavailable)
	}

	sources := []string{formerHome}
	if formerHome == "" {
		sources = s.region.Peers.All()
	}
	if err := links.FillGaps(ctx, conv, sources...); err != nil {
		return false, err
	}

	view, err := s.region.ShardOf(conv).Conversation(ctx, conv)
	if err != nil || view == nil {
		return false, err
	}
	return s.region.History.IsIndependent(ctx, view)
}
