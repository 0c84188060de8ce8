package screen

import (
	"cmp"
	"encoding/json"
	"errors"
	"strings"

	"github.com/parley-chat/parley/internal/text/markdown"
	"github.com/parley-chat/parley/region/event"
)

// readableText returns the text of a message or of its edit for display. A person's text is shown as typed. A bot,
// whose name has a colon, writes for a renderer, so its text loses its marks and escapes.
func readableText(text string, e *event.Event) string {
	if author := cmp.Or(e.Forwarded, e.From); strings.Contains(author, ":") {
		return markdown.Readable(text, author)
	}
	return text
}

// rowText returns the text of a row for display.
func (m *model) rowText(r *row) string {
	switch {
	case errors.Is(r.unreadable, errDecrypting):
		return "(decrypting…)"
	case r.unreadable != nil:
		return "(this message can't be read)"
	}
	return m.withNames(readableText(r.text, r.Event), r.mentions)
}

// excerpt returns a row with its author and files on one line.
func (m *model) excerpt(r *row) string {
	return oneLine(m.name(r.From) + ": " + keyLabels[r.keyWarning] + withFiles(m.rowText(r), r.Files))
}

// color returns the color of the first attachment in a webhook's message, or "" if there is none.
func (r *row) color() string {
	var data struct{ Layout []struct{ Color string } }
	if r.edited || len(r.Data) == 0 || json.Unmarshal(r.Data, &data) != nil {
		return ""
	}
	for _, section := range data.Layout {
		if strings.HasPrefix(section.Color, "#") {
			return section.Color
		}
	}
	return ""
}
