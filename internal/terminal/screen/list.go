package screen

import (
	"fmt"
	"slices"
	"strings"

	"github.com/parley-chat/parley/region/event"
)

// entry returns the line of a conversation in a list: a sign for the user's status or for a room, the name, and the
// number of unread messages.
func (m *model) entry(conv event.Conv, width int, chosen bool) string {
	c := m.conversations[conv]
	sign, name := m.presence.sign(m.directPartner(c)), m.title(conv)
	if room, ok := strings.CutPrefix(name, "#"); ok && !c.isDirect() {
		sign, name = "#", room
	}
	name = markedTitle(conv, name)

	open := " "
	if conv == m.open {
		open = "›"
	}

	unread := ""
	switch n := c.unread(m.user); {
	case n > 99:
		unread = " 99+ "
	case n > 0:
		unread = fmt.Sprintf(" %d ", n)
	}

	name = m.cells.clip(name, width-3-m.cells.StringWidth(unread))
	switch {
	case chosen:
		return m.styles.chosen.Render(m.cells.ends(open+sign+" "+name, unread, width))
	case unread != "":
		name, unread = m.styles.strong.Render(name), m.styles.mark.Render(unread)
	}
	return m.cells.ends(open+m.styles.dim.Render(sign)+" "+name, unread, width)
}

func (m *model) listView(width, height int) []string {
	out := []string{m.cells.fit(" "+m.styles.strong.Render("Conversations"), width)}
	top := max(slices.Index(m.order, m.open)-height+2, 0)
	for i := range height - 1 {
		text := ""
		if top+i < len(m.order) {
			text = m.entry(m.order[top+i], width, false)
		}
		out = append(out, m.cells.fit(text, width))
	}
	return out
}
