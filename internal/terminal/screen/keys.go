package screen

import (
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/parley-chat/parley/region/event"
)

// key handles a key. Unless it is a global key, it goes to the active part of the screen.
func (m *model) key(k tea.KeyPressMsg) tea.Cmd {
	m.lastKeyAt = time.Now()
	name := k.String()
	if name == "ctrl+c" {
		return m.interrupt()
	}
	if m.ending.isWaiting {
		return nil // all other keys are ignored
	}

	m.retryConnection()
	m.note = note{}
	switch name {
	case "ctrl+z":
		return tea.Suspend
	case "ctrl+l":
		return tea.ClearScreen
	}

	if m.panel != nil {
		return m.panelKey(name, k)
	}
	if cmd, ok := m.completeKey(name); ok {
		return cmd
	}

	switch name {
	case "ctrl+k":
		m.panel = m.switcher()
		return nil
	case "f1":
		m.panel = m.help()
		return nil
	case "ctrl+o":
		m.jumpToUnseen()
		return nil
	case "alt+up":
		return m.openAdjacent(-1)
	case "alt+down":
		return m.openAdjacent(1)
	case "esc":
		return m.escape()
	case "tab", "shift+tab":
		if m.chosen.IsZero() {
			return m.choose(0)
		}
		return m.focusInput()
	}

	if m.scrollKey(name) {
		return nil
	}
	if !m.chosen.IsZero() {
		return m.chosenKey(name)
	}
	return m.inputKey(name, k)
}

// retryEvery is the minimum interval between attempts to connect that keys cause, because the user may be typing a
// message.
const retryEvery = time.Second

// retryConnection makes the client connect at once instead of waiting for its next attempt.
func (m *model) retryConnection() {
	now := time.Now()
	if !m.awaitsRetry() || now.Sub(m.retried) < retryEvery {
		return
	}
	m.retryAt, m.retried = now, now
	m.client.RetryNow()
}

// scrollKey scrolls the conversation. It reports whether it has used the key. Home and End belong to the input if it
// has text.
func (m *model) scrollKey(name string) bool {
	page := max(m.conversationHeight()-1, 1)
	if (name == "home" || name == "end") && m.chosen.IsZero() && m.input.Length() > 0 {
		return false
	}

	switch name {
	case "pgup":
		m.scrollBy(-page)
	case "pgdown":
		m.scrollBy(page)
	case "home", "ctrl+home":
		m.scrollBy(-1 << 30)
	case "end", "ctrl+end":
		if c := m.currentConversation(); c != nil {
			m.jumpToLatest(c)
		}
	default:
		return false
	}
	return true
}

// escape cancels the most recent of these: the choice of a message, the reference of the input, the bar of missed
// messages, or the position in the conversation.
func (m *model) escape() tea.Cmd {
	switch {
	case !m.chosen.IsZero():
	case m.restoreDraft():
	case m.target.kind != "": // the text of an answer becomes a message of its own
		m.setTarget(target{})
	case m.currentConversation() != nil && !m.dismissMissed(m.currentConversation()):
		m.jumpToLatest(m.currentConversation())
	}
	return m.focusInput()
}

// chosenKey handles a key for the chosen message.
func (m *model) chosenKey(name string) tea.Cmd {
	switch name {
	case "up", "k":
		return m.choose(-1)
	case "down", "j":
		return m.choose(1)
	case "enter", "r":
		if r := m.chosenRow(); r != nil && r.InThread {
			return m.replyInThread()
		}
		return m.writeAbout(event.KindMessage)
	case "t":
		return m.replyInThread()
	case "f":
		return m.toggleFollow()
	case "e":
		return m.writeAbout(event.KindEdit)
	case "+":
		return m.writeAbout(event.KindReaction)
	case "s":
		m.saveChosen()
	case "d", "delete":
		if r := m.chosenRow(); r != nil && r.Kind == event.KindMessage && !r.deleted {
			m.panel = m.confirm(r)
		} else {
			m.showError(errNoMessageChosen)
		}
	case "?":
		m.panel = m.help()
	}
	return nil
}

func (m *model) inputKey(name string, k tea.KeyPressMsg) tea.Cmd {
	switch {
	case name == "enter":
		return m.submit()
	case name == "?" && m.input.Length() == 0 && m.target.kind == "":
		m.panel = m.help()
		return nil
	case name == "ctrl+x":
		m.clearInput()
		return nil
	case m.recallKey(name):
		return nil
	}
	return m.edit(k)
}

// edit passes a key or pasted text to the input.
func (m *model) edit(msg tea.Msg) tea.Cmd {
	before := m.input.Value()
	cmd := m.input.update(msg)
	m.inputChanged(before)
	return cmd
}

func (m *model) paste(p tea.PasteMsg) tea.Cmd {
	m.lastKeyAt = time.Now()
	switch {
	case m.ending.isWaiting || (m.panel != nil && m.panel.kind == panelWaiting):
		return nil
	case m.panel != nil && m.panel.kind == panelSwitcher:
		return m.setFilter(m.panel, m.panel.filter+oneLine(p.Content))
	}
	m.panel, m.completion = nil, completion{}
	p.Content = strings.ReplaceAll(p.Content, "\r\n", "\n") // one line break, not two
	return tea.Batch(m.focusInput(), m.edit(p))
}
