package store

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// The commit log owns the region's partition: the database gets an event only through the log, which also serves,
// deletes and expires it. Package history backfills a replica that began late.
//
// Earlier versions copied such events straight into the partition. A sweep finds the rows that they have left, even in
// former replicas, and brings them into the log. That applies the deletions that the rows have missed.

// IsReady implements history.Database.
func (s *Store) IsReady(shard int) bool {
	writers := s.writers.Load()
	return writers != nil && (*writers)[shard].isReady.Load()
}

// leaveToLog removes the deletions of older events from some changes, unless the log has yet to take over their rows.
func (w *writer) leaveToLog(ctx context.Context, c *changes) error {
	var withOlderRows []event.Conv
	for _, conv := range c.withDeletions {
		view, err := w.shard.Conversation(ctx, conv)
		if err != nil || view == nil {
			return err
		}
		hasRows, err := w.s.hasOlderRows(ctx, view)
		if err != nil {
			return err
		}
		if hasRows {
			withOlderRows = append(withOlderRows, conv)
		}
	}

	c.withDeletions = withOlderRows
	return nil
}

// Examine implements history.Database.
func (s *Store) Examine(
	ctx context.Context, shard int, withGaps []event.Conv, former map[event.Conv]*state.View,
) error {
	w := (*s.writers.Load())[shard]
	failure := w.queueFormer(ctx, former)
	for _, conv := range withGaps {
		failure = cmp.Or(failure, w.fillGaps(ctx, conv))
	}
	return failure
}

// queueFormer queues a backfill for the former replicas that have rows below their history start.
func (w *writer) queueFormer(ctx context.Context, former map[event.Conv]*state.View) error {
	if len(former) == 0 {
		return nil
	}

	// One statement rules out the dropped replicas, whose own rows were deleted after their events.
	kept, err := queryPage(ctx, w.s, "conversations_among", pgx.RowTo[event.Conv], slices.Collect(maps.Keys(former)))
	if err != nil {
		return err
	}

	for _, conv := range kept {
		hasRows, err := w.s.hasOlderRows(ctx, former[conv])
		if err != nil {
			return err
		}
		if hasRows {
			w.region.History.QueueBackfill(former[conv])
		}
	}
	return nil
}

// AwaitBackfill implements history.Database.
func (s *Store) AwaitBackfill(ctx context.Context, shard int, view *state.View) (isNeeded bool, err error) {
	// Live messages must not find the backlog full, and the rows of a dropped replica must be gone.
	w := (*s.writers.Load())[shard]
	if err := w.awaitWritten(ctx); err != nil || view.NeedsReplica {
		return err == nil, err
	}

	// History doesn't come to a region that its users have left, unless it is already there.
	if areLeftovers, err := w.hasLeftovers(ctx, view); err != nil || areLeftovers {
		return false, err
	}
	return s.hasOlderRows(ctx, view)
}

// awaitWritten waits until the database has the rows that the log has now.
func (w *writer) awaitWritten(ctx context.Context) error {
	end, err := w.shard.LastRow(ctx)
	if err != nil {
		return err
	}

	for delays := retry.New(5*time.Millisecond, time.Second); w.writtenUpTo.Load() < end; {
		w.pacer.hurry.Send()
		if !delays.Wait(ctx) {
			return fmt.Errorf("wait for the database to catch up: %w", ctx.Err())
		}
	}
	return nil
}

// fillGaps restores the events of a conversation that count as lost, although the database has them.
func (w *writer) fillGaps(ctx context.Context, conv event.Conv) error {
	snapshot, err := w.shard.ConversationSnapshot(ctx, conv)
	if err != nil {
		return err
	}
	if hasRows, err := w.s.hasEventsIn(ctx, conv, snapshot.GetGaps()); err != nil || !hasRows {
		return err
	}
	return w.recordOutcome(ctx, subject{kindConversation, string(conv[:])}, w.restoreAgain(ctx, conv))
}

// hasOlderRows reports whether the region's partition has events below a conversation's history start.
func (s *Store) hasOlderRows(ctx context.Context, view *state.View) (bool, error) {
	var older []*logpb.Gap
	for _, p := range view.HistoryStart {
		older = append(older, &logpb.Gap{Origin: p.Origin, Upto: p.Seq})
	}
	return s.hasEventsIn(ctx, view.ID, older)
}

// hasEventsIn reports whether the region's partition has an event in any of the given ranges.
func (s *Store) hasEventsIn(ctx context.Context, conv event.Conv, ranges []*logpb.Gap) (bool, error) {
	for _, r := range ranges {
		// That statement finds the end of any page of an origin's events: here, a page of one.
		found, err := queryPage(ctx, s, "expired_page", pgx.RowTo[int64],
			conv, r.GetOrigin(), r.GetAfter(), r.GetUpto(), 0)
		if err != nil || len(found) > 0 {
			return len(found) > 0, err
		}
	}
	return false, nil
}
