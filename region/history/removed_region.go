package history

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/region/event"
)

// If the history region of a replica was removed, any other region may have some of its earlier events: one that has
// had a replica for longer, or had one before. What none of them has is lost.

// regionsToAsk returns the regions to ask for events below a history start: the history region or, if that was
// removed, all regions that were not asked yet.
func (h *History) regionsToAsk(historyRegion string, askedRegions []string) []string {
	if !h.peers.IsRemoved(historyRegion) {
		return []string{historyRegion}
	}
	return slices.DeleteFunc(h.peers.All(), func(name string) bool { return slices.Contains(askedRegions, name) })
}

// pageFromAllRegions merges the other regions' parts of a page. Events that the result lacks count as lost, so the call
// fails while any region doesn't answer, unless the page is known to be complete.
func (h *History) pageFromAllRegions(ctx context.Context, conv event.Conv, q Request) (Page, error) {
	q.LocalOnly = true
	pages, err := h.askAllForPage(ctx, conv, q)

	// Only a region that has the event Before knows its place, and likewise the thread of the event Thread.
	resolved := q
	for _, p := range pages {
		if !q.Before.IsZero() && resolved.BeforeAt.Origin == "" {
			resolved.BeforeAt = p.BeforeAt
		}
		if resolved.Thread == q.Thread {
			resolved.Thread = cmp.Or(p.Thread, q.Thread)
		}
	}
	if resolved.BeforeAt != q.BeforeAt || resolved.Thread != q.Thread {
		q = resolved
		pages, err = h.askAllForPage(ctx, conv, q)
	}

	if len(q.Messages) > 0 {
		page := mergeMessages(pages, q.Messages)
		if len(page.Events) == len(q.Messages) {
			err = nil
		}
		return page, err
	}

	page, notFound := emptyPage(q)
	if notFound != nil {
		return Page{}, cmp.Or(err, notFound)
	}
	for _, p := range pages {
		page = mergePages(p, page, q.Query)
	}
	if err != nil && !isWhole(page, q) {
		return Page{}, err
	}

	return page, nil
}

// pageTimeout is how long a request waits for a region. A page for a backfill can be large.
const pageTimeout = time.Minute

// askAll asks every other region that wasn't asked yet. It also returns an error if one is unlinked or doesn't respond,
// because nothing counts as lost then.
func askAll[T any](ctx context.Context, h *History, askedRegions []string, ask fanout.Ask[string, T]) ([]T, error) {
	names := slices.DeleteFunc(h.peers.All(), func(name string) bool { return slices.Contains(askedRegions, name) })
	return fanout.Partial(ctx, pageTimeout, names, ask)
}

// askAllForPage is askAll for a page.
func (h *History) askAllForPage(ctx context.Context, conv event.Conv, q Request) ([]Page, error) {
	pages, err := askAll(ctx, h, q.AskedRegions, func(ctx context.Context, name string) (Page, error) {
		page, err := h.AskForPage(ctx, name, conv, q)
		if coded.CodeOf(err) == coded.NotFound {
			err = nil // that region doesn't have the event that the query names
		}
		return page, err
	})

	shareEvents(pages)
	return pages, err
}

// shareEvents makes all pages use the same copy of each event. A copy without content wins, because it was deleted or
// is a duplicate, unless it was only trimmed.
func shareEvents(pages []Page) {
	events := make(map[event.ID]*event.Event)
	for _, p := range pages {
		for _, e := range p.Events {
			known := events[e.ID()]
			if known == nil || known.Stored || (known.HasContent() && !e.HasContent() && !e.Stored) {
				events[e.ID()] = e
			}
		}
	}

	for _, p := range pages {
		for i, e := range p.Events {
			p.Events[i] = events[e.ID()]
		}
	}
}

// isWhole reports whether no other region can add an event to a page.
func isWhole(page Page, q Request) bool {
	switch {
	case !q.Thread.IsZero():
		return false
	case q.Forward:
		return isComplete(q.After, q.Upto, page)
	}
	return q.BeforeAt.Origin == "" && reachesUpto(page, q.Upto)
}

// mergeMessages merges the answers to Query.Messages. As in mergePages, the result ends where an incomplete page ends.
func mergeMessages(pages []Page, ids []event.ID) (merged Page) {
	found := make(map[event.ID]*event.Event)
	end := len(ids)
	for _, p := range pages {
		for _, e := range p.Events {
			found[e.ID()] = e
		}
		if p.More && len(p.Events) > 0 {
			if i := slices.Index(ids, p.Events[len(p.Events)-1].ID()); i >= 0 {
				end = min(end, i+1)
				merged.More = true
			}
		}
	}

	for _, id := range ids[:end] {
		if e := found[id]; e != nil {
			merged.Events = append(merged.Events, e)
		}
	}
	return merged
}
