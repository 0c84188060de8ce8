package accounts

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/parley-chat/parley/region/commitlog/state"
)

// unaccented replaces letters that Unicode does not decompose.
var unaccented = strings.NewReplacer(
	"ß", "ss", "æ", "ae", "œ", "oe", "ø", "o", "đ", "d", "ð", "d", "ł", "l", "ħ", "h", "ı", "i", "þ", "th",
)

// unspacedScripts have no spaces between words.
var unspacedScripts = []*unicode.RangeTable{
	unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Thai, unicode.Lao, unicode.Khmer, unicode.Myanmar,
}

// Unaccented returns a text in lower case and without accents. NFKD turns styled letters into common ones, also
// capitals.
func Unaccented(text string) string {
	return unaccented.Replace(strings.Map(func(r rune) rune {
		if unicode.Is(unicode.Mn, r) {
			return -1
		}
		return r
	}, strings.ToLower(norm.NFKD.String(text))))
}

// NameWords returns the Unaccented words of a text, each once.
func NameWords(text string) []string {
	words := strings.FieldsFunc(Unaccented(text), func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsNumber(r)
	})
	slices.Sort(words)
	return slices.Compact(words)
}

// ProfileWords returns the words by which a user is found: those of the name and of the user name. In scripts without
// spaces between words, a word may begin at each character.
func ProfileWords(name, user string) []string {
	words := NameWords(name + " " + user)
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
