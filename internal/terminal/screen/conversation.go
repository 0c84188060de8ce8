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
	isCountCut       bool               // the server may count more unread messages if it is asked
	lastOwnChange    *event.Event       // the last join or leave that names this user, in order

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
	}
}

// isDirect reports whether the conversation is known to be a direct conversation, which may be a group.
func (t *conversation) isDirect() bool { return t.isOneToOne() || t.isGroup() }

// isGroup reports whether the conversation is known to be a group. An encrypted one never is, whatever the server says.
func (t *conversation) isGroup() bool { return t.info != nil && t.info.Group && !t.conv.IsEncrypted() }

// isOneToOne reports whether the conversation is known to be a direct conversation with one user.
func (t *conversation) isOneToOne() bool {
	return t.info != nil && (t.conv.IsEncryptedDirect() || (t.info.Kind == event.ConvDM && !t.conv.IsEncrypted()))
}

// describe applies the server's description of the conversation.
func (t *conversation) describe(about *wire.Conversation) {
	if t.info == nil {
		t.delivered = t.delivered.Max(about.Head)
	}
	t.info, t.hasLeft = about, false
	t.isCountCut = about.Unread != nil && about.Unread.More
	t.head = t.head.Max(about.Head)
	t.readUpTo(about.Read)
	if about.Last != nil {
		t.last = t.last.Max(about.Last.Stamp)
	}
	t.version++
}

// addEvent adds an event.
func (t *conversation) addEvent(e *event.Event) {
	id := e.ID()
	t.last = t.last.Max(e.Stamp)
	t.noteReading(e)
	if t.known[id] {
		// The event may have become a duplicate since.
		i := slices.IndexFunc(t.events, func(x *event.Event) bool { return x.ID() == id })
		if t.events[i].Kind != e.Kind {
			t.events[i] = e
			t.version++
		}
		return
	}
	at := event.Cursor(nil).With(e.Origin, e.Seq)
	t.head, t.delivered = t.head.Max(at), t.delivered.Max(at)
	t.version++
	if t.skipBeyondWindow(e) {
		return
	}
	i, _ := slices.BinarySearchFunc(t.events, e, event.Order)
	t.events = slices.Insert(t.events, i, e)
	t.known[id] = true
}

// addDelivered adds an event that was delivered. me is this user.
func (t *conversation) addDelivered(e *event.Event, me string) {
	t.addEvent(e)
	t.noteDelay(e.ID(), e.Stamp, t.lastArrived)
	t.lastArrived = t.lastArrived.Max(e.Stamp)
	t.removeOutgoing(e, me)
	delete(t.typing, e.From)
	// Of joins and leaves that name this user, the last one in order applies: an old leave may arrive over a slow
	// link after a later join. No events are delivered after the leave that applies.
	switch {
	case !e.ServerMade() || !slices.Contains(strings.Fields(e.Text), me):
		t.hasLeft = false
	case t.lastOwnChange == nil || event.Order(e, t.lastOwnChange) > 0:
		t.lastOwnChange, t.hasLeft = e, e.Kind == event.KindLeave
	}
}

// removeOutgoing removes the outgoing event that was received.
func (t *conversation) removeOutgoing(e *event.Event, me string) {
	if e.From == me && len(t.outgoing) > 0 {
		t.outgoing = slices.DeleteFunc(t.outgoing, func(o *outgoing) bool { return o.Key == e.Key })
		t.version++
	}
}

// addEarlierPage adds a page of history that ends where the loaded events begin.
func (t *conversation) addEarlierPage(events []*event.Event, more bool) {
	for _, e := range events {
		t.addEvent(e)
	}
	if len(events) > 0 {
		t.oldest = events[0].ID()
		// In a later epoch, a wrong clock may have dated the event before those that precede it.
		more = more && (!t.hasExpired(events[0]) || events[0].Stamp.Epoch > 0)
	}
	t.hasNewestPage, t.hasFirstPage = true, !more
	t.version++
}

// hasExpired reports whether an event is older than the conversation's retention period.
func (t *conversation) hasExpired(e *event.Event) bool {
	return t.info != nil && e.Stamp.TS < t.info.ExpiredBefore
}

// trim removes the oldest events beyond limit.
func (t *conversation) trim(limit int) {
	n := len(t.events) - limit
	if n <= 0 {
		return
	}
	t.forget(t.events[:n])
	t.events = slices.Clone(t.events[n:])
	// Late events may precede the loaded pages, with a hole after them.
	if t.hasNewestPage && (t.hasFirstPage || !t.known[t.oldest]) {
		t.oldest = t.events[0].ID()
	}
	t.hasFirstPage = false
	t.version++
}

func (t *conversation) forget(events []*event.Event) {
	for _, e := range events {
		delete(t.known, e.ID())
		delete(t.delayed, e.ID())
	}
}

// unread returns the number of unread messages from others.
func (t *conversation) unread(me string) int {
	if t.isListed() {
		return len(t.reading.unseen())
	}
	if t.counted.version == t.version {
		return t.counted.unread
	}
	n := 0
	if !t.hasNewestPage && t.info != nil && t.info.Unread != nil && t.read.Equal(t.info.Read) {
		n = t.unreadSinceInfo(me)
	} else { // all events that are not loaded count
		n = int(min(t.read.Count(t.head), 1<<20))
		for _, e := range t.events {
			if e.Seq > t.read.Get(e.Origin) && (e.From == me || !e.CountsAsUnread()) {
				n--
			}
		}
	}
	t.counted.version, t.counted.unread = t.version, max(n, 0)
	return t.counted.unread
}

// unreadSinceInfo returns the number of unread messages by the server's count, and those that have arrived since.
func (t *conversation) unreadSinceInfo(me string) int {
	n, upto := t.info.Unread.Messages, t.info.Unread.Upto
	if upto == nil {
		upto = t.info.Head
	}
	for _, e := range t.events {
		if e.Seq > upto.Get(e.Origin) && e.From != me && e.CountsAsUnread() {
			n++
		}
	}
	return n
}

// row returns the row of an event.
func (t *conversation) row(id event.ID) *row {
	for _, r := range t.rows() {
		if r.ID() == id {
			return r
		}
	}
	return nil
}

// typingUsers returns the users who are typing, sorted.
func (t *conversation) typingUsers(now time.Time) []string {
	var who []string
	for user, at := range t.typing {
		if now.Sub(at) < typingTime {
			who = append(who, user)
		} else {
			delete(t.typing, user)
		}
	}
	slices.Sort(who)
	return who
}
