package screen

import (
	"slices"

	tea "charm.land/bubbletea/v2"

	"github.com/parley-chat/parley/region/event"
)

// draft is unsent text that is saved while the user opens another conversation, edits, or reacts.
type draft struct {
	text     string
	target   target
	previous *draft
}

// openConversation opens a conversation at its first unread message, or else at its end. Unsent text stays with the
// previous one.
func (m *model) openConversation(conv event.Conv) tea.Cmd {
	m.panel = nil
	if c := m.currentConversation(); c != nil {
		c.draft = draft{m.input.Value(), m.target, m.savedDraft}
		c.unreadFrom = nil
		c.leaveView()
		if c.window.isCut { // the latest events are not loaded
			c.clear()
		}
		c.trim(maxClosed)
	}

	c := m.conversationOf(conv)
	if m.currentConversation() == nil { // unsent text belongs to the first conversation that is opened
		c.draft.text = m.input.Value()
	}

	m.open, m.chosen, m.hasOpenedFirst = conv, event.ID{}, true
	c.scroll, c.unreadFrom = scroll{follow: true}, nil
	c.reading.isListing, c.reading.hasFailed = false, false
	for _, missing := range c.missing {
		missing.hasFailed = false // the outage may be over
	}

	if n := c.unread(m.user); n > 0 {
		c.unreadFrom = append(event.Cursor{}, c.read...)
		isExact := c.isListed() || (c.hasServerCount() && !c.info.Unread.More)
		c.scroll.seek = (isExact && n < maxUnread) || c.read.Count(c.head) < maxUnread // more would take long to load
		c.scroll.awaitsBacklog = (n > minBacklog || c.isCountStale) && !c.isMarkLoaded() && !c.hasLeft
	}
	c.version++

	m.recall.offset = 0
	m.input.SetValue(c.draft.text)
	m.target, m.savedDraft = c.draft.target, c.draft.previous
	m.resize()
	return tea.Batch(m.input.Focus(), m.fetchPeople())
}

// openAdjacent opens the conversation above or below in the list.
func (m *model) openAdjacent(by int) tea.Cmd {
	if i := slices.Index(m.order, m.open) + by; i >= 0 && i < len(m.order) {
		return m.openConversation(m.order[i])
	}
	return nil
}

// choose moves the choice to another message. Without one, it chooses the lowest visible message.
func (m *model) choose(by int) tea.Cmd {
	c := m.currentConversation()
	if c == nil || len(c.rows()) == 0 {
		return nil
	}

	rows, height := c.rows(), m.conversationHeight()
	at := slices.IndexFunc(rows, func(r *row) bool { return r.ID() == m.chosen }) + by
	if m.chosen.IsZero() {
		lines := m.lines(c)
		bottom := min(c.scroll.top(lines, height)+height, len(lines)) - 1
		for bottom > 0 && lines[bottom].id.IsZero() {
			bottom--
		}
		at = slices.IndexFunc(rows, func(r *row) bool { return r.ID() == lines[bottom].id })
	}

	m.chosen = rows[min(max(at, 0), len(rows)-1)].ID()
	m.input.Blur()
	c.scroll.reveal(m.lines(c), height, m.chosen, !c.window.isCut)
	return nil
}

// focusInput directs keys to the input.
func (m *model) focusInput() tea.Cmd {
	m.chosen = event.ID{}
	m.resize() // the height of the input may change
	return m.input.Focus()
}

func (m *model) chosenRow() *row {
	if c := m.currentConversation(); c != nil && !m.chosen.IsZero() {
		return c.row(m.chosen)
	}
	return nil
}

func (m *model) scrollBy(n int) {
	if c := m.currentConversation(); c != nil {
		lines, height := m.lines(c), m.conversationHeight()
		c.scroll.setTop(lines, height, c.scroll.top(lines, height)+n, !c.window.isCut)
	}
}
