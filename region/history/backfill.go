package history

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/util/knob"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/job"
	"github.com/parley-chat/parley/region/shard"
)

const (
	// maxBackfillEvents and maxBackfillBytes bound the events that one request copies.
	maxBackfillEvents = 500
	maxBackfillBytes  = 1 << 20
	// maxBackfillChanges bounds the events and the members whom they name in one entry, unless a single event names
	// more. The shard's other commands wait while it is applied, for a few milliseconds.
	maxBackfillChanges = 200
)

var backfillJob = job.Job{
	Name:       "backfill",
	Failure:    "cannot backfill: retrying",
	Interval:   250 * time.Millisecond,
	MaxBackoff: 10 * time.Second,
}

// Backfill copies events from below the history starts of conversations to this region, for example after a move.
// It works on the shards that this node leads, one conversation at a time, until ctx is done.
func (h *History) Backfill(ctx context.Context, jobs *job.Runner) {
	jobs.RunPerShard(ctx, len(h.shards), backfillJob, h.backfillShard)
}

// backfillShard copies all pending events page by page, the newest first. An interrupted backfill keeps the pages
// that it has copied.
func (h *History) backfillShard(ctx context.Context, number int) error {
	for sh := h.shards[number]; ; {
		convs, err := sh.PendingBackfills(ctx, 16)
		if err != nil || len(convs) == 0 {
			return err
		}
		var errs []error
		for _, conv := range convs {
			errs = append(errs, h.backfillConversation(ctx, sh, conv))
		}
		if err := errors.Join(errs...); err != nil {
			return err
		}
	}
}

func (h *History) backfillConversation(ctx context.Context, sh shard.Shard, conv event.Conv) error {
	for {
		c, err := sh.Conversation(ctx, conv)
		if err != nil || c == nil || !c.NeedsBackfill {
			return err
		}
		if err := h.BackfillPage(ctx, sh, c); err != nil {
			return err
		}
		job.ReportProgress(ctx)
	}
}

// BackfillPage copies the latest events below a conversation's history start.
func (h *History) BackfillPage(ctx context.Context, sh shard.Shard, c *state.View) error {
	if h.remote == nil {
		return shard.ErrUnavailable
	}
	page, err := h.pageBeforeStart(ctx, c)
	if err == nil && !reachesUpto(page, c.HistoryStart) {
		page, err = h.completeFromDatabase(ctx, c, page)
	}
	if err != nil {
		return err
	}
	return WriteBackfill(ctx, sh, c, page)
}

// WriteBackfill writes a page of the events below a conversation's history start, the newest first, in several entries.
func WriteBackfill(ctx context.Context, sh shard.Shard, c *state.View, page Page) error {
	start := c.HistoryStart
	for remaining := page.Events; ; {
		first := startOfNewest(remaining)
		backfill := &logpb.Backfill{Conv: c.ID[:], HistoryStart: logpb.FromCursor(start), More: page.More || first > 0}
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
		case result.Refusal != nil && result.Refusal.Code == state.WrongPosition:
			return nil // the history start has changed meanwhile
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
	q := Query{
		Upto:         c.HistoryStart,
		Limit:        knob.BackfillEvents.Or(maxBackfillEvents),
		Bytes:        maxBackfillBytes,
		AskedRegions: []string{h.name},
	}
	if h.peers.IsRemoved(c.HistoryRegion) {
		return h.pageFromAllRegions(ctx, c.ID, q)
	}
	fullest, err := h.remote.Page(ctx, c.HistoryRegion, c.ID, q)
	if err != nil || reachesUpto(fullest, c.HistoryStart) {
		return fullest, err
	}
	for _, name := range h.peers.Names() {
		page, err := h.remote.Page(ctx, name, c.ID, q)
		if err != nil || reachesUpto(page, c.HistoryStart) {
			return page, err
		}
		if len(page.Events) > len(fullest.Events) {
			fullest = page
		}
	}
	return fullest, nil
}

// completeFromDatabase adds the events that only the database has to a result of pageBeforeStart. A recovered log may
// have backfilled them before it was lost, so that the other regions have dropped them.
func (h *History) completeFromDatabase(ctx context.Context, c *state.View, page Page) (Page, error) {
	if b, err := h.recoveredWithDatabase(ctx, c.ID); err != nil || b == nil {
		return page, err
	}
	stored, err := h.database.OlderPage(ctx, c, maxBackfillEvents)
	if err != nil {
		return Page{}, err
	}
	shareEvents([]Page{page, stored})
	return mergePages(page, stored, Query{Limit: maxBackfillEvents, Bytes: maxBackfillBytes}), nil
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
