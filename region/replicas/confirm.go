package replicas

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/querypb"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/shard"
)

// A former replica learns of no joins, so it can't tell which regions have members. It asks all of them.

const (
	// maxConfirmed is how many replicas one request asks to drop.
	maxConfirmed = 100
	// confirmTimeout is how long a region may stall before it counts as not responding.
	confirmTimeout = time.Minute
)

var confirmCall = regioncall.Declare("/parley.link.v1.Region/ConfirmReplicas", (*Replicas).Confirm,
	regioncall.Policy{Timeout: confirmTimeout, Callers: regioncall.NamedRegion, Unreachable: regioncall.Fails})

var errLastCopy = errors.New("no region with a member has all of its messages")

// Confirm answers a region that wants to drop replicas.
func (r *Replicas) Confirm(ctx context.Context, q *querypb.ReplicasRequest) (*querypb.ReplicasReply, error) {
	if n := len(q.GetConvs()) + len(q.GetWatched()); n > 2*maxConfirmed {
		message := fmt.Sprintf("convs and watched: %d conversations: want at most %d", n, 2*maxConfirmed)
		return nil, coded.Errorf(coded.BadRequest, "%s", message)
	}

	reply := &querypb.ReplicasReply{}
	if err := r.cfg.History.CheckWhole(ctx); err != nil {
		reply.Obstacle = err.Error()
	}

	for i, id := range slices.Concat(q.GetConvs(), q.GetWatched()) {
		conv := shard.ToConv(id)
		v, err := r.cfg.Shards.Of(conv).Conversation(ctx, conv)
		switch {
		case err != nil:
			return nil, err
		case v == nil:
		case v.Settings.IsDeleted():
			tombstone := &logpb.ConversationSnapshot{Conv: id, Kind: v.Kind, Zone: v.Zone, Settings: v.Settings}
			reply.Tombstones = append(reply.Tombstones, tombstone)
		case i < len(q.GetConvs()) && reply.GetObstacle() == "" && r.hasAllOf(ctx, v, q.GetRegion()):
			complete := &querypb.CompleteReplica{Conv: id, Heads: logpb.FromCursor(v.Head)}
			reply.Complete = append(reply.Complete, complete)
		}
	}
	return reply, nil
}

// hasAllOf reports whether this region needs nothing of another region's replica, up to its own heads. It first fetches
// the events that count as lost here. After an error, that region keeps its replica and asks again later.
func (r *Replicas) hasAllOf(ctx context.Context, v *state.View, region string) bool {
	if isIndependent, _ := r.cfg.History.IsIndependent(ctx, v); !isIndependent || r.IsOutsideZone(v) {
		return false
	}
	if r.cfg.Peers.FillGaps(ctx, v.ID, region) != nil {
		return false
	}

	v, err := r.cfg.Shards.Of(v.ID).Conversation(ctx, v.ID) // those events may have arrived without their content
	isIndependent, _ := r.cfg.History.IsIndependent(ctx, v)
	return err == nil && isIndependent
}

// answers are what all other regions have said about some conversations.
type answers struct {
	obstacle error // why nothing may be dropped; the other fields are valid even then
	complete map[event.Conv][]confirmation
	deleted  map[event.Conv]deletion
}

// confirmation says that a region has a conversation up to some heads.
type confirmation struct {
	region string
	heads  event.Cursor
}

// deletion is the tombstone of a room, as a region has sent it.
type deletion struct {
	region    string
	tombstone *logpb.ConversationSnapshot
}

// ask asks all regions to confirm some replicas, and whether the watched rooms were deleted. Each list has at most
// maxConfirmed conversations.
func (r *Replicas) ask(ctx context.Context, unneeded, watched []*state.View) answers {
	a := answers{complete: make(map[event.Conv][]confirmation), deleted: make(map[event.Conv]deletion)}
	if err := r.cfg.History.CheckWhole(ctx); err != nil {
		a.obstacle = fmt.Errorf("drops are paused for %s: %w", r.cfg.Region, err)
	}

	send := func(ctx context.Context, region string) (*querypb.ReplicasReply, error) {
		q := &querypb.ReplicasRequest{
			Region:  r.cfg.Region,
			Convs:   idsFor(region, unneeded),
			Watched: idsFor(region, watched),
		}
		return confirmCall.Ask(ctx, r, region, q)
	}
	for _, answer := range fanout.Each(ctx, confirmTimeout, r.cfg.Peers.All(), send) {
		a.add(answer.From, answer.Value, answer.Err)
	}
	return a
}

// idsFor returns the IDs of the conversations that a region may have.
func idsFor(region string, views []*state.View) (ids [][]byte) {
	for _, v := range views {
		if v.Zone.Allows(region) {
			ids = append(ids, v.ID[:])
		}
	}
	return ids
}

func (a *answers) add(region string, reply *querypb.ReplicasReply, err error) {
	if err == nil && reply.GetObstacle() != "" {
		err = errors.New(reply.GetObstacle())
	}
	if err != nil {
		a.obstacle = cmp.Or(a.obstacle, fmt.Errorf("drops are paused for %s: %w", region, err))
	}

	for _, x := range reply.GetComplete() {
		conv := shard.ToConv(x.GetConv())
		a.complete[conv] = append(a.complete[conv], confirmation{region, logpb.ToCursor(x.GetHeads())})
	}
	for _, x := range reply.GetTombstones() {
		a.deleted[shard.ToConv(x.GetConv())] = deletion{region, x}
	}
}

// confirmerOf returns a region that has all of a replica, or else why the replica must stay.
func (a answers) confirmerOf(v *state.View) (confirmation, error) {
	if a.obstacle != nil {
		return confirmation{}, a.obstacle
	}
	for _, c := range a.complete[v.ID] {
		if c.heads.Covers(v.Head) {
			return c, nil
		}
	}
	return confirmation{}, errLastCopy
}

// drop drops a replica. v must have a grace period, and be from before the confirmation was requested.
func (r *Replicas) drop(ctx context.Context, v *state.View, c confirmation) error {
	return r.cfg.Shards.Of(v.ID).DropReplica(ctx, &logpb.DropReplica{
		Conv:          v.ID[:],
		HistoryRegion: c.region,
		Upto:          logpb.FromCursor(c.heads),
		GraceSince:    v.Grace.GetSince(),
	})
}

// applyDeletions writes the tombstones among the answers, as a reconciliation with their regions would.
func (r *Replicas) applyDeletions(ctx context.Context, a answers) error {
	for conv, d := range a.deleted {
		sh := r.cfg.Shards.Of(conv)
		at, err := sh.LinkPosition(ctx, d.region)
		if err != nil {
			return err
		}
		if at.GetOrigin() == "" {
			continue // the two regions are reconciling, and the next sweep asks again
		}

		result, err := sh.Replicate(ctx, &logpb.ReplicationBatch{
			Origin:         at.GetOrigin(),
			Shard:          uint32(conv.Shard(len(r.cfg.Shards))),
			Items:          []*logpb.ReplicationItem{{Snapshot: d.tombstone}},
			Reconciliation: &logpb.Reconciliation{KeepsPosition: true},
		})
		if err == nil && result.Refusal != nil {
			err = result.Refusal
		}
		if err != nil {
			return fmt.Errorf("delete %s: %w", conv, err)
		}
	}
	return nil
}
