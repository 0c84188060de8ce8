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
	if t := m.currentConversation(); t != nil {
		t.draft = draft{m.input.Value(), m.target, m.savedDraft}
		t.unreadFrom = nil
		t.leaveView()
		if t.window.isCut { // the latest events are not loaded
			t.clear()
		}
		t.trim(maxClosed)
	}
	t := m.conversationOf(conv)
	if m.currentConversation() == nil { // unsent text belongs to the first conversation that is opened
		t.draft.text = m.input.Value()
	}
	m.open, m.chosen, m.hasOpenedFirst = conv, event.ID{}, true
	t.scroll, t.unreadFrom = scroll{follow: true}, nil
	t.reading.isListing, t.reading.hasFailed = false, false
	if t.unread(m.user) > 0 {
		t.unreadFrom = append(event.Cursor{}, t.read...)
		t.scroll.seek = t.read.Count(t.head) < maxUnread // more would take long to load
	}
	t.version++
	m.recall.offset = 0
	m.input.SetValue(t.draft.text)
	m.target, m.savedDraft = t.draft.target, t.draft.previous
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
	t := m.currentConversation()
	if t == nil || len(t.rows()) == 0 {
		return nil
	}
	rows, height := t.rows(), m.conversationHeight()
	at := slices.IndexFunc(rows, func(r *row) bool { return r.ID() == m.chosen }) + by
	if m.chosen.IsZero() {
		lines := m.lines(t)
		bottom := min(t.scroll.top(lines, height)+height, len(lines)) - 1
		for bottom > 0 && lines[bottom].id.IsZero() {
			bottom--
		}
		at = slices.IndexFunc(rows, func(r *row) bool { return r.ID() == lines[bottom].id })
	}
	m.chosen = rows[min(max(at, 0), len(rows)-1)].ID()
	m.input.Blur()
	t.scroll.reveal(m.lines(t), height, m.chosen, !t.window.isCut)
	return nil
}

// focusInput directs keys to the input.
func (m *model) focusInput() tea.Cmd {
	m.chosen = event.ID{}
	m.resize() // the height of the input may change
	return m.input.Focus()
}

func (m *model) chosenRow() *row {
	if t := m.currentConversation(); t != nil && !m.chosen.IsZero() {
		return t.row(m.chosen)
	}
	return nil
}

func (m *model) scrollBy(n int) {
	if t := m.currentConversation(); t != nil {
		lines, height := m.lines(t), m.conversationHeight()
		t.scroll.setTop(lines, height, t.scroll.top(lines, height)+n, !t.window.isCut)
	}
}
