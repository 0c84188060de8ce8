package screen

import (
	"context"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// settleTime is how long after its arrival a message must still be on the screen to count as seen. In a burst, each
// message is there for an instant.
const settleTime = 300 * time.Millisecond

// isWatching reports whether the user can see a conversation.
func (m *model) isWatching(c *conversation) bool {
	return c == m.currentConversation() && c.hasNewestPage && !c.scroll.seek && !m.hasLostFocus && m.panel == nil &&
		m.width >= leastWidth && m.height >= leastHeight && !m.awaitsBacklog(c)
}

// noteArrival makes a message that arrives before the user's eyes wait for settleTime.
func (m *model) noteArrival(c *conversation, e *event.Event) {
	if u := c.reading.find(e.ID()); u != nil && m.isWatching(c) {
		u.settlesAt = time.Now().Add(settleTime)
	}
}

// markInView records which messages are on the screen, and moves the read mark as far as that allows.
func (m *model) markInView() tea.Cmd {
	c := m.currentConversation()
	if c == nil {
		return nil
	}

	c.leaveView()
	if c.scroll.seek && !m.awaitsBacklog(c) {
		m.seekUnseen(c)
	}
	if !m.isWatching(c) || c.read.Covers(c.reading.listed) {
		return nil
	}

	covered := 0
	above, _ := m.missed(c)
	if len(above) > 0 {
		covered = 1 // by the bar
	}
	first, last := m.visible(c, covered)

	var wait time.Duration
	var seen []event.ID
	for _, u := range c.reading.unseen() {
		c.noteDelay(u.id(), u.Stamp, c.reading.latest.Stamp)
		if c.known[u.id()] && !u.Before(first) && !last.Before(u.Place) {
			left := time.Until(u.settlesAt)
			u.isUnseen, u.isInView, wait = left > 0, left > 0, max(wait, left)
			if !u.isUnseen {
				seen = append(seen, u.id())
			}
		}
	}
	m.setReadMark(c, c.nextMark())
	if len(above) > 0 {
		m.readAhead(c, seen)
	}

	if wait == 0 || m.isSettling {
		return nil
	}

	m.isSettling = true
	return tea.Tick(wait, func(time.Time) tea.Msg {
		return answerMsg(func(m *model) tea.Cmd {
			m.isSettling = false // Update looks again
			return nil
		})
	})
}

// leaveView records that none of a conversation's messages are on the screen.
func (c *conversation) leaveView() {
	for i := range c.reading.unread {
		c.reading.unread[i].isInView = false
	}
}

// visible returns the places of the first and the last row on the screen, below a number of covered lines. Both are
// zero if there is none.
func (m *model) visible(c *conversation, covered int) (first, last event.Place) {
	lines, height := m.lines(c), m.conversationHeight()
	top := c.scroll.top(lines, height)
	shown := slices.Clone(lines[top:min(top+height, len(lines))])
	if len(shown) == height {
		shown = shown[covered:]
	}
	shown = slices.DeleteFunc(shown, func(l line) bool { return l.rule || l.id.IsZero() })
	if len(shown) == 0 {
		return first, last
	}
	return c.row(shown[0].id).Place(), c.row(shown[len(shown)-1].id).Place()
}

// fetchUnread lists the unread events of the open conversation that its pages don't have.
func (m *model) fetchUnread() tea.Cmd {
	c := m.currentConversation()
	if c != nil && c.isMissing(unreadPage) && c.isListed() { // by other pages, or by their delivery
		c.setMissing(unreadPage, false)
	}
	if c == nil || c.hasLeft || !c.hasNewestPage || !m.online || !c.hasMoreToList() || c.reading.isListing {
		return nil
	}
	if c.scroll.awaitsBacklog || c.isInBacklog() { // its pages list them
		return nil
	}

	f := wire.History{Conv: c.conv, After: c.reading.listed, Onward: true, Limit: wire.MaxPage, Current: true}
	head := c.head
	take := func(page *wire.Page) {
		c.addUnreadPage(page, head)
		c.setMissing(unreadPage, page.NewerUnavailable)
	}
	if c.isMissing(unreadPage) {
		return m.retryMissing(c, unreadPage, f, take)
	}

	c.reading.isListing = true
	return m.request(func(ctx context.Context) answerMsg {
		page, err := m.client.History(ctx, f)
		return func(*model) tea.Cmd {
			c.reading.hasFailed = err != nil
			if err == nil {
				c.reading.isListing = false
				take(page)
				return nil
			}
			if isUnavailable(err) {
				c.reading.isListing = false
				c.setMissing(unreadPage, true)
				return nil
			}
			if isFinal(err) {
				return nil // until the conversation is opened again
			}
			return tea.Tick(retryDelay(err), func(time.Time) tea.Msg {
				return answerMsg(func(*model) tea.Cmd {
					c.reading.isListing = false // Update fetches again
					return nil
				})
			})
		}
	})
}

// unread returns the number of unread messages in all conversations.
func (m *model) unread() int {
	n := 0
	for _, c := range m.conversations {
		n += c.unread(m.user)
	}
	return n
}

// setReadMark raises the read mark of a conversation, and sends it.
func (m *model) setReadMark(c *conversation, upto event.Cursor) {
	if c.read.Covers(upto) {
		return
	}
	c.readUpTo(upto)
	if !c.hasLeft {
		_ = m.client.Mark(c.conv, c.read) // the next mark includes this one
	}
}
