package screen

import (
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/parley-chat/parley/region/event"
)

// switcher returns the panel for selecting a conversation, or a user for a new one.
func (m *model) switcher() *panel {
	p := &panel{kind: panelSwitcher, title: "To:"}
	m.find(p)
	return p
}

// find selects the conversations whose names contain the filter.
func (m *model) find(p *panel) {
	p.found, p.user, p.selected = nil, "", 0
	name := strings.TrimSpace(p.filter)
	known := false
	for _, conv := range m.order {
		if title := m.title(conv); strings.Contains(strings.ToLower(title), strings.ToLower(name)) {
			p.found = append(p.found, conv)
		}
		known = known || m.directPartner(m.threads[conv]) == name
	}
	if !known && name != "" && name[0] != '#' && len(name) <= event.MaxDisplayName {
		p.user = name
	}
}

// choices returns the number of entries.
func (p *panel) choices() int {
	if p.user != "" {
		return len(p.found) + 1
	}
	return len(p.found)
}

func (m *model) choicesView(p *panel, width int) (out []string) {
	for i, conv := range p.found {
		out = append(out, m.entry(conv, width, i == p.selected))
	}
	if p.user != "" {
		text := m.cells.fit(" + New message to "+p.user, width)
		if p.selected == len(p.found) {
			text = m.styles.chosen.Render(text)
		}
		out = append(out, text)
	}
	if len(out) == 0 {
		out = []string{m.styles.dim.Render(m.cells.clip(" No matches", width))}
	}
	return out
}

func (m *model) switchKey(p *panel, name string, k tea.KeyPressMsg) tea.Cmd {
	switch {
	case name == "ctrl+k":
		m.panel = nil
	case name == "enter" || name == "tab":
		switch {
		case p.selected < len(p.found):
			return m.openConversation(p.found[p.selected])
		case p.user != "":
			return m.openNamed(p.user, func(m *model, err error) tea.Cmd {
				m.showError(err)
				return nil
			})
		}
	case name == "backspace" && p.filter != "":
		runes := []rune(p.filter)
		p.filter = string(runes[:len(runes)-1])
		m.find(p)
	case name == "ctrl+u":
		p.filter = ""
		m.find(p)
	case k.Text != "":
		p.filter += withoutControls(k.Text)
		m.find(p)
	}
	return nil
}
