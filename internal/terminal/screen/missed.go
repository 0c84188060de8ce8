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
func (t *conversation) noteDelay(id event.ID, stamp, after event.Stamp) {
	if stamp.Compare(after) < 0 && after.TS-stamp.TS >= delayedAfter.Milliseconds() && t.known[id] && !t.delayed[id] {
		t.delayed[id] = true
		t.version++
	}
}

// missed returns the unseen messages above the screen: the late ones, or else the others.
func (m *model) missed(t *conversation) (above []*unreadEvent, areLate bool) {
	above = t.reading.unseen()
	if len(above) == 0 || !t.hasNewestPage || t.scroll.seek {
		return nil, false
	}
	if top, _ := m.visible(t, 0); !above[0].Before(top) {
		return nil, false
	}
	first, _ := m.visible(t, 1) // the bar covers a line
	above = slices.DeleteFunc(above, func(u *unreadEvent) bool { return !u.Before(first) })
	if len(above) == 0 || !t.reading.isLate(above[0]) {
		return above, false
	}
	return slices.DeleteFunc(above, func(u *unreadEvent) bool { return !t.reading.isLate(u) }), true
}

// missedBar returns the line that covers the top of a conversation while there are unseen messages above it, or "".
func (m *model) missedBar(t *conversation, width int) string {
	above, areLate := m.missed(t)
	if len(above) == 0 {
		return ""
	}
	n := fmt.Sprint(len(above))
	if t.mayHaveMore(above) {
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
func (t *conversation) mayHaveMore(above []*unreadEvent) bool {
	unseen := t.reading.unseen()
	return len(t.reading.unread) >= maxUnread && !t.isListed() && above[len(above)-1] == unseen[len(unseen)-1]
}

// jumpToUnseen starts scrolling to the first unseen message, and draws the divider there.
func (m *model) jumpToUnseen() {
	t := m.currentConversation()
	if t == nil || len(t.reading.unseen()) == 0 {
		m.showNote("No unread messages in this conversation.")
		return
	}
	t.scroll.seek, t.unreadFrom = true, append(event.Cursor{}, t.read...)
	t.version++
}

// seekUnseen scrolls to the first unseen message. Until that is loaded it scrolls to the top, which loads older pages.
func (m *model) seekUnseen(t *conversation) {
	unseen := t.reading.unseen()
	switch {
	case t.hasLeft:
	case !t.hasNewestPage || (t.hasMoreToList() && m.online && !t.reading.hasFailed):
		return
	case len(unseen) == 0:
	case !t.isLoadedFrom(unseen[0].Place):
		t.scroll.setTop(m.lines(t), m.conversationHeight(), 0, false)
		t.scroll.seek = true
		return
	default:
		rows, lines := t.rows(), m.lines(t)
		top := len(lines)
		if i := slices.IndexFunc(rows, func(r *row) bool { return !r.Place().Before(unseen[0].Place) }); i >= 0 {
			top = slices.IndexFunc(lines, func(l line) bool { return l.id == rows[i].ID() })
		}
		t.scroll.setTop(lines, m.conversationHeight(), top-1, !t.window.isCut)
	}
	t.scroll.seek = false
}

// isLoadedFrom reports whether the pages of history reach back to a place. Late events may be loaded before them.
func (t *conversation) isLoadedFrom(at event.Place) bool {
	i := slices.IndexFunc(t.events, func(e *event.Event) bool { return e.ID() == t.oldest })
	return t.hasFirstPage || (i >= 0 && !at.Before(t.events[i].Place()))
}

// dismissMissed marks the messages in the bar as read. It reports whether there were any.
func (m *model) dismissMissed(t *conversation) bool {
	above, areLate := m.missed(t)
	if len(above) == 0 {
		return false
	}
	if !areLate && t.mayHaveMore(above) && t.scroll.follow {
		m.setReadMark(t, t.head)
		return true
	}
	for _, u := range above {
		u.isUnseen = false
	}
	return true
}

// jumpToLatest scrolls to the end. The messages on the way count as read, unless they are late.
func (m *model) jumpToLatest(t *conversation) {
	if !t.scroll.follow {
		first, _ := m.visible(t, 0)
		for _, u := range t.reading.unseen() {
			u.isUnseen = u.Before(first) || t.reading.isLate(u)
		}
	}
	t.scroll = scroll{follow: true}
}

// unreadBelow returns the number of unread messages that aren't above the screen.
func (m *model) unreadBelow(t *conversation) int {
	above := 0
	if r := t.row(t.scroll.id); r != nil { // the height of the screen depends on the result, so visible can't tell
		for _, u := range t.reading.unseen() {
			if !r.Place().Before(u.Place) {
				above++
			}
		}
	}
	return t.unread(m.user) - above
}
