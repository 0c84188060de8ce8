package textfile

import (
	"strings"
	"unicode"
)

// Line is a line that is neither blank nor a comment.
type Line struct {
	Number int    // from 1
	Text   string // without surrounding white space and invisible characters
}

// Value returns the text before a trailing comment. It is for values that can't contain #, such as those in base64.
func (l Line) Value() string {
	value, _, _ := strings.Cut(l.Text, "#")
	return trim(value)
}

var lineEnds = strings.NewReplacer("\r\n", "\n", "\r", "\n")

// Lines returns the lines of a text, except for blank ones and comments, whose first visible character is #.
func Lines(text string) (lines []Line) {
	for i, line := range strings.Split(lineEnds.Replace(text), "\n") {
		line = trim(line)
		if line != "" && line[0] != '#' {
			lines = append(lines, Line{Number: i + 1, Text: line})
		}
	}
	return lines
}

// trim also removes zero-width spaces, and the byte order marks that remain when files are concatenated.
func trim(text string) string {
	return strings.TrimFunc(text, func(c rune) bool { return unicode.IsSpace(c) || unicode.Is(unicode.Cf, c) })
}

// Secret returns the one password, token or key in a text, without the comments on other lines. A password may contain
// # anywhere, so its own line has no comment, and a text with nothing but comments is itself the secret.
func Secret(text string) string {
	var parts []string // base64 may be wrapped
	for _, line := range Lines(text) {
		parts = append(parts, line.Text)
	}
	if len(parts) == 0 {
		return strings.TrimSpace(text)
	}
	return strings.Join(parts, "\n")
}

// ReadSecret returns the Secret in a file, or "" if file is "".
func ReadSecret(file string) (string, error) {
	if file == "" {
		return "", nil
	}
	text, err := Read(file)
	return Secret(string(text)), err
}
