package emoji

import (
	"cmp"
	_ "embed"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"unicode/utf8"

	"github.com/parley-chat/parley/internal/text/markdown"
)

// list has a line for each emoji, with its codes after a tab. The lines without a tab are its credits and license.
//
//go:embed codes.txt
var list string

// byName returns the emoji of the list by their names.
var byName = sync.OnceValue(func() map[string]string {
	all := make(map[string]string)
	for line := range strings.Lines(list) {
		emoji, names, _ := strings.Cut(line, "\t")
		for name := range strings.FieldsSeq(names) {
			all[name] = emoji
		}
	}
	return all
})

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
	var texts []string
	followsEmoji := false
	for name := range strings.SplitSeq(strings.Trim(run, ":"), "::") {
		emoji := Named(name)
		if last := len(texts) - 1; followsEmoji && emoji != "" && strings.HasPrefix(name, "skin-tone-") {
			_, size := utf8.DecodeRuneInString(texts[last]) // the tone belongs to the person in a sequence
			texts[last] = texts[last][:size] + emoji + strings.TrimPrefix(texts[last][size:], "\ufe0f")
		} else {
			texts = append(texts, cmp.Or(emoji, unknown(":"+name+":")))
		}
		followsEmoji = emoji != ""
	}
	return strings.Join(texts, "")
}

// Named returns the emoji with a name such as "fire", or "" if there is none. It knows Slack's names and GitHub's, like
// the web client, and tolerates the usual differences between them.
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
		if emoji := byName()[candidate]; emoji != "" {
			return emoji
		}
	}
	return ""
}

func isLowercase(text string) bool { return strings.Trim(text, "abcdefghijklmnopqrstuvwxyz") == "" }
