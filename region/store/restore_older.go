package store

import (
	"context"
	"errors"
	"slices"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/keyring"
)

// A lost log may have backfilled a conversation after the backup, and the history region may then have dropped its
// replica. The recovered log backfills it again when it learns of the move, and gets the events from the database.

// OlderPage implements history.Database. It leaves out damaged events. If they fill the whole page, it fails, because
// its caller couldn't get past them.
func (s *Store) OlderPage(ctx context.Context, view *state.View, limit int) (page history.Page, err error) {
	start := view.HistoryStart
	origins, seqs := cursorColumns(start)
	stored, err := queryPage(ctx, s, "restore_older", scanEvent,
		view.ID, view.HistoryStartStamp.Packed(), origins, seqs, limit)
	if err != nil {
		return page, err
	}

	if err := s.markDeletedEdits(ctx, view.ID, stored); err != nil {
		return page, err
	}

	page.More = len(stored) == limit
	size := 0
	var damage error
	for _, e := range stored {
		if size >= restoreBytes {
			page.More = true
			break
		}

		start = start.With(e.Origin, e.Seq-1)
		switch err := s.decodeEvent(e, start); {
		case errors.Is(err, keyring.ErrMissingKey):
			return page, err
		case err != nil:
			damage = err
			s.cfg.Logger.Error("cannot restore from the database: continuing with the rest",
				"conv", view.ID, "err", err)
		default:
			page.Events = append(page.Events, e.Event)
			size += e.Size()
		}
	}

	if page.More && len(page.Events) == 0 {
		return page, damage
	}
	slices.Reverse(page.Events)
	return page, nil
}

// restoreReturn handles a replica that is dropped in the log, but has returned to the database, where it has these
// heads. It backfills the latest event, so that the writer doesn't drop what may be the only copy.
func (w *writer) restoreReturn(ctx context.Context, conv event.Conv, heads event.Cursor) error {
	view, err := w.shard.Conversation(ctx, conv)
	if err != nil || view == nil || len(view.Head) == 0 || view.HasEvents() || !heads.Covers(view.Head) {
		return err
	}

	page, err := w.s.OlderPage(ctx, view, 1)
	if err != nil || len(page.Events) == 0 {
		return err
	}

	err = history.WriteBackfill(ctx, w.shard, view, page)
	if errors.As(err, new(*coded.Error)) {
		return badDataError{err}
	}
	return err
}
