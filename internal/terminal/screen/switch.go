package screen

import (
	"context"
	"errors"
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/text/fold"
	"github.com/parley-chat/parley/region/event"
)

// choice is an entry of the switcher: one of the user's conversations, a user to write to, or a public room.
type choice struct {
	conv event.Conv // zero for a user
	user string
	text string // the line of a user or a public room; empty for one of the user's conversations

	isTyped bool // user is the filter as typed, which may be nobody's name
}

// switcher returns the panel for selecting a conversation, a user or a public room.
func (m *model) switcher() *panel {
	p := &panel{kind: panelSwitcher, title: "To:"}
	m.listChoices(p)
	return p
}

// setFilter changes the filter of the switcher, and searches the server's directories for it.
func (m *model) setFilter(p *panel, filter string) tea.Cmd {
	p.filter, p.selected, p.matches = filter, 0, matches{}
	m.listChoices(p)
	return m.lookUpSoon(p)
}

// listChoices lists the conversations whose names contain the filter, and then what the server has found. Rooms to
// join come last, so that a late response never puts one under the Enter that was meant for a user.
func (m *model) listChoices(p *panel) {
	p.choices = nil
	name := strings.TrimSpace(p.filter)
	partners := make(map[string]bool)
	for _, conv := range m.order {
		c := m.conversations[conv]
		partner := m.directPartner(c)
		if c.isDirect() && strings.HasPrefix(name, "#") {
			continue // a display name may start with # too
		}
		if strings.Contains(fold.Text(m.title(conv)+"\n@"+strings.Join(m.othersIn(c), "\n@")), fold.Text(name)) {
			p.choices = append(p.choices, choice{conv: conv})
			partners[partner] = partners[partner] || !conv.IsEncrypted() // the plain one is separate
		}
	}
	slices.SortStableFunc(p.choices, func(a, b choice) int { return m.rank(a.conv, name) - m.rank(b.conv, name) })

	for _, person := range p.matches.people {
		if !partners[person.User] {
			p.choices = append(p.choices, choice{user: person.User, text: personText(person)})
			partners[person.User] = true
		}
	}

	if !partners[name] && name != "" && name[0] != '#' && len(name) <= event.MaxDisplayName {
		p.choices = append(p.choices, choice{user: name, text: "New message to " + name, isTyped: true})
	}
	for _, room := range p.matches.rooms {
		if !slices.Contains(p.choices, choice{conv: room.ID}) {
			p.choices = append(p.choices, choice{conv: room.ID, text: roomText(room)})
		}
	}
}

// rank orders the conversations that match a name: exact matches come first. Among those, a username wins, because
// anyone can choose a display name or the name of a room.
func (m *model) rank(conv event.Conv, name string) int {
	switch partner := m.directPartner(m.conversations[conv]); {
	case partner != "" && fold.Text(partner) == fold.Text(strings.TrimPrefix(name, "@")):
		return 0
	case name != "" && fold.Name(m.title(conv)) == fold.Name(name):
		return 1
	}
	return 2
}

func (m *model) choicesView(p *panel, width int) (out []string) {
	for i, c := range p.choices {
		text := m.cells.fit(m.cells.clip(" + "+oneLine(c.text), width), width)
		switch {
		case c.text == "":
			text = m.entry(c.conv, width, i == p.selected)
		case i == p.selected:
			text = m.styles.chosen.Render(text)
		}
		out = append(out, text)
	}

	remark := p.matches.remark
	if remark == "" && len(out) == 0 {
		remark = "No matches"
	}
	if remark != "" {
		for _, text := range m.cells.wrap(remark, width-1) {
			out = append(out, " "+m.styles.dim.Render(text))
		}
	}
	return out
}

func (m *model) switchKey(p *panel, name string, k tea.KeyPressMsg) tea.Cmd {
	switch {
	case name == "ctrl+k":
		m.panel = nil
	case (name == "enter" || name == "tab") && p.selected < len(p.choices):
		return m.openChoice(p.choices[p.selected])
	case name == "backspace" && p.filter != "":
		runes := []rune(p.filter)
		return m.setFilter(p, string(runes[:len(runes)-1]))
	case name == "ctrl+u":
		return m.setFilter(p, "")
	case k.Text != "":
		return m.setFilter(p, p.filter+withoutControls(k.Text))
	}
	return nil
}

func (m *model) openChoice(c choice) tea.Cmd {
	failed := func(m *model, err error) tea.Cmd {
		m.showError(err)
		return nil
	}

	switch {
	case c.text == "":
		return m.openConversation(c.conv)
	case c.isTyped:
		return m.openTyped(c.user, failed)
	case c.user != "":
		return m.openNamed(c.user, failed)
	}

	return m.openFound("the room", func(ctx context.Context) (*wire.Conversation, error) {
		return m.client.JoinRoom(ctx, c.conv)
	}, failed)
}

// openTyped opens the direct conversation with a user. If nobody has that name, it means a public room: one that the
// user is in opens, and others are offered, because the entry that was chosen said nothing about joining.
func (m *model) openTyped(name string, failed func(*model, error) tea.Cmd) tea.Cmd {
	return m.openFound(name, func(ctx context.Context) (*wire.Conversation, error) {
		about, err := m.findNamed(ctx, name, failed)
		var refusal *wire.Error
		if !errors.As(err, &refusal) || (refusal.Code != wire.CodeNotFound && refusal.Code != wire.CodeBadRequest) {
			return about, err
		}

		found := m.findRooms(ctx, name)
		for _, room := range found.rooms {
			if room.Joined && fold.Name(room.Name) == fold.Name(name) {
				return m.client.Info(ctx, room.ID)
			}
		}
		return nil, &noUserError{err: err, name: name, found: found}
	}, failed)
}

// noUserError means that no user has a name. It has the public rooms that match the name.
type noUserError struct {
	err   error
	name  string
	found matches
}

func (e *noUserError) Error() string { return e.err.Error() }
func (e *noUserError) Unwrap() error { return e.err }

// offerRooms opens the switcher with the rooms of a noUserError, and reports whether there are any.
func (m *model) offerRooms(err error) bool {
	var missing *noUserError
	if !errors.As(err, &missing) || len(missing.found.rooms) == 0 {
		return false
	}

	m.panel = m.switcher()
	m.panel.filter = "#" + missing.name
	m.showMatches(m.panel, missing.found)
	return true
}
