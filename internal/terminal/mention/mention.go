package mention

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/parley-chat/parley/edge/wire"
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
	// fullName matches a text that begins like "Alex Kim".
	fullName = regexp.MustCompile(`^[\w.-]{1,40}\w\p{Zs}\p{Lu}\p{Ll}`)
	// everyone has the names that mention all members.
	everyone = []string{"room", "here", "channel"}
)

// People are those whom a text can mention.
type People struct {
	Users    []string
	AreAll   bool                    // Users has all members of the conversation
	Profiles map[string]wire.Profile // by username; may have other users, and lack some
}

// WithUsernames returns a text from which client.Mentions takes whom it means. Names in doubt are detached from their
// @, and display names become usernames if all members are known.
func (p People) WithUsernames(text string) string {
	for _, at := range slices.Backward(mentionPositions(text)) {
		if p.isInDoubt(text[at:]) {
			text = text[:at] + " " + text[at:]
		}
	}
	if !p.AreAll {
		return text
	}

	return p.Replace(text, func(user, after string) string {
		if usernameStart.FindString(after) != "" {
			return user + " "
		}
		return user
	})
}

// isInDoubt reports whether the text after an @ begins with a username, but may mean somebody else: "@Alex Kim" must
// not mention alex.
func (p People) isInDoubt(text string) bool {
	word := strings.TrimRight(usernameStart.FindString(text), ".:@-")
	if word == "" || slices.Contains(everyone, strings.ToLower(word)) {
		return false
	}

	isExact := slices.Contains(p.Users, word)
	if user, n := p.matchName(text); p.AreAll && !isExact && (user == "" || n > len(word)) {
		isSpelling := func(other string) bool { return strings.EqualFold(other, word) }
		return user == "" && slices.ContainsFunc(p.Users, isSpelling)
	}

	typed := fold.Text(text)
	hasRival := slices.ContainsFunc(p.Users, func(other string) bool {
		name := fold.Text(p.Profiles[other].Name)
		if strings.EqualFold(other, word) || !strings.HasPrefix(name, strings.ToLower(word)+" ") {
			return false
		}
		rest, isTyped := strings.CutPrefix(typed, name)
		return !isExact || (isTyped && !continuesWord(rest))
	})
	if hasRival || isExact || word == strings.ToLower(word) {
		return hasRival
	}

	// The capitalized word may be a given name, even if no known member has that name.
	if p.AreAll {
		return fullName.MatchString(text) && !p.isDisplayName(word)
	}
	return p.Profiles[word].Name == "" && nextWord.MatchString(text[len(word):])
}

// isDisplayName reports whether a word is the whole display name of one of the users.
func (p People) isDisplayName(word string) bool {
	hasName := func(user string) bool { return strings.EqualFold(p.Profiles[user].Name, word) }
	return slices.ContainsFunc(p.Users, hasName)
}

// HasFullName reports whether a text has a mention that looks like a full name and begins like a username.
func HasFullName(text string) bool {
	return slices.ContainsFunc(mentionPositions(text), func(at int) bool { return fullName.MatchString(text[at:]) })
}

// Replace replaces the name in each mention of one of the users, except in code and links. The function gets the user
// and the text after the name.
func (p People) Replace(text string, replace func(user, after string) string) string {
	if len(p.Users) == 0 {
		return text
	}
	var out strings.Builder
	done := 0
	for _, at := range mentionPositions(text) {
		if user, n := p.matchName(text[at:]); user != "" && at >= done {
			out.WriteString(text[done:at] + replace(user, text[at+n:]))
			done = at + n
		}
	}
	return out.String() + text[done:]
}

// LastName returns what follows the last @ of a text that may start a mention.
func LastName(text string) (name string, isFound bool) {
	found := mentionStart.FindAllStringIndex(text, -1)
	if len(found) == 0 {
		return "", false
	}
	return text[found[len(found)-1][1]:], true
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
func (p People) matchName(text string) (user string, length int) {
	word := strings.TrimRight(usernameStart.FindString(text), ".:@-")
	if slices.Contains(everyone, strings.ToLower(word)) {
		return "", 0
	}

	users := p.Users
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
		name := p.Profiles[candidate].Name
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
	return n > 0 && (r == '_' || unicode.In(r, unicode.L, unicode.M, unicode.N)) && !IsUnspaced(r)
}

// IsUnspaced reports whether a character is of a script in which a word can end without a space.
func IsUnspaced(r rune) bool {
	return unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Hangul, unicode.Thai)
}
