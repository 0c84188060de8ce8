package store

import (
	"context"
	"math"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

const (
	// rowsAtOnce is how many rows of a table one transaction deletes or updates. CockroachDB aborts or slows down
	// transactions that change many more.
	rowsAtOnce = 10_000
	// allRows is the limit for a statement that runs after applyInBatches and has few rows left to change.
	allRows = math.MaxInt32
)

// applyInBatches prepares the transaction that writes c. It deletes and updates most of the affected rows in advance, in
// transactions of limited size. So the transaction of c stays small, even for long conversations and for users in many of them.
// applyInBatches returns errPositionMoved if the position is no longer at, because another node has moved it.
func (w *writer) applyInBatches(ctx context.Context, c *changes, at position) error {
	var withAllMembers []event.Conv
	if len(c.members) >= rowsAtOnce { // smaller rooms are not worth a transaction
		withAllMembers = c.withAllMembers
	}
	moved, homes := c.movedUsers()
	if len(c.dropped) == 0 && len(withAllMembers) == 0 && len(c.withDeletions) == 0 && len(moved) == 0 {
		return nil
	}
	for more, first := true, true; more; first = false {
		err := w.s.transact(ctx, func(b *pgx.Batch, queries map[string]string) {
			more = false // a transaction may run again
			change := func(query string, args ...any) {
				b.Queue(queries[query], append(append([]any{w.s.cfg.Region}, args...), rowsAtOnce)...).Exec(func(tag pgconn.CommandTag) error {
					more = more || tag.RowsAffected() == rowsAtOnce
					return nil
				})
			}
			w.queuePosition(b, queries, at, at)
			if len(c.dropped) > 0 {
				b.Queue(queries["delete_older"], w.s.cfg.Region, c.dropped) // so that no more events are copied there
				for _, table := range []string{"events", "members", "marks"} {
					change("delete_"+table+"_batch", c.dropped)
				}
				for _, conv := range c.dropped {
					from, to := state.ThreadRecordsRange(conv)
					change("delete_records_batch", w.number, from, to)
				}
			}
			if len(withAllMembers) > 0 {
				change("delete_members_batch", withAllMembers)
			}
			if len(c.withDeletions) > 0 {
				if first {
					c.queueEvents(b, queries) // includes the deletions that the next statement applies
				}
				change("erased", c.withDeletions)
			}
			if len(moved) > 0 {
				change("homes", moved, homes)
			}
		})
		if err != nil {
			return err
		}
	}
	return nil
}
