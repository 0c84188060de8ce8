package screen

import (
	"context"
	"slices"

	tea "charm.land/bubbletea/v2"

	"github.com/parley-chat/parley/edge/wire"
)

// maxWatched is how many users are watched: the limit of the server for one session.
const maxWatched = 1000

// presence has the status of users with whom this user has a direct conversation.
type presence struct {
	status     map[string]*wire.Presence // by user; empty without a connection
	watched    map[string]bool           // the client restores these after a reconnect
	isWatching bool
}

func newPresence() presence {
	return presence{status: make(map[string]*wire.Presence), watched: make(map[string]bool)}
}

// watch watches further users, the latest active first.
func (m *model) watch() tea.Cmd {
	if m.presence.isWatching || !m.online {
		return nil
	}

	var users []string
	for _, conv := range m.order {
		for _, user := range m.othersIn(m.conversations[conv]) {
			hasRoom := len(users) < wire.MaxUsers && len(users)+len(m.presence.watched) < maxWatched
			if hasRoom && user != m.user && !m.presence.watched[user] && !slices.Contains(users, user) {
				users = append(users, user)
			}
		}
	}
	if len(users) == 0 {
		return nil
	}

	m.presence.isWatching = true
	return m.requestPatiently(func(ctx context.Context) (answerMsg, error) {
		err := m.client.Watch(ctx, users...)
		return func(m *model) tea.Cmd {
			m.presence.isWatching = false
			if err != nil {
				return nil // repeated with the next connection or conversation
			}

			for _, user := range users {
				m.presence.watched[user] = true
			}
			return m.watch()
		}, err
	})
}

// sign returns a sign for a user's status, one cell wide.
func (p *presence) sign(user string) string {
	if is := p.status[user]; is != nil {
		switch is.Status {
		case wire.Online:
			return "●"
		case wire.Away:
			return "◐"
		case wire.Offline:
			return "○"
		}
	}
	return " "
}

// presenceText describes a user's status, and since when the user is offline.
func (m *model) presenceText(user string) string {
	is := m.presence.status[user]
	switch {
	case is == nil:
		return ""
	case is.Unreachable:
		return "region unreachable"
	case is.Status == wire.Online || is.Since == 0:
		return oneLine(is.Status)
	}
	return oneLine(is.Status) + " since " + m.momentText(is.Since)
}
