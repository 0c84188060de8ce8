package history

import (
	"context"
	"fmt"
	"slices"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/knob"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/shard"
)

// maxBackfillChanges bounds the events and the members that they name in one entry, unless a single event names more.
// The shard's other commands wait while the entry is applied, for a few milliseconds.
const maxBackfillChanges = 200

// BackfillPage copies the latest events below a conversation's history start, as a requested backfill does.
func (h *History) BackfillPage(ctx context.Context, sh shard.Shard, c *state.View) error {
	return h.backfillPage(ctx, sh, c, requested)
}

func (h *History) backfillPage(ctx context.Context, sh shard.Shard, c *state.View, u urgency) error {
	if err := h.checkDisks(ctx, c.ID, u); err != nil {
		return err
	}

	page, err := h.pageBeforeStart(ctx, c)
	if err != nil {
		if unlinked := h.checkSources(ctx, c); unlinked != nil { // the likely cause, with its remedy
			return fmt.Errorf("%w (%w)", unlinked, err)
		}
		return err
	}
	if page, err = h.completePage(ctx, c, page); err != nil {
		return err
	}
	return WriteBackfill(ctx, sh, c, page)
}

// completePage looks for the events and the content that a result of pageBeforeStart lacks. It fails while any of that
// may be in a place that can't be asked, because a backfill copies each event only once.
func (h *History) completePage(ctx context.Context, c *state.View, page Page) (_ Page, err error) {
	if !reachesUpto(page, c.HistoryStart) {
		page, err = h.completeFromDatabase(ctx, c, page)
	}
	if err == nil {
		page, err = h.FindMissing(ctx, page, Query{Bytes: maxCopyBytes})
	}

	isComplete := reachesUpto(page, c.HistoryStart) && !slices.ContainsFunc(page.Events, isTrimmed)
	if err == nil && !isComplete {
		err = h.checkSources(ctx, c)
	}
	if err == nil && h.database == nil {
		err = h.checkDumps(ctx, c.ID, TrimmedIDs(page.Events))
	}
	return page, err
}

// checkDumps returns an error while any region may still restore the content of some events from a dump.
func (h *History) checkDumps(ctx context.Context, conv event.Conv, missing []event.ID) error {
	if len(missing) == 0 {
		return nil
	}

	// Operators accept the loss for a whole conversation, so one event tells.
	newest := missing[len(missing)-1]
	upto := event.Cursor{{Origin: newest.Origin, Seq: newest.Seq}}
	pages, err := h.askAllForPage(ctx, conv, Request{
		Query:        Query{Upto: upto, Limit: 1, LocalOnly: true},
		Purpose:      ForBackfill,
		AskedRegions: []string{h.name},
	})
	for _, p := range pages {
		isBack := len(p.Events) > 0 && p.Events[0].ID() == newest && !p.Events[0].Stored // the next attempt copies it
		if p.AwaitsDump || isBack {
			return fmt.Errorf("%w: content is missing from the database: restore a newer dump, or accept the loss",
				shard.ErrUnavailable)
		}
	}
	return err
}

// checkSources returns an error if a region without a link may have events from below a conversation's history start.
// A backfill then records no event as lost.
func (h *History) checkSources(ctx context.Context, c *state.View) error {
	if _, err := h.peers.Refresh(ctx); err != nil {
		return err
	}

	if names := h.peers.Unlinked(); len(names) > 0 {
		return h.peers.NoLinkError(names[0])
	}
	if h.peers.Standing(c.HistoryRegion) == peers.Unconfirmed {
		return h.peers.NoLinkError(c.HistoryRegion)
	}
	return nil
}

// WriteBackfill writes a page of the events below a conversation's history start, the newest first, in several entries.
func WriteBackfill(ctx context.Context, sh shard.Shard, c *state.View, page Page) error {
	start := c.HistoryStart
	for remaining := page.Events; ; {
		first := startOfNewest(remaining)
		backfill := &logpb.Backfill{
			Conv:         c.ID[:],
			HistoryStart: logpb.FromCursor(start),
			DroppedRow:   c.DroppedRow,
			More:         page.More || first > 0,
		}
		for _, e := range remaining[first:] {
			backfill.Events = append(backfill.Events, logpb.FromEvent(e))
		}
		for _, e := range slices.Backward(remaining[first:]) {
			start = start.With(e.Origin, e.Seq-1)
		}

		result, err := sh.AppendSync(ctx, &logpb.Command{Backfill: backfill})
		switch {
		case err != nil:
			return err
		case result.Refusal != nil && result.Refusal.Code == coded.WrongPosition:
			return nil // another backfill or a drop came first
		case result.Refusal != nil:
			return result.Refusal
		}

		remaining = remaining[:first]
		if first == 0 {
			return nil
		}
	}
}

// startOfNewest returns the index i for which events[i:], the newest events, fit into one entry.
func startOfNewest(events []*event.Event) int {
	changes := 0
	for i, e := range slices.Backward(events) {
		changes += 1 + len(e.Members)
		if changes > maxBackfillChanges && i < len(events)-1 {
			return i + 1
		}
	}
	return 0
}

// pageBeforeStart returns the latest events below a conversation's history start. Events that the page lacks count as
// lost afterward. The history region may have lost its log, and not have recovered it yet. So pageBeforeStart asks all
// regions before it returns an incomplete page.
func (h *History) pageBeforeStart(ctx context.Context, c *state.View) (Page, error) {
	if h.peers.IsStandalone() {
		return Page{}, shard.ErrUnavailable
	}

	q := h.belowHistoryStart(c, Request{
		Query:   Query{Limit: knob.BackfillEvents.Or(maxCopyEvents), Bytes: maxCopyBytes},
		Purpose: ForBackfill,
	})
	if h.peers.IsRemoved(c.HistoryRegion) {
		return h.pageFromAllRegions(ctx, c.ID, q)
	}

	page, err := h.AskForPage(ctx, c.HistoryRegion, c.ID, q)
	if err != nil {
		return h.backfillFromStandIn(ctx, c, q, err)
	}
	if reachesUpto(page, c.HistoryStart) {
		return page, nil
	}
	return h.pageFromAllRegions(ctx, c.ID, q)
}

// completeFromDatabase adds the events that only the database has to a result of pageBeforeStart. A recovered log may
// have backfilled them before it was lost, so that the other regions have dropped them. Or an earlier version
// has copied them there from a region that is now lost.
func (h *History) completeFromDatabase(ctx context.Context, c *state.View, page Page) (Page, error) {
	if h.database == nil {
		return page, nil
	}

	stored, err := h.database.OlderPage(ctx, c, maxCopyEvents)
	if err != nil || len(stored.Events) == 0 {
		return page, err
	}

	erasures, err := h.Erasures(ctx)
	if err != nil {
		return Page{}, err
	}
	for i, e := range stored.Events {
		if stored.Events[i], err = erasures.Apply(ctx, e); err != nil {
			return Page{}, err
		}
	}

	shareEvents([]Page{page, stored})
	return mergePages(page, stored, Query{Limit: maxCopyEvents, Bytes: maxCopyBytes}), nil
}

// reachesUpto reports whether a page has the latest events up to a cursor without gaps. If page.More is false, the page
// must have all events up to the cursor.
func reachesUpto(page Page, upto event.Cursor) bool {
	for _, e := range slices.Backward(page.Events) {
		if upto.Get(e.Origin) != e.Seq {
			return false
		}
		upto = upto.With(e.Origin, e.Seq-1)
	}
	return page.More || len(upto) == 0
}
