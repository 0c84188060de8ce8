package screen

import (
	"strings"
	"time"

	"charm.land/bubbles/v2/key"
	"charm.land/bubbles/v2/textarea"
	tea "charm.land/bubbletea/v2"
	"charm.land/lipgloss/v2"

	"github.com/parley-chat/parley/internal/text/markdown/emoji"
	"github.com/parley-chat/parley/region/event"
)

const (
	// maxInputLines is the maximum height of the input.
	maxInputLines = 6
	// typingInterval is the interval at which typing notices are sent.
	typingInterval = 3 * time.Second
)

func newInput() editor {
	in := textarea.New()
	in.ShowLineNumbers, in.CharLimit, in.MaxWidth = false, 0, 0
	in.SetPromptFunc(2, func(at textarea.PromptInfo) string {
		if at.LineNumber == 0 {
			return "> "
		}
		return "  "
	})
	in.DynamicHeight, in.MinHeight, in.MaxHeight, in.MaxContentHeight = true, 1, maxInputLines, 1<<20
	in.SetVirtualCursor(false)

	in.KeyMap.InsertNewline = key.NewBinding(key.WithKeys("alt+enter", "shift+enter", "ctrl+j"))
	// Ctrl-K opens conversations. Ctrl-V would run a program to read the clipboard; terminals send pasted text
	// themselves.
	in.KeyMap.DeleteAfterCursor.SetEnabled(false)
	in.KeyMap.Paste.SetEnabled(false)
	in.KeyMap.CopySelection.SetEnabled(false)

	styleInput(&in, newStyles(true))
	return editor{in}
}

func styleInput(in *textarea.Model, s styles) {
	plain := textarea.StyleState{Prompt: s.mark, Placeholder: s.dim, Selection: s.chosen}
	quiet := textarea.StyleState{Prompt: s.dim, Placeholder: s.dim, Selection: s.chosen, Text: s.dim}
	in.SetStyles(textarea.Styles{
		Focused: plain,
		Blurred: quiet,
		Cursor:  textarea.CursorStyle{Shape: tea.CursorBlock, Blink: true, Color: lipgloss.NoColor{}},
	})
}

// target is the message to which the input refers, if it is not a message of its own.
type target struct {
	kind string // the kind of event that Enter sends; a message is an answer
	id   event.ID
	hint string

	inThread bool // a reply stays in its thread
}

func (m *model) setTarget(t target) {
	m.target = t
	m.resize()
}

// writeAbout makes the input refer to the chosen message.
func (m *model) writeAbout(kind string) tea.Cmd {
	r := m.chosenRow()
	switch {
	case r == nil || r.Kind != event.KindMessage || r.deleted:
		m.showError(errNoMessageChosen)
		return nil
	case r.unreadable != nil:
		m.showError(r.unreadable)
		return nil
	case kind == event.KindEdit && r.From != m.user:
		m.showError(errNotOwnMessage)
		return nil
	}

	t := target{kind: kind, id: r.ID()}
	switch kind {
	case event.KindEdit:
		t.hint = "Editing message"
		m.saveDraft()
		m.input.SetValue(r.text)
	case event.KindReaction:
		t.hint = "Reacting to " + m.excerpt(r)
		m.saveDraft()
		m.input.Reset()
	default:
		m.restoreDraft() // an answer is a message, so it takes over the saved text
		t.hint = "Replying to " + m.excerpt(r)
	}

	cmd := m.focusInput()
	m.setTarget(t)
	return cmd
}

// saveDraft saves the unsent text until an edit or a reaction is complete.
func (m *model) saveDraft() {
	if m.target.kind != event.KindEdit && m.target.kind != event.KindReaction {
		m.savedDraft = &draft{text: m.input.Value(), target: m.target}
	}
}

// restoreDraft restores the saved text. It reports whether there was any.
func (m *model) restoreDraft() bool {
	d := m.savedDraft
	if d == nil {
		return false
	}
	m.savedDraft = nil
	m.input.SetValue(d.text)
	m.setTarget(d.target)
	return true
}

// submit sends the input. The text remains in the input if it cannot be sent.
func (m *model) submit() tea.Cmd {
	text := strings.TrimRight(m.input.Value(), " \t\n")
	if strings.TrimSpace(text) == "" {
		return nil
	}

	var err error
	switch {
	case m.target.kind == event.KindReaction && !m.isCommand(text):
		err = m.react(m.target.id, text)
	case m.isCommand(text):
		cmd, err := m.command(strings.TrimSpace(text)[1:])
		if err != nil {
			m.showError(err)
			return nil
		}

		if !isEncryptionCommand(text) {
			m.recall.add(text)
		}
		m.input.Reset()
		m.resize()
		return cmd
	case m.target.kind != "":
		err = m.post(m.target.kind, text, m.target.id)
	case strings.HasPrefix(text, "//"):
		err = m.post(event.KindMessage, text[1:], event.ID{})
	default:
		err = m.post(event.KindMessage, text, event.ID{})
	}
	if err != nil {
		m.showError(err)
		return nil
	}

	if m.target.kind != event.KindEdit && m.target.kind != event.KindReaction {
		m.recall.add(text)
	}
	if !m.restoreDraft() {
		m.input.Reset()
		m.setTarget(target{})
	}
	m.typingSentAt = time.Time{}
	return nil
}

// clearInput discards the whole input. The up arrow brings it back, unless it may be a recovery code.
func (m *model) clearInput() {
	if text := m.input.Value(); text != "" && !isEncryptionCommand(text) {
		m.recall.add(text)
	}
	m.input.Reset()
	m.resize()
}

// isCommand reports whether a text in the input is a command. In a reply, only /upload and /encryption are.
func (m *model) isCommand(text string) bool {
	if isEncryptionCommand(text) {
		return true
	}
	if m.target.kind != "" {
		return m.target.kind == event.KindMessage && strings.HasPrefix(text, "/upload ")
	}
	return strings.HasPrefix(text, "/") && !strings.HasPrefix(text, "//")
}

// inputChanged updates the height of the input, and sends a typing notice.
func (m *model) inputChanged(before string) {
	m.resize()
	c, text := m.currentConversation(), m.input.Value()
	canSend := c != nil && !c.hasLeft && m.online
	isCommand := strings.HasPrefix(text, "/") && !strings.HasPrefix(text, "//")
	isTypingMessage := text != before && strings.TrimSpace(text) != "" && m.target.kind == "" && !isCommand
	if !canSend || !isTypingMessage || time.Since(m.typingSentAt) < typingInterval {
		return
	}
	if c.checkWritable(event.KindMessage) != nil {
		return
	}
	m.typingSentAt = time.Now()
	_ = m.client.Typing(c.conv) // losing one does not matter
}

// maxRecalled is how many sent texts are kept.
const maxRecalled = 100

// inputHistory has the sent texts, which the arrow keys recall.
type inputHistory struct {
	texts   []string // the latest is last
	offset  int      // position from the end; 0 is the unsent text
	current string   // the unsent text, while offset is not 0
}

func (r *inputHistory) add(text string) {
	r.offset = 0
	if n := len(r.texts); n > 0 && r.texts[n-1] == text {
		return
	}
	r.texts = append(r.texts, text)
	if len(r.texts) > maxRecalled {
		r.texts = r.texts[1:]
	}
}

// recallKey puts an earlier or later text into the input. It reports whether it has used the key: up in the first
// line goes back, and down in the last line goes forward.
func (m *model) recallKey(name string) bool {
	r, in, by := &m.recall, &m.input, 0
	at := in.LineInfo()
	switch {
	case m.target.kind == event.KindEdit || m.target.kind == event.KindReaction:
	case name == "up" && in.Line() == 0 && at.RowOffset == 0:
		by = 1
	case name == "down" && r.offset > 0 && in.Line() == in.LineCount()-1 && at.RowOffset+1 >= at.Height:
		by = -1
	}

	if by == 0 || r.offset+by > len(r.texts) {
		return false
	}

	if r.offset == 0 {
		r.current = in.Value()
	}
	text := r.current
	r.offset += by
	if r.offset > 0 {
		text = r.texts[len(r.texts)-r.offset]
	}

	in.SetValue(text)
	m.resize()
	return true
}

func (m *model) react(id event.ID, text string) error {
	text = emoji.Replace(text)
	if r := m.currentConversation().row(id); r != nil {
		if mine := r.reactionsOf(m.user, text); len(mine) > 0 { // repeating a reaction removes it
			return m.removeReactions(mine)
		}
	}
	return m.post(event.KindReaction, text, id)
}

func (m *model) tooLong(text string) error {
	if m.textLimit > 0 && len(text) > m.textLimit {
		return errTooLong
	}
	return nil
}
