package screen

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/charmbracelet/x/ansi"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/region/event"
)

// indent is the indentation of a message's text.
const indent = 6

// line is a line on the screen, with its message.
type line struct {
	text string
	id   event.ID // zero below the last message
	rule bool     // above the first message, unless older ones are loaded
}

// rowLook has everything on which the lines of a row depend, without control characters.
type rowLook struct {
	at, author, text, quote, reactions, end string
	remark, aside                           string
	chosen, isDark, hasEndLine              bool // hasEndLine: end has its own line if there is no room beside the text
	width                                   int
	cells                                   cells
	color                                   string // of the bar beside an alert, or ""
}

// drawnRow caches the lines of a row until its look changes.
type drawnRow struct {
	look  rowLook
	lines []string
}

// layout caches the lines of a conversation until something changes.
type layout struct {
	key struct {
		version, width int
		cells          cells
		chosen         event.ID
		dark, online   bool
		region         string
	}
	lines    []line
	boundary int // the index of the line before which the next earlier page belongs

	rowsOf int // the version of rows
	rows   []*row
	drawn  map[event.ID]drawnRow
}

// rows returns the rows of a conversation. It computes them again when events have changed. Changes of members are left
// out in direct conversations.
func (c *conversation) rows() []*row {
	l := &c.layout
	if l.rows == nil || l.rowsOf != c.version {
		if events := slices.Concat(c.events, c.window.changes); c.conv.IsEncrypted() {
			l.rows = decryptedRows(c.conv, events, c.sealed.opened)
		} else {
			l.rows = rowsOf(events)
			c.applyTotals(l.rows)
		}
		l.rowsOf = c.version

		l.rows = slices.DeleteFunc(l.rows, func(r *row) bool { return c.hasExpired(r.Event) })
		if c.isDirect() {
			l.rows = slices.DeleteFunc(l.rows, func(r *row) bool { return r.ServerMade() })
		}
		warnOncePerRun(l.rows) // last, so that a row that is shown has the warning
	}

	return l.rows
}

// lines returns the present lines of the conversation.
func (m *model) lines(c *conversation) []line {
	l, now, width := &c.layout, c.layout.key, m.conversationWidth()
	now.version = c.version
	now.width = width
	now.cells = m.cells
	now.chosen = m.chosen
	now.dark = m.dark
	now.online = m.online
	now.region = m.region
	if l.lines != nil && l.key == now {
		return l.lines
	}
	old := l.drawn
	l.key, l.lines, l.drawn = now, make([]line, 0, len(l.lines)+8), make(map[event.ID]drawnRow, len(old))
	day, unread := "", c.unreadFrom != nil
	importedOn := "" // the day of the previous message, if that was imported
	firstPaged := c.firstPagedRow()
	for i, r := range c.rows() {
		id := r.ID()
		if i == firstPaged {
			m.addPageBoundary(c, id)
		}
		above := func(text string) { l.lines = append(l.lines, line{text: text, id: id, rule: true}) }
		if today := m.localTime(r.saidAt).Format("Monday, January 2, 2006"); today != day {
			day = today
			above(m.styles.dim.Render(m.cells.rule(day, width)))
		}
		if unread && r.From != m.user && r.Seq > c.unreadFrom.Get(r.Origin) {
			unread = false
			above(m.styles.mark.Render(m.cells.rule("New messages", width)))
		}
		from := m.look(r)
		switch {
		case !r.Imported:
			importedOn = ""
		case from.author != "" && importedOn != day:
			from.end, importedOn = "imported", day
		}
		if c.delayed[id] && from.author != "" {
			from.end, from.hasEndLine = strings.TrimSuffix("delayed · "+from.end, " · "), true
		}
		if older, ok := c.moreReactions[id]; ok && older.totals == nil && !r.deleted {
			from.reactions += " …"
		}
		d := old[id]
		if d.look != from {
			d = drawnRow{from, m.draw(from)}
		}
		l.drawn[id] = d
		for _, text := range d.lines {
			l.lines = append(l.lines, line{text: text, id: id})
		}
	}

	if firstPaged == len(c.rows()) {
		m.addPageBoundary(c, event.ID{})
	}
	if c.isMissing(laterPage) {
		m.addNotice(c, "The next messages are temporarily unavailable.", event.ID{})
	}

	if c.window.isCut {
		return l.lines // outgoing messages are shown below the latest event, which is not loaded
	}
	for _, o := range c.outgoing {
		for _, text := range m.drawOutgoing(o) {
			l.lines = append(l.lines, line{text: text})
		}
	}
	return l.lines
}

func (m *model) localTime(ts int64) time.Time { return time.UnixMilli(ts).In(m.cfg.Location) }

// look returns the look of a row. A message from another region shows the region.
func (m *model) look(r *row) rowLook {
	v := rowLook{
		at:     m.localTime(r.saidAt).Format("15:04"),
		width:  m.conversationWidth(),
		cells:  m.cells,
		chosen: r.ID() == m.chosen,
		isDark: m.dark,
	}

	switch undone := client.Undone(r.Event, m.name); {
	case undone != "":
		v.text = oneLine(undone)
		return v
	case r.IsVoluntaryJoin():
		v.text = m.nameList(strings.Fields(r.text)) + " joined"
		return v
	case r.Kind == event.KindJoin:
		v.text = m.memberChangeText(r, "joined", "added")
		return v
	case r.Kind == event.KindLeave:
		v.text = m.memberChangeText(r, "left", "removed")
		return v
	case r.IsCall():
		v.text = m.callText(r.Event)
		return v
	case r.ChangesRoom():
		v.text = m.roomChangeText(r.Event)
		return v
	}

	v.author = m.name(r.From)
	if region := event.RegionOf(r.Origin); region != m.region && !r.Imported {
		v.end = oneLine(region)
	}

	switch {
	case r.deleted:
		v.text = "(message deleted)"
		return v
	case r.unreadable != nil:
		v.text = m.rowText(r)
		if !errors.Is(r.unreadable, errDecrypting) {
			v.remark = errorText(r.unreadable)
		}
	case r.text == "" && len(r.Files) == 0:
		v.text = "(this message can't be displayed)"
		v.remark, v.aside = oneLine(r.remark), oneLine(r.aside) // they may cover the next messages
	default:
		v.text, v.color = withFiles(paragraphs(m.rowText(r)), r.Files), r.color()
		v.remark, v.aside = oneLine(r.remark), oneLine(r.aside)
	}
	if r.edited {
		v.text += " (edited)"
	}

	switch {
	case r.quoted != nil:
		v.quote = m.excerpt(r.quoted)
		if r.quoted.deleted {
			v.quote = m.name(r.quoted.From) + ": (message deleted)"
		}
	case !r.Ref.IsZero():
		v.quote = "Reply to an earlier message"
	case r.Forwarded != "" && !r.edited:
		v.quote = "Forwarded from " + m.name(r.Forwarded)
	}
	if r.InThread {
		v.quote = "In thread: " + v.quote
	}

	var parts []string
	for _, x := range r.reactions {
		parts = append(parts, fmt.Sprintf("%s %d", m.cells.clip(oneLine(x.text), 20), x.count()))
	}
	v.reactions = strings.Join(parts, "  ")
	return v
}

// memberChangeText describes a change of members.
func (m *model) memberChangeText(r *row, self, other string) string {
	whom := slices.DeleteFunc(strings.Fields(r.text), func(user string) bool { return user == r.From })
	if len(whom) == 0 {
		return m.actor(r.From) + " " + self
	}
	return m.actor(r.From) + " " + other + " " + m.nameList(whom)
}

// draw returns the lines of a row.
func (m *model) draw(v rowLook) []string {
	room := max(v.width-indent, 4)
	margin := strings.Repeat(" ", indent)
	var out []string
	if v.quote != "" {
		out = append(out, margin+m.styles.dim.Render(m.cells.clip("╭ "+v.quote, room)))
	}

	text := v.text
	if v.author != "" {
		text = v.author + ": " + text
	}
	for i, text := range m.cells.wrap(text, room) {
		lead := margin
		if i == 0 {
			lead = m.styles.dim.Render(m.cells.fit(v.at, indent))
		}
		if v.color != "" {
			lead = ansi.Truncate(lead, indent-1, "") + m.styles.alertBar(v.color)
		}

		switch {
		case v.author == "":
			text = m.styles.dim.Render(text)
		case i == 0 && strings.HasPrefix(text, v.author):
			text = m.styles.author(v.author).Render(v.author) + text[len(v.author):]
		}
		out = append(out, lead+text)
	}

	last, end := len(out)-1, " "+m.styles.dim.Render(v.end)
	if v.hasEndLine && m.cells.StringWidth(out[last]+end) >= v.width {
		out = append(out, m.cells.ends("", end, v.width))
	} else if v.end != "" {
		out[last] = m.cells.ends(out[last], end, v.width)
	}

	if v.remark != "" {
		for _, text := range m.cells.wrap("! "+v.remark, room) {
			out = append(out, margin+m.styles.bad.Render(text))
		}
	}
	if v.aside != "" {
		for _, text := range m.cells.wrap(v.aside, room) {
			out = append(out, margin+m.styles.dim.Render(text))
		}
	}
	if v.reactions != "" {
		for _, text := range m.cells.wrap(v.reactions, room) {
			out = append(out, margin+m.styles.dim.Render(text))
		}
	}

	for i := range out {
		out[i] = m.cells.fit(out[i], v.width)
		if v.chosen {
			out[i] = m.styles.chosen.Render(ansi.Strip(out[i]))
		}
	}
	return out
}

// drawOutgoing returns the lines of an outgoing message.
func (m *model) drawOutgoing(o *outgoing) []string {
	what := map[string]string{
		event.KindEdit:     "(edit) ",
		event.KindReaction: "(reaction) ",
		event.KindDelete:   "(deletion)",
	}[o.Kind]
	v := rowLook{
		at: o.at.In(m.cfg.Location).Format("15:04"), author: m.name(m.user),
		text:  withFiles(what+paragraphs(m.withNames(o.Text, o.Mentions)), o.files),
		width: m.conversationWidth(), cells: m.cells, hasEndLine: true,
	}

	switch {
	case o.state == answered:
		v.end = "sent"
	case o.state == refused:
		v.end = "not sent"
	case len(o.Files) < len(o.files):
		v.end = "uploading"
	case m.online:
		v.end = "sending"
	default:
		v.end = "queued"
	}

	out := m.draw(v)
	if o.state == refused {
		for _, text := range m.cells.wrapTo(errorText(o.err), v.width-indent, 2*maxHints) {
			out = append(out, m.cells.fit(strings.Repeat(" ", indent)+m.styles.bad.Render(text), v.width))
		}
	}
	return out
}
