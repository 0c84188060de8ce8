package accounts

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/parley-chat/parley/internal/text/fold"
	"github.com/parley-chat/parley/region/commitlog/state"
)

// unspacedScripts have no spaces between words.
var unspacedScripts = []*unicode.RangeTable{
	unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Thai, unicode.Lao, unicode.Khmer, unicode.Myanmar,
}

// nameWords returns the folded words of a text, each once.
func nameWords(text string) []string { return unfoldedWords(fold.Text(text)) }

// unfoldedWords returns the words of a text in lower case and without marks, each once. Profiles that were saved up to
// entry version 4 have such words in Arabic and Greek names.
func unfoldedWords(text string) []string {
	words := wordsInOrder(text)
	slices.Sort(words)
	return slices.Compact(words)
}

// wordsInOrder splits a text into words, in lower case and without marks.
func wordsInOrder(text string) []string {
	unmarked := strings.Map(func(r rune) rune {
		if unicode.Is(unicode.Mn, r) {
			return -1
		}
		return r
	}, strings.ToLower(norm.NFKD.String(text)))

	return strings.FieldsFunc(unmarked, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsNumber(r) })
}

// ProfileWords returns the words in a user's display name and username, by which the user is found. In scripts without
// spaces between words, a word may begin at each character.
func ProfileWords(name, user string) []string {
	words := nameWords(name + " " + user)
	for _, word := range words {
		if first, size := utf8.DecodeRuneInString(word); unicode.In(first, unspacedScripts...) {
			for rest := word[size:]; rest != ""; rest = rest[size:] {
				words = append(words, rest)
				_, size = utf8.DecodeRuneInString(rest)
			}
		}
	}

	slices.Sort(words)
	words = slices.Compact(words)
	return words[:min(len(words), state.MaxProfileWords)]
}

// IsInvisible reports whether a character could hide or reorder a part of a name. It permits the joiners
// U+200C and U+200D, which some scripts and emoji need.
func IsInvisible(r rune) bool {
	isJoiner := r == '\u200c' || r == '\u200d'
	isLineBreak := r == '\u2028' || r == '\u2029'
	return unicode.IsControl(r) || isLineBreak || (unicode.Is(unicode.Cf, r) && !isJoiner)
}
