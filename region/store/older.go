package store

import (
	"cmp"
	"context"
	"errors"

	"github.com/jackc/pgx/v5"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
)

// pageEvents is how many older events are copied at a time.
const pageEvents = 500

// IsCopying implements history.Database.
func (s *Store) IsCopying(ctx context.Context, b *logpb.Bootstrap, conv event.Conv) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	number := int(b.GetShard())
	at, err := s.position(ctx, number)
	if err != nil || at.origin != b.GetOrigin() {
		return true, err // the writer has yet to list what it must copy
	}
	pending, err := queryPage(ctx, s, "older_has", pgx.RowTo[event.Conv], number, conv)
	return len(pending) > 0, err
}

// copyOlderEvents copies the events that copyState leaves out, one conversation after the other. Before entry version
// 8, it also copies those from before the region had a replica: see backfill.go. It returns only after an error.
func (w *writer) copyOlderEvents(ctx context.Context) error {
	for {
		conv, done, err := w.nextOlderEvents(ctx)
		if err != nil {
			return err
		}
		if conv.IsZero() {
			select {
			case <-w.olderEventsAdded:
				continue
			case <-ctx.Done():
				return ctx.Err()
			}
		}
		if err := w.copyOlderPage(ctx, conv, done); err != nil {
			return err
		}
	}
}

// nextOlderEvents returns a conversation with older events to copy, or the zero ID if there is none. done covers the
// events that are copied already.
func (w *writer) nextOlderEvents(ctx context.Context) (conv event.Conv, done event.Cursor, err error) {
	err = w.s.query(ctx, func(ctx context.Context, queries map[string]string) error {
		text := ""
		err := w.s.pool.QueryRow(ctx, queries["older_next"], w.s.cfg.Region, w.number).Scan(&conv, &text)
		if errors.Is(err, pgx.ErrNoRows) {
			return nil
		}
		if err == nil {
			done, err = event.ParseCursor(text)
		}
		return err
	})
	return conv, done, err
}

// copyOlderPage copies the next page of a conversation's events. done covers the events that are copied already.
func (w *writer) copyOlderPage(ctx context.Context, conv event.Conv, done event.Cursor) error {
	view, err := w.shard.Conversation(ctx, conv)
	if err != nil {
		return err
	}
	isOwnedByLog, err := w.isOwnedByLog(ctx)
	if err != nil {
		return err
	}
	if view != nil && (isOwnedByLog || !view.NeedsReplica) { // history doesn't come to a region without members
		done = done.Max(view.HistoryStart)
	}

	var page history.Page
	if view != nil && !done.Covers(view.Head) {
		// Includes events above the history start, because copyState has no rows for them.
		page, err = w.region.History.Page(ctx, conv, history.Query{
			Forward:       true,
			After:         done,
			Upto:          view.Head,
			Limit:         pageEvents,
			Bytes:         1 << 20,
			AllowsTrimmed: true, // content that nobody has must not hold up the rest
		})
		if err != nil {
			return err
		}
	}
	if err := cmp.Or(w.checkPlace(ctx), w.checkEncryption(ctx)); err != nil {
		return err
	}
	for _, e := range page.Events {
		done = done.With(e.Origin, e.Seq)
	}
	whole, emptied := w.olderChanges(conv, page)
	if !page.More && !isOwnedByLog {
		emptied.withDeletions = []event.Conv{conv} // applies deletions that were written during the copy
	}
	if err := cmp.Or(w.s.encrypt(whole), w.s.encrypt(emptied)); err != nil {
		return err
	}
	return w.s.transact(ctx, func(b *pgx.Batch, queries map[string]string) {
		if page.More {
			b.Queue(queries["older_done"], w.s.cfg.Region, w.number, conv, done.String())
		} else {
			b.Queue(queries["older_remove"], w.s.cfg.Region, w.number, conv)
		}
		whole.queue(b, queries)
		emptied.queue(b, queries)
	})
}

// olderChanges returns the changes for a page's events with and without content. Only the latter replace rows, because
// an event may have expired or been deleted since the page was read.
func (w *writer) olderChanges(conv event.Conv, page history.Page) (whole, emptied *changes) {
	whole, emptied = newChanges(w.s.cfg.Region), newChanges(w.s.cfg.Region)
	whole.keepsEvents = true
	missing := 0
	for _, e := range page.Events {
		switch {
		case e.Stored:
			missing++
		case e.HasContent():
			whole.events[eventID{conv, e.ID()}] = e
		case e.Kind != event.KindLost:
			emptied.events[eventID{conv, e.ID()}] = e
		}
	}
	if missing > 0 {
		w.log.Error("the content of older messages is lost: neither the database nor another region has it",
			"conv", conv, "events", missing)
	}
	return whole, emptied
}
