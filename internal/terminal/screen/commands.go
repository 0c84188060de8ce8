package screen

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// command is a command that starts with a slash.
type command struct {
	name, args, help string
	minWords         int // number of words needed
	run              func(m *model, words []string) (tea.Cmd, error)
}

func commands() []command {
	return []command{
		{"room", "NAME [USER...]", "Create a room", 1, (*model).makeRoom},
		{"rooms", "[QUERY]", "Browse public rooms", 0, (*model).browseRooms},
		{"join", "NAME", "Join a public room", 1, (*model).joinRoom},
		{"group", "USER USER...", "Message several people", 2, (*model).openGroup},
		{"add", "USER...", "Add people to this room", 1, func(m *model, words []string) (tea.Cmd, error) {
			return m.addPeople(namesIn(words))
		}},
		{"leave", "", "Leave this conversation", 0, (*model).leave},
		{"block", "[USER]", "Block a user", 0, func(m *model, users []string) (tea.Cmd, error) {
			return m.block(users, true)
		}},
		{"unblock", "[USER]", "Unblock a user", 0, func(m *model, users []string) (tea.Cmd, error) {
			return m.block(users, false)
		}},
		{"remove", "USER...", "Remove people from this room", 1, (*model).remove},
		{"name", "NAME", "Rename this room", 1, (*model).rename},
		{"topic", "[TOPIC]", "Set or clear the topic", 0, (*model).setTopic},
		{"owner", "USER...", "Promote members to owners", 1, func(m *model, users []string) (tea.Cmd, error) {
			return m.changeMembers(users, "Promoted %s to owner.", m.role(event.RoleOwner))
		}},
		{"member", "USER...", "Demote owners to members", 1, func(m *model, users []string) (tea.Cmd, error) {
			return m.changeMembers(users, "Demoted %s to member.", m.role(event.RoleMember))
		}},
		{"public", "", "Let anyone find and join this room", 0,
			configure(wire.Configure{Public: new(true)}, "Anyone can now join this room and read its history.")},
		{"private", "", "Make this room private", 0,
			configure(wire.Configure{Public: new(false)}, "This room is now private.")},
		{"announce", "on|off", "Let only owners post", 1, (*model).setAnnouncement},
		{"archive", "", "Make this room read-only", 0,
			configure(wire.Configure{Archived: new(true)}, "Room archived. Use /unarchive to undo this.")},
		{"unarchive", "", "Restore an archived room", 0,
			configure(wire.Configure{Archived: new(false)}, "Room unarchived.")},
		{"delete-room", "NAME", "Delete this room permanently", 0, (*model).deleteRoom},
		{"members", "", "List members", 0, (*model).showMembers},
		{"pins", "", "Show pinned messages", 0, (*model).showPins},
		{"search", "QUERY", "Search messages (try from:bob)", 1, (*model).search},
		{"upload", "FILE [TEXT]", "Send a file", 1, (*model).upload},
		{"save", "[FOLDER]", "Save the latest file", 0, (*model).saveLatest},
		{"cancel", "", "Cancel an upload or a download", 0, (*model).cancelTransfer},
		{encryptionCommand[1:], "[COMMAND]", "Manage end-to-end encryption (beta)", 0, (*model).runEncryption},
		{"retry", "", "Resend failed messages", 0, (*model).retry},
		{"drop", "", "Discard failed messages", 0, (*model).drop},
		{"quit", "", "Quit", 0, func(m *model, _ []string) (tea.Cmd, error) { return m.quit(), nil }},
	}
}

// offeredCommands returns the commands that work with this server.
func (m *model) offeredCommands() []command {
	return slices.DeleteFunc(commands(), func(c command) bool {
		return "/"+c.name == encryptionCommand && !m.encryption.isOffered
	})
}

// command runs the command after a slash.
func (m *model) command(text string) (tea.Cmd, error) {
	words := strings.Fields(text)
	if len(words) == 0 {
		words = []string{""}
	}
	all := commands()
	i := slices.IndexFunc(all, func(c command) bool { return c.name == words[0] })
	if i < 0 {
		return nil, userError("/" + words[0] +
			" isn't a command. Press F1 for help, or type // to start a message with a slash.")
	}
	if c := all[i]; len(words)-1 < c.minWords {
		return nil, userError("Usage: /" + c.name + " " + c.args)
	}
	return all[i].run(m, words[1:])
}

func (m *model) makeRoom(words []string) (tea.Cmd, error) {
	room := wire.Create{Kind: event.ConvRoom, Name: words[0], Members: namesIn(words[1:])}
	return m.create("#"+words[0], room, func(m *model, err error) tea.Cmd {
		m.showFailure("create the room", err)
		return nil
	}), nil
}

func (m *model) rename(words []string) (tea.Cmd, error) {
	name := strings.Join(words, " ")
	return m.change(nil, "Renamed the room to "+name+
		".", func(ctx context.Context, conv event.Conv, _ ...string) error {
		return m.client.Rename(ctx, conv, name)
	})
}

func (m *model) setTopic(words []string) (tea.Cmd, error) {
	topic, done := strings.Join(words, " "), "Topic updated."
	if topic == "" {
		done = "Topic cleared."
	}
	return m.change(nil, done, func(ctx context.Context, conv event.Conv, _ ...string) error {
		return m.client.SetTopic(ctx, conv, topic)
	})
}

// roomChange is a request that changes a room.
type roomChange func(ctx context.Context, conv event.Conv, users ...string) error

// change sends a change of the room, such as new members, and shows done or the error.
func (m *model) change(users []string, done string, f roomChange) (tea.Cmd, error) {
	c := m.currentConversation()
	switch {
	case c == nil:
		return nil, errNoConversation
	case c.isDirect():
		return nil, errNotARoom
	}

	return m.request(func(ctx context.Context) answerMsg {
		err := f(ctx, c.conv, users...)
		return func(m *model) tea.Cmd {
			isAsked := errors.Is(err, errAsked) || (c == m.currentConversation() && m.offerMatches(err))
			if err == nil {
				m.showNote("%s", done)
			} else if !isAsked {
				m.showError(err)
			}
			return nil
		}
	}), nil
}

// changeMembers is change for members whose names were typed. done has a verb for their names.
func (m *model) changeMembers(words []string, done string, f roomChange) (tea.Cmd, error) {
	members, areAll := m.knownMembers()
	if !areAll { // someone else may have the name
		members = nil
	}
	users, err := m.usersNamed(namesIn(words), members)
	if err != nil {
		return nil, err
	}
	return m.change(users, fmt.Sprintf(done, m.nameList(users)), f)
}

func (m *model) role(role string) roomChange {
	return m.amongMembers(func(ctx context.Context, conv event.Conv, users ...string) error {
		return m.client.Role(ctx, conv, role, users...)
	})
}

func (m *model) showMembers([]string) (tea.Cmd, error) {
	c := m.currentConversation()
	if c == nil {
		return nil, errNoConversation
	}

	return m.request(func(ctx context.Context) answerMsg {
		reply, err := m.client.Members(ctx, wire.Members{Conv: c.conv, Limit: wire.MaxPage})
		if err != nil {
			return errorAnswer(err)
		}

		var states map[string]string
		if c.conv.IsEncrypted() {
			if states, err = m.encryption.MemberStates(ctx, c.conv); err != nil {
				return errorAnswer(err)
			}
		}

		profiles := m.fetchNamed(ctx, usersOf(reply.Members))
		return func(m *model) tea.Cmd {
			m.learn(profiles...)
			p := &panel{kind: panelText, title: "Members of " + m.title(c.conv)}
			for _, x := range reply.Members {
				text := fmt.Sprintf("%s · %s · %s · %s", m.fullName(x.User), x.Role, x.Home, states[x.User])
				p.lines = append(p.lines, oneLine(strings.TrimSuffix(text, " · ")))
			}
			if reply.More {
				p.lines = append(p.lines, fmt.Sprintf("Showing the first %d members.", len(reply.Members)))
			}

			m.panel = p
			return nil
		}
	}), nil
}
