package emoji

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"

	"github.com/yuin/goldmark-emoji/definition"

	"github.com/parley-chat/parley/internal/text/markdown"
)

// codes matches adjacent codes, and whatever makes them part of something else, as in 10:100:5 or std::thread::spawn.
// It has found emoji only if the first and last groups are empty.
var codes = regexp.MustCompile(`([A-Za-z0-9]?:*?)((?::[a-z0-9_+-]+:)+)((?::?[A-Za-z0-9]+)?)`)

// Replace returns a person's message with emoji in place of their codes. Unknown codes stay, and so does anything in
// code or a link.
func Replace(text string) string {
	// The parser keeps no positions, so each match gets a number, by which it is found in the prose.
	number := func(i int, _ string) string { return ":" + strconv.Itoa(i) + ":" }
	prose := strings.Join(markdown.Prose(replaceCodes(text, number)), " ")
	isInProse := make(map[string]bool)
	replaceCodes(prose, func(_ int, found string) string {
		isInProse[found] = true
		return found
	})
	return replaceCodes(text, func(i int, found string) string {
		if !isInProse[number(i, found)] {
			return found
		}
		return Expand(found, func(code string) string { return code })
	})
}

// replaceCodes replaces each run of adjacent codes. with gets the run and its index.
func replaceCodes(text string, with func(i int, found string) string) string {
	i := -1
	return codes.ReplaceAllStringFunc(text, func(found string) string {
		if codes.FindStringSubmatch(found)[2] != found {
			return found
		}
		i++
		return with(i, found)
	})
}

// Expand returns the emoji for adjacent codes, such as ":+1::skin-tone-2:". unknown returns the text for other codes.
func Expand(run string, unknown func(code string) string) string {
	var out strings.Builder
	for name := range strings.SplitSeq(strings.Trim(run, ":"), "::") {
		out.WriteString(cmp.Or(Named(name), unknown(":"+name+":")))
	}
	return out.String()
}

// Named returns the emoji with a name such as "fire", or "" if there is none. The list has GitHub's names. Most of
// Slack's are the same, or differ by a prefix or suffix.
func Named(name string) string {
	if tone, is := strings.CutPrefix(name, "skin-tone-"); is && len(tone) == 1 && tone >= "2" && tone <= "6" {
		return string('🏻' + rune(tone[0]-'2'))
	}
	if country, is := strings.CutPrefix(name, "flag-"); is && len(country) == 2 && isLowercase(country) {
		return strings.Map(func(r rune) rune { return '🇦' + r - 'a' }, country)
	}
	for _, candidate := range []string{
		name,
		strings.ReplaceAll(name, "-", "_"),
		strings.TrimPrefix(name, "large_"),
		strings.TrimSuffix(name, "_face"),
	} {
		if emoji, ok := definition.Github().Get(candidate); ok && emoji.IsUnicode() {
			return string(emoji.Unicode)
		}
	}
	return ""
}

func isLowercase(text string) bool { return strings.Trim(text, "abcdefghijklmnopqrstuvwxyz") == "" }
