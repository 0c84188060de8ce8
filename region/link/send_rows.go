package link

import (
	"context"
	"slices"
	"time"

	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/link/linkpb"
)

// maxRowsBytes is the size after which no more rows are added to a message. Each message advances the reader's
// position, so a backlog arrives steadily on a low-bandwidth link, and little is sent twice after an interruption. It
// also keeps the reader's entries small.
const maxRowsBytes = 64 << 10

// maxRowsTime is the time after which no more rows are added to a message. Each trimmed event takes a request to the
// database or to other regions, and the reader gives up on a silent stream.
const maxRowsTime = time.Second

// sendBatch sends a batch in one or more messages. after is the position that the batch continues from.
func (s *Service) sendBatch(
	stream linkpb.Region_ReadServer, q *linkpb.ReadRequest, after uint64, batch commitlog.Batch,
) (err error) {
	ctx := stream.Context()
	for rest := batch.Rows; ; {
		rows := &linkpb.Rows{Origin: q.GetOrigin(), After: after, Tenure: batch.Tenure}
		start := time.Now()
		size := 0
		for isFull := false; len(rest) > 0 && !isFull; rest = rest[1:] {
			before := len(rows.Items)
			if rows.Items, err = s.appendItems(ctx, rows.Items, int(q.GetShard()), rest[0]); err != nil {
				return toStatus(err)
			}

			for _, item := range rows.Items[before:] {
				size += item.SizeVT()
			}
			rows.Upto = rest[0].N
			isFull = size >= maxRowsBytes || time.Since(start) >= maxRowsTime
		}
		if len(rest) == 0 {
			rows.Upto = batch.Upto
		}

		if rows.Items, err = s.itemsFor(ctx, q, rows.Items); err != nil {
			return toStatus(err)
		}
		if users := listedUsers(rows.Items); len(users) > 0 {
			rows.Homes = s.region.Homes.RecordedHomes(ctx, users)
		}
		if err := stream.Send(rows); err != nil || len(rest) == 0 {
			return err
		}
		after = rows.Upto
	}
}

// listedUsers returns the users whose profiles are among the items, except erased ones.
func listedUsers(items []*logpb.ReplicationItem) (users []string) {
	for _, item := range items {
		if x := item.GetEnvelope().GetProfile(); len(x.GetWords()) > 0 {
			users = append(users, x.GetUser())
		}
	}

	slices.Sort(users)
	return slices.Compact(users)
}

// appendItems appends what another region needs from a row.
func (s *Service) appendItems(
	ctx context.Context, items []*logpb.ReplicationItem, shard int, r *state.Row,
) ([]*logpb.ReplicationItem, error) {
	switch c := r.Change.(type) {
	case *state.EventAdded:
		e, err := s.region.History.ForReplica(ctx, c.Event)
		if err != nil {
			return nil, err
		}
		items = append(items, &logpb.ReplicationItem{
			Event:        logpb.FromEvent(e),
			Destinations: r.Destinations,
			Trace:        s.traceOf(shard, c),
		})
	case *state.EventReplaced:
		if c.Event.Kind == event.KindDup { // otherwise, the event has since been dropped and fetched again
			items = append(items, &logpb.ReplicationItem{Event: logpb.FromEvent(c.Event), Destinations: r.Destinations})
		}
	case *state.ReadMarksRaised:
		for _, m := range c.Marks {
			items = append(items, &logpb.ReplicationItem{ReadMark: m, Destinations: r.Destinations})
		}
	case *state.RecordChanged:
		items = append(items, state.RecordItem(c.Record))
	case *state.SnapshotSent:
		items = append(items, &logpb.ReplicationItem{Snapshot: c.Snapshot})
	case *state.ReconciliationRequested:
		items = append(items, &logpb.ReplicationItem{Reconcile: true})
	}
	return items, nil
}
