package slack

import (
	"strings"

	"github.com/yuin/goldmark-emoji/definition"
)

// emojiOf returns the emoji with a name such as "fire", or "" if there is none. The list has GitHub's names. Most of
// Slack's are the same, or differ by a prefix or suffix.
func emojiOf(name string) string {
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
