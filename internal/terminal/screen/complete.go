package screen

import (
	"context"
	"slices"
	"strings"
	"unicode/utf8"

	tea "charm.land/bubbletea/v2"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/terminal/mention"
	"github.com/parley-chat/parley/internal/text/fold"
	"github.com/parley-chat/parley/region/event"
)

// maxSuggested is how many completions are listed above the input, from the current one on.
const maxSuggested = 6

// suggestion is a way to complete what is being typed.
type suggestion struct{ text, label string }

// completion is a list of suggestions through which Tab and Shift-Tab cycle, until another key is pressed.
type completion struct {
	suggestions []suggestion
	current     int
}

// completeKey completes the command, path or name before the cursor. It reports whether it has used the key.
func (m *model) completeKey(name string) (tea.Cmd, bool) {
	c := m.completion
	m.completion = completion{}
	step := map[string]int{"tab": 1, "shift+tab": -1}[name]
	if n := len(c.suggestions); n > 1 && step != 0 {
		m.suggest(c.suggestions[c.current].text, c.suggestions, (c.current+step+n)%n)
		return nil, true
	}

	if name != "tab" || !m.chosen.IsZero() {
		return nil, false
	}

	line := []rune(strings.Split(m.input.Value(), "\n")[m.input.Line()])
	before := strings.ReplaceAll(string(line[:min(m.input.Column(), len(line))]), "\t", " ")
	if m.input.Line() == 0 && m.isCommand(before) {
		if cmd, ok := m.completeCommand(strings.TrimLeft(before, " ")[1:]); ok {
			return cmd, true
		}
	}
	return m.completeMention(before)
}

// completeCommand completes the name or an argument of a command, which is given without its slash.
func (m *model) completeCommand(text string) (tea.Cmd, bool) {
	name, args, hasArgs := strings.Cut(text, " ")
	word := text[strings.LastIndexAny(text, " ,")+1:]
	switch {
	case !hasArgs:
		var found []suggestion
		for _, c := range m.offeredCommands() {
			if strings.HasPrefix(c.name, name) {
				found = append(found, suggestion{c.name + " ", "/" + c.name})
			}
		}
		m.suggest(name, found, 0)
	case "/"+name == encryptionCommand:
		return m.completeEncryption(args, word), true
	case name == "upload" || name == "save":
		args = strings.TrimLeft(args, " ")
		path, rest := cutPath(args)
		if rest != "" {
			return nil, false
		}
		m.suggest(args, pathSuggestions(path, name == "save"), 0)
	case name == "add" || name == "group" || (name == "room" && strings.Contains(args, " ")):
		return m.completeUser(word, "", m.directPartners(), true), true
	case name == "block" || name == "unblock":
		users, _ := m.knownMembers()
		return m.completeUser(word, "", append(m.directPartners(), users...), false), true
	case name == "remove" || name == "owner" || name == "member":
		users, areAll := m.knownMembers()
		return m.completeUser(word, "", users, !areAll), true
	case name == "search" && strings.HasPrefix(word, "from:"):
		users, _ := m.knownMembers()
		return m.completeUser(word[len("from:"):], "", append(users, m.directPartners()...), false), true
	default:
		return nil, false
	}
	return nil, true
}

// completeMention completes the name after the last @. Words after it count if they continue someone's name.
func (m *model) completeMention(before string) (tea.Cmd, bool) {
	name, isFound := mention.LastName(before)
	if !isFound || strings.HasSuffix(before, " ") {
		return nil, false
	}
	typed := "@" + name
	users, areAll := m.knownMembers()
	if c := m.currentConversation(); c != nil && !c.isDirect() {
		users = append(users, event.MentionRoom)
	}
	if strings.Contains(typed, " ") && len(m.userSuggestions(typed, "@", users)) == 0 {
		return nil, false
	}
	return m.completeUser(typed, "@", users, !areAll), true
}

// completeUser replaces typed with a prefix and the username of one of users, or of someone in the directory.
func (m *model) completeUser(typed, prefix string, users []string, usesDirectory bool) tea.Cmd {
	query := strings.TrimLeft(typed, `@"`)
	if !usesDirectory || !m.online || query == "" || len(query) > wire.MaxFindText {
		m.suggest(typed, m.userSuggestions(typed, prefix, users), 0)
		return nil
	}

	conv, input, column := m.open, m.input.Value(), m.input.Column()
	return m.request(func(ctx context.Context) answerMsg {
		found, _ := m.findPeople(ctx, query)
		return func(m *model) tea.Cmd {
			m.learn(found...)
			for _, x := range found {
				users = append(users, x.User)
			}

			if m.open == conv && m.input.Value() == input && m.input.Column() == column && m.input.Focused() {
				m.suggest(typed, m.userSuggestions(typed, prefix, users), 0)
			}
			return nil
		}
	})
}

// userSuggestions returns the users whose username, or a word of whose display name, starts with typed. This user
// comes last.
func (m *model) userSuggestions(typed, prefix string, users []string) []suggestion {
	query := fold.Text(strings.TrimLeft(typed, `@"`))
	if first, _ := utf8.DecodeRuneInString(query); !mention.IsUnspaced(first) {
		query = " " + query // otherwise a word may begin at any character
	}

	var found, own []suggestion
	for _, user := range users {
		handle := strings.TrimPrefix(user, "@")
		s := suggestion{prefix + handle + " ", m.fullName(user)}
		switch names := fold.Text(" " + handle + "\n " + m.people.profiles[user].Name); {
		case !strings.Contains(names, query) || slices.Contains(found, s):
		case user == m.user:
			own = []suggestion{s}
		default:
			found = append(found, s)
		}
	}
	return append(found, own...)
}

// suggest replaces the text before the cursor with one of the suggestions, and lists the next ones.
func (m *model) suggest(typed string, suggestions []suggestion, current int) {
	if len(suggestions) == 0 {
		m.showNote("No matches")
		return
	}

	for range utf8.RuneCountInString(typed) {
		m.input.update(tea.KeyPressMsg{Code: tea.KeyBackspace})
	}
	m.input.InsertString(suggestions[current].text)
	m.resize()
	m.completion = completion{suggestions, current}

	var labels []string
	for i := range min(len(suggestions), maxSuggested) {
		labels = append(labels, suggestions[(current+i)%len(suggestions)].label)
	}
	if len(suggestions) > 1 {
		labels[0] = "[" + labels[0] + "]"
	}
	if len(suggestions) > maxSuggested {
		labels = append(labels, "…")
	}
	m.showNote("%s", strings.Join(labels, " · "))
}
