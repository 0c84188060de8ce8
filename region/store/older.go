package store

import (
	"cmp"
	"context"
	"errors"

	"github.com/jackc/pgx/v5"

	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
)

// pageEvents is how many older events are copied at a time.
const pageEvents = 500

// copyOlderEvents copies events from before the region had a replica, which other regions hold, one conversation after
// the other. It returns only after an error.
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
	var page history.Page
	if view != nil && !done.Covers(view.Head) {
		// Includes events above the history start, because copyState has no rows for them.
		page, err = w.region.History.Page(ctx, conv, history.Query{
			Forward: true,
			After:   done,
			Upto:    view.Head,
			Limit:   pageEvents,
			Bytes:   1 << 20,
		})
		if err != nil {
			return err
		}
	}
	if err := cmp.Or(w.checkPlace(ctx), w.checkEncryption(ctx)); err != nil {
		return err
	}
	c := newChanges(w.s.cfg.Region)
	for _, e := range page.Events {
		done = done.With(e.Origin, e.Seq)
		if e.Kind != event.KindLost { // a lost event has no content to write
			c.events[eventID{conv, e.ID()}] = e
		}
	}
	if !page.More {
		c.withDeletions = append(c.withDeletions, conv) // applies deletions that were written during the copy
	}
	if err := w.s.encrypt(c); err != nil {
		return err
	}
	return w.s.transact(ctx, func(b *pgx.Batch, queries map[string]string) {
		if page.More {
			b.Queue(queries["older_done"], w.s.cfg.Region, w.number, conv, done.String())
		} else {
			b.Queue(queries["older_remove"], w.s.cfg.Region, w.number, conv)
		}
		c.queue(b, queries)
	})
}
