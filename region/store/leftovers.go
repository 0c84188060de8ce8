package store

import (
	"context"
	"fmt"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
)

// A dump from before a move has the user's history only in the partition of their former home. After its restore, these
// leftovers of a dropped replica may be the only copy. So a writer that catches up doesn't delete a replica's rows
// right away. It lists the conversation in the table "older", and deletes them once the history region has the content.

// leftovers is the state of one run of writer.follow.
type leftovers struct {
	// lastOldRow is the log's last row when the run began. Later drops can't precede a restore.
	lastOldRow uint64
	// unneeded passes conversations to the writer, which alone can tell that no later row has brought them back.
	unneeded chan event.Conv
}

// resetLeftovers forgets what was checked, because the database may have been restored since.
func (w *writer) resetLeftovers(ctx context.Context) error {
	last, err := w.shard.LastRow(ctx)
	w.leftovers = leftovers{lastOldRow: last, unneeded: make(chan event.Conv, pageTasks)}
	return err
}

// isDropped reports whether the region has given up its replica of a conversation, whose view may be nil.
func isDropped(view *state.View) bool {
	return view != nil && len(view.Head) > 0 && !view.HasEvents() && !view.NeedsReplica
}

// hasLeftovers reports whether a conversation's rows are waiting to be checked and deleted.
func (w *writer) hasLeftovers(ctx context.Context, view *state.View) (bool, error) {
	if !isDropped(view) {
		return false, nil
	}
	return w.s.hasOlderTask(ctx, w.number, view.ID)
}

// keepLeftoversIfRestored calls keepLeftovers for the changes from firstRow on, if a restore may have followed them. It
// also does so if the database has ever lost content, which may have come back since the new home looked for it.
func (w *writer) keepLeftoversIfRestored(ctx context.Context, c *changes, firstRow uint64) error {
	if len(c.dropped) > 0 && firstRow > w.leftovers.lastOldRow {
		if stored, err := w.shard.StorePosition(ctx); err != nil || !stored.HasLostTrimmed {
			return err
		}
	}
	return w.keepLeftovers(ctx, c)
}

// keepLeftovers lists the replicas that some changes would drop for a check instead.
func (w *writer) keepLeftovers(ctx context.Context, c *changes) error {
	var dropped []event.Conv
	for _, conv := range c.dropped {
		view, err := w.shard.Conversation(ctx, conv)
		if err != nil {
			return err
		}
		// Outside a room's zone, the check couldn't read from the history region.
		if view == nil || view.Settings.IsDeleted() || view.HasEvents() || !w.region.Zones.Holds(view.Zone) {
			dropped = append(dropped, conv)
		} else {
			c.toCopyAgain[conv] = struct{}{}
		}
	}

	c.dropped = dropped
	return nil
}

// checkLeftovers has the writer delete the rows of a dropped replica, unless the history region lacks their content.
// That region then copies it. Meanwhile, each check applies the conversation's deletions to the rows.
func (w *writer) checkLeftovers(ctx context.Context, task *olderTask, view *state.View) error {
	if hasRows, err := w.s.hasOlderRows(ctx, view); err != nil {
		return err
	} else if !hasRows {
		return w.leftovers.release(ctx, task.Conv)
	}

	needed := 0
	for page, err := range history.Pages(ctx, w.region.History.RawPage, task.Conv, olderQuery(view, nil)) {
		if err != nil {
			return err
		}
		task.pagesToRepeat++

		if isLastCopy, err := w.hasLostEvents(ctx, task.Conv, page); err != nil {
			return err
		} else if isLastCopy {
			return w.finishOlderTask(ctx, task, 0) // a backfill makes the rows a former replica
		}

		found, err := w.s.Contents(ctx, task.Conv, history.TrimmedIDs(page.Events))
		if err != nil {
			return err
		}
		needed += len(found)

		emptied := slices.DeleteFunc(page.Events, (*event.Event).HasContent)
		if err := w.writeOlderEvents(ctx, task, emptied); err != nil {
			return err
		}
	}
	if needed > 0 {
		return fmt.Errorf("keeping a dropped replica's rows until %s has copied %d of them", view.HistoryRegion, needed)
	}
	return w.leftovers.release(ctx, task.Conv)
}

// release has the writer delete a conversation's rows.
func (l *leftovers) release(ctx context.Context, conv event.Conv) error {
	select {
	case l.unneeded <- conv:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// hasLostEvents reports whether the partition has any of a page's lost events, which no log has.
func (w *writer) hasLostEvents(ctx context.Context, conv event.Conv, page history.Page) (bool, error) {
	var lost []event.ID
	for _, e := range page.Events {
		if history.IsLost(e) {
			lost = append(lost, e.ID())
		}
	}

	found, err := w.s.Contents(ctx, conv, lost)
	return len(found) > 0, err
}

// deleteLeftovers deletes the rows that checkLeftovers has found to be unneeded.
func (w *writer) deleteLeftovers(ctx context.Context, at position) error {
	for range len(w.leftovers.unneeded) {
		conv := <-w.leftovers.unneeded
		view, err := w.shard.Conversation(ctx, conv)
		if err != nil {
			return err
		}
		if !isDropped(view) {
			continue
		}

		c := newChanges(w.s.cfg.Region)
		c.dropReplica(conv)
		c.dropsLeftovers = true // otherwise a sweep could find the remaining rows, and bring the replica back
		if err := w.keepUnrestored(ctx, c); err != nil {
			return err
		}
		if err := w.writeChanges(ctx, c, at, at); err != nil {
			return err
		}
	}
	return nil
}
