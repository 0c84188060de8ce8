package screen

import (
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/text/fold"
	"github.com/parley-chat/parley/region/event"
)

const errGroupSize = userError("Enter 2 to 8 other people. For more, create a room with /room.")

// openGroup opens the group with some users, and creates it if necessary.
func (m *model) openGroup(words []string) (tea.Cmd, error) {
	names := slices.Compact(slices.Sorted(slices.Values(namesIn(words))))
	names = slices.DeleteFunc(names, func(name string) bool { return name == m.user })
	if size := len(names) + 1; size < event.MinGroupMembers || size > event.MaxGroupMembers {
		return nil, errGroupSize
	}
	return m.create("the group", wire.Create{Kind: event.ConvGroup, Members: names}, func(m *model, err error) tea.Cmd {
		m.showError(err)
		return nil
	}), nil
}

// othersIn returns whom a direct conversation is with: this user for notes to self, and nobody for a room.
func (m *model) othersIn(c *conversation) []string {
	if c.isGroup() {
		return slices.DeleteFunc(usersOf(c.info.Members), func(user string) bool { return user == m.user })
	}
	if partner := m.directPartner(c); partner != "" {
		return []string{partner}
	}
	return nil
}

// groupTitle returns the current names of the others in a group, in alphabetical order.
func (m *model) groupTitle(c *conversation) string {
	others := m.othersIn(c)
	slices.SortFunc(others, func(a, b string) int {
		return strings.Compare(fold.Text(m.name(a)), fold.Text(m.name(b)))
	})
	return m.nameList(others)
}
