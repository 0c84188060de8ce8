package screen

import (
	"fmt"
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/parley-chat/parley/internal/terminal/chate2e"
	"github.com/parley-chat/parley/region/event"
)

// panel temporarily replaces the conversation.
type panel struct {
	kind  panelKind
	title string
	lines []string // for panels that show text
	top   int

	filter   string // for the switcher
	matches  matches
	choices  []choice
	selected int
	pick     func(user string) tea.Cmd // for the picker

	id       event.ID          // the message to delete, in a confirmation
	heldKeys []tea.KeyPressMsg // keys pressed while waiting

	hint  string         // the keys of a question
	agree func() tea.Cmd // answers it
}

type panelKind int

const (
	panelText panelKind = iota
	panelSwitcher
	panelConfirm
	panelWaiting
	panelQuestion // can appear while the user types, so no letter answers it
	panelPicker
)

// maxTyped is how many keys are kept while a conversation is being opened.
const maxTyped = 1000

func (m *model) help() *panel {
	p := &panel{kind: panelText, title: "Help"}
	put := func(what, means string) { p.lines = append(p.lines, fmt.Sprintf("%-20s  %s", what, means)) }
	for _, k := range [][2]string{
		{"Ctrl-K", "Find conversations, people and rooms"},
		{"Alt-Up, Alt-Down", "Previous or next conversation"},
		{"Alt-Enter, Ctrl-J", "Insert a new line"},
		{"Ctrl-X", "Clear the input"},
		{"Up, Down", "Browse your input history"},
		{"PgUp, PgDn", "Scroll"},
		{"Home, End", "Jump to oldest or newest messages"},
		{"Ctrl-O", "Jump to the first unread message"},
		{"Tab", "Select messages with Up and Down"},
		{"  r e d +", "Reply, edit, delete or react"},
		{"  t f", "Reply in its thread, or follow it"},
		{"Esc", "Cancel or go back"},
		{"Ctrl-C twice", "Quit"},
	} {
		put(k[0], k[1])
	}

	p.lines = append(p.lines, "")
	for _, c := range m.offeredCommands() {
		put(strings.TrimSpace("/"+c.name+" "+c.args), c.help)
	}
	put("@NAME, then Tab", "Complete a name, command or path")
	put("//TEXT, ??", "Start a message with / or ?")

	if m.encryption.isOffered {
		p.lines = append(p.lines, "", "Commands after "+encryptionCommand)
		for _, c := range chate2e.Commands() {
			put(strings.TrimSpace(c.Name+" "+c.Args), c.Help)
		}
	}
	return p
}

func (m *model) confirm(r *row) *panel {
	lines := m.cells.wrapTo(m.name(r.From)+": "+paragraphs(m.rowText(r)), m.conversationWidth()-4, 4)
	lines = append(lines, "", "Press y to delete or n to cancel.")
	return &panel{kind: panelConfirm, title: "Delete this message?", id: r.ID(), lines: lines}
}

// body returns the text in lines that fit the width.
func (p *panel) body(width int, c cells) []string {
	var out []string
	narrow := slices.ContainsFunc(p.lines, func(text string) bool { return c.StringWidth(text) >= width })
	for _, text := range p.lines {
		if what, means, ok := strings.Cut(strings.TrimSpace(text), "  "); ok && narrow { // there is no room for columns
			text = what + ": " + strings.TrimSpace(means)
		}
		for i, part := range c.wrap(text, max(width-4, 8)) {
			if i > 0 {
				part = "   " + part
			}
			out = append(out, " "+part)
		}
	}
	return out
}

// move scrolls the panel, or moves the selection.
func (m *model) move(p *panel, by int) {
	if p.kind == panelPicker && by == 0 { // it may have no selection
		return
	}
	if p.kind == panelSwitcher || p.kind == panelPicker {
		p.selected = max(min(p.selected+by, len(p.choices)-1), 0)
		return
	}
	p.top = max(min(p.top+by, len(p.body(m.conversationWidth(), m.cells))-m.conversationHeight()+1), 0)
}

func (m *model) panelKey(name string, k tea.KeyPressMsg) tea.Cmd {
	p, height := m.panel, m.conversationHeight()
	by := map[string]int{"up": -1, "down": 1, "pgup": 1 - height, "pgdown": height - 1}[name]
	if by != 0 && p.kind != panelWaiting {
		m.move(p, by)
		return nil
	}
	if name == "esc" {
		m.panel = nil
		return nil
	}

	switch p.kind {
	case panelSwitcher:
		return m.switchKey(p, name, k)
	case panelPicker:
		if name == "enter" && p.selected >= 0 {
			m.panel = nil
			return p.pick(p.choices[p.selected].user)
		}
	case panelConfirm:
		if name == "y" {
			if err := m.post(event.KindDelete, "", p.id); err != nil {
				m.showError(err)
			}
		}
		if name == "y" || name == "n" {
			m.panel = nil
			return m.focusInput()
		}
	case panelQuestion:
		if name == "ctrl+y" {
			m.panel = nil
			return p.agree()
		}
	case panelWaiting:
		if len(p.heldKeys) < maxTyped {
			p.heldKeys = append(p.heldKeys, k)
		}
	case panelText:
		m.panel = nil
		switch {
		case name == "ctrl+k":
			m.panel = m.switcher()
		case k.Text != "": // the text belongs to the input
			return tea.Batch(m.focusInput(), m.edit(k))
		}
	}
	return nil
}

// panelHints returns the line with the keys of a panel, and whether there is more to read. It is always a single
// line, because conversationHeight depends on it.
func (m *model) panelHints(p *panel) string {
	switch p.kind {
	case panelSwitcher:
		return "Enter to open · Esc to cancel"
	case panelPicker:
		return "↑↓ to select · Enter to confirm · Esc to cancel"
	case panelWaiting:
		return "Esc to cancel"
	case panelQuestion:
		return p.hint
	case panelConfirm:
		return ""
	case panelText:
	}

	height := m.height - 3 - m.input.Height()
	rest := max(len(p.body(m.conversationWidth(), m.cells))-height+1, 0)
	switch {
	case p.top < rest:
		return "PgDn for more · Esc to close"
	case rest > 0:
		return "PgUp to scroll up · Esc to close"
	}
	return "Esc to close"
}

// panelView returns the panel as lines of exactly the given width and height.
func (m *model) panelView(p *panel, width, height int) []string {
	head, body := m.styles.strong.Render(m.cells.clip(p.title, width-1)), []string(nil)
	m.move(p, 0) // the height may have changed with a note
	top := p.top

	if p.kind == panelSwitcher {
		head += " " + m.cells.clip(p.filter, width-m.cells.StringWidth(p.title)-4) + "_"
	}
	if p.kind == panelSwitcher || p.kind == panelPicker {
		top, body = max(p.selected-height+2, 0), m.choicesView(p, width)
	} else {
		body = p.body(width, m.cells)
	}

	out := []string{m.cells.fit(" "+head, width)}
	for i := range height - 1 {
		text := ""
		if top+i < len(body) {
			text = body[top+i]
		}
		out = append(out, m.cells.fit(text, width))
	}
	return out
}
