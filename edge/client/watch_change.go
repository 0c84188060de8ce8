package client

import (
	"slices"

	"github.com/parley-chat/parley/edge/wire"
)

// watchChange is a watch or an unwatch in the queue. A refusal lets later requests overtake it, so each change removes
// its users from the opposite changes before it. It is guarded by Client.mu.
type watchChange struct {
	users      []string
	isOn       bool
	isObsolete bool   // later changes have removed all its users
	syncID     uint64 // of the sync frame that carries a restored watch, or 0
}

func (w *watchChange) encode(id uint64) []byte {
	switch {
	case w.syncID != 0:
		return wire.AppendClient(nil, &wire.Sync{ID: w.syncID, Watch: &wire.Watch{ID: id, Users: w.users}})
	case w.isOn:
		return wire.AppendClient(nil, &wire.Watch{ID: id, Users: w.users})
	}
	return wire.AppendClient(nil, &wire.Unwatch{ID: id, Users: w.users})
}

func (c *Client) watchRequest(w watchChange) *request {
	id := c.newID()
	w.users = slices.Clone(w.users)
	return &request{id: id, msg: w.encode(id), watch: &w}
}

// overrideWatchesLocked applies a new change to the earlier ones. Those that become obsolete succeed without being
// sent. Their answer functions neither block nor lock after a success.
func (c *Client) overrideWatchesLocked(latest *watchChange) {
	if !latest.isOn {
		for _, user := range latest.users {
			delete(c.watched, user)
		}
	}

	isOverridden := func(user string) bool { return slices.Contains(latest.users, user) }
	c.queue.list = slices.DeleteFunc(c.queue.list, func(r *request) bool {
		if r.watch == nil || r.watch.isOn == latest.isOn {
			return false
		}
		r.watch.users = slices.DeleteFunc(r.watch.users, isOverridden)
		r.watch.isObsolete = len(r.watch.users) == 0
		if r.isInFlight || !r.watch.isObsolete {
			return false
		}
		r.answer(&wire.OK{Re: r.id}, nil)
		return true
	})
}

// noteWatchLocked records the users of a watch that f accepts. It returns f, or a success for an obsolete change.
func (c *Client) noteWatchLocked(f wire.ServerFrame) wire.ServerFrame {
	i := c.queue.indexAnswered(f)
	if i < 0 || c.queue.list[i].watch == nil {
		return f
	}

	r := c.queue.list[i]
	if r.watch.isObsolete {
		return &wire.OK{Re: r.id}
	}
	if f.Type() == wire.TypeOK && r.watch.isOn && r.answer != nil {
		for _, user := range r.watch.users {
			c.watched[user] = struct{}{}
		}
	}
	return f
}
