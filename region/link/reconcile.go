package link

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"google.golang.org/grpc"

	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/link/linkpb"
	"github.com/parley-chat/parley/region/shard"
)

// Compare implements the gRPC service. It streams the state of a shard with which another region reconciles.
func (s *Service) Compare(q *linkpb.CompareRequest, stream grpc.ServerStreamingServer[linkpb.ReconcileBatch]) error {
	if err := s.ready(); err != nil {
		return err
	}
	shard, err := s.shard(q)
	if err != nil {
		return err
	}

	ctx := stream.Context()
	row, err := shard.LastRow(ctx) // before the state is read, because the reader continues after this row
	if err != nil {
		return toStatus(err)
	}
	bootstrap, err := shard.Bootstrap(ctx) // read after the row, so that the bootstrap's tenure covers the row
	if err != nil {
		return toStatus(err)
	}
	if err := s.checkReader(ctx, shard, bootstrap, nil); err != nil {
		return err
	}
	positions, err := shard.ReadPositions(ctx)
	if err != nil {
		return toStatus(err)
	}

	if q.GetLost() == "" && !q.GetAhead() {
		err := recordPosition(ctx, shard, &logpb.ReaderPosition{Region: q.GetRegion(), Row: row, Reconciles: true})
		if err != nil {
			return toStatus(err)
		}
	}

	// If the other region has a position in this log, rows after that position were removed. Its new position then gets
	// an alias of this log's origin, so that it differs from the old one. A region that sends no origin may have such a
	// position too.
	origin := bootstrap.GetOrigin()
	if q.Origin == nil || state.SameLog(q.GetOrigin(), origin) {
		origin = unusedAlias(q.GetOrigin(), origin)
	}

	for place, more := []byte(nil), true; more; more = len(place) > 0 {
		var items []*logpb.ReplicationItem
		if items, place, err = shard.Reconcile(ctx, q.GetRegion(), place); err != nil {
			return toStatus(err)
		}
		if items, err = s.itemsFor(ctx, q, items); err != nil {
			return toStatus(err)
		}
		if q.GetLost() != "" {
			items = slices.DeleteFunc(items, func(item *logpb.ReplicationItem) bool {
				return isUntouchedBy(item, q.GetLost())
			})
		}

		batch := &linkpb.ReconcileBatch{
			Origin:    origin,
			Row:       row,
			Tenure:    bootstrap.GetTenure(),
			Positions: positions,
			Items:     items,
		}
		if err := stream.Send(batch); err != nil {
			return err
		}
	}

	return nil
}

// reconcile fetches what this region lacks from the other region. Then it sets the position from which the reader
// continues. formerOrigin is the origin of the unusable position, or "". After an interruption, events that were
// fetched are not fetched again.
func (r *reader) reconcile(ctx context.Context, silenceTimer *progress.Timer, formerOrigin string) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if err := r.updateZones(ctx); err != nil {
		return err
	}

	stream, err := r.peer.client.Compare(ctx, &linkpb.CompareRequest{
		Zones:  r.zones,
		Region: r.region.Name(), Shard: uint32(r.shard), Shards: uint32(len(r.region.Shards())), Origin: &formerOrigin,
		Lost: r.lost, Ahead: r.mode == readingAhead,
	})
	if err != nil {
		return err
	}

	var last *linkpb.ReconcileBatch
	var skipped error // why a conversation was left for the next attempt
	for {
		silenceTimer.Restart()
		next, err := stream.Recv()
		silenceTimer.Pause() // writing and fetching may take longer
		if errors.Is(err, io.EOF) && last != nil {
			break
		}
		if err != nil {
			return err
		}

		last = next
		if err := r.writeReconciled(ctx, last, false, r.withoutSkipped(last.GetItems())); err != nil {
			return err
		}
		for _, item := range last.GetItems() {
			snapshot := item.GetSnapshot()
			err := r.reconcileConversation(ctx, last, snapshot, formerOrigin != "" || r.mode == supplementing)
			if r.mode == supplementing && errors.Is(err, shard.ErrUnavailable) {
				skipped = fmt.Errorf("reconcile %x: %w", snapshot.GetConv(), err)
			} else if err != nil {
				return fmt.Errorf("reconcile %x: %w", snapshot.GetConv(), err)
			}
		}
	}

	switch r.mode {
	case supplementing:
		return skipped
	case readingAhead:
		r.ahead.start = &logpb.LinkPosition{
			Origin: last.GetOrigin(),
			Row:    last.GetRow(),
			Tenure: last.GetTenure(),
			Zones:  r.zones,
		}
		return nil
	default:
		return r.writeReconciled(ctx, last, true, nil)
	}
}

// writeReconciled writes the results of a reconciliation.
func (r *reader) writeReconciled(
	ctx context.Context, source *linkpb.ReconcileBatch, isLast bool, items []*logpb.ReplicationItem,
) error {
	if len(items) == 0 && !isLast {
		return nil
	}
	if err := r.check(items); err != nil {
		return err
	}

	batch := &logpb.ReplicationBatch{
		Origin:         source.GetOrigin(),
		Shard:          uint32(r.shard),
		Items:          items,
		Reconciliation: &logpb.Reconciliation{Done: isLast},
	}
	batch.Reconciliation.Zones = r.zones
	batch.Reconciliation.Positions = source.GetPositions()
	batch.Reconciliation.KeepsPosition = r.mode == supplementing
	if isLast {
		batch.Upto = source.GetRow()
		batch.Tenure = source.GetTenure()
	}

	result, err := r.localShard().Replicate(ctx, batch)
	if len(listedUsers(items)) > 0 {
		r.region.Homes.RecheckHomes(r.shard)
	}
	if err == nil && result.Refusal != nil {
		return result.Refusal
	}
	return err
}

// reconcileConversation fetches what this region lacks of a conversation, once the other region's snapshot of it has
// been written. It does nothing for a nil snapshot.
func (r *reader) reconcileConversation(
	ctx context.Context, source *linkpb.ReconcileBatch, snapshot *logpb.ConversationSnapshot, areLate bool,
) (err error) {
	if state.IsForFormerReplica(snapshot) {
		if snapshot, err = r.mergeFullSnapshot(ctx, source, snapshot); err != nil {
			return err
		}
	}
	if len(snapshot.GetHeads()) == 0 {
		return nil
	}
	return r.fetchDifferences(ctx, source, snapshot, areLate)
}

// mergeFullSnapshot requests, writes and returns the full snapshot of a conversation that the other region wrongly
// thinks has no members here. It returns nil if there really are none.
//
// The other region may never learn of those members by itself. If the members whom this region knew there have left,
// this region makes the same mistake, and the room would stay split in two.
func (r *reader) mergeFullSnapshot(
	ctx context.Context, source *linkpb.ReconcileBatch, partial *logpb.ConversationSnapshot,
) (*logpb.ConversationSnapshot, error) {
	conv, err := event.ConvFromBytes(partial.GetConv())
	if err != nil {
		return nil, err
	}
	view, err := r.localShard().Conversation(ctx, conv)
	if err != nil || view == nil || !view.NeedsReplica {
		return nil, err
	}

	full, err := r.requestSnapshot(ctx, conv)
	if err != nil {
		return nil, err
	}
	return full, r.writeReconciled(ctx, source, false, r.withoutSkipped([]*logpb.ReplicationItem{{Snapshot: full}}))
}

// fetchDifferences fetches the events of a conversation that this region lacks: the events beyond its heads and in its
// gaps. They are late deliveries, and are measured, if the link had a position or they come from a lost region.
// Otherwise they are history that a new or recovered log copies.
func (r *reader) fetchDifferences(
	ctx context.Context, source *linkpb.ReconcileBatch, snapshot *logpb.ConversationSnapshot, areLate bool,
) error {
	conv, err := event.ConvFromBytes(snapshot.GetConv())
	if err != nil {
		return err
	}
	own, err := r.localShard().ConversationSnapshot(ctx, conv)
	if err != nil || own == nil || own.GetSettings().IsDeleted() {
		return err
	}

	if err := r.restoreHomes(ctx, snapshot); err != nil {
		return err
	}

	heads := logpb.ToCursor(snapshot.GetHeads())
	m := missing{
		conv: conv, after: logpb.ToCursor(own.GetHeads()), upto: heads,
		isReconciling: r.mayFillLater(),
		write: func(items []*logpb.ReplicationItem) error {
			if areLate {
				r.peer.traceFetched(items, r.region.Name())
			}
			return r.writeReconciled(ctx, source, false, items)
		},
	}
	if err := r.fetch(ctx, m); err != nil {
		return err
	}
	if r.mode == readingAhead {
		return nil // no later event waits for the events in a gap
	}

	isBeyondHeads := func(g *logpb.Gap) bool { return heads.Get(g.GetOrigin()) <= g.GetAfter() }
	return r.fetchGaps(ctx, m, slices.DeleteFunc(own.GetGaps(), isBeyondHeads))
}

// mayFillLater reports whether a later reconciliation can fill the gaps that this one leaves. None follows that for a
// lost region, except when several are removed in turn.
func (r *reader) mayFillLater() bool {
	return r.mode != supplementing || (r.region.Peers.IsRemoved(r.lost) && len(r.region.Peers.Unlinked()) > 0)
}

// restoreHomes registers the users whose home is this region, if this region has lost their registration with its log.
// Other regions may not have it either.
func (r *reader) restoreHomes(ctx context.Context, snapshot *logpb.ConversationSnapshot) error {
	for _, membership := range snapshot.GetMemberships() {
		user := membership.GetMember().GetUser()
		if membership.GetMember().GetHome() != r.region.Name() {
			continue
		}
		if home, err := r.region.UserShard(user).Home(ctx, user); err != nil || home != "" {
			if err != nil {
				return err
			}
			continue
		}

		if err := r.region.Homes.RegisterLocally(ctx, user); err != nil {
			return err
		}
	}
	return nil
}
