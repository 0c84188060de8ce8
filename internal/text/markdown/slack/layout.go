package slack

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/parley-chat/parley/region/event"
)

// The roles of parts. Ordinary text has none.
const (
	roleAuthor  = "author"
	roleTitle   = "title"
	roleField   = "field"
	roleButton  = "button"
	roleFooter  = "footer"
	roleDivider = "divider"
)

// maxParts is how many parts a layout may have, which keeps it well below event.MaxData. A longer message is only text.
const maxParts = 400

// layout builds the text of a message, and records what its lines are.
type layout struct {
	text        strings.Builder
	sections    []section
	added       int // parts with text, including those that didn't fit
	isTruncated bool
	extraBytes  int // by which the text may exceed event.MaxText
}

// section is an attachment if it has a color, and otherwise the content between attachments.
type section struct {
	Color string `json:"color,omitempty"`
	Parts []part `json:"parts"`
}

// part describes the next lines of the text.
type part struct {
	Role    string `json:"role,omitempty"`
	Lines   int    `json:"lines"`
	IsShort bool   `json:"short,omitempty"` // a field that may share a row with another
	TS      int64  `json:"ts,omitempty"`    // the time in a footer, in Unix milliseconds
}

// begin starts a section.
func (l *layout) begin(color string) { l.sections = append(l.sections, section{Color: color}) }

// add appends a part with its text, unless that is blank.
func (l *layout) add(p part, text string) { l.addIndented(p, strings.TrimSpace(text)) }

// addIndented is add for a text whose leading spaces matter.
func (l *layout) addIndented(p part, text string) {
	const ellipsis = "…"
	if strings.TrimSpace(text) == "" {
		return
	}

	l.added++
	if l.isTruncated {
		return
	}

	if l.text.Len() > 0 {
		l.text.WriteByte('\n')
	}
	if room := event.MaxText + l.extraBytes - l.text.Len() - len("\n"+ellipsis); len(text) > room {
		text, l.isTruncated = cut(text, max(room, 0))+ellipsis, true
	}

	l.text.WriteString(text)
	p.Lines = strings.Count(text, "\n") + 1
	l.addPart(p)
}

func (l *layout) addPart(p part) {
	last := &l.sections[len(l.sections)-1]
	last.Parts = append(last.Parts, p)
}

// cut shortens a text to a number of bytes: after a line if one ends nearby, so that no link or emphasis is split.
func cut(text string, limit int) string {
	const nearby = 1000
	if end := strings.LastIndexByte(text[:limit], '\n') + 1; limit-end < nearby {
		return text[:end]
	}
	return strings.ToValidUTF8(text[:limit], "")
}

// encode returns the layout as JSON, or nil if the message is only text.
func (l *layout) encode() []byte {
	sections := slices.DeleteFunc(l.sections, func(s section) bool { return len(s.Parts) == 0 })
	parts, isPlain := 0, true
	for _, s := range sections {
		parts += len(s.Parts)
		isPlain = isPlain && s.Color == "" && !slices.ContainsFunc(s.Parts, func(p part) bool { return p.Role != "" })
	}
	if isPlain || parts > maxParts {
		return nil
	}
	data, _ := json.Marshal(map[string]any{"layout": sections}) // cannot fail
	return data
}
