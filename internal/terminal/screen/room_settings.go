package screen

import (
	"context"
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

const (
	errArchived     = userError("This room is archived.")
	errAnnouncement = userError("Only owners can post in this room.")
)

// configure returns a command that changes settings of the open room, and then shows done.
func configure(settings wire.Configure, done string) func(*model, []string) (tea.Cmd, error) {
	return func(m *model, _ []string) (tea.Cmd, error) {
		return m.change(nil, done, func(ctx context.Context, conv event.Conv, _ ...string) error {
			f := settings
			f.Conv = conv
			return m.client.Configure(ctx, f)
		})
	}
}

func (m *model) setAnnouncement(words []string) (tea.Cmd, error) {
	switch strings.Join(words, " ") {
	case "on":
		return configure(wire.Configure{Announcement: new(true)}, "Only owners can post now.")(m, nil)
	case "off":
		return configure(wire.Configure{Announcement: new(false)}, "All members can post now.")(m, nil)
	}
	return nil, userError("Usage: /announce on|off")
}

// deleteRoom deletes the open room if words are its name, which confirms it.
func (m *model) deleteRoom(words []string) (tea.Cmd, error) {
	c := m.currentConversation()
	switch {
	case c == nil:
		return nil, errNoConversation
	case c.isDirect():
		return nil, errNotARoom
	}

	title := m.title(c.conv)
	if len(words) == 0 || !strings.EqualFold(roomName(words), roomName(strings.Fields(title))) {
		return nil, userError("This permanently deletes all messages and files in " + title +
			" for everyone. To confirm, enter /delete-room " + title)
	}

	return m.request(func(ctx context.Context) answerMsg {
		err := m.client.DeleteRoom(ctx, c.conv)
		return func(m *model) tea.Cmd {
			if err != nil {
				m.showFailure("delete the room", err)
				return nil
			}
			return m.forgetRoom(c.conv, m.user)
		}
	}), nil
}

// noteDeletion records who has deleted the room. The room stays until the server says that it is gone, because a
// replay may continue with the event that restored it.
func (c *conversation) noteDeletion(e *event.Event) {
	switch {
	case e.Kind != event.KindSetting:
	case e.Text == event.SettingDeleted:
		c.deletedBy = e.From
	case e.Text == event.SettingRestored:
		c.deletedBy = ""
	}
}

// forgetRoom drops a deleted room with its messages and unsent text, and says who has deleted it.
func (m *model) forgetRoom(conv event.Conv, by string) tea.Cmd {
	if m.deleted[conv] {
		return nil
	}

	who := m.actor(by)
	if by == m.user {
		who = "You"
	}
	m.showNote("%s deleted %s.", who, m.title(conv))

	m.stopTransfers(func(x *transfer) bool { return x.conv == conv })
	m.deleted[conv] = true
	delete(m.conversations, conv)
	m.order = slices.DeleteFunc(m.order, func(c event.Conv) bool { return c == conv })

	if p := m.panel; p != nil && p.kind == panelSwitcher {
		m.showMatches(p, p.matches)
	} else if m.open == conv {
		m.panel = nil
	}

	if m.open != conv {
		return nil
	}
	m.open, m.target, m.savedDraft = event.Conv{}, target{}, nil
	m.input.Reset()
	return m.focusInput()
}

// checkWritable returns why the room's settings don't let this user send an event of a kind, or nil.
func (c *conversation) checkWritable(kind string) error {
	switch {
	case c.info == nil || kind == event.KindDelete:
	case c.info.Archived:
		return errArchived
	case c.info.Announcement && c.info.Role != event.RoleOwner && kind != event.KindReaction:
		return errAnnouncement
	}
	return nil
}
