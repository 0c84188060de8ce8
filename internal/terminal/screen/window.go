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
	// changes has the latest edits, deletions and reactions that upto does not cover, up to limit. So loaded events
	// have their present text.
	changes []*event.Event
	limit   int
}

// trimAround removes events beyond limit, at the end that is further from the visible ones. It removes an eighth
// more, so that it does not run for each event.
func (t *conversation) trimAround(limit int) {
	if len(t.events) <= limit {
		return
	}
	at := slices.IndexFunc(t.events, func(e *event.Event) bool { return e.ID() == t.scroll.id })
	keep := limit - limit/8
	if at > len(t.events)/2 || !t.hasNewestPage {
		t.trim(keep)
		return
	}
	gone := t.events[keep:]
	t.forget(gone)
	t.events = slices.Clone(t.events[:keep])
	if !t.window.isCut {
		t.window = eventWindow{isCut: true, upto: t.delivered, limit: limit / 2}
	}
	for _, e := range gone {
		if e.Seq <= t.window.upto.Get(e.Origin) {
			t.window.upto = t.window.upto.With(e.Origin, e.Seq-1)
		}
		t.window.addChange(e)
	}
	t.version++
}

// addChange adds a change that upto does not cover.
func (s *eventWindow) addChange(e *event.Event) {
	if e.Kind != event.KindEdit && e.Kind != event.KindDelete && e.Kind != event.KindReaction {
		return
	}
	i, held := slices.BinarySearchFunc(s.changes, e, event.Order)
	if !held {
		s.changes = slices.Insert(s.changes, i, e)
	}
	if len(s.changes) > s.limit {
		s.changes = s.changes[1:]
	}
}

// skipBeyondWindow handles an event after the loaded ones. It reports whether the event is one.
func (t *conversation) skipBeyondWindow(e *event.Event) bool {
	s := &t.window
	if !s.isCut {
		return false
	}
	if len(t.events) > 0 && event.Order(e, t.events[len(t.events)-1]) < 0 {
		// The event has arrived late, or is in an older page.
		if e.Seq == s.upto.Get(e.Origin)+1 {
			s.upto = s.upto.With(e.Origin, e.Seq)
		}
		return false
	}
	s.addChange(e)
	return true
}

// addLaterPage adds the page of history after the loaded events.
func (t *conversation) addLaterPage(events []*event.Event, more bool) {
	upto := t.window.upto
	t.window.isCut = false // these events are loaded
	for _, e := range events {
		t.addEvent(e)
		upto = upto.Max(event.Cursor(nil).With(e.Origin, e.Seq))
	}
	t.version++
	if !more && upto.Covers(t.delivered) {
		t.window = eventWindow{}
		return
	}
	t.window.isCut, t.window.upto = true, upto
	t.window.changes = slices.DeleteFunc(t.window.changes, func(e *event.Event) bool { return t.known[e.ID()] })
}

// clear removes all events, to start again from the latest.
func (t *conversation) clear() {
	t.forget(t.events)
	t.events, t.window = nil, eventWindow{}
	t.hasNewestPage, t.hasFirstPage, t.oldest = false, false, event.ID{}
	t.version++
}
