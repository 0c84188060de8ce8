package hub

import (
	"github.com/parley-chat/parley/edge/internal/sendqueue"
	"github.com/parley-chat/parley/region/event"
)

// These methods reach the sessions of users with frames that are not events.

// SendToMembers sends a frame to the sessions of users who are members of a conversation: only to sessions that isFor
// accepts, unless isFor is nil. It returns the number of sessions whose queue was full.
func (h *Hub) SendToMembers(
	users []string, conv event.Conv, m *sendqueue.Message, isFor func(*sendqueue.Recipient) bool,
) (lost int) {
	defer h.cfg.Queues.Flush()
	h.mu.Lock()
	defer h.mu.Unlock()

	for _, name := range users {
		u := h.users[name]
		if u == nil || u.conversations[conv] == nil {
			continue
		}
		for _, s := range u.sessions {
			if s.welcomed && (isFor == nil || isFor(s.Recipient)) && !s.queue.PushSignal(m) {
				lost++
			}
		}
	}
	return lost
}

// SendSettings sends a user's changed settings to their sessions.
func (h *Hub) SendSettings(user string, m *sendqueue.Message) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, s := range h.sessionsLocked(user) {
		if s.welcomed { // otherwise its client requests the settings after the welcome
			s.queue.PushSettings(m)
		}
	}
}

// Disconnect calls end, which must not block, with the queue of each session of a user. It returns the number of
// sessions.
func (h *Hub) Disconnect(user string, end func(*sendqueue.Queue)) int {
	h.mu.Lock()
	defer h.mu.Unlock()
	sessions := h.sessionsLocked(user)
	for _, s := range sessions {
		end(s.queue)
	}
	return len(sessions)
}

// DisconnectAll is Disconnect for all users. The hub forgets them at once, so that after missed rows their sessions
// receive nothing that may be wrong.
func (h *Hub) DisconnectAll(end func(*sendqueue.Queue)) {
	h.mu.Lock()
	defer h.mu.Unlock()

	for _, u := range h.users {
		h.unsubscribeUserLocked(u.name)
		for _, s := range u.sessions {
			s.positions = nil
			s.replayQueue = nil
			end(s.queue)
		}
		for _, lc := range u.conversations {
			h.removeLocalMemberLocked(u, lc)
		}
	}
	clear(h.users)
}

func (h *Hub) sessionsLocked(user string) []*Subscriber {
	if u := h.users[user]; u != nil {
		return u.sessions
	}
	return nil
}
