package screen

import (
	"fmt"
	"strings"
	"unicode"

	"github.com/charmbracelet/x/ansi"
	"github.com/rivo/uniseg"
)

// maxShown is the maximum length of a displayed text in bytes, which is many times the size of a screen.
const maxShown = 16 << 10

// isControl reports whether r may affect a terminal: a control or format character that could start a control
// sequence, change the text direction, or break lines. The joiners of emoji and of Persian are harmless.
func isControl(r rune) bool {
	switch r {
	case '\u200c', '\u200d':
		return false
	case '\u2028', '\u2029':
		return true
	}
	return unicode.IsControl(r) || unicode.Is(unicode.Cf, r)
}

// withoutControls returns received text as a single line that cannot affect the terminal: control characters are
// replaced by a visible character, format characters are removed, and line breaks become spaces.
func withoutControls(s string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == '\n' || r == '\t' || r == '\u2028' || r == '\u2029':
			return ' '
		case unicode.IsControl(r):
			return unicode.ReplacementChar
		case isControl(r):
			return -1
		}
		return r
	}, s)
}

// paragraphs is withoutControls that keeps line breaks.
func paragraphs(s string) string {
	if len(s) > maxShown {
		s = strings.ToValidUTF8(s[:maxShown], "") + "…"
	}
	lines := strings.Split(strings.ReplaceAll(s, "\r\n", "\n"), "\n")
	for i := range lines {
		lines[i] = withoutControls(lines[i])
	}
	return strings.Join(lines, "\n")
}

// oneLine is withoutControls without spaces at the ends and repeated spaces.
func oneLine(s string) string { return strings.Join(strings.Fields(withoutControls(s)), " ") }

// withoutFormats removes format characters from styled text, which was edited or pasted. The text itself keeps them.
func withoutFormats(s string) string {
	return strings.Map(func(r rune) rune {
		if (r > unicode.MaxLatin1 && isControl(r)) || r == '\u00ad' {
			return -1
		}
		return r
	}, s)
}

// cells measures text like the terminal: by grapheme if it has reported support for that, and otherwise by rune. The
// renderer uses the same method, so that lines fit.
type cells struct{ ansi.Method }

// fit cuts or pads s, which may be styled, to exactly width cells.
func (c cells) fit(s string, width int) string {
	if width <= 0 {
		return ""
	}
	s = c.clip(s, width)
	return s + strings.Repeat(" ", max(width-c.StringWidth(s), 0))
}

// clip cuts s to at most width cells.
func (c cells) clip(s string, width int) string {
	switch {
	case width <= 0:
		return ""
	case c.StringWidth(s) <= width:
		return s
	}
	// Truncate does not change text that fits by grapheme, whatever the method is. With the added spaces no text
	// fits.
	return c.Truncate(s+strings.Repeat(" ", width+1), width, "…")
}

// wrap breaks unstyled text into lines of at most width cells: at break opportunities, and within words that do not
// fit a line. A wider character gets its own line.
func (c cells) wrap(s string, width int) []string {
	var out []string
	for text := range strings.SplitSeq(s, "\n") {
		line, used, state := "", 0, -1
		put := func(part string) {
			if used > 0 && used+c.StringWidth(strings.TrimRight(part, " ")) > width {
				out = append(out, strings.TrimRight(line, " "))
				line, used = "", 0
			}
			line += part
			used += c.StringWidth(part)
		}

		for text != "" {
			var part string
			part, text, _, state = uniseg.FirstLineSegmentInString(text, state)
			if c.StringWidth(strings.TrimRight(part, " ")) <= width {
				put(part)
				continue
			}
			for g := uniseg.NewGraphemes(part); g.Next(); {
				put(g.Str())
			}
		}
		out = append(out, strings.TrimRight(line, " "))
	}

	return out
}

// wrapTo is wrap with a maximum number of lines.
func (c cells) wrapTo(s string, width, most int) []string {
	lines := c.wrap(s, width)
	if len(lines) > most {
		lines = lines[:most]
		lines[most-1] = c.clip(lines[most-1]+" …", width)
	}
	return lines
}

// ends puts left and right at the ends of a line. It leaves out right if there is no room for both.
func (c cells) ends(left, right string, width int) string {
	room := width - c.StringWidth(right)
	if room < c.StringWidth(left)+1 {
		return c.fit(left, width)
	}
	return c.fit(left, room) + right
}

// rule returns a horizontal line with a word in it.
func (c cells) rule(word string, width int) string {
	word = c.clip(word, max(width-6, 1))
	side := max(width-c.StringWidth(word)-2, 0)
	return c.fit(strings.Repeat("─", side/2)+" "+word+" "+strings.Repeat("─", side-side/2), width)
}

// count returns a number with its noun.
func count(n int, what string) string {
	if n == 1 {
		return "1 " + what
	}
	return fmt.Sprintf("%d %ss", n, what)
}
