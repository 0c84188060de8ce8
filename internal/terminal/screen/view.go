package screen

import (
	"fmt"
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/parley-chat/parley/region/event"
)

const (
	// The list is shown beside the conversation if the terminal has at least wideEnough columns.
	wideEnough       = 64
	minList, maxList = 18, 30
	// maxHints is the maximum number of lines for hints and messages to the user.
	maxHints = 3
	// Nothing can be shown in a smaller terminal.
	leastWidth, leastHeight = 20, 6
)

// listWidth returns the width of the list without its border, or 0 if there is no room for it.
func (m *model) listWidth() int {
	if m.width < wideEnough {
		return 0
	}
	return min(max(m.width/4, minList), maxList)
}

func (m *model) conversationWidth() int {
	if w := m.listWidth(); w > 0 {
		return m.width - w - 1
	}
	return m.width
}

// conversationHeight returns the height that the title, the hints, the input and the status leave.
func (m *model) conversationHeight() int {
	return max(m.height-2-len(m.hints(m.conversationWidth()))-m.input.Height(), 1)
}

// resize fits the input to the terminal.
func (m *model) resize() {
	m.input.MaxHeight = max(min(maxInputLines, m.height/3), 1)
	m.input.SetWidth(max(m.conversationWidth(), leastWidth))
}

// View implements tea.Model.
func (m *model) View() tea.View {
	lines, cursor := m.screen()
	v := tea.View{
		AltScreen:   true,
		ReportFocus: true,
		Content:     strings.Join(lines, "\n"),
		Cursor:      cursor,
		WindowTitle: "Parley",
	}

	if c := m.currentConversation(); c != nil {
		v.WindowTitle = markedTitle(c.conv, m.title(c.conv)) + " - Parley"
	}
	if unread := m.unread(); unread > 0 {
		v.WindowTitle = fmt.Sprintf("(%d) %s", unread, v.WindowTitle)
	}
	return v
}

// screen returns the lines of the screen, each with exactly its width, and the position of the cursor.
func (m *model) screen() ([]string, *tea.Cursor) {
	if m.width < leastWidth || m.height < leastHeight {
		out := []string{m.cells.fit(fmt.Sprintf("Too small (min %dx%d)", leastWidth, leastHeight), m.width)}
		for len(out) < m.height {
			out = append(out, m.cells.fit("", m.width))
		}
		return out[:max(m.height, 0)], nil
	}

	list, width, height := m.listWidth(), m.conversationWidth(), m.conversationHeight()
	out := []string{m.cells.fit(m.header(width), width)}
	if m.panel != nil {
		out = append(out, m.panelView(m.panel, width, height)...)
	} else {
		out = append(out, m.conversationView(width, height)...)
	}

	for _, text := range m.hints(width) {
		out = append(out, m.cells.fit(text, width))
	}
	inputAt := len(out)
	for _, text := range strings.Split(m.input.View(), "\n") {
		out = append(out, m.cells.fit(withoutFormats(text), width))
	}

	if list > 0 {
		border := m.styles.dim.Render("│")
		for i, text := range m.listView(list, len(out)) {
			out[i] = text + border + out[i]
		}
	}
	out = append(out, m.status())

	if (m.panel != nil && m.panel.kind != panelText) || !m.chosen.IsZero() {
		return out, nil
	}
	cursor := m.input.Cursor()
	if cursor != nil {
		cursor.Y += inputAt
		if list > 0 {
			cursor.X += list + 1
		}
	}
	return out, cursor
}

// header returns the title of the conversation and the users who are online, or details of the chosen message.
func (m *model) header(width int) string {
	c := m.currentConversation()
	if c == nil {
		return " " + m.styles.strong.Render("Parley")
	}

	right := ""
	switch r := m.chosenRow(); {
	case r != nil:
		right = m.handleOf(r.From) + event.RegionOf(r.Origin) + " " + m.localTime(r.saidAt).Format(time.TimeOnly)
	case c.hasLeft:
		right = "not a member"
	case c.info != nil && c.info.Blocked:
		right = "blocked"
	case m.directPartner(c) != "":
		partner := m.directPartner(c)
		right = strings.TrimSuffix(m.handleOf(partner)+m.presenceText(partner), " · ")
	case c.info != nil:
		right = count(c.info.MemberCount, "member")
	}

	switch {
	case c.info == nil:
	case c.info.Archived:
		right = "archived · " + right
	case c.info.Public:
		right = "public · " + right
	}
	if c.info != nil && c.info.Zone != "" {
		right = "stored in " + c.info.Zone + " · " + right
	}
	if c.conv.IsEncrypted() {
		right = strings.TrimSuffix("encrypted · "+right, " · ")
	}

	title := m.cells.clip(markedTitle(c.conv, m.title(c.conv)), width-1)
	name := m.styles.strong.Render(title)
	if c.info != nil && c.info.Topic != "" {
		room := width - m.cells.StringWidth(title+right) - 6
		name += m.styles.dim.Render("  " + m.cells.clip(oneLine(c.info.Topic), room))
	}
	return m.cells.ends(" "+name, m.styles.dim.Render(oneLine(right))+" ", width)
}

func (m *model) conversationView(width, height int) []string {
	var out []string
	if c := m.currentConversation(); c != nil {
		lines := m.lines(c)
		top := c.scroll.top(lines, height)
		for _, l := range lines[top:min(top+height, len(lines))] {
			out = append(out, l.text)
		}

		if above := height - len(out); above > 0 { // events are aligned to the bottom
			text := ""
			switch {
			case c.hasFirstPage && c.info != nil && c.info.ExpiredBefore > 0:
				text = " Older messages are deleted by a retention policy."
			case c.hasFirstPage && !c.hasLeft:
				text = " This is the start of the conversation."
			case c.loading && m.online && !c.isMissing(earlierPage):
				text = " Loading older messages…"
			}
			out = slices.Concat(make([]string, above-1), []string{m.styles.dim.Render(text)}, out)
		}
		if bar := m.missedBar(c, width); bar != "" {
			out[0] = bar
		}
	} else if m.user != "" && (len(m.order) > 0 || !m.outage.Incomplete) {
		text := "No conversations yet. Press Ctrl-K to start one, or F1 for help. Enter /rooms to find a room."
		if len(m.order) > 0 {
			text = "Press Ctrl-K to open a conversation."
		}
		for _, l := range m.cells.wrap(text, width-2) {
			out = append(out, " "+m.styles.dim.Render(l))
		}
	}

	for len(out) < height {
		out = append(out, "")
	}
	for i := range out {
		out[i] = m.cells.fit(out[i], width)
	}
	return out[:height]
}

// hints returns the lines above the input, at least one: a message to the user, or a hint.
func (m *model) hints(width int) []string {
	text, style := m.note.text, m.styles.mark
	switch {
	case text != "" && m.note.bad:
		text, style = "! "+text, m.styles.bad
	case text == "" && m.target.kind == "" && m.panel == nil && !m.online && m.connErr != nil:
		text, style = offlineText(m.connErr), m.styles.dim // the status line has no room for it
	case text == "" && m.target.kind == "" && m.panel == nil && m.chosen.IsZero() && m.online && m.outage.IsActive():
		text, style = m.outageText(), m.styles.dim
	case text == "" && m.target.kind == "" && m.panel == nil && m.chosen.IsZero() && m.warning() != "":
		text, style = "! "+m.warning(), m.styles.bad
	case text == "":
		return []string{m.hint(width)}
	}

	out := m.cells.wrapTo(text, width-1, max(min(maxHints, m.height-3-m.input.Height()), 1))
	for i := range out {
		out[i] = " " + style.Render(out[i])
	}
	return out
}

// outageText says what is unavailable while a part of the region is down.
func (m *model) outageText() string {
	if c := m.currentConversation(); c != nil && slices.Contains(m.outage.Convs, c.conv) {
		return "This conversation is temporarily unavailable. Your messages will be sent when it's back."
	}
	return "Some conversations are temporarily unavailable."
}

// hint returns the keys of a panel, the reference of the input, the users who are typing, or the number of events
// below.
func (m *model) hint(width int) string {
	c, text := m.currentConversation(), ""
	switch {
	case m.panel != nil:
		if m.panel.kind != panelConfirm {
			text = m.panelHints(m.panel)
		}
	case !m.chosen.IsZero():
		text = "r reply · e edit · d delete · + react"
		if m.chosenRow().hasFiles() {
			text = "s save · " + text
		}
		for _, more := range []string{" · t thread", " · Esc cancel"} {
			if m.cells.StringWidth(text+more) < width {
				text += more
			}
		}
	case m.target.kind != "":
		hint := m.styles.mark.Render(m.cells.clip(m.target.hint, width-17))
		return m.cells.ends(" "+hint, m.styles.dim.Render("Esc to cancel "), width)
	case c == nil:
	default:
		who := c.typingUsers(time.Now())
		switch n := m.unreadBelow(c); {
		case len(who) > 3:
			text = "Several people are typing…"
		case len(who) == 1:
			text = m.name(who[0]) + " is typing…"
		case len(who) > 1:
			text = m.nameList(who) + " are typing…"
		case c.scroll.follow:
			if err := c.checkWritable(event.KindMessage); err != nil && !c.hasLeft {
				text = err.Error()
			} else if c.keepsFailing(unreadPage) && c.hasMoreToList() {
				text = unreadUnavailable
			}
		case n > 0:
			text = fmt.Sprintf("%d unread below · End to jump to latest", n)
		default:
			text = "Older messages · End to jump to latest"
		}
	}

	return " " + m.styles.dim.Render(m.cells.clip(text, width-1))
}
