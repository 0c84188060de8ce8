package lookalike

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/mtibben/confusables"

	"github.com/parley-chat/parley/internal/text/fold"
)

// IsInvisible reports whether a name has characters, but none that a reader can see.
func IsInvisible(name string) bool {
	return name != "" && !strings.ContainsFunc(name, func(r rune) bool {
		return !isFiller(r) && !fold.IsInvisible(r) && !unicode.In(r, unicode.White_Space, unicode.Cc, unicode.Mn)
	})
}

// isFiller reports whether a character looks like a space, although Unicode calls it a letter or a symbol.
func isFiller(r rune) bool {
	switch r {
	case '\u115f', '\u1160', '\u3164', '\uffa0', '\u2800', '\U0001d159':
		return true
	}
	return false
}

// Same reports whether two names differ only in what fold.Name ignores, and in characters that look alike.
func Same(a, b string) bool {
	return lowerKey(a) == lowerKey(b) || writtenKey(a) == writtenKey(b)
}

// Filter returns a function that selects the candidates for Same among names whose case is lost, as in an index.
func Filter(name string) func(other string) bool {
	lower, upper := lowerKey(name), writtenKey(strings.ToUpper(name))
	var cannotEnd [256]bool // by the last byte, which rules out most names without their keys
	for _, r := range "abcdefghijklmnopqrstuvwxyz0123456789" {
		cannotEnd[r] = !strings.HasSuffix(lower, lowerKey(string(r))) &&
			!strings.HasSuffix(upper, writtenKey(string(unicode.ToUpper(r))))
	}
	return func(other string) bool {
		if other != "" && cannotEnd[other[len(other)-1]] {
			return false
		}
		return lowerKey(other) == lower || writtenKey(strings.ToUpper(other)) == upper
	}
}

// lowerKey returns what a name looks like in lowercase.
func lowerKey(name string) string {
	spaced := strings.Map(func(r rune) rune {
		if isFiller(r) {
			return ' '
		}
		return r
	}, name)
	return strings.ToLower(skeleton(fold.Name(spaced), func(rune) bool { return true }))
}

// writtenKey is lowerKey for a name whose capitals count as what they look like. A Cyrillic Te looks like a T only as
// a capital, and so does an I like an l.
func writtenKey(name string) string { return lowerKey(skeleton(name, unicode.IsUpper)) }

// asciiSkeletons spares most names the library's normalization, because a search compares thousands of them.
var asciiSkeletons = func() (all [utf8.RuneSelf]string) {
	for r := range rune(utf8.RuneSelf) {
		all[r] = confusables.Skeleton(string(r))
	}
	return all
}()

// skeleton replaces some characters of a text with their skeletons.
func skeleton(text string, isReplaced func(rune) bool) string {
	var b strings.Builder
	b.Grow(len(text))
	for _, r := range text {
		switch {
		case !isReplaced(r):
			b.WriteRune(r)
		case r < utf8.RuneSelf:
			b.WriteString(asciiSkeletons[r])
		default:
			b.WriteString(confusables.Skeleton(string(r)))
		}
	}
	return b.String()
}
