package screen

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/text/fold"
	"github.com/parley-chat/parley/region/event"
)

// typedName is a word, or several in quotes.
var typedName = regexp.MustCompile(`["“]([^"“”]+)["”]|([^\s,]+)`)

// namesIn returns the names among the words of a command. A display name with spaces is in quotes. An @
// before a name is dropped.
func namesIn(words []string) (names []string) {
	for _, found := range typedName.FindAllStringSubmatch(strings.Join(words, " "), -1) {
		names = append(names, found[1]+strings.TrimPrefix(found[2], "@"))
	}
	return names
}

// userAmong returns the only one of users who has a username in any case. Otherwise it returns the name as it is.
func userAmong(users []string, name string) string {
	matches := slices.DeleteFunc(slices.Clone(users), func(user string) bool { return !strings.EqualFold(user, name) })
	if len(matches) != 1 {
		return name
	}
	return matches[0]
}

// usersNamed returns whom typed names mean among users: by username, or else by display name, in any case. An unknown
// name stays as it is.
func (m *model) usersNamed(names, users []string) (found []string, err error) {
	users = slices.Compact(slices.Sorted(slices.Values(users)))
	for _, name := range names {
		user := userAmong(users, name)
		called := slices.DeleteFunc(slices.Clone(users), func(x string) bool {
			return name == "" || fold.Text(m.people.profiles[x].Name) != fold.Text(name)
		})

		switch {
		case slices.Contains(users, user) || len(called) == 0:
		case len(called) > 1:
			return nil, userError("Several people have this name: " + m.nameList(called) + ". Enter a username.")
		default:
			user = called[0]
		}
		found = append(found, user)
	}

	return found, nil
}

// directPartners returns the other users of the direct conversations.
func (m *model) directPartners() (users []string) {
	for _, c := range m.conversations {
		users = append(users, m.othersIn(c)...)
	}
	return slices.Compact(slices.Sorted(slices.Values(users)))
}

// Limits for reading a room's members. An owner must be able to remove one while an overloaded server sheds reads.
const (
	maxMemberPages = 10
	membersTimeout = 2 * time.Second
)

// amongMembers makes a change accept the usernames of members in any case, if all members can be read.
func (m *model) amongMembers(change roomChange) roomChange {
	return func(ctx context.Context, conv event.Conv, names ...string) error {
		members, users := m.allMembers(ctx, conv), make([]string, len(names))
		for i, name := range names {
			users[i] = userAmong(members, name)
		}
		return change(ctx, conv, users...)
	}
}

// allMembers returns the usernames of all members of a room, or none if they can't be read within the limits.
func (m *model) allMembers(ctx context.Context, conv event.Conv) (users []string) {
	ctx, cancel := context.WithTimeout(ctx, membersTimeout)
	defer cancel()

	next := wire.Members{Conv: conv, Limit: wire.MaxPage}
	for range maxMemberPages {
		page, err := m.client.Members(ctx, next)
		if err != nil {
			return nil
		}

		for _, x := range page.Members {
			users, next.After = append(users, x.User), x.User
		}
		if !page.More {
			return users
		}
	}
	return nil
}
