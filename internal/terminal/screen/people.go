package screen

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/text/fold"
	"github.com/parley-chat/parley/region/event"
)

const (
	// profileAge is when a profile is requested again, if its user appears. Only watched users' changes are announced.
	profileAge = 10 * time.Minute
	// maxNameWidth is the number of cells at which a display name is cut off.
	maxNameWidth = 32
)

// people has the profiles of the users who have appeared.
type people struct {
	profiles map[string]wire.Profile
	holders  map[string]int // how many of them have a name as their username or display name, by nameKey
	// authors has the names from pages, by user. To a participant, the profile of a former member looks empty.
	authors map[string]author

	wantedAt   map[string]time.Time // when each profile was last queued
	queue      []string             // users whose profiles are yet to be requested
	isFetching bool
}

func newPeople() people {
	return people{
		profiles: make(map[string]wire.Profile),
		authors:  make(map[string]author),
		wantedAt: make(map[string]time.Time),
	}
}

// roster has the first page of a room's members.
type roster struct {
	users                             []string
	isComplete, isCurrent, isFetching bool
}

// want queues the profiles of users, unless they are recent.
func (p *people) want(users ...string) {
	for _, user := range users {
		if time.Since(p.wantedAt[user]) > profileAge && hasProfile(user) {
			p.wantedAt[user], p.queue = time.Now(), append(p.queue, user)
		}
	}
}

// hasProfile reports whether a name can belong to a user, unlike event.Administrator or event.MentionRoom.
func hasProfile(name string) bool { return event.CheckUser(name) == nil && name[0] != '@' }

// namedIn returns the users whose names are shown with events.
func namedIn(events ...*event.Event) (users []string) {
	for _, e := range events {
		users = append(append(users, e.From, e.Forwarded), e.Mentions...)
		switch e.Kind {
		case event.KindJoin, event.KindLeave:
			users = append(users, strings.Fields(e.Text)...)
		case event.KindRole:
			_, names, _ := strings.Cut(e.Text, " ")
			users = append(users, strings.Fields(names)...)
		case event.KindSetting:
			user, _ := event.ParseBan(e.Text)
			inviter, invited := event.ParseRevoked(e.Text)
			users = append(users, user, inviter, invited)
		}
	}
	return slices.DeleteFunc(users, func(name string) bool { return !hasProfile(name) })
}

// learnFromPage stores the names of a page's authors, and queues the profiles of the users whom it names.
func (m *model) learnFromPage(page *wire.Page) {
	m.people.want(namedIn(page.Events...)...)

	var profiles []wire.Profile
	for _, a := range page.Authors {
		m.people.authors[a.User] = authorIn(page, a)
		x := m.people.profiles[a.User]
		x.User, x.Name = a.User, a.Name
		profiles = append(profiles, x)
	}
	if len(profiles) > 0 {
		m.learn(profiles...)
	}
}

// learn stores profiles, and draws the conversations again with their names.
func (m *model) learn(profiles ...wire.Profile) {
	p := &m.people
	for _, x := range profiles {
		x.Name = oneLine(cmp.Or(x.Name, p.authors[x.User].name))
		x.IsBot = x.IsBot || p.profiles[x.User].IsBot // announcements of changes don't have it
		p.profiles[x.User] = x
	}

	p.holders = make(map[string]int, 2*len(p.profiles))
	for user, x := range p.profiles {
		p.holders[nameKey(user)]++
		if name := nameKey(m.cells.clip(x.Name, maxNameWidth)); name != nameKey(user) {
			p.holders[name]++
		}
	}

	for _, c := range m.conversations {
		c.version++
	}
}

// nameKey returns the same text for names that differ only in case, spacing or invisible characters.
func nameKey(name string) string { return oneLine(fold.Text(name)) }

// isMisleading reports whether the name with a key is blank, passes for a username or a room, or is what the screen
// calls someone else.
func isMisleading(key string) bool {
	return key == "" || key == "you" || key == nameKey(client.Actor(event.Administrator)) ||
		key[0] == '#' || strings.Contains(key, "@")
}

// name returns what a user is called on the screen. Anyone can choose any display name, so the username is added if
// someone else has that name too or it is misleading, and bots are marked.
func (m *model) name(user string) string {
	x := m.people.profiles[user]
	name := m.cells.clip(x.Name, maxNameWidth)
	switch key := nameKey(name); {
	case x.IsDeactivated && !x.IsBot:
		return oneLine(user) + " (deactivated)"
	case name == "":
		return oneLine(user)
	case m.people.holders[key] > 1 || isMisleading(key):
		return name + " (@" + oneLine(user) + ")"
	case x.IsBot:
		return name + " (bot)"
	}
	return name
}

// fullName returns a user's display name and username.
func (m *model) fullName(user string) string {
	if name := m.cells.clip(m.people.profiles[user].Name, maxNameWidth); name != "" {
		return name + " (@" + oneLine(user) + ")"
	}
	return oneLine(user)
}

// handleOf returns a user's @username and a separator, if the screen shows a display name for them.
func (m *model) handleOf(user string) string {
	if m.people.profiles[user].Name == "" {
		return ""
	}
	return "@" + oneLine(user) + " · "
}

// nameList returns the names of users, separated by commas.
func (m *model) nameList(users []string) string {
	names := make([]string, len(users))
	for i, user := range users {
		names[i] = m.name(user)
	}
	return strings.Join(names, ", ")
}

// actor returns the name of an event's sender for the start of a sentence.
func (m *model) actor(from string) string {
	if from == event.Administrator {
		return client.Actor(from)
	}
	return m.name(from)
}

// roomChangeText is client.RoomChange with display names.
func (m *model) roomChangeText(e *event.Event) string {
	const space = "\x00" // keeps a name in one piece; no name has it
	named := *e
	named.From = strings.ReplaceAll(m.actor(e.From), " ", space)
	if role, users, _ := strings.Cut(e.Text, " "); e.Kind == event.KindRole {
		named.Text = role
		for user := range strings.FieldsSeq(users) {
			named.Text += " " + strings.ReplaceAll(m.name(user), " ", space)
		}
	}
	if inviter, user := event.ParseRevoked(e.Text); e.Kind == event.KindSetting && user != "" {
		named.Text = event.RevokedSetting(
			strings.ReplaceAll(m.name(inviter), " ", space), strings.ReplaceAll(m.name(user), " ", space))
	}

	text := client.RoomChange(&named)
	if user, _ := event.ParseBan(e.Text); e.Kind == event.KindSetting && user != "" {
		text = strings.TrimSuffix(text, user) + m.name(user)
	}
	return oneLine(strings.ReplaceAll(text, space, " "))
}

// fetchPeople requests the members of the open room, and the queued profiles.
func (m *model) fetchPeople() tea.Cmd {
	if !m.online {
		return nil
	}
	return tea.Batch(m.fetchRoster(), m.fetchProfiles())
}

func (m *model) fetchProfiles() tea.Cmd {
	p := &m.people
	if p.isFetching || len(p.queue) == 0 {
		return nil
	}

	n := min(len(p.queue), wire.MaxUsers)
	users := slices.Compact(slices.Sorted(slices.Values(p.queue[:n])))
	p.queue, p.isFetching = p.queue[n:], true

	return m.request(func(ctx context.Context) answerMsg {
		profiles, err := m.client.Profiles(ctx, users...)
		return func(m *model) tea.Cmd {
			p.isFetching = false
			if err != nil {
				return retryLater(err, func() { p.queue = append(p.queue, users...) })
			}
			m.learn(profiles...)
			return m.refreshAuthors(profiles)
		}
	})
}

func (m *model) fetchRoster() tea.Cmd {
	c := m.currentConversation()
	if c == nil || c.hasLeft || c.roster.isCurrent || c.roster.isFetching || c.isDirect() {
		return nil
	}

	c.roster.isCurrent, c.roster.isFetching = true, true
	return m.request(func(ctx context.Context) answerMsg {
		page, err := m.client.Members(ctx, wire.Members{Conv: c.conv, Limit: wire.MaxPage})
		return func(m *model) tea.Cmd {
			c.roster.isFetching = false
			if err != nil {
				return retryLater(err, func() { c.roster.isCurrent = false })
			}
			c.roster.users, c.roster.isComplete = usersOf(page.Members), !page.More
			m.people.want(c.roster.users...)
			return nil
		}
	})
}

// retryLater calls again after a pause, unless the server has rejected a request for good.
func retryLater(err error, again func()) tea.Cmd {
	if isFinal(err) {
		return nil
	}
	return tea.Tick(retryDelay(err), func(time.Time) tea.Msg {
		return answerMsg(func(*model) tea.Cmd {
			again()
			return nil
		})
	})
}

// members returns the known members of a conversation, and whether those are all.
func (m *model) members(c *conversation) (users []string, areAll bool) {
	if others := m.othersIn(c); len(others) > 0 {
		return slices.Compact(append(others, m.user)), true
	}
	return c.roster.users, c.roster.isComplete
}

// knownMembers returns members of the open conversation, those who wrote last first, and whether those are all.
func (m *model) knownMembers() (users []string, areAll bool) {
	c := m.currentConversation()
	if c == nil {
		return nil, true
	}
	members, areAll := m.members(c)
	for _, e := range slices.Backward(c.events) {
		isMember := !areAll || slices.Contains(members, e.From)
		if e.Kind == event.KindMessage && isMember && len(users) < wire.MaxPage && !slices.Contains(users, e.From) {
			users = append(users, e.From)
		}
	}
	return append(users, members...), areAll
}

// fetchNamed returns the profiles for a list, or none: usernames will do. It runs in a request.
func (m *model) fetchNamed(ctx context.Context, users []string) []wire.Profile {
	users = slices.Compact(slices.Sorted(slices.Values(users)))
	if len(users) == 0 {
		return nil
	}
	profiles, _ := m.client.Profiles(ctx, users[:min(len(users), wire.MaxUsers)]...)
	return profiles
}

func usersOf(members []wire.Member) (users []string) {
	for _, x := range members {
		users = append(users, x.User)
	}
	return users
}
