package history

import (
	"context"
	"errors"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// Retention and erasures delete content in the background, and another region may be further behind than this one. A
// person's page shows what has expired or is being erased as if it were deleted already.

// WithoutGone returns events of a conversation as a person may see them. Read does that by itself.
func (h *History) WithoutGone(ctx context.Context, c *state.View, events []*event.Event) ([]*event.Event, error) {
	page, err := withoutGone(ctx, h.shards.Of(c.ID), c, Page{Events: events}, false)
	return page.Events, err
}

// withoutGone returns a page of a conversation without the content that is gone. With areMessages, it is a page of
// Query.Messages, which leaves deleted messages out.
func withoutGone(ctx context.Context, sh shard.Shard, c *state.View, page Page, areMessages bool) (Page, error) {
	isGone, err := findGone(ctx, sh, c, page)
	if err != nil || len(isGone) == 0 {
		return page, err
	}

	hasGone := func(e *event.Event) bool { return e != nil && isGone[e.ID()] }
	page.Events = slices.Clone(page.Events)
	if areMessages {
		page.Events = slices.DeleteFunc(page.Events, hasGone)
	}
	for i, e := range page.Events {
		if hasGone(e) {
			page.Events[i] = e.Emptied()
		}
	}

	page.Changes = slices.Clone(page.Changes)
	for i, x := range page.Changes {
		if isGone[x.Of] {
			page.Changes[i] = state.Changes{Of: x.Of}
		} else {
			page.Changes[i].Reactions = slices.DeleteFunc(slices.Clone(x.Reactions), hasGone)
		}
	}

	for _, preview := range previewsIn(page.Threads) {
		if isGone[logpb.ToID(preview.GetId())] {
			preview.Text = ""
		}
	}
	return page, nil
}

// findGone returns the events in a page that are gone. It needs no query unless one of them may be.
func findGone(ctx context.Context, sh shard.Shard, c *state.View, page Page) (map[event.ID]bool, error) {
	if c.ExpiredBefore == 0 && !c.HasErasures {
		return nil, nil
	}

	events := slices.Clone(page.Events)
	for _, x := range page.Changes {
		events = append(events, x.Reactions...)
	}
	for _, preview := range previewsIn(page.Threads) {
		id := logpb.ToID(preview.GetId())
		events = append(events, &event.Event{
			Conv: c.ID, Origin: id.Origin, Seq: id.Seq, Stamp: event.Stamp{TS: preview.GetTs()},
			From: preview.GetFrom(), Kind: event.KindMessage, Text: preview.GetText(),
		})
	}

	events = slices.DeleteFunc(events, func(e *event.Event) bool {
		mayHaveExpired := e.Stamp.TS < c.ExpiredBefore || e.Kind == event.KindEdit
		return !e.HasContent() || (!mayHaveExpired && !c.HasErasures)
	})
	if len(events) == 0 {
		return nil, nil
	}

	areGone, err := sh.AreGone(ctx, events)
	if errors.Is(err, shard.ErrUnsupported) { // 1.3.0 needs it
		return nil, nil
	}
	isGone := make(map[event.ID]bool)
	for i, yes := range areGone {
		if yes {
			isGone[events[i].ID()] = true
		}
	}
	return isGone, err
}

// previewsIn returns the previews in the summaries of threads.
func previewsIn(threads []*logpb.ThreadView) (previews []*logpb.Preview) {
	for _, v := range threads {
		for _, preview := range []*logpb.Preview{v.GetFirst(), v.GetLastReply()} {
			if preview != nil {
				previews = append(previews, preview)
			}
		}
	}
	return previews
}
