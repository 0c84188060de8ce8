package screen

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"

	tea "charm.land/bubbletea/v2"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/text/fold"
	"github.com/parley-chat/parley/region/event"
)

// While a region is unreachable, the server accepts only usernames that it knows: any other name may be someone's in
// that region. The picker lets the user say whom such a name means.

// maxLookups is how many names are looked up at a time.
const maxLookups = 3

// unconfirmedError is the refusal of a request with such a name.
type unconfirmedError struct {
	error
	names []string
	found [][]wire.Profile             // what the directory has for each name
	again func(names []string) tea.Cmd // repeats the request
}

func (e *unconfirmedError) Unwrap() error { return e.error }

// withMatches prepares err for offerMatches, if the server couldn't confirm one of the names. It runs in a request.
func (m *model) withMatches(ctx context.Context, err error, names []string, again func([]string) tea.Cmd) error {
	if refusal, ok := errors.AsType[*wire.Error](err); !ok || refusal.Reason != wire.ReasonName {
		return err
	}

	found := make([][]wire.Profile, len(names))
	var lookups sync.WaitGroup
	for i, name := range names {
		lookups.Go(func() { found[i], _ = m.findPeople(ctx, name) })
		if (i+1)%maxLookups == 0 {
			lookups.Wait()
		}
	}
	lookups.Wait()

	return &unconfirmedError{error: err, names: slices.Clone(names), found: found, again: again}
}

// offerMatches opens the picker for the first name in err that has matches, and isn't a username. It reports whether
// there is such a name. The request is repeated after the last pick.
func (m *model) offerMatches(err error) bool {
	e, ok := errors.AsType[*unconfirmedError](err)
	if !ok || m.panel != nil {
		return false
	}

	for i, name := range e.names {
		m.learn(e.found[i]...)
		users := m.usersMatching(name, e.found[i])
		if len(users) == 0 || slices.Contains(users, name) {
			continue
		}

		m.panel = m.picker(name, users, func(user string) tea.Cmd {
			e.names[i] = user
			if m.offerMatches(e) {
				return nil
			}
			return e.again(e.names)
		})
		return true
	}
	return false
}

// usersMatching returns the users that the directory has found for a name, and the matches among those who have
// appeared on this screen.
func (m *model) usersMatching(name string, found []wire.Profile) (users []string) {
	for _, x := range found {
		users = append(users, x.User)
	}

	words := strings.Fields(fold.Text(name))
	for user := range m.people.wantedAt {
		x := m.people.profiles[user]
		names := fold.Text(user + " " + x.Name)
		isMissing := func(word string) bool { return !strings.Contains(names, word) }
		if !x.IsDeactivated && !slices.ContainsFunc(words, isMissing) {
			users = append(users, user)
		}
	}

	slices.Sort(users)
	return slices.Compact(users)
}

// picker returns the panel for picking one of some users. It can appear while the user types, so none is selected.
func (m *model) picker(name string, users []string, pick func(user string) tea.Cmd) *panel {
	p := &panel{kind: panelPicker, title: `Who do you mean by "` + oneLine(name) + `"?`, selected: -1, pick: pick}
	p.matches.remark = "Some people may be missing because a region can't be reached."
	for _, user := range users {
		p.choices = append(p.choices, choice{user: user, text: m.fullName(user)})
	}
	return p
}

// create opens the conversation that f creates or finds. Its members are names that the user has typed.
func (m *model) create(what string, f wire.Create, failed func(*model, error) tea.Cmd) tea.Cmd {
	return m.openFound(what, func(ctx context.Context) (*wire.Conversation, error) {
		return m.createByName(ctx, what, f, failed)
	}, failed)
}

// createByName is the request of create.
func (m *model) createByName(
	ctx context.Context, what string, f wire.Create, failed func(*model, error) tea.Cmd,
) (*wire.Conversation, error) {
	f.DisplayNames = true
	about, err := m.client.Create(ctx, f)
	return about, m.withMatches(ctx, err, f.Members, func(names []string) tea.Cmd {
		f.Members = names
		return m.create(what, f, failed)
	})
}

// addPeople adds people to the open room, by names that the user has typed.
func (m *model) addPeople(names []string) (tea.Cmd, error) {
	again := func(picked []string) tea.Cmd {
		cmd, err := m.addPeople(picked)
		if err != nil {
			m.showError(err)
		}
		return cmd
	}
	add := func(ctx context.Context, conv event.Conv, names ...string) error {
		return m.withMatches(ctx, m.client.AddByName(ctx, conv, names...), names, again)
	}
	return m.change(names, "Added "+m.nameList(names)+".", m.signed(add, "add"))
}
