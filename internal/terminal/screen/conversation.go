package screen

import (
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/edge/client/e2e"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// The number of events that are held of a conversation. Removed events are fetched again when the user scrolls to
// them.
const (
	maxOpen   = 5000
	maxClosed = 200
)

// typingTime is how long a user counts as typing after the latest notice.
const typingTime = 6 * time.Second

// conversation is what the screen knows about a room or a direct conversation.
type conversation struct {
	conv             event.Conv
	me               string             // this user
	info             *wire.Conversation // nil if the server has not described it
	last             event.Stamp        // stamp of the latest event
	lastArrived      event.Stamp        // the highest stamp of a delivered event
	hasLeft          bool               // this user is no longer a member
	deletedBy        string             // see noteDeletion
	hasMemberChanges bool               // members have changed since the server sent their number
	isCountStale     bool               // the server may count the unread messages differently if it is asked
	isRecounting     bool               // it was asked
	lastOwnChange    *event.Event       // the last join or leave that names this user, in order
	confirmed        wire.Event         // the latest change with an effect, which arrives before its delivery

	events []*event.Event // in order
	known  map[event.ID]bool
	// head covers all known events. delivered covers those that were received, live or in pages, or that precede the
	// start.
	head, delivered event.Cursor
	read            event.Cursor // this user's read mark
	unreadFrom      event.Cursor // the read mark when the conversation was opened; nil if everything was read
	reading         reading
	delayed         map[event.ID]bool // loaded messages that arrived well after later ones

	// hasNewestPage: the newest page is loaded. oldest is where the previous page ends, and hasFirstPage means that
	// there is none. loading: a page was requested. counting: the number of members was requested.
	hasNewestPage, hasFirstPage, loading, counting bool
	oldest                                         event.ID

	missing      map[pageKind]*missingPage // the next pages that are unavailable
	isStalled    bool                      // missed events are unavailable, so the loaded ones may have a hole
	stalledAfter event.Place               // of the last event that was loaded before that

	moreReactions map[event.ID]olderReactions // by loaded message

	outgoing []*outgoing
	typing   map[string]time.Time // time of the latest typing notice of each user
	draft    draft
	roster   roster

	window eventWindow
	sealed sealedState

	version int // counts changes of the visible content
	layout  layout
	scroll  scroll
	counted struct{ version, unread int }
}

// outgoing is a sent event that was not received yet.
type outgoing struct {
	wire.Send
	attachments
	at    time.Time
	state sending
	err   error // the reason of a refusal

	// In an encrypted conversation, Send is only shown. draft is encrypted into sealed, which is sent.
	draft      *e2e.Draft
	sealed     *wire.Send
	awaitsSeal bool
}

type sending int

const (
	unanswered sending = iota
	answered           // the log has accepted it
	refused
)

func newConversation(conv event.Conv) *conversation {
	return &conversation{
		conv: conv, known: make(map[event.ID]bool), typing: make(map[string]time.Time), scroll: scroll{follow: true},
		counted: struct{ version, unread int }{version: -1}, delayed: make(map[event.ID]bool),
		moreReactions: make(map[event.ID]olderReactions), missing: make(map[pageKind]*missingPage),
	}
}

// isDirect reports whether the conversation is known to be a direct conversation, which may be a group.
func (c *conversation) isDirect() bool { return c.isOneToOne() || c.isGroup() }

// isGroup reports whether the conversation is known to be a group. An encrypted one never is, whatever the server says.
func (c *conversation) isGroup() bool { return c.info != nil && c.info.Group && !c.conv.IsEncrypted() }

// isOneToOne reports whether the conversation is known to be a direct conversation with one user.
func (c *conversation) isOneToOne() bool {
	return c.info != nil && (c.conv.IsEncryptedDirect() || (c.info.Kind == event.ConvDM && !c.conv.IsEncrypted()))
}

// describe applies the server's description of the conversation.
func (c *conversation) describe(about *wire.Conversation) {
	if c.info == nil {
		c.delivered = c.delivered.Max(about.Head)
	}
	c.info, c.hasLeft = about, false
	c.isCountStale = c.isCountStale || (about.Unread != nil && about.Unread.More)
	c.head = c.head.Max(about.Head)
	c.readUpTo(about.Read)
	if about.Unread != nil {
		c.noteReadAhead(about.Unread.ReadAhead)
	}
	if about.Last != nil {
		c.last = c.last.Max(about.Last.Stamp)
	}
	c.version++
}

// addEvent adds an event.
func (c *conversation) addEvent(e *event.Event) {
	id := e.ID()
	c.last = c.last.Max(e.Stamp)
	c.noteReading(e)
	if c.known[id] {
		// The event may have become a duplicate since.
		i := slices.IndexFunc(c.events, func(x *event.Event) bool { return x.ID() == id })
		if c.events[i].Kind != e.Kind {
			c.events[i] = e
			c.version++
		}
		return
	}

	at := event.Cursor(nil).With(e.Origin, e.Seq)
	c.head, c.delivered = c.head.Max(at), c.delivered.Max(at)
	c.version++
	if c.skipBeyondWindow(e) {
		return
	}

	i, _ := slices.BinarySearchFunc(c.events, e, event.Order)
	c.events = slices.Insert(c.events, i, e)
	c.known[id] = true
}

// addDelivered adds an event that was delivered. me is this user.
func (c *conversation) addDelivered(e *event.Event, me string) {
	c.addEvent(e)
	c.noteDelay(e.ID(), e.Stamp, c.lastArrived)
	c.lastArrived = c.lastArrived.Max(e.Stamp)
	c.removeOutgoing(e, me)
	delete(c.typing, e.From)
	// Of joins and leaves that name this user, the last one in order applies: an old leave may arrive over a slow
	// link after a later join. No events are delivered after the leave that applies.
	switch {
	case !e.ServerMade() || !slices.Contains(strings.Fields(e.Text), me):
		c.hasLeft = false
	case c.lastOwnChange == nil || event.Order(e, c.lastOwnChange) > 0:
		c.lastOwnChange, c.hasLeft = e, e.Kind == event.KindLeave
	}
}

// removeOutgoing removes the outgoing event that was received.
func (c *conversation) removeOutgoing(e *event.Event, me string) {
	if e.From == me && len(c.outgoing) > 0 {
		c.outgoing = slices.DeleteFunc(c.outgoing, func(o *outgoing) bool { return o.Key == e.Key })
		c.version++
	}
}

// addEarlierPage adds a page of history that ends where the loaded events begin.
func (c *conversation) addEarlierPage(events []*event.Event, more bool) {
	c.addPaged(events)
	if len(events) > 0 {
		c.oldest = events[0].ID()
		// In a later epoch, a wrong clock may have dated the event before those that precede it.
		more = more && (!c.hasExpired(events[0]) || events[0].Stamp.Epoch > 0)
	}
	c.hasNewestPage, c.hasFirstPage = true, !more
	c.version++
}

// addPaged adds the events of a page.
func (c *conversation) addPaged(events []*event.Event) {
	for _, e := range events {
		delivered := c.delivered
		c.addEvent(e)
		c.removeOutgoing(e, c.me) // its delivery may be stalled
		if comesWithMessage(e) {  // it may have overtaken live events
			c.delivered = delivered
		}
	}
}

// hasExpired reports whether an event is older than the conversation's retention period.
func (c *conversation) hasExpired(e *event.Event) bool {
	return c.info != nil && e.Stamp.TS < c.info.ExpiredBefore
}

// trim removes the oldest events beyond limit, and the changes that then precede all messages.
func (c *conversation) trim(limit int) {
	n := len(c.events) - limit
	if n <= 0 {
		return
	}
	for n < len(c.events)-1 && isChange(c.events[n]) {
		n++
	}

	c.keepCounting(c.events[:n])
	c.forget(c.events[:n])
	c.events = slices.Clone(c.events[n:])
	// Late events may precede the loaded pages, with a hole after them.
	if c.hasNewestPage && (c.hasFirstPage || !c.known[c.oldest]) {
		c.oldest = c.events[0].ID()
		c.setMissing(earlierPage, false)
	}
	c.hasFirstPage = false
	c.version++
}

func (c *conversation) forget(events []*event.Event) {
	for _, e := range events {
		delete(c.known, e.ID())
		delete(c.delayed, e.ID())
		delete(c.moreReactions, e.ID())
	}
}

// unread returns the number of unread messages from others.
func (c *conversation) unread(me string) int {
	if c.isListed() {
		return len(c.reading.unseen())
	}
	if c.counted.version == c.version {
		return c.counted.unread
	}

	n := 0
	if c.hasServerCount() && (!c.hasNewestPage || !c.info.Unread.More) {
		n, _ = c.unreadSinceInfo(c.events)
	} else { // all events that are not loaded count
		n = int(min(c.read.Count(c.head), 1<<20))
		if c.isDirect() {
			n -= len(c.reading.ahead)
		}
		for _, e := range slices.Concat(c.events, c.window.changes) {
			if e.Seq > c.read.Get(e.Origin) && (e.From == me || !e.CountsAsUnread()) {
				n--
			}
		}
	}

	c.counted.version, c.counted.unread = c.version, max(n, 0)
	return c.counted.unread
}

// hasServerCount reports whether the server has counted the messages after the present read mark.
func (c *conversation) hasServerCount() bool {
	return c.info != nil && c.info.Unread != nil && c.read.Equal(c.info.Read)
}

// unreadSinceInfo adds the later messages among some events to the server's count. upto covers the counted ones.
func (c *conversation) unreadSinceInfo(events []*event.Event) (n int, upto event.Cursor) {
	n, upto = c.info.Unread.Messages, c.info.Unread.Upto
	if upto == nil {
		upto = c.info.Head
	}
	for _, e := range events {
		if e.Seq > upto.Get(e.Origin) && e.From != c.me && e.CountsAsUnread() {
			n++
			upto = upto.With(e.Origin, e.Seq)
		}
	}
	return n, upto
}

// keepCounting moves the unread messages among some events into the server's count, before they are removed.
func (c *conversation) keepCounting(events []*event.Event) {
	if !c.hasServerCount() {
		return
	}

	about, unread := *c.info, *c.info.Unread
	unread.Messages, unread.Upto = c.unreadSinceInfo(events)
	about.Unread = &unread
	c.info = &about
}

// row returns the row of an event.
func (c *conversation) row(id event.ID) *row {
	for _, r := range c.rows() {
		if r.ID() == id {
			return r
		}
	}
	return nil
}

// typingUsers returns the users who are typing, sorted.
func (c *conversation) typingUsers(now time.Time) []string {
	var who []string
	for user, at := range c.typing {
		if now.Sub(at) < typingTime {
			who = append(who, user)
		} else {
			delete(c.typing, user)
		}
	}
	slices.Sort(who)
	return who
}
