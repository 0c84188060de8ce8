package state

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"sort"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/parley-chat/parley/region/commitlog/engine"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// Query selects a page of a conversation. Events are in the order of event.Order.
type Query struct {
	// Forward selects the oldest events that After does not cover, and that aren't before Before. Otherwise the page
	// holds the newest events before Before, or the newest of all if Before is zero.
	Forward bool
	After   event.Cursor
	Before  event.Place
	// Upto excludes events that it does not cover. Nil excludes none.
	Upto  event.Cursor
	Limit int // maximum number of events
	Bytes int // maximum size; a page has at least one event
	// CountReplies is for callers that add the result of Replies.
	CountReplies bool
	// Thread selects only an event and the events of its thread.
	Thread event.ID
	// Select limits the page to the events in a Selection.
	Select Selection
	// ReactionsTo selects only the standing reactions to an event, backward.
	ReactionsTo event.ID
	// threadReactions caches the reactions found by scanning whole threads, for several ReactionsTo queries. It may be
	// nil.
	threadReactions map[event.ID][]*event.Event
	// Member is the requesting user, or "". The page is refused if that user is not a member.
	Member string

	threadFrom threadPosition // with Thread, excludes the earlier events of the thread
	// isOutline makes eachEvent yield only what decodeOutline sets, in an event that it reuses. Select must be unset.
	isOutline bool
}

// Page returns the events that a query selects, the oldest first, and whether there are more. It does not include
// events below the conversation's history start.
func (r Reader) Page(conv event.Conv, q Query) (events []*event.Event, more bool, err error) {
	if q.Select > RoomMessages {
		return nil, false, fmt.Errorf("selection %d: want at most %d", q.Select, RoomMessages)
	}

	c, err := r.conversation(conv)
	if err != nil {
		return nil, false, err
	}
	if c != nil {
		events, more, err = r.page(c, q)
	}
	if err == nil && q.Member != "" {
		err = r.CheckMember(conv, q.Member)
	}
	if err != nil {
		return nil, false, err
	}
	return events, more, nil
}

func (r Reader) page(c *conversation, q Query) (events []*event.Event, more bool, err error) {
	read := r.eachEvent
	switch {
	case !q.ReactionsTo.IsZero():
		read = r.eachReaction
	case !q.Thread.IsZero():
		read = r.eachThreadEvent
	case q.Select == Entries, q.Select == RoomEntries:
		read = r.eachEntry
	}
	return fillPage(c, q, read)
}

// fillPage collects what read yields, up to the limits of the query. read is like eachEvent.
func fillPage(
	c *conversation, q Query, read func(*conversation, Query, func(*event.Event) bool) error,
) (events []*event.Event, more bool, err error) {
	size := 0
	err = read(c, q, func(e *event.Event) bool {
		size += e.Size()
		more = len(events) == q.Limit || (q.Bytes > 0 && size > q.Bytes && len(events) > 0)
		if !more {
			events = append(events, e)
		}
		return !more
	})
	if err != nil {
		return nil, false, err
	}

	if !q.Forward {
		slices.Reverse(events)
	}
	return events, more, nil
}

// eachEvent calls f with the events that a query selects, in the query's direction, until f returns more = false. It
// ignores the limits of the query, and may include events outside q.Select if they aren't indexed yet.
func (r Reader) eachEvent(c *conversation, q Query, f func(*event.Event) (more bool)) (err error) {
	upto := c.heads
	if q.Upto != nil {
		upto = upto.Min(q.Upto)
	}

	var streams []*stream
	defer func() {
		for _, s := range streams {
			err = errors.Join(err, s.it.Close())
		}
	}()

	for _, p := range upto {
		from := max(c.historyStart.Get(p.Origin), q.After.Get(p.Origin)) + 1
		if p.Seq < from {
			continue
		}

		s, err := openStream(r, c.id, p.Origin, from, p.Seq, !q.Forward)
		if err != nil {
			return err
		}
		streams = append(streams, s)
		if q.isOutline {
			s.outline = &event.Event{Conv: c.id, Origin: p.Origin}
		}
		if err := s.seek(q.Before); err != nil {
			return err
		}
		if err := s.skipExcluded(q.Select); err != nil {
			return err
		}
	}

	for {
		var next *stream
		for _, s := range streams {
			if s.head != nil && (next == nil || next.comesAfter(s)) {
				next = s
			}
		}
		if next == nil || !f(next.head) {
			return nil
		}

		if err := next.next(); err != nil {
			return err
		}
		if err := next.skipExcluded(q.Select); err != nil {
			return err
		}
	}
}

// stream reads the events of one origin in one direction. Their stamps increase with their sequence numbers.
type stream struct {
	bitmaps

	it          engine.Iterator
	first, last uint64 // sequence numbers
	backward    bool
	head        *event.Event // the next event, or nil
	outline     *event.Event // the reused event for Query.isOutline, or nil
}

// comesAfter reports whether the next event of s comes after the next event of other in the direction of reading.
func (s *stream) comesAfter(other *stream) bool {
	return event.Order(other.head, s.head) < 0 != s.backward
}

func openStream(r Reader, conv event.Conv, origin string, low, top uint64, back bool) (*stream, error) {
	start := eventKey(conv, event.ID{Origin: origin, Seq: low})
	end := eventKey(conv, event.ID{Origin: origin, Seq: top + 1})
	it, err := engine.NewIter(r.r, start, end)
	if err != nil {
		return nil, fmt.Errorf("read events of %s: %w", conv, err)
	}

	index := bitmaps{r: r, conv: conv, origin: origin}
	return &stream{bitmaps: index, it: it, first: low, last: top, backward: back}, nil
}

// seek moves to the first event to read. Backward, that is the newest event before the given place. Forward, it is the
// oldest event at or after that place.
func (s *stream) seek(before event.Place) error {
	if before.Origin == "" && !s.backward {
		return s.decode(s.it.First())
	}
	if before.Origin == "" {
		return s.decode(s.it.Last())
	}

	var failed error
	n := sort.Search(int(s.last-s.first+1), func(i int) bool {
		if failed != nil {
			return true
		}
		seq := s.first + uint64(i)
		failed = s.decode(s.it.SeekGE(eventKey(s.conv, event.ID{Origin: s.origin, Seq: seq})))
		if failed != nil || s.head == nil {
			return true
		}
		return !s.head.Place().Before(before)
	})
	if failed != nil {
		return failed
	}

	if s.backward {
		return s.seekSeq(s.first + uint64(n) - 1)
	}
	return s.seekSeq(s.first + uint64(n))
}

// seekSeq goes to the event with a sequence number, or to the next one in the stream's direction.
func (s *stream) seekSeq(seq uint64) error {
	if s.backward {
		return s.decode(s.it.SeekLT(eventKey(s.conv, event.ID{Origin: s.origin, Seq: seq + 1})))
	}
	return s.decode(s.it.SeekGE(eventKey(s.conv, event.ID{Origin: s.origin, Seq: seq})))
}

// skipExcluded goes past the events that the index excludes from a selection.
func (s *stream) skipExcluded(selection Selection) error {
	for selection != AllEvents && s.head != nil && !isPlainMessage(s.head) {
		seq, err := s.nearest(selection, 0, s.head.Seq, s.backward)
		if err != nil || seq == s.head.Seq {
			return err
		}
		if err := s.seekSeq(seq); err != nil {
			return err
		}
	}
	return nil
}

func (s *stream) next() error {
	if s.backward {
		return s.decode(s.it.Prev())
	}
	return s.decode(s.it.Next())
}

// decode decodes the event at the iterator's position.
func (s *stream) decode(valid bool) error {
	s.head = nil
	if !valid {
		return s.it.Error()
	}

	value, err := s.it.ValueAndErr()
	if err != nil {
		return fmt.Errorf("read events of %s: %w", s.conv, err)
	}

	seq := binary.BigEndian.Uint64(s.it.Key()[len(s.it.Key())-8:])
	if s.outline != nil {
		s.head = s.outline
		s.head.Seq = seq
		err = decodeOutline(s.head, value)
	} else {
		var x logpb.Event
		if err = x.UnmarshalVT(value); err == nil {
			s.head, err = x.Event()
		}
	}
	if err != nil {
		return fmt.Errorf("event %d of %s in %s: %w", seq, s.origin, s.conv, err)
	}
	return nil
}

// decodeOutline sets an event's stamp, sender and kind, and the text of a join.
func decodeOutline(e *event.Event, encoded []byte) error {
	var ts, n uint64
	var from, kind, text []byte
	err := eachField(encoded, func(field protowire.Number, value []byte) {
		switch field {
		case fieldTS:
			ts, _ = protowire.ConsumeVarint(value)
		case fieldN:
			n, _ = protowire.ConsumeVarint(value)
		case fieldFrom:
			from = value
		case fieldKind:
			kind = value
		case fieldText:
			text = value
		}
	})

	e.Stamp = logpb.ToStamp(int64(ts), uint32(n))
	if e.From != string(from) { // a comparison doesn't allocate
		e.From = string(from)
	}
	if e.Kind != string(kind) {
		e.Kind = string(kind)
	}
	e.Text = ""
	if e.Kind == event.KindJoin {
		e.Text = string(text)
	}
	return err
}
