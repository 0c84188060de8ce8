package screen

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// maxUnread is how many unread events of a conversation are listed. The read mark never passes the listed ones.
const maxUnread = 1000

// reading lists the events that a conversation's read mark doesn't cover, loaded or not. The mark has one position per
// origin, so it can't pass a message that the user has yet to see.
type reading struct {
	unread    []unreadEvent // in order, without changes
	listed    event.Cursor  // covers the read events, the listed ones, and the changes around them
	latest    event.Place   // of the latest known event that the mark covers
	isListing bool          // unread events were requested
	hasFailed bool          // the latest request has failed

	ahead map[event.ID]bool // the messages that are read ahead, listed or not
}

// unreadEvent is an event that the read mark doesn't cover.
type unreadEvent struct {
	event.Place
	seq       uint64
	isUnseen  bool      // a message from someone else that the user hasn't seen, skipped or dismissed
	isMention bool      // it mentions this user, the room, or active members while this one was here
	isInView  bool      // it is on the screen, but has only just arrived
	settlesAt time.Time // from when being on the screen counts as seen

	editedAt event.Place // of its latest known edit

	root          event.ID // of its thread; its own ID unless it is a reply
	isInThread    bool     // it stays in its thread
	hasThreadMark bool     // one was queued for it
}

func (u *unreadEvent) id() event.ID { return event.ID{Origin: u.Origin, Seq: u.seq} }

// isLate reports whether u sorts before an event that was read. That happens when a link between regions is restored.
func (r *reading) isLate(u *unreadEvent) bool { return u.Before(r.latest) }

// find returns the listed event with an ID, or nil.
func (r *reading) find(id event.ID) *unreadEvent {
	if i := slices.IndexFunc(r.unread, func(u unreadEvent) bool { return u.id() == id }); i >= 0 {
		return &r.unread[i]
	}
	return nil
}

// unseen returns the messages that wait to be seen and aren't on the screen.
func (r *reading) unseen() (out []*unreadEvent) {
	for i := range r.unread {
		if u := &r.unread[i]; u.isUnseen && !u.isInView {
			out = append(out, u)
		}
	}
	return out
}

// passed records that the read mark covers the event at a place.
func (r *reading) passed(at event.Place) {
	if r.latest.Before(at) {
		r.latest = at
	}
}

// isListed reports whether all unread events are listed.
func (c *conversation) isListed() bool { return c.reading.listed.Covers(c.head) }

// hasMoreToList reports whether there are unlisted events, and room for them. They may sort before the listed ones.
func (c *conversation) hasMoreToList() bool {
	return !c.isListed() && len(c.reading.unread) < maxUnread
}

// noteReading updates the list with a received event. One that follows unlisted events is left to fetchUnread.
func (c *conversation) noteReading(e *event.Event) {
	r := &c.reading
	switch {
	case e.Seq <= c.read.Get(e.Origin):
		r.passed(e.Place())
	case e.Seq == r.listed.Get(e.Origin)+1 && len(r.unread) < maxUnread:
		c.listUnread(e)
	}
	c.noteRemoval(e)
	c.noteEdit(e)
}

// isMentionedBy reports whether a message or an edit mentions this user or the room.
func (c *conversation) isMentionedBy(e *event.Event) bool {
	return slices.Contains(e.Mentions, c.me) || slices.Contains(e.Mentions, event.MentionRoom)
}

// noteEdit updates whether an unread message mentions the user, if e is its latest edit.
func (c *conversation) noteEdit(e *event.Event) {
	if e.Kind != event.KindEdit || !e.HasContent() {
		return
	}
	if u := c.reading.find(e.Ref); u != nil && u.editedAt.Before(e.Place()) {
		u.editedAt = e.Place()
		u.isMention = c.isMentionedBy(e) || (u.isMention && slices.Contains(e.Mentions, event.MentionActive))
		c.applyReadAhead(u)
	}
}

// noteRemoval stops waiting for a message that e deletes, or that has turned out to be a duplicate.
func (c *conversation) noteRemoval(e *event.Event) {
	id := e.ID()
	if e.Kind == event.KindDelete {
		id = e.Ref
	} else if e.Kind != event.KindDup {
		return
	}
	if u := c.reading.find(id); u != nil {
		u.isUnseen = false
	}
}

// listUnread lists the next unread event of an origin.
func (c *conversation) listUnread(e *event.Event) {
	r := &c.reading
	if isChange(e) {
		r.listed = r.listed.With(e.Origin, e.Seq)
		return
	}

	isCopy := func(x *event.Event) bool { // two regions have accepted the message
		return x.Key == e.Key && x.From == e.From && x.Origin != e.Origin && x.Seq <= r.listed.Get(x.Origin)
	}
	isNews := e.CountsAsUnread() && e.From != c.me && e.HasContent() && !c.hasExpired(e)
	u := unreadEvent{Place: e.Place(), seq: e.Seq, isUnseen: isNews && !slices.ContainsFunc(c.events, isCopy)}
	u.root, u.isInThread = cmp.Or(e.Root(), e.ID()), e.InThread
	u.isMention = c.isMentionedBy(e) ||
		(slices.Contains(e.Mentions, event.MentionActive) && time.Since(time.UnixMilli(e.Stamp.TS)) < time.Minute)
	c.applyReadAhead(&u)

	at := len(r.unread)
	for at > 0 && u.Before(r.unread[at-1].Place) {
		at--
	}
	r.unread, r.listed = slices.Insert(r.unread, at, u), r.listed.With(e.Origin, e.Seq)
}

// addUnreadPage lists a page of the events after the listed ones. head is the head from before the request.
func (c *conversation) addUnreadPage(page *wire.Page, head event.Cursor) {
	for _, e := range page.Events {
		mayBeAhead := comesWithMessage(e) // of the next page's messages
		if e.Seq > c.reading.listed.Get(e.Origin) && !mayBeAhead {
			c.listUnread(e)
		}
		c.noteRemoval(e)
		c.noteEdit(e)
	}
	if page.More {
		return
	}

	c.reading.listed = c.reading.listed.Max(head)
	for _, e := range slices.Concat(c.events, c.window.changes) {
		if e.Seq > head.Get(e.Origin) { // it has arrived during the request
			c.noteReading(e)
		}
	}
}

// readUpTo raises the read mark, which another device may have set.
func (c *conversation) readUpTo(cursor event.Cursor) {
	if c.read.Covers(cursor) {
		return
	}
	c.countDown(cursor)

	r := &c.reading
	c.read, r.listed = c.read.Max(cursor), r.listed.Max(cursor)
	c.version++
	r.unread = slices.DeleteFunc(r.unread, func(u unreadEvent) bool {
		isRead := u.seq <= c.read.Get(u.Origin)
		if isRead {
			r.passed(u.Place)
		}
		return isRead
	})
	maps.DeleteFunc(r.ahead, func(id event.ID, _ bool) bool { return id.Seq <= c.read.Get(id.Origin) })
	for _, e := range slices.Backward(c.events) {
		if e.Seq <= c.read.Get(e.Origin) {
			r.passed(e.Place())
			break
		}
	}
}

// nextMark returns how far the read mark may move. An unseen message holds back everything after it, or only its own
// origin if it is late.
func (c *conversation) nextMark() event.Cursor {
	r, mark := &c.reading, c.read
	if c.hasMoreToList() && !c.hasLeft && !c.isInBacklog() { // passing unlisted messages would make them look late
		return mark
	}

	var held []string
	end := r.listed
	for i := range r.unread {
		switch u := &r.unread[i]; {
		case u.isUnseen && !r.isLate(u):
			return mark
		case c.isInBacklog() && u.seq > c.window.upto.Get(u.Origin): // unlisted messages may precede it
			return mark
		case slices.Contains(held, u.Origin):
		case u.isUnseen:
			held = append(held, u.Origin)
			end = end.With(u.Origin, u.seq-1)
		default:
			mark = mark.With(u.Origin, u.seq)
		}
	}

	if c.isInBacklog() {
		return mark
	}
	return end
}
