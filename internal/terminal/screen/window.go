package screen

import (
	"slices"

	"github.com/parley-chat/parley/region/event"
)

// eventWindow is the range of loaded events in a conversation whose latest events were removed because the user reads
// far back. New events are not loaded either, until the user scrolls to them.
type eventWindow struct {
	isCut bool
	// upto covers the loaded events and those before them. All other events sort after the last loaded one.
	upto event.Cursor
	// changes has the latest edits, deletions, reactions and dups after the loaded events, up to limit. So loaded
	// events have their present text.
	changes []*event.Event
	limit   int
	// backlog covers the backlog in which the loaded events end. It is nil without one, or once a change may be
	// missing, which only raw pages bring back.
	backlog event.Cursor
}

// trimAround removes events beyond limit, at the end that is further from the visible ones. It removes an eighth
// more, so that it does not run for each event.
func (c *conversation) trimAround(limit int) {
	if len(c.events) <= limit {
		return
	}

	at := slices.IndexFunc(c.events, func(e *event.Event) bool { return e.ID() == c.scroll.id })
	keep := limit - limit/8
	if at > len(c.events)/2 || !c.hasNewestPage || (c.isStalled && !c.window.isCut) { // a window has no holes
		c.trim(keep)
		return
	}

	gone := c.events[keep:]
	c.forget(gone)
	c.events = slices.Clone(c.events[:keep])

	if !c.window.isCut {
		c.window = eventWindow{isCut: true, upto: c.delivered, limit: limit / 2}
	}
	for _, e := range gone {
		if e.Seq <= c.window.upto.Get(e.Origin) {
			c.window.upto = c.window.upto.With(e.Origin, e.Seq-1)
		}
		c.window.addChange(e)
	}
	c.setMissing(laterPage, false)
}

// isChange reports whether an event changes another one, and has no row of its own.
func isChange(e *event.Event) bool {
	return e.Kind == event.KindEdit || e.Kind == event.KindDelete || e.Kind == event.KindReaction
}

// comesWithMessage reports whether a page by messages has an event with its message, however much later it is.
func comesWithMessage(e *event.Event) bool { return isChange(e) || e.Kind == event.KindDup }

// addChange adds a change that sorts after the loaded events.
func (s *eventWindow) addChange(e *event.Event) {
	if !comesWithMessage(e) {
		return
	}
	i, held := slices.BinarySearchFunc(s.changes, e, event.Order)
	if !held {
		s.changes = slices.Insert(s.changes, i, e)
	}
	if len(s.changes) > s.limit {
		s.changes = s.changes[1:]
		s.backlog = nil
	}
}

// skipBeyondWindow handles an event after the loaded ones. It reports whether the event is one.
func (c *conversation) skipBeyondWindow(e *event.Event) bool {
	s := &c.window
	if !s.isCut {
		return false
	}
	if len(c.events) > 0 && event.Order(e, c.events[len(c.events)-1]) < 0 {
		// The event has arrived late, or is in an older page.
		if e.Seq == s.upto.Get(e.Origin)+1 {
			s.upto = s.upto.With(e.Origin, e.Seq)
		}
		return false
	}
	s.addChange(e)
	c.keepCounting([]*event.Event{e})
	return true
}

// addLaterPage adds the page of history after the loaded events.
func (c *conversation) addLaterPage(events []*event.Event, more bool) {
	upto := c.window.upto
	c.window.isCut = false // these events are loaded
	for _, e := range events {
		c.addEvent(e)
		upto = upto.Max(event.Cursor(nil).With(e.Origin, e.Seq))
	}
	c.version++

	old := c.window
	c.window = eventWindow{}
	if more || !upto.Covers(c.delivered) {
		c.window = eventWindow{isCut: true, upto: upto, limit: old.limit, backlog: old.backlog}
	}

	// No later page repeats a change that came with an earlier message, if upto covers it.
	for _, e := range old.changes {
		if !c.known[e.ID()] {
			c.addPaged([]*event.Event{e})
		}
	}
}

// clear removes all events, to start again from the latest.
func (c *conversation) clear() {
	c.forget(c.events)
	c.events, c.window = nil, eventWindow{}
	c.stalledAfter = event.Place{}
	c.setMissing(laterPage, false)
	c.restartPaging()
}

// restartPaging makes the newest page the next one to load.
func (c *conversation) restartPaging() {
	c.hasNewestPage, c.hasFirstPage, c.oldest = false, false, event.ID{}
	c.setMissing(earlierPage, false)
}
