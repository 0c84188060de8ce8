package homes

import (
	"context"
	"fmt"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/querypb"
	"github.com/parley-chat/parley/region/regioncall"
)

// A user's former home drops the conversations that the new home reports as complete. The new home may have recorded
// events as lost while it couldn't ask the former one, so it fetches those first.

var progressCall = regioncall.Declare("/parley.link.v1.Region/Arrived", (*Moves).serveProgress,
	regioncall.Policy{Timeout: regioncall.Lengthy, Callers: regioncall.NamedRegion, Unreachable: regioncall.Fails})

// AskForProgress returns the result of Moves.Progress in another region.
func AskForProgress(
	ctx context.Context, p *peers.Peers, region string, user *logpb.UserHome, convs []event.Conv,
) (MoveProgress, error) {
	q := &querypb.ArrivedRequest{Region: p.OwnRegion(), UserHome: user}
	for _, c := range convs {
		q.Convs = append(q.Convs, c[:])
	}
	reply, err := progressCall.Ask(ctx, p.Caller(), region, q)
	if err != nil {
		return MoveProgress{}, err
	}

	a := MoveProgress{
		HomeApplied: reply.GetHomeApplied(),
		Backfilling: int(reply.GetBackfilling()),
		Obstacle:    reply.GetObstacle(),
		Complete:    make(map[event.Conv]event.Cursor),
	}
	for _, w := range reply.GetComplete() {
		conv, err := event.ConvFromBytes(w.GetConv())
		if err != nil {
			return a, fmt.Errorf("region %s: %w", region, err)
		}
		a.Complete[conv] = logpb.ToCursor(w.GetHeads())
	}
	return a, nil
}

// serveProgress responds to AskForProgress.
func (m *Moves) serveProgress(ctx context.Context, q *querypb.ArrivedRequest) (*querypb.ArrivedReply, error) {
	convs := make([]event.Conv, len(q.GetConvs()))
	for i, b := range q.GetConvs() {
		var err error
		if convs[i], err = event.ConvFromBytes(b); err != nil {
			return nil, coded.Errorf(coded.BadRequest, "convs: %v", err)
		}
	}

	a, err := m.Progress(ctx, q.GetUserHome(), convs)
	if err != nil {
		return nil, err
	}

	reply := &querypb.ArrivedReply{
		HomeApplied: a.HomeApplied,
		Backfilling: uint32(a.Backfilling),
		Obstacle:    a.Obstacle,
		FillsGaps:   q.GetUserHome() != nil,
	}

	for conv, heads := range a.Complete {
		if reply.GetFillsGaps() {
			isComplete, err := m.takeLostEvents(ctx, q.GetRegion(), conv)
			if err != nil {
				return nil, err
			}
			if !isComplete {
				continue
			}
		}

		reply.Complete = append(reply.Complete, &querypb.CompleteConversation{
			Conv:  conv[:],
			Heads: logpb.FromCursor(heads),
		})
	}
	return reply, nil
}

// takeLostEvents fills the gaps of a complete conversation from a former home, or from all regions if that is "". It
// reports whether the conversation is still complete, because the events may arrive without their content.
func (m *Moves) takeLostEvents(ctx context.Context, formerHome string, conv event.Conv) (bool, error) {
	sources := []string{formerHome}
	if formerHome == "" {
		sources = m.peers.All()
	}
	if err := m.peers.FillGaps(ctx, conv, sources...); err != nil {
		return false, err
	}

	view, err := m.shards.Of(conv).Conversation(ctx, conv)
	if err != nil || view == nil {
		return false, err
	}
	return m.history.IsIndependent(ctx, view)
}
