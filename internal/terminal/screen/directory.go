package screen

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/text/fold"
)

const (
	// lookUpAfter is how long the switcher's filter must stay unchanged before the server is asked.
	lookUpAfter = 150 * time.Millisecond
	// maxPeople is how many users the switcher requests.
	maxPeople = 8
)

// errNoSingleRoom means that a name doesn't identify exactly one public room.
var errNoSingleRoom = errors.New("not exactly one public room has this name")

// matches is what the server's directories have for the switcher's filter.
type matches struct {
	people []wire.Profile
	rooms  []wire.Room
	remark string // why the list is incomplete
}

// lookUpSoon searches for the switcher's filter once the user stops typing. A filter that starts with # finds only
// rooms.
func (m *model) lookUpSoon(p *panel) tea.Cmd {
	filter := p.filter
	name, onlyRooms := strings.CutPrefix(strings.TrimSpace(filter), "#")
	if (name == "" && !onlyRooms) || len(name) > wire.MaxFindText || !m.online {
		return nil
	}

	if onlyRooms {
		p.matches.remark = "Searching public rooms…"
	}

	whileCurrent := func(f answerMsg) answerMsg {
		return func(m *model) tea.Cmd {
			if m.panel != p || p.filter != filter {
				return nil
			}
			return f(m)
		}
	}

	lookUp := m.request(func(ctx context.Context) answerMsg {
		found := m.findRooms(ctx, name)
		if !onlyRooms {
			var remark string
			found.people, remark = m.findPeople(ctx, name)
			found.remark = cmp.Or(found.remark, remark)
		}
		return whileCurrent(func(m *model) tea.Cmd {
			m.showMatches(p, found)
			return nil
		})
	})

	return tea.Tick(lookUpAfter, func(time.Time) tea.Msg {
		return whileCurrent(func(*model) tea.Cmd { return lookUp })
	})
}

// showMatches adds the server's results to the switcher. An entry that the user has selected stays selected.
func (m *model) showMatches(p *panel, found matches) {
	before := p.choices
	p.matches = found
	m.listChoices(p)
	if p.selected > 0 {
		was := before[p.selected]
		isSame := func(c choice) bool { return c.conv == was.conv && c.user == was.user }
		p.selected = max(slices.IndexFunc(p.choices, isSame), 0)
	}
}

// findPeople returns the users who match a name, first the one with exactly that username. It ignores errors, because
// a server may have no directory of users, and the switcher offers the name as typed anyway.
func (m *model) findPeople(ctx context.Context, name string) (people []wire.Profile, remark string) {
	found, err := m.client.FindProfiles(ctx, wire.Find{Text: name, Limit: maxPeople})
	if err != nil {
		return nil, ""
	}
	people = found.Users
	if found.Incomplete {
		remark = "Keep typing to find more people."
	}
	if i := slices.IndexFunc(people, func(p wire.Profile) bool { return p.User == name }); i > 0 {
		people[0], people[i] = people[i], people[0]
	}
	return people, remark
}

// findRooms returns the first page of the public rooms that match a query, first one with exactly that name.
func (m *model) findRooms(ctx context.Context, query string) matches {
	page, err := m.client.Rooms(ctx, wire.ListRooms{Query: query, Limit: wire.MaxPage})
	if err == nil {
		isNamed := func(r wire.Room) bool { return fold.Name(r.Name) == fold.Name(query) }
		if i := slices.IndexFunc(page.Rooms, isNamed); i > 0 {
			page.Rooms = slices.Concat(page.Rooms[i:i+1], page.Rooms[:i], page.Rooms[i+1:])
		}
	}

	switch {
	case err != nil:
		return matches{remark: "Couldn't search public rooms. " + errorText(err)}
	case len(page.Unreachable) > 0:
		regions := oneLine(strings.Join(page.Unreachable, ", "))
		return matches{rooms: page.Rooms, remark: "Some rooms may be missing because " + regions + " can't be reached."}
	case page.Next != "" || page.Incomplete:
		return matches{rooms: page.Rooms, remark: "Keep typing to find more rooms."}
	}
	return matches{rooms: page.Rooms}
}

func personText(p wire.Profile) string {
	if p.Name == "" {
		return "New message to " + p.User
	}
	return "New message to " + p.Name + " (@" + p.User + ")"
}

func roomText(room wire.Room) string {
	action := "Join"
	if room.Joined {
		action = "Open"
	}
	text := action + " #" + room.Name + " · " + count(room.MemberCount, "member")
	if room.Archived {
		text += " · archived"
	}
	if room.Topic != "" {
		text += " · " + room.Topic
	}
	return text
}

// browseRooms opens the switcher with the rooms that match a query.
func (m *model) browseRooms(words []string) (tea.Cmd, error) {
	m.panel = m.switcher()
	return m.setFilter(m.panel, "#"+roomName(words)), nil
}

// joinRoom joins the public room with a name. Names aren't unique, so if in doubt it lets the user choose.
func (m *model) joinRoom(words []string) (tea.Cmd, error) {
	name := roomName(words)
	return m.openFound("#"+name, func(ctx context.Context) (*wire.Conversation, error) {
		page, err := m.client.Rooms(ctx, wire.ListRooms{Query: name, Limit: wire.MaxPage})
		if err != nil {
			return nil, err
		}

		named := slices.DeleteFunc(page.Rooms, func(r wire.Room) bool { return fold.Name(r.Name) != fold.Name(name) })
		if len(named) != 1 || len(page.Unreachable) > 0 {
			return nil, errNoSingleRoom
		}
		return m.client.JoinRoom(ctx, named[0].ID)
	}, func(m *model, err error) tea.Cmd {
		if !errors.Is(err, errNoSingleRoom) {
			m.showFailure("join the room", err)
			return nil
		}
		cmd, _ := m.browseRooms(words) // it never fails
		return cmd
	}), nil
}

// roomName returns the name that a command's words spell, without a leading #.
func roomName(words []string) string { return strings.TrimPrefix(strings.Join(words, " "), "#") }
