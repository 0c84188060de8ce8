package escape

import (
	"io"
	"slices"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"
)

// Writer writes text to a terminal or a file, and escapes characters that could control a terminal. Control and format
// characters other than tabs and line ends are written as in JSON, such as \u001b, so valid JSON keeps its meaning.
type Writer struct {
	To io.Writer

	mu      sync.Mutex
	partial []byte // the start of a character whose end is not written yet
}

// Write implements io.Writer.
func (e *Writer) Write(p []byte) (int, error) {
	e.mu.Lock()
	defer e.mu.Unlock()

	data := slices.Concat(e.partial, p)
	out := make([]byte, 0, len(data))
	for len(data) > 0 && utf8.FullRune(data) {
		r, size := utf8.DecodeRune(data)
		switch {
		case IsControl(r):
			const digits = "0123456789abcdef"
			out = append(out, '\\', 'u', digits[r>>12&15], digits[r>>8&15], digits[r>>4&15], digits[r&15])
		case r == utf8.RuneError && size == 1: // an invalid byte, which may control a terminal that does not use UTF-8
			out = utf8.AppendRune(out, utf8.RuneError)
		default:
			out = append(out, data[:size]...)
		}
		data = data[size:]
	}

	e.partial = append([]byte(nil), data...)
	if _, err := e.To.Write(out); err != nil {
		return 0, err
	}
	return len(p), nil
}

// Line replaces line breaks and the characters that could control a terminal, so that text prints as a single line.
func Line(text string) string {
	return strings.Map(func(r rune) rune {
		if IsControl(r) || r == '\n' {
			return utf8.RuneError
		}
		return r
	}, text)
}

// IsControl reports whether a character may affect a terminal, for example by starting a control sequence or changing
// the text direction. Tabs, line ends, and characters that join letters and emoji are harmless.
func IsControl(r rune) bool {
	switch r {
	case '\t', '\n', '\u200c', '\u200d':
		return false
	case '\u2028', '\u2029':
		return true
	}
	return unicode.IsControl(r) || (r <= 0xffff && unicode.Is(unicode.Cf, r))
}
