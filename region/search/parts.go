package search

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/parley-chat/parley/internal/text/fold"
)

// quotes are the double quotation marks that keyboards substitute for the straight one. Languages differ in which of
// them opens a quotation, so any two enclose a phrase.
const quotes = `"“”„‟«»＂〝〞〟`

// part is a word, a phrase, or an operator with its value.
type part struct {
	operator string // a key of operators, or "" for text
	text     string
	isQuoted bool
}

// String returns the part in the syntax that all versions parse.
func (p part) String() string {
	text := p.text
	if p.isQuoted {
		text = `"` + text + `"`
	}
	if p.operator != "" {
		return p.operator + ":" + text
	}
	return text
}

// partsOf splits a query into its parts.
func partsOf(text string) (parts []part) {
	for {
		text = strings.TrimLeftFunc(text, isBlank)
		if text == "" {
			return parts
		}

		var p part
		if name, value := cutOperator(text); name != "" {
			p.operator = name
			text = strings.TrimLeftFunc(value, fold.IsInvisible)
		}
		p.text, text, p.isQuoted = nextPart(text)

		switch p.operator {
		case "from", "in", "has":
			p.text = strings.TrimFunc(p.text, isBlank)
			if name, isFullWidth := strings.CutPrefix(p.text, "＠"); isFullWidth {
				p.text = "@" + name
			}
		case "before", "after", "on":
			p.text = strings.Map(foldDate, p.text)
		}
		parts = append(parts, p)
	}
}

// cutOperator returns the operator that a text begins with, or "", and the text after its colon. Japanese and Chinese
// keyboards type both in full width.
func cutOperator(text string) (name, rest string) {
	end := strings.IndexAny(text, ":：")
	if end < 0 {
		return "", text
	}

	name = strings.ToLower(norm.NFKC.String(text[:end]))
	if operators[name] == nil {
		return "", text
	}
	_, size := utf8.DecodeRuneInString(text[end:])
	return name, text[end+size:]
}

func isBlank(r rune) bool { return unicode.IsSpace(r) || fold.IsInvisible(r) }

func isQuote(r rune) bool { return strings.ContainsRune(quotes, r) }

// foldDate maps a character of a date to the one that parseTime expects, or to -1 for none.
func foldDate(r rune) rune {
	if fold.IsInvisible(r) {
		return -1
	}
	if strings.ContainsRune("－−ー", r) { // what the hyphen's key types in Japanese
		return '-'
	}
	return fold.Digit(r)
}

// nextPart returns the text up to the next space or, if it begins with a quote, up to the next quote. Text between
// straight quotes may contain other kinds of quotes.
func nextPart(text string) (part, rest string, isQuoted bool) {
	opening, size := utf8.DecodeRuneInString(text)
	if !isQuote(opening) {
		end := strings.IndexFunc(text, func(r rune) bool { return unicode.IsSpace(r) || isQuote(r) })
		if end < 0 {
			end = len(text)
		}
		return text[:end], text[end:], false
	}

	text = text[size:]
	if part, rest, ok := strings.Cut(text, `"`); ok && opening == '"' {
		return part, rest, true
	}

	end := strings.IndexFunc(text, isQuote)
	if end < 0 {
		return text, "", true
	}
	_, size = utf8.DecodeRuneInString(text[end:])
	return text[:end], text[end+size:], true
}
