package wire

import "github.com/parley-chat/parley/region/event"

// Frame types, the values of t.
const (
	TypeHistory = "history"
	TypePage    = "page"
	TypeGap     = "gap"
)

// History requests a page of events.
type History struct {
	ID     uint64
	Conv   event.Conv
	Before event.ID     // zero if absent
	After  event.Cursor // valid if Onward is set
	Onward bool         // after is present; an empty cursor starts at the oldest event
	Thread event.ID     // only the events of the thread to which this event belongs; zero for all
	Limit  int
	// Message selects only this message, with its latest text. The page is empty if the message was deleted.
	Message event.ID
}

// Type returns "history".
func (*History) Type() string { return TypeHistory }

// RequestID returns the id.
func (f *History) RequestID() uint64 { return f.ID }

func (f *History) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeHistory)
	dst = intField(dst, "id", f.ID)
	dst = convField(dst, "conv", f.Conv)
	if !f.Before.IsZero() {
		dst = idField(dst, "before", f.Before)
	}
	if f.Onward {
		dst = cursorField(dst, "after", f.After)
	}
	dst = optIntField(dst, "limit", f.Limit)
	if !f.Thread.IsZero() {
		dst = idField(dst, "thread", f.Thread)
	}
	if !f.Message.IsZero() {
		dst = idField(dst, "message", f.Message)
	}
	return append(dst, '}')
}

func (f *History) decode(r reader) *Error {
	f.ID = r.positive("id")
	f.Conv = r.conv("conv")
	f.Before = r.optID("before")
	f.After = r.optCursor("after")
	f.Onward = r.opt("after") != nil
	f.Limit = r.limit()
	f.Thread = r.optID("thread")
	f.Message = r.optID("message")
	if !f.Message.IsZero() && (f.Onward || !f.Before.IsZero() || !f.Thread.IsZero()) {
		r.fail("message", CodeBadRequest, "cannot be combined with before, after or thread: want only message")
	}
	if f.Onward && !f.Before.IsZero() {
		r.fail("before", CodeBadRequest, "cannot be combined with after: want only one of them")
	}
	return r.err
}

// Page answers a history request. Events are in the order of event.Order.
type Page struct {
	Re     uint64
	Conv   event.Conv
	Events []*event.Event
	More   bool
	// Replies has the number of replies to the events that have any.
	Replies map[event.ID]int
	// Threads describes the threads of those events, or the thread that History.Thread selects.
	Threads []*Thread
}

// Type returns "page".
func (*Page) Type() string { return TypePage }

// Answers returns re.
func (f *Page) Answers() uint64 { return f.Re }

func (f *Page) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypePage)
	dst = intField(dst, "re", f.Re)
	dst = convField(dst, "conv", f.Conv)
	dst = listField(dst, "events", f.Events, func(dst []byte, e *event.Event) []byte {
		dst = AppendEvent(dst, e)
		if n := f.Replies[e.ID()]; n > 0 {
			dst = append(intField(dst[:len(dst)-1], "replies", n), '}')
		}
		return dst
	})
	dst = boolField(dst, "more", f.More)
	if len(f.Threads) > 0 {
		dst = listField(dst, "threads", f.Threads, appendNested)
	}
	return append(dst, '}')
}

func (f *Page) decode(r reader) *Error {
	f.Re = r.positive("re")
	f.Conv = r.conv("conv")
	f.More = r.boolean("more")
	f.Threads = objects(&r, "threads", nested[Thread])
	f.Events = objects(&r, "events", func(r *reader) *event.Event {
		e := r.event()
		if n := r.number("replies"); n > 0 {
			if f.Replies == nil {
				f.Replies = make(map[event.ID]int)
			}
			f.Replies[e.ID()] = int(n)
		}
		return e
	})
	return r.err
}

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

// Gap means that the client has missed too many events for a replay. Live events continue after Head.
type Gap struct {
	Conv event.Conv
	Head event.Cursor
}

// Type returns "gap".
func (*Gap) Type() string { return TypeGap }

// Answers returns 0.
func (*Gap) Answers() uint64 { return 0 }

func (f *Gap) appendTo(dst []byte) []byte {
	dst = beginFrame(dst, TypeGap)
	dst = convField(dst, "conv", f.Conv)
	dst = cursorField(dst, "head", f.Head)
	return append(dst, '}')
}

func (f *Gap) decode(r reader) *Error {
	f.Conv = r.conv("conv")
	f.Head = r.cursor("head")
	return r.err
}
