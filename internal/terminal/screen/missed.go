package screen

import (
	"fmt"
	"slices"
	"time"

	"github.com/parley-chat/parley/region/event"
)

// delayedAfter is by how much a later message must have overtaken one that is labeled as delayed. Less is normal
// between regions.
const delayedAfter = 2 * time.Second

// noteDelay labels a message as delayed if it has arrived well after one with the given stamp.
func (c *conversation) noteDelay(id event.ID, stamp, after event.Stamp) {
	if stamp.Compare(after) < 0 && after.TS-stamp.TS >= delayedAfter.Milliseconds() && c.known[id] && !c.delayed[id] {
		c.delayed[id] = true
		c.version++
	}
}

// missed returns the unseen messages above the screen: the late ones, or else the others.
func (m *model) missed(c *conversation) (above []*unreadEvent, areLate bool) {
	above = c.reading.unseen()
	if len(above) == 0 || !c.hasNewestPage || c.scroll.seek {
		return nil, false
	}
	if top, _ := m.visible(c, 0); !above[0].Before(top) {
		return nil, false
	}
	first, _ := m.visible(c, 1) // the bar covers a line
	above = slices.DeleteFunc(above, func(u *unreadEvent) bool { return !u.Before(first) })
	if len(above) == 0 || !c.reading.isLate(above[0]) {
		return above, false
	}
	return slices.DeleteFunc(above, func(u *unreadEvent) bool { return !c.reading.isLate(u) }), true
}

// missedBar returns the line that covers the top of a conversation while there are unseen messages above it, or "".
func (m *model) missedBar(c *conversation, width int) string {
	above, areLate := m.missed(c)
	if len(above) == 0 {
		return ""
	}

	n := fmt.Sprint(len(above))
	if c.mayHaveMore(above) {
		n += "+"
	}
	noun := "messages"
	if n == "1" {
		noun = "message"
	}

	text := " ↑ " + n + " new " + noun + " above"
	if areLate {
		text = " ↑ " + n + " earlier " + noun + " arrived"
	}
	if slices.ContainsFunc(above, func(u *unreadEvent) bool { return u.isMention }) {
		text += " @"
	}

	for _, keys := range []string{"Ctrl-O jump · Esc dismiss ", "Ctrl-O jump ", "Ctrl-O "} {
		if m.cells.StringWidth(text+keys) < width {
			return m.styles.bar.Render(m.cells.ends(text, keys, width))
		}
	}
	return m.styles.bar.Render(m.cells.fit(text, width))
}

// mayHaveMore reports whether unlisted messages may follow those above the screen.
func (c *conversation) mayHaveMore(above []*unreadEvent) bool {
	unseen := c.reading.unseen()
	return len(c.reading.unread) >= maxUnread && !c.isListed() && above[len(above)-1] == unseen[len(unseen)-1]
}

// jumpToUnseen starts scrolling to the first unseen message, and draws the divider there.
func (m *model) jumpToUnseen() {
	c := m.currentConversation()
	if c == nil || (len(c.reading.unseen()) == 0 && !c.isInBacklog()) {
		m.showNote("No unread messages in this conversation.")
		if c != nil && c.isMissing(unreadPage) && c.hasMoreToList() {
			m.showNote(unreadUnavailable)
		}
		return
	}
	c.scroll.seek, c.unreadFrom = true, append(event.Cursor{}, c.read...)
	c.version++
}

// seekUnseen scrolls to the first unseen message. Until that is loaded it scrolls to the top, which loads older pages.
func (m *model) seekUnseen(c *conversation) {
	unseen := c.reading.unseen()
	canList := m.online && !c.reading.hasFailed && !c.keepsFailing(unreadPage)
	switch {
	case c.hasLeft:
	case c.isInBacklog() && (len(unseen) == 0 || unseen[0].seq > c.window.upto.Get(unseen[0].Origin)):
		c.scroll.setTop(m.lines(c), m.conversationHeight(), len(m.lines(c)), false) // which loads the next page
		c.scroll.seek = !c.keepsFailing(laterPage)
		return
	case !c.hasNewestPage || (c.hasMoreToList() && canList && !c.isInBacklog()):
		return
	case len(unseen) == 0:
	case !c.isLoadedFrom(unseen[0].Place):
		c.scroll.setTop(m.lines(c), m.conversationHeight(), 0, false)
		c.scroll.seek = !c.keepsFailing(earlierPage)
		return
	default:
		rows, lines := c.rows(), m.lines(c)
		top := len(lines)
		if i := slices.IndexFunc(rows, func(r *row) bool { return !r.Place().Before(unseen[0].Place) }); i >= 0 {
			top = slices.IndexFunc(lines, func(l line) bool { return l.id == rows[i].ID() })
		}
		c.scroll.setTop(lines, m.conversationHeight(), top-1, !c.window.isCut)
	}

	c.scroll.seek = false
}

// isLoadedFrom reports whether the pages of history reach back to a place. Late events may be loaded before them.
func (c *conversation) isLoadedFrom(at event.Place) bool {
	i := slices.IndexFunc(c.events, func(e *event.Event) bool { return e.ID() == c.oldest })
	return c.hasFirstPage || (i >= 0 && !at.Before(c.events[i].Place()))
}

// dismissMissed marks the messages in the bar as read. It reports whether there were any.
func (m *model) dismissMissed(c *conversation) bool {
	above, areLate := m.missed(c)
	if len(above) == 0 {
		return false
	}
	if !areLate && c.mayHaveMore(above) && c.scroll.follow {
		m.setReadMark(c, c.head)
		return true
	}
	for _, u := range above {
		u.isUnseen = false
	}
	return true
}

// jumpToLatest scrolls to the end. The messages on the way count as read, unless they are late.
func (m *model) jumpToLatest(c *conversation) {
	if !c.scroll.follow {
		first, _ := m.visible(c, 0)
		for _, u := range c.reading.unseen() {
			u.isUnseen = u.Before(first) || c.reading.isLate(u)
		}
		m.skipBacklog(c)
	}
	c.scroll = scroll{follow: true}
}

// unreadBelow returns the number of unread messages that aren't above the screen.
func (m *model) unreadBelow(c *conversation) int {
	above := 0
	if r := c.row(c.scroll.id); r != nil { // the height of the screen depends on the result, so visible can't tell
		for _, u := range c.reading.unseen() {
			if !r.Place().Before(u.Place) {
				above++
			}
		}
	}
	return c.unread(m.user) - above
}
