package screen

import (
	"context"
	"errors"
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/terminal/chate2e"
	"github.com/parley-chat/parley/region/event"
)

// leave makes this user leave the open conversation. The server announces that for a room. A direct conversation
// comes back with the next message, and the other user is not notified.
func (m *model) leave([]string) (tea.Cmd, error) {
	c := m.currentConversation()
	if c == nil {
		return nil, errNoConversation
	}

	before := c.delivered
	return m.request(func(ctx context.Context) answerMsg {
		err := m.signed(m.plainRemoval(false), "leave")(ctx, c.conv, m.user)
		return func(m *model) tea.Cmd {
			switch {
			case errors.Is(err, errAsked):
			case err != nil:
				m.showError(err)
			case c.isDirect():
				// An event that has arrived meanwhile may be later. The server's mark says whether it is.
				c.hasLeft = c.hasLeft || before.Covers(c.delivered)
				m.showNote("You left this conversation. A new message will reopen it.")
			}
			return nil
		}
	}), nil
}

// remove removes the members whom words name from the open room. They may include chate2e.KeepLink.
func (m *model) remove(words []string) (tea.Cmd, error) {
	names, keepsLinks := chate2e.CutKeepLink(words)
	if len(names) == 0 {
		return nil, userError("Usage: /remove [" + chate2e.KeepLink + "] USER...")
	}

	command := []string{"remove"}
	if keepsLinks {
		command = append(command, chate2e.KeepLink)
	}
	return m.changeMembers(names, "Removed %s.", m.amongMembers(m.signed(m.plainRemoval(keepsLinks), command...)))
}

// plainRemoval returns the change that removes users from a conversation that isn't encrypted.
func (m *model) plainRemoval(keepsLinks bool) roomChange {
	return func(ctx context.Context, conv event.Conv, users ...string) error {
		return m.client.RemoveWith(ctx, wire.Remove{Conv: conv, Users: users, KeepInvitations: keepsLinks})
	}
}

// announceAddition says who has added this user to a room, unless a block silences them. If the server can't tell, it
// says nothing: the room is listed anyway.
func (m *model) announceAddition(join *event.Event) tea.Cmd {
	return m.requestPatiently(func(ctx context.Context) (answerMsg, error) {
		blocks, err := m.client.Blocks(ctx)
		isWanted := false
		if err == nil && !blocks.Incomplete {
			isWanted = !slices.ContainsFunc(blocks.Users, func(user string) bool {
				return join.From == user || m.isBotOf(ctx, join.From, user)
			})
		}

		return func(m *model) tea.Cmd {
			if c := m.conversations[join.Conv]; isWanted && c != nil && !c.hasLeft {
				m.showNote("%s added you to %s.", m.name(join.From), m.title(join.Conv))
			}
			return nil
		}, err
	})
}

// applyDMSettings applies this user's settings of a direct conversation, which another device may have changed. Nil
// changes nothing.
func (c *conversation) applyDMSettings(settings *wire.DMSettings) {
	if settings != nil {
		c.hasLeft = settings.Left
		c.setBlocked(settings.Blocked)
	}
}

func (c *conversation) setBlocked(blocked bool) {
	if c.info != nil {
		about := *c.info
		about.Blocked = blocked
		c.info = &about
	}
}

// block blocks or unblocks a user. Without a name that is the other user of the open conversation.
func (m *model) block(words []string, blocks bool) (tea.Cmd, error) {
	members, _ := m.knownMembers()
	users, err := m.usersNamed(namesIn(words), append(members, m.directPartners()...))
	if err != nil {
		return nil, err
	}

	user := ""
	if c := m.currentConversation(); c != nil {
		user = m.directPartner(c)
	}
	if len(users) > 0 {
		user = users[0]
	}
	if user == "" || user == m.user || len(users) > 1 {
		return nil, errNoUserToBlock
	}

	both := []event.Conv{event.Direct(m.user, user), event.EncryptedDirect(m.user, user)} // a block holds in both
	conv := both[0]
	if m.conversations[conv] == nil && m.conversations[both[1]] != nil {
		conv = both[1]
	}

	change, done := m.client.Unblock, "Unblocked %s."
	if blocks {
		change, done = m.client.Block, "Blocked %s. Use /unblock to undo this."
	}

	return m.request(func(ctx context.Context) answerMsg {
		err := change(ctx, conv)
		return func(m *model) tea.Cmd {
			if err != nil {
				m.showError(err)
				return nil
			}

			for _, conv := range both {
				if c := m.conversations[conv]; c != nil {
					c.setBlocked(blocks)
				}
			}
			m.showNote(done, m.name(user))
			return nil
		}
	}), nil
}

// isBotOf reports whether a user is a bot of the given creator. If the server can't tell, the name decides.
func (m *model) isBotOf(ctx context.Context, user, creator string) bool {
	name, ok := strings.CutPrefix(user, creator+":")
	if !ok || strings.Contains(name, ":") {
		return false
	}

	profiles, err := m.client.Profiles(ctx, user)
	return err != nil || slices.ContainsFunc(profiles, func(x wire.Profile) bool { return x.IsBot })
}
