package client

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// conversation is the client's state of one conversation. It belongs to the goroutine of run, which changes
// delivered, isStartKnown and hasLeft with Client.mu held.
type conversation struct {
	id        event.Conv
	delivered event.Cursor // events that were delivered to the application, or the start of delivery
	hasLeft   bool         // the user is no longer a member
	// isStartKnown is set when delivered is valid. Until then the goroutine of run lowers delivered, page by page, to
	// the start of delivery.
	isStartKnown bool

	// live is the cursor of the live stream on this connection. Pages may be ahead of it, so an event that delivered
	// covers may still arrive live, once.
	live event.Cursor
	// isLiveKnown is set when the server has named the start of the live stream: an origin that is absent from it
	// starts at 0. Otherwise each origin starts with its first live event.
	isLiveKnown bool
	// mayHaveGaps is set if delivered may cover events that have yet to arrive, because it was taken from the head in
	// a list or from the first event of each origin.
	mayHaveGaps bool
	stamps      map[string]event.Stamp // stamp of the last event of each origin

	catchUp
	stall
}

// conversation returns the state of a conversation, and creates it if necessary.
func (c *Client) conversation(id event.Conv) *conversation {
	s := c.convs[id]
	if s == nil {
		s = &conversation{id: id}
		c.mu.Lock()
		c.convs[id] = s
		c.mu.Unlock()
	}
	return s
}

// update changes the fields of s that other goroutines may read.
func (c *Client) update(s *conversation, have event.Cursor, left bool) {
	c.mu.Lock()
	s.delivered = have
	s.hasLeft = left
	s.isStartKnown = true
	if left {
		delete(c.marked, s.id)
	}
	c.mu.Unlock()
}

// setLiveStart sets the head after which the live stream of a conversation continues, and fetches missing events
// before it.
func (c *Client) setLiveStart(id event.Conv, head event.Cursor) {
	s := c.conversation(id)
	have := s.delivered
	if !s.isStartKnown || s.mayHaveGaps {
		have = head
	}
	c.update(s, have, false)

	s.live = head
	s.isLiveKnown = true
	s.mayHaveGaps = false
	s.stalledUpTo = nil
	c.endStallIfComplete(s)
	c.startCatchUp(s)
}

// handleHead handles the head of a conversation in a welcome, a list or an answer to info. Live events that arrived
// earlier may precede or follow that head.
func (c *Client) handleHead(info *wire.Conversation) {
	s := c.conversation(info.ID)
	if s.isStalled { // after a failover, the region may have fewer events than the previous one
		s.stalledUpTo = info.Head
		defer c.endStallIfComplete(s)
	}
	if s.isLiveKnown { // the live stream continues after the cursor in the hello
		return
	}

	s.live = s.live.Max(info.Head)
	s.isLiveKnown = true
	switch {
	case s.isStartKnown && s.mayHaveGaps:
		c.update(s, s.delivered.Max(info.Head), false)
	case s.isStartKnown:
		c.update(s, s.delivered, false)
	case c.wasMissed(info):
		s.delivered = s.live
	case len(s.heldEvents) > 0: // they are new, even if the head covers them
		c.update(s, s.beforeHeld(info.Head), false)
	default:
		s.mayHaveGaps = true
		c.update(s, info.Head, false)
	}

	c.startCatchUp(s)
}

// beforeHeld returns the part of a cursor that covers no held event.
func (s *conversation) beforeHeld(cursor event.Cursor) event.Cursor {
	for _, e := range s.heldEvents {
		if cursor.Get(e.Origin) >= e.Seq {
			cursor = cursor.With(e.Origin, e.Seq-1)
		}
	}
	return cursor
}

// handleGap handles a gap frame: the live stream of a conversation continues after a head, and the events before it
// were not sent.
func (c *Client) handleGap(f *wire.Gap) {
	s := c.conversation(f.Conv)
	s.live = s.live.Max(f.Head)
	s.isLiveKnown = true
	if !s.isStartKnown {
		s.delivered = s.live
	}

	if f.Unavailable || s.isStalled {
		s.isStallReported = false
		c.reportStall(s)
	}
	c.startCatchUp(s)
}

// handleEvent handles a live event.
func (c *Client) handleEvent(e *event.Event) {
	s := c.conversation(e.Conv)
	if !s.isLiveKnown && s.live.Get(e.Origin) == 0 {
		s.live = s.live.With(e.Origin, e.Seq-1)
		// Until the list is complete, an unknown conversation counts as an old one, whose cursor needs the other
		// origins too.
		if s.mayHaveGaps || (!s.isStartKnown && !c.hasConnectedBefore && c.isListed) {
			s.mayHaveGaps = true
			c.update(s, s.delivered.With(e.Origin, e.Seq-1), false)
		}
	}

	next := s.live.Get(e.Origin) + 1
	if e.Seq != next {
		c.reportViolation(Violation{
			Kind:   holeOrRepeat(e.Seq, next),
			Conv:   e.Conv,
			Origin: e.Origin,
			Want:   next,
			Got:    e.Seq,
		})
	}
	if e.Seq < next {
		return
	}

	s.live = s.live.With(e.Origin, e.Seq)
	switch {
	case s.isFilling || !s.hasPosition(): // deliver earlier events first
		s.hold(e)
		c.passEarly(s, e)
		c.startCatchUpFirst(s)
	case e.Seq == s.delivered.Get(e.Origin)+1:
		c.deliver(s, e)
		c.endStallIfComplete(s)
	default: // a page had the event already, or earlier ones are missing
		c.startCatchUp(s)
	}
}

// hasPosition reports whether the client knows where the delivery of s continues.
func (s *conversation) hasPosition() bool { return s.isStartKnown && (s.isLiveKnown || s.mayHaveGaps) }

// deliver passes the next event of its origin to the application, and then counts it as delivered.
func (c *Client) deliver(s *conversation, e *event.Event) {
	if e.Stamp.Compare(s.stamps[e.Origin]) <= 0 {
		c.reportViolation(Violation{Kind: Disorder, Conv: e.Conv, Origin: e.Origin, Want: e.Seq, Got: e.Seq})
	}
	if s.stamps == nil {
		s.stamps = make(map[string]event.Stamp)
	}
	s.stamps[e.Origin] = e.Stamp

	if h := c.cfg.Handlers.Event; h != nil {
		defer c.endHandling()
		h(c.beginHandling(e))
	}

	s.mayHaveGaps = s.mayHaveGaps && !s.isLiveKnown
	hasLeft := e.Kind == event.KindLeave && c.namesSelf(e)
	c.update(s, s.delivered.With(e.Origin, e.Seq), hasLeft)
	if hasLeft && e.From != c.user {
		c.confirmRemoval(s)
	}
}

// confirmRemoval asks whether the user is still a member, because a removal can arrive after it has lost to a change
// in another region. If the request fails, the next event or welcome corrects hasLeft.
func (c *Client) confirmRemoval(s *conversation) {
	f := &wire.Info{ID: c.newID(), Conv: s.id}
	r := &request{id: f.ID, msg: wire.AppendClient(nil, f), isThrottled: true}
	r.answer = func(f wire.ServerFrame, err error) {
		// With any other head, the answer is outdated, or an event or announcement follows.
		info, err := replyAs[*wire.Conversation](f, err)
		if err == nil && info.Head.Equal(s.delivered) {
			c.update(s, s.delivered, false)
		}
	}
	c.putUnbounded(r)
}

// namesSelf reports whether a join or leave names this user.
func (c *Client) namesSelf(e *event.Event) bool {
	return slices.Contains(strings.Fields(e.Text), c.user)
}

// resume resets the conversations for a new connection. It returns the cursors for the hello, the latest active
// first, as many as fit into maxBytes. The other conversations catch up through list and history.
func (c *Client) resume(maxBytes int) []wire.ConvCursor {
	c.tasks = nil
	c.taskRequests = 0
	c.stalledRequests = 0
	c.completeStartPoint()
	c.isListed = false

	var out []wire.ConvCursor
	for _, s := range c.latestFirst() {
		if s.isStalled {
			s.stalledUpTo = s.stalledUpTo.Max(s.live)
		}
		s.live = nil
		s.isLiveKnown = false
		s.mayHaveGaps = false
		s.catchUp = catchUp{}
		if !s.isStartKnown || s.hasLeft {
			continue
		}

		maxBytes -= len(`"00000000-0000-0000-0000-000000000000":"",`) + len(s.delivered.String())
		if maxBytes >= 0 {
			s.live = s.delivered
			s.isLiveKnown = true
			out = append(out, wire.ConvCursor{Conv: s.id, Cursor: s.delivered})
		}
	}

	return out
}

// latestFirst returns all conversations, sorted by the latest event delivered.
func (c *Client) latestFirst() []*conversation {
	last := make(map[*conversation]event.Stamp, len(c.convs))
	for _, s := range c.convs {
		for _, stamp := range s.stamps {
			last[s] = last[s].Max(stamp)
		}
	}

	return slices.SortedFunc(maps.Values(c.convs), func(a, b *conversation) int {
		return cmp.Or(last[b].CompareTime(last[a]), bytes.Compare(a.id[:], b.id[:]))
	})
}
