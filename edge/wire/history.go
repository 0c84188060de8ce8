package wire

import "github.com/parley-chat/parley/region/event"

// pageFrame is an upper limit for the size of a page without its events.
const pageFrame = 128

// FitPage returns as many events as fit into a page of limit bytes. It starts with the first event or, if newest is
// set, with the last. It returns at least one event of a non-empty list. An event within the limits of the protocol
// always fits into PageBytes.
func FitPage(events []*event.Event, limit int, newest bool) []*event.Event {
	size := pageFrame
	var one []byte
	for i := range events {
		e := events[i]
		if newest {
			e = events[len(events)-1-i]
		}
		one = AppendEvent(one[:0], e)
		size += len(one) + len(`,"replies":4294967295,`) // a page may add this field to each event
		if size > limit && i > 0 {
			if newest {
				return events[len(events)-i:]
			}
			return events[:i]
		}
	}
	return events
}

func (r *reader) checkHistory(f *History) {
	if !f.Message.IsZero() && (f.Onward || !f.Before.IsZero() || !f.Thread.IsZero()) {
		r.fail("message", CodeBadRequest, "cannot be combined with before, after or thread: want only message")
	}
	if f.Onward && !f.Before.IsZero() {
		r.fail("before", CodeBadRequest, "cannot be combined with after: want only one of them")
	}
}

// appendEvents appends the events of a page, and adds the field replies to those that have any.
func (f *Page) appendEvents(dst []byte, events []*event.Event) []byte {
	return appendItems(dst, events, func(dst []byte, e *event.Event) []byte {
		dst = AppendEvent(dst, e)
		if n := f.Replies[e.ID()]; n > 0 {
			dst = append(appendInt(appendName(dst[:len(dst)-1], "replies"), n), '}')
		}
		return dst
	})
}

// readEvent reads an event of a page, and records its replies.
func (f *Page) readEvent(r *reader) *event.Event {
	e := r.event()
	if n := r.number("replies"); n > 0 {
		if f.Replies == nil {
			f.Replies = make(map[event.ID]int)
		}
		f.Replies[e.ID()] = int(n)
	}
	return e
}
