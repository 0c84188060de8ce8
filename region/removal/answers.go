package removal

import (
	"context"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/internal/slo"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/homes"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/querypb"
	"github.com/parley-chat/parley/region/shard"
)

// Each region does its own part of a removal, on request of the node that runs it. A request reads a page of the state
// or works for a few seconds, so that the operator sees progress and an interruption costs little.

const (
	// removalWork is the time after which a request begins no further work.
	removalWork = 2 * time.Second
	// removalTimeout bounds a request.
	removalTimeout = time.Minute
	// readTimeout is how long a request waits for the links, before the operator learns which one is behind.
	readTimeout = 15 * time.Second
)

// answer does this region's part in a step of RemoveRegion.
func (r *Remover) answer(ctx context.Context, q *querypb.RemovalRequest) (*querypb.RemovalReply, error) {
	if event.CheckRegion(q.GetRegion()) != nil || int(q.GetShard()) >= len(r.own.Shards) {
		return nil, coded.Errorf(coded.BadRequest,
			"remove region %.70q, shard %d: want a valid region name and a shard below %d",
			q.GetRegion(), q.GetShard(), len(r.own.Shards))
	}

	ctx, cancel := context.WithTimeout(ctx, removalTimeout)
	defer cancel()

	sh := r.own.Shards[q.GetShard()]
	switch q.GetStep() {
	case querypb.RemovalRequest_STATUS:
		return r.status(ctx, q)
	case querypb.RemovalRequest_INVENTORY:
		page, err := sh.Inventory(ctx, q.GetPage())
		return &querypb.RemovalReply{Inventory: page}, err
	case querypb.RemovalRequest_UNLINK:
		return &querypb.RemovalReply{}, r.recordRemoval(ctx, q.GetRegion())
	case querypb.RemovalRequest_READ:
		return &querypb.RemovalReply{}, r.waitAllReplicated(ctx)
	case querypb.RemovalRequest_HISTORY:
		return r.backfill(ctx, sh, q)
	case querypb.RemovalRequest_FINISH:
		return &querypb.RemovalReply{}, r.recordFinish(ctx, q.GetRegion())
	}
	return nil, shard.ErrUnsupported
}

// status returns what decides whether a region can be removed.
func (r *Remover) status(ctx context.Context, q *querypb.RemovalRequest) (*querypb.RemovalReply, error) {
	reply := &querypb.RemovalReply{Standby: r.own.Standby.Name(), Links: r.own.Peers.Names(), Version: state.Version}
	for _, sh := range r.own.Shards {
		b, err := sh.Bootstrap(ctx)
		if err != nil {
			return nil, err
		}
		reply.Version = min(reply.GetVersion(), b.GetInUse())
		reply.NewUsersHome = b.GetNewUsersHome()
		for _, x := range b.GetRemovedRegions() {
			reply.Reconciling = reply.GetReconciling() || (x.GetRegion() == q.GetRegion() && !x.GetReconciled())
		}
	}

	if _, err := r.own.Peers.Refresh(ctx); err != nil {
		return nil, err
	}
	reply.Answers = q.GetLost() && r.isRunning(ctx, q.GetRegion())
	return reply, nil
}

// isRunning reports whether a region responds or, if it isn't linked, reads this region's log.
func (r *Remover) isRunning(ctx context.Context, name string) bool {
	a, _ := r.own.Peers.Absentee(name)
	return a.IsRunning || r.own.Peers.Responds(ctx, name)
}

// waitAllReplicated waits until this region has replicated the current rows of all others.
func (r *Remover) waitAllReplicated(ctx context.Context) error {
	return fanout.Do(ctx, readTimeout, r.own.Peers.Names(), func(ctx context.Context, name string) error {
		if err := r.own.Peers.WaitReplicated(ctx, name); err != nil {
			return fmt.Errorf("%w: %s has not caught up with %s yet", shard.ErrUnavailable, r.own.Region, name)
		}
		return nil
	})
}

// recordRemoval records in all shards that a lost region is removed. The nodes then end their links to it, and the
// leaders reconcile with the remaining regions.
func (r *Remover) recordRemoval(ctx context.Context, name string) error {
	if name == r.own.Region || r.isRunning(ctx, name) {
		return coded.Errorf(coded.BadRequest, "%s", name+" is not lost: it still responds to "+r.own.Region)
	}

	if err := r.own.Peers.RecordLoss(ctx, name); err != nil {
		return err
	}
	for _, sh := range r.own.Shards {
		if _, err := sh.Execute(ctx, &logpb.Command{RemoveRegion: &logpb.RemovedRegion{Region: name}}); err != nil {
			return fmt.Errorf("record the removal of %s: %w", name, err)
		}
	}
	return r.recordIncident(ctx, slo.LostRemoval(name, time.Now()))
}

// backfill backfills those replicas of a page whose earlier events may depend on the region that is removed.
func (r *Remover) backfill(
	ctx context.Context, sh shard.Shard, q *querypb.RemovalRequest,
) (*querypb.RemovalReply, error) {
	page, err := sh.Inventory(ctx, &querypb.InventoryQuery{Start: q.GetPage().GetStart()})
	if err != nil {
		return nil, err
	}
	convs, err := r.dependentHistory(ctx, page.GetConversations(), q.GetRegion())
	if err != nil {
		return nil, err
	}

	reply := &querypb.RemovalReply{Inventory: &querypb.Inventory{Next: page.GetNext()}}
	for start := time.Now(); len(convs) > 0; {
		c, err := sh.Conversation(ctx, convs[0])
		if err != nil {
			return nil, err
		}
		if c == nil || !c.NeedsReplica || len(c.HistoryStart) == 0 {
			convs = convs[1:]
			reply.Copied = reply.GetCopied() + 1
			continue
		}

		reply.Again = time.Since(start) > removalWork
		if reply.GetAgain() {
			break
		}
		if err := r.own.History.BackfillPage(ctx, sh, c); err != nil {
			return nil, fmt.Errorf("copy the history of %s to %s: %w", c.ID, r.own.Region, err)
		}
	}

	if reply.GetAgain() {
		return reply, nil
	}
	return reply, r.fillGaps(ctx, page, q.GetRegion())
}

// fillGaps fetches the events of a page that count as lost here, although the region that is removed still has them.
func (r *Remover) fillGaps(ctx context.Context, page *querypb.Inventory, removed string) error {
	if r.own.Peers.Standing(removed) != peers.Linked {
		return nil
	}

	filling, ctx := errgroup.WithContext(ctx)
	filling.SetLimit(removalAtOnce)
	for _, x := range page.GetLost() {
		filling.Go(func() error { return r.own.Peers.FillGaps(ctx, shard.ToConv(x.GetConv()), removed) })
	}
	return filling.Wait()
}

// dependentHistory returns the conversations whose history region is removed, or has no complete replica itself and
// may read from the removed region in turn.
func (r *Remover) dependentHistory(
	ctx context.Context, views []*querypb.View, removed string,
) (convs []event.Conv, err error) {
	byRegion := make(map[string][]event.Conv)
	for _, v := range views {
		if v.GetHistoryRegion() == "" && v.GetMissingRow() > 0 {
			continue // it lacks only content: see checkLastCopies
		}
		byRegion[v.GetHistoryRegion()] = append(byRegion[v.GetHistoryRegion()], shard.ToConv(v.GetId()))
	}

	isLost := r.own.Peers.Standing(removed) != peers.Linked
	for name, some := range byRegion {
		standing := r.own.Peers.Standing(name)
		if isLost && standing == peers.Unconfirmed && name != removed {
			continue // the command that confirms its removal copies them
		}

		var there homes.MoveProgress
		if name != removed && standing == peers.Linked {
			if there, err = homes.AskForProgress(ctx, r.own.Peers, name, nil, some); err != nil {
				return nil, err
			}
		}
		convs = append(convs, slices.DeleteFunc(some, func(conv event.Conv) bool {
			_, isComplete := there.Complete[conv]
			return isComplete
		})...)
	}
	return convs, nil
}

// recordFinish records the end of a planned removal in the roster, and in this region's measurements.
func (r *Remover) recordFinish(ctx context.Context, name string) error {
	if err := r.own.Peers.RecordRemoval(ctx, name); err != nil {
		return err
	}
	return r.recordIncident(ctx, slo.Removal(name, time.Now()))
}

// recordIncident adds a removal to this region's measurements, so that SLO reports know when the region's life ended.
func (r *Remover) recordIncident(ctx context.Context, i slo.Incident) error {
	m := &logpb.Measurements{By: r.own.Region, Incidents: []*logpb.Incident{slo.PackIncident(i)}}
	if _, err := r.own.Shards[0].Execute(ctx, &logpb.Command{Measurements: m}); err != nil {
		return fmt.Errorf("record the removal of %s: %w", i.Region, err)
	}
	return nil
}
