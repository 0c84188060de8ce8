package history

import (
	"context"
	"fmt"
	"slices"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// After the loss of a log, some regions may have later events of it while earlier ones are lost. Clients rely on a
// sequence without gaps. So a forward page has an event without content in place of each lost event.

// pageWithoutGaps is pageOfEvents for this region's own readers.
func (p pager) pageWithoutGaps(ctx context.Context, sh shard.Shard, c *state.View, q Request) (Page, error) {
	page, err := p.pageOfEvents(ctx, sh, c, q)
	if err != nil || !q.isSequence() || q.LocalOnly {
		return page, err
	}

	whole, err := addLostEvents(ctx, sh, c, q.Query, page)
	page.Events = whole.Events
	page.More = whole.More
	return page, err
}

// addLostEvents adds lost events to a forward page. Each is placed before the next event of its origin, or at the end
// if there is none.
func addLostEvents(ctx context.Context, sh shard.Shard, c *state.View, q Query, page Page) (Page, error) {
	upto := c.Head
	if q.Upto != nil {
		upto = upto.Min(q.Upto)
	}
	if isComplete(q.After, upto, page) {
		return page, nil
	}

	have := q.After
	events := make([]*event.Event, 0, q.Limit)
	last := c.HistoryStartStamp
	// addLost adds the missing events of an origin up to seq. at is the stamp of event seq.
	addLost := func(origin string, seq uint64, at event.Stamp) {
		for next := have.Get(origin) + 1; next <= seq && len(events) < q.Limit; next++ {
			events = append(events, lostEvent(c.ID, event.ID{Origin: origin, Seq: next}, at.Plus(int64(next-seq))))
			have = have.With(origin, next)
		}
	}

	for _, e := range page.Events {
		addLost(e.Origin, e.Seq-1, e.Stamp.Plus(-1))
		if len(events) == q.Limit {
			return Page{Events: events, More: true}, nil
		}
		events = append(events, e)
		have = have.With(e.Origin, e.Seq)
		last = last.Max(e.Stamp)
	}
	if page.More || have.Covers(upto) {
		return Page{Events: events, More: page.More}, nil
	}

	newest, err := sh.Page(ctx, c.ID, state.Query{Limit: 1})
	if err != nil {
		return Page{}, err
	}
	for _, e := range newest.Events {
		last = last.Max(e.Stamp)
	}

	for _, p := range upto {
		addLost(p.Origin, p.Seq, last.Plus(int64(p.Seq)))
	}
	return Page{Events: events, More: !have.Covers(upto)}, nil
}

// lostSender is the sender of lost events.
const lostSender = "-"

// lostEvent returns the event that stands in for one that is lost.
func lostEvent(conv event.Conv, id event.ID, at event.Stamp) *event.Event {
	return &event.Event{
		Conv:   conv,
		Origin: id.Origin,
		Seq:    id.Seq,
		Stamp:  at,
		From:   lostSender,
		Key:    id.String(),
		Kind:   event.KindLost,
	}
}

// isComplete reports whether a page has no gaps after the cursor after. The last page must reach upto.
func isComplete(after, upto event.Cursor, page Page) bool {
	have := slices.Clone(after)
	for _, e := range page.Events {
		i := slices.IndexFunc(have, func(p event.Pos) bool { return p.Origin == e.Origin })
		if i < 0 {
			i = len(have)
			have = append(have, event.Pos{Origin: e.Origin})
		}
		if have[i].Seq+1 != e.Seq {
			return false
		}
		have[i].Seq = e.Seq
	}

	return page.More || !slices.ContainsFunc(upto, func(p event.Pos) bool { return have.Get(p.Origin) < p.Seq })
}

// emptyPage returns the page of a region that has no events to add for the region that asks.
func emptyPage(q Request) (Page, error) {
	if !q.Before.IsZero() && q.BeforeAt.Origin == "" {
		return Page{}, coded.Errorf(coded.NotFound, "before: %s was lost", q.Before)
	}
	return Page{BeforeAt: q.BeforeAt, Thread: q.Thread}, nil
}

// pageOfLostConversation answers another region that asks for the history of a conversation, although this region does
// not know the conversation: this region has lost its log. Until the two regions have reconciled, the conversation may
// come back, so the error is ErrUnavailable.
func pageOfLostConversation(ctx context.Context, sh shard.Shard, q Request) (Page, error) {
	p, err := sh.LinkPosition(ctx, q.AskedRegions[len(q.AskedRegions)-1])
	if err != nil {
		return Page{}, err
	}
	if p.GetOrigin() == "" {
		return Page{}, fmt.Errorf("%w: the region lost its commit log and is still reconciling",
			shard.ErrUnavailable)
	}
	return emptyPage(q)
}

// IsLost reports whether an event stands in for a lost event, or for an event whose content is lost.
func IsLost(e *event.Event) bool { return e.Kind == event.KindLost }
