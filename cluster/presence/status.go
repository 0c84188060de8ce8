package presence

import "github.com/parley-chat/parley/cluster/presence/presencepb"

// The values of Status.State.
const (
	Online  = "online"
	Away    = "away" // connected, but away from all clients
	Offline = "offline"
	// Unreachable means that the user's home region cannot be reached. Only watchers see it; other nodes receive
	// Offline.
	Unreachable = "unreachable"
)

// Status is the presence of a user.
type Status struct {
	User  string
	State string // Online, Away, Offline or Unreachable
	Since int64  // Unix milliseconds; 0 if unknown
}

// Update is a status on its way to the watchers on a node. All of them receive the same Update, one at a time, and must
// not use it after the call.
type Update struct {
	Status

	// Encoded is where the first watcher may leave its encoding of the status for the others.
	Encoded any
}

// rank orders statuses from worse to better. An empty status ranks lowest.
func (s Status) rank() int {
	switch s.State {
	case Offline, Unreachable:
		return 1
	case Away:
		return 2
	case Online:
		return 3
	}
	return 0
}

func (s Status) proto() *presencepb.Presence {
	if s.State == "" {
		return nil
	}
	status := s.State
	if status == Unreachable {
		status = Offline
	}
	return &presencepb.Presence{User: s.User, Status: status, Since: s.Since}
}

func fromProto(user string, p *presencepb.Presence) Status {
	if p == nil {
		return Status{User: user}
	}
	return Status{User: user, State: p.GetStatus(), Since: p.GetSince()}
}
