package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/job"
)

// The table "older" lists the conversations with events that the log's rows can't bring to the partition: those that
// copyState leaves out, and trimmed ones that the partition lacks. Earlier versions have also listed those with events
// from before the region had a replica, which the log takes over: see backfill.go.
//
// If no region has the content of some events, their conversation stays listed with their number, for the status.

const (
	// pageEvents is how many older events are copied at a time, and pageTasks how many conversations are listed.
	pageEvents, pageTasks = 500, 100
	// maxReported is how many conversations ReportMissing remembers.
	maxReported = 1000
)

// olderTask is a row of the table "older".
type olderTask struct {
	Conv       event.Conv
	Done       string     // a cursor that covers the events that are copied
	Requested  *time.Time // changes when the copy has to start again
	Missing    int64      // how many events have no content anywhere; 0 until the copy has ended
	IsAccepted bool       // an operator has given up on them

	pagesToRepeat int // how many of this attempt's pages the next attempt would read again
}

// IsCopying implements history.Database.
func (s *Store) IsCopying(ctx context.Context, b *logpb.Bootstrap, stored uint64, conv event.Conv) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()

	number := int(b.GetShard())
	isListed := false
	at, err := s.readAt(ctx, number, func(batch *pgx.Batch, queries map[string]string) {
		batch.Queue(queries["older_has"], s.cfg.Region, number, conv).Query(func(rows pgx.Rows) error {
			isListed = rows.Next()
			return rows.Err()
		})
	})
	if err != nil || !at.hasReached(b, stored) {
		return true, err // the writer has yet to list what it must copy
	}
	return isListed, nil
}

// CheckWhole implements history.Database.
func (s *Store) CheckWhole(ctx context.Context, b *logpb.Bootstrap, stored uint64) error {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()

	number := int(b.GetShard())
	at, err := s.position(ctx, number)
	if err != nil {
		return fmt.Errorf("its database is unavailable: %w", err)
	}
	if b.GetAwaitsDatabase() || (stored > 0 && !at.hasReached(b, stored)) {
		return errors.New("it is being restored")
	}

	for after := (event.Conv{}); ; {
		tasks, err := queryPage(ctx, s, "older_next", pgx.RowToStructByPos[olderTask], number, after, pageTasks)
		if err != nil {
			return fmt.Errorf("its database is unavailable: %w", err)
		}
		if slices.ContainsFunc(tasks, func(task olderTask) bool { return !task.IsAccepted }) {
			return errors.New("content is missing from its database")
		}
		if len(tasks) < pageTasks {
			return nil
		}
		after = tasks[len(tasks)-1].Conv
	}
}

// hasOlderTask reports whether the table "older" has unfinished work for a conversation.
func (s *Store) hasOlderTask(ctx context.Context, shard int, conv event.Conv) (bool, error) {
	pending, err := queryPage(ctx, s, "older_has", pgx.RowTo[event.Conv], shard, conv)
	return len(pending) > 0, err
}

// IsLossAccepted implements history.Database.
func (s *Store) IsLossAccepted(ctx context.Context, shard int, conv event.Conv) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()

	listed, err := queryPage(ctx, s, "older_accepted", pgx.RowTo[event.Conv], shard, conv)
	return len(listed) > 0, err
}

// ReportMissing implements history.Database. It lists the conversation, so that the shard's leader examines it.
func (s *Store) ReportMissing(ctx context.Context, shard int, conv event.Conv) {
	if at, ok := s.reportedAt.Get(conv); ok && time.Since(at.(time.Time)) < recountInterval {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()

	err := s.runBatch(ctx, func(b *pgx.Batch, queries map[string]string) {
		b.Queue(queries["older_add"], s.cfg.Region, shard, []event.Conv{conv})
	})
	if err != nil {
		s.unreadableLog.Do(func() {
			s.cfg.Logger.Warn("cannot record that content is missing: the next read retries", "conv", conv, "err", err)
		})
		return
	}
	s.reportedAt.Add(conv, time.Now())
}

// startOlderCopies works on the table "older" until the function that it returns is called.
func (w *writer) startOlderCopies(ctx context.Context) (stop func()) {
	j := job.Job{
		Name:       "database_copy",
		Failure:    "cannot copy older events to the database: retrying",
		Interval:   time.Minute,
		MaxBackoff: 10 * time.Second,
		Wake:       w.olderEventsAdded,
	}

	pauses := make(olderPauses)
	return w.startJob(ctx, j, func(ctx context.Context) error { return w.copyOlderRound(ctx, pauses) })
}

// copyOlderRound goes through the table once, and counts the missing events. A conversation that fails delays no other.
func (w *writer) copyOlderRound(ctx context.Context, pauses olderPauses) (failure error) {
	defer pauses.forgetUnlisted(time.Now())

	var missing int64
	for after := (event.Conv{}); ; {
		tasks, err := queryPage(ctx, w.s, "older_next", pgx.RowToAddrOfStructByPos[olderTask],
			w.number, after, pageTasks)
		if err != nil {
			return err
		}

		for _, task := range tasks {
			after = task.Conv
			if task.IsAccepted && task.Missing > 0 {
				continue
			}
			failure = cmp.Or(failure, pauses.runIfDue(ctx, task, w.runOlderTask))
			missing += task.Missing
			w.missingEvents.Store(max(w.missingEvents.Load(), missing)) // the round may take hours
		}

		if len(tasks) < pageTasks {
			w.missingEvents.Store(missing)
			return failure
		}
	}
}

// runOlderTask copies a conversation, or checks the rows that are left of it. It updates task.Missing.
func (w *writer) runOlderTask(ctx context.Context, task *olderTask) error {
	view, err := w.shard.Conversation(ctx, task.Conv)
	if err != nil {
		return err
	}

	if isDropped(view) {
		err = w.checkLeftovers(ctx, task, view)
	} else {
		err = w.copyOlderEvents(ctx, task, view)
	}
	if err == nil && view != nil {
		w.region.History.QueueBackfill(view) // the log takes over any older rows that remain
	}

	if err != nil && !errors.Is(err, errPositionMoved) { // otherwise the task was removed, or is to start again
		return fmt.Errorf("conversation %s: %w", task.Conv, err)
	}
	return nil
}

// copyOlderEvents copies the events of a conversation, whose view may be nil. It goes on past missing content, even
// while a region that may have it is unreachable, because the later pages also apply deletions.
func (w *writer) copyOlderEvents(ctx context.Context, task *olderTask, view *state.View) error {
	after, err := event.ParseCursor(task.Done)
	if err != nil {
		return err
	}
	if view != nil { // older events come through the log
		after = after.Max(view.HistoryStart)
	}
	if view == nil || after.Covers(view.Head) {
		return w.finishOlderTask(ctx, task, 0)
	}

	var unanswered error
	read := func(ctx context.Context, conv event.Conv, q history.Query) (history.Page, error) {
		page, err := w.region.History.RawPage(ctx, conv, q)
		if err != nil {
			return page, err
		}
		page, err = w.region.History.FindMissing(ctx, page, q)
		unanswered = cmp.Or(unanswered, err)
		return page, nil
	}

	var missing int64
	for page, err := range history.Pages(ctx, read, task.Conv, olderQuery(view, after)) {
		if err != nil {
			return err
		}

		after = page.Past(after)
		missing += int64(len(history.TrimmedIDs(page.Events)))
		if missing == 0 {
			task.Done = after.String()
			job.ReportProgress(ctx)
		} else {
			task.pagesToRepeat++
		}
		if err := w.writeOlderEvents(ctx, task, page.Events); err != nil {
			return err
		}
	}

	if unanswered != nil {
		return unanswered
	}
	return w.finishOlderTask(ctx, task, missing)
}

// olderQuery selects a conversation's events after a cursor.
func olderQuery(view *state.View, after event.Cursor) history.Query {
	return history.Query{Forward: true, After: after, Upto: view.Head, Limit: pageEvents, Bytes: 1 << 20}
}

// writeOlderEvents writes events, and a task's progress. Only the events without content replace rows, because the
// others may have expired or been deleted since they were read.
func (w *writer) writeOlderEvents(ctx context.Context, task *olderTask, events []*event.Event) error {
	if err := cmp.Or(w.checkPlace(ctx), w.checkEncryption(ctx)); err != nil {
		return err
	}

	whole := newChanges(w.s.cfg.Region)
	emptied := newChanges(w.s.cfg.Region)
	whole.keepsEvents = true
	for _, e := range events {
		switch {
		case e.Stored, history.IsLost(e):
		case e.HasContent():
			whole.events[eventID{task.Conv, e.ID()}] = e
		default:
			emptied.events[eventID{task.Conv, e.ID()}] = e
		}
	}
	if err := cmp.Or(w.s.encrypt(whole), w.s.encrypt(emptied)); err != nil {
		return err
	}

	return w.s.transact(ctx, func(b *pgx.Batch, queries map[string]string) {
		b.Queue(queries["older_done"], w.s.cfg.Region, w.number, task.Conv, task.Requested, task.Done, nil)
		whole.queue(b, queries, w.number)
		emptied.queue(b, queries, w.number)
	})
}

// finishOlderTask removes a task, or records how many of its events are missing.
func (w *writer) finishOlderTask(ctx context.Context, task *olderTask, missing int64) error {
	err := w.s.transact(ctx, func(b *pgx.Batch, queries map[string]string) {
		if missing > 0 {
			b.Queue(queries["older_done"], w.s.cfg.Region, w.number, task.Conv, task.Requested, task.Done, missing)
		} else {
			b.Queue(queries["older_remove"], w.s.cfg.Region, w.number, task.Conv, task.Requested)
		}
	})
	if err != nil {
		return err
	}

	if missing > task.Missing {
		w.log.Error("the content of older messages is lost: neither the database nor another region has it",
			"conv", task.Conv, "events", missing)
	}
	task.Missing = missing
	return nil
}
