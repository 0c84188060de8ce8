package screen

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/internal/text/fold"
	"github.com/parley-chat/parley/internal/text/markdown"
)

var (
	// mentionStart matches an @ that isn't within a word or an e-mail address.
	mentionStart = regexp.MustCompile(`(?:^|[^A-Za-z0-9._:@-])[@＠]`)
	// usernameStart matches the username that a text may begin with, and the punctuation after it.
	usernameStart = regexp.MustCompile(`^[A-Za-z0-9._:@-]*`)
	// nextWord matches a text that goes on with another word.
	nextWord = regexp.MustCompile(`^\p{Zs}+\pL`)
	// everyone has the names that mention all members.
	everyone = []string{"room", "here", "channel"}
)

// mentionsIn returns whom a text mentions. Display names count if all members of the conversation are known.
func (m *model) mentionsIn(c *conversation, text string) []string {
	users, areAll := m.members(c)
	for _, at := range slices.Backward(mentionPositions(text)) {
		if m.isInDoubt(text[at:], users, areAll) {
			text = text[:at] + " " + text[at:]
		}
	}

	if areAll {
		text = m.replaceMentions(text, users, func(user, after string) string {
			if usernameStart.FindString(after) != "" {
				return user + " "
			}
			return user
		})
	}
	return client.TypedMentions(text)
}

// isInDoubt reports whether the text after an @ begins with a username, but may mean somebody else: "@Alex Kim" must
// not mention alex.
func (m *model) isInDoubt(text string, users []string, areAll bool) bool {
	word := strings.TrimRight(usernameStart.FindString(text), ".:@-")
	if word == "" || slices.Contains(everyone, strings.ToLower(word)) {
		return false
	}

	isExact := slices.Contains(users, word)
	if user, n := m.matchName(text, users); areAll && !isExact && (user == "" || n > len(word)) {
		isSpelling := func(other string) bool { return strings.EqualFold(other, word) }
		return user == "" && slices.ContainsFunc(users, isSpelling)
	}

	typed := fold.Text(text)
	hasRival := slices.ContainsFunc(users, func(other string) bool {
		name := fold.Text(m.people.profiles[other].Name)
		if strings.EqualFold(other, word) || !strings.HasPrefix(name, strings.ToLower(word)+" ") {
			return false
		}
		rest, isTyped := strings.CutPrefix(typed, name)
		return !isExact || (isTyped && !continuesWord(rest))
	})

	isKnown := isExact || m.people.profiles[word].Name != ""
	mayBeGivenName := !areAll && !isKnown && word != strings.ToLower(word) && nextWord.MatchString(text[len(word):])
	return hasRival || mayBeGivenName
}

// withNames returns a text with the display names of the users that it mentions.
func (m *model) withNames(text string, mentioned []string) string {
	return m.replaceMentions(text, mentioned, func(user, _ string) string { return m.name(user) })
}

// replaceMentions replaces the name in each mention of one of users, except in code and links. The function gets the
// user and the text after the name.
func (m *model) replaceMentions(text string, users []string, replace func(user, after string) string) string {
	if len(users) == 0 {
		return text
	}
	var out strings.Builder
	done := 0
	for _, at := range mentionPositions(text) {
		if user, n := m.matchName(text[at:], users); user != "" && at >= done {
			out.WriteString(text[done:at] + replace(user, text[at+n:]))
			done = at + n
		}
	}
	return out.String() + text[done:]
}

// mentionPositions returns the position after each @ that may start a mention. The parser doesn't report positions, so
// each gets a private-use character, which is then looked for in the prose.
func mentionPositions(text string) (positions []int) {
	const firstTag, maxTags = '\U000F0000', 200
	found := mentionStart.FindAllStringIndex(text, maxTags)
	if len(found) == 0 {
		return nil
	}

	tagged := text
	for i, at := range slices.Backward(found) {
		tagged = tagged[:at[1]] + string(firstTag+rune(i)) + tagged[at[1]:]
	}

	prose := strings.Join(markdown.Prose(tagged), "")
	for i, at := range found {
		if strings.ContainsRune(prose, firstTag+rune(i)) {
			positions = append(positions, at[1])
		}
	}

	return positions
}

// matchName returns whose name a text begins with, and its length in bytes. It returns "" if that is ambiguous. As in
// the web client, an exact username wins, and else the longest name: a username before a display name, and that in its
// own case first.
func (m *model) matchName(text string, users []string) (user string, length int) {
	word := strings.TrimRight(usernameStart.FindString(text), ".:@-")
	if slices.Contains(everyone, strings.ToLower(word)) {
		return "", 0
	}
	if slices.Contains(users, word) {
		users = []string{word}
	}

	best := 0
	consider := func(candidate string, n, rank int) {
		switch score := 3*n + rank; {
		case score > best:
			user, length, best = candidate, n, score
		case score == best && candidate != user:
			user = ""
		}
	}

	for _, candidate := range users {
		if strings.EqualFold(candidate, word) {
			consider(candidate, len(word), 2)
		}
		name := m.people.profiles[candidate].Name
		switch typed := text[:min(len(name), len(text))]; {
		case name == "" || continuesWord(text[len(typed):]):
		case typed == name:
			consider(candidate, len(typed), 1)
		case fold.Text(typed) == fold.Text(name):
			consider(candidate, len(typed), 0)
		}
	}

	return user, length
}

// continuesWord reports whether a text goes on with the word before it. In some scripts, particles follow a name
// directly.
func continuesWord(text string) bool {
	r, n := utf8.DecodeRuneInString(strings.TrimLeft(text, ".:@-"))
	return n > 0 && (r == '_' || unicode.In(r, unicode.L, unicode.M, unicode.N)) && !isUnspaced(r)
}

// isUnspaced reports whether a character is of a script in which a word can end without a space.
func isUnspaced(r rune) bool {
	return unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Hangul, unicode.Thai)
}
