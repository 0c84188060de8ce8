package export

import (
	"context"
	"time"

	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
)

const (
	// copyMargin is how much earlier than the last moment without a backlog a copy begins: stamps of events can be
	// earlier than the clock.
	copyMargin = time.Hour
	// copyEvents and copyBytes bound a page that is read for a copy.
	copyEvents = 500
	copyBytes  = 1 << 20
)

// copyMissed sends the events of all conversations since the target last had all events. The rows after its position
// were removed from the log, because the target was unavailable for longer than the log keeps them.
func (r *reader) copyMissed(ctx context.Context) error {
	since := time.Now().Add(-time.Since(r.caughtUpAt.Load()) - copyMargin)
	r.log.Info("rows are missing from the commit log: exporting events from all conversations", "since", since)

	end, err := r.shard.LastRow(ctx) // before the conversations are read
	if err != nil {
		return err
	}

	for place, more := []byte(nil), true; more; more = len(place) > 0 {
		items, next, err := r.shard.Reconcile(ctx, r.region.Name(), place)
		if err != nil {
			return err
		}
		for _, item := range items {
			if conv := item.GetSnapshot().GetConv(); conv != nil {
				if err := r.copyConversation(ctx, event.Conv(conv), since.UnixMilli()); err != nil {
					return err
				}
			}
		}
		place = next
	}

	r.sentUpTo.Store(end)
	return r.storePosition(ctx)
}

// copyConversation sends the events that this region has accepted in a conversation since a time, in Unix milliseconds.
func (r *reader) copyConversation(ctx context.Context, conv event.Conv, since int64) error {
	view, err := r.shard.Conversation(ctx, conv)
	if err != nil || view == nil {
		return err
	}

	if err := r.sendExpiry(ctx, view); err != nil {
		return err
	}

	after := view.Head // covers all events that are not sent
	q := history.Query{Limit: copyEvents, Bytes: copyBytes}
	for page, err := range history.Pages(ctx, r.region.History.Page, conv, q) {
		if err != nil {
			return err
		}

		for i := len(page.Events) - 1; i >= 0 && page.Events[i].Stamp.TS >= since; i-- {
			if e := page.Events[i]; event.RegionOf(e.Origin) == r.region.Name() {
				after = after.With(e.Origin, e.Seq-1)
			}
		}
		if page.More && page.Events[0].Stamp.TS < since {
			break
		}
	}
	if after.Covers(view.Head) {
		return nil
	}

	q = history.Query{Forward: true, After: after, Upto: view.Head, Limit: copyEvents, Bytes: copyBytes}
	for page, err := range history.Pages(ctx, r.region.History.Page, conv, q) {
		if err != nil {
			return err
		}
		if err := r.sendEvents(ctx, page.Events); err != nil {
			return err
		}
	}
	return nil
}
