package presence

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/cluster/presence/presencepb"
	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/internal/util/progress"
)

// callTimeout bounds a request to another node or region.
const callTimeout = 5 * time.Second

// Locate returns a user's status, and the nodes of their home region on which they have sessions.
func (tr *Tracker) Locate(ctx context.Context, home, user string) (Status, []string, error) {
	tr.mu.Lock()
	to := target{region: tr.servingRegionLocked(home)}
	if to.region == tr.cfg.Region {
		to.node = tr.ring.Owner(user)
	}
	tr.mu.Unlock()

	if to.node == tr.cfg.Node {
		status, nodes := tr.owner.locate(user)
		return status, nodes, nil
	}

	ctx, cancel := progress.WithTimeout(ctx, callTimeout)
	defer cancel()
	client, err := tr.client(to)
	if err != nil {
		return Status{}, nil, err
	}
	reply, err := client.Locate(ctx, &presencepb.LocateRequest{User: user, Owner: to.node != ""})
	return fromProto(user, reply.GetPresence()), reply.GetNodes(), err
}

// Locate implements the gRPC service.
func (s *service) Locate(ctx context.Context, q *presencepb.LocateRequest) (*presencepb.LocateReply, error) {
	if err := s.tracker.ready(); err != nil {
		return nil, err
	}

	if len(q.GetUsers()) > 0 {
		return &presencepb.LocateReply{Presences: s.tracker.owner.locateAll(q.GetUsers())}, nil
	}
	if q.GetOwner() {
		status, nodes := s.tracker.owner.locate(q.GetUser())
		return &presencepb.LocateReply{Presence: status.proto(), Nodes: nodes}, nil
	}
	status, nodes, err := s.tracker.Locate(ctx, s.tracker.cfg.Region, q.GetUser())
	return &presencepb.LocateReply{Presence: status.proto(), Nodes: nodes}, err
}

// Online returns which of the users are online now. Their home must be this region.
func (tr *Tracker) Online(ctx context.Context, users []string) (map[string]bool, error) {
	byOwner := make(map[string][]string)
	tr.mu.Lock()
	for _, user := range users {
		node := tr.ring.Owner(user)
		byOwner[node] = append(byOwner[node], user)
	}
	tr.mu.Unlock()

	ask := func(ctx context.Context, node string) ([]*presencepb.Presence, error) {
		return tr.presencesAt(ctx, node, byOwner[node])
	}
	presences, err := fanout.Partial(ctx, callTimeout, slices.Collect(maps.Keys(byOwner)), ask)
	if err != nil {
		return nil, err
	}

	online := make(map[string]bool, len(users))
	for _, p := range slices.Concat(presences...) {
		online[p.GetUser()] = p.GetStatus() == Online
	}
	return online, nil
}

// presencesAt asks a node of this region for the presence of users that it owns.
func (tr *Tracker) presencesAt(ctx context.Context, node string, users []string) ([]*presencepb.Presence, error) {
	if node == tr.cfg.Node {
		return tr.owner.locateAll(users), nil
	}

	client, err := tr.client(target{region: tr.cfg.Region, node: node})
	if err != nil {
		return nil, err
	}
	reply, err := client.Locate(ctx, &presencepb.LocateRequest{Users: users, Owner: true})
	return reply.GetPresences(), err
}

// Disconnect closes all sessions of a user in their home region, and returns how many it closed. It asks all nodes
// there, because registrations may be delayed. The error names the nodes that did not answer.
func (tr *Tracker) Disconnect(ctx context.Context, home, user string) (int, error) {
	ctx, cancel := progress.WithTimeout(ctx, callTimeout)
	defer cancel()

	tr.mu.Lock()
	home = tr.servingRegionLocked(home)
	tr.mu.Unlock()
	if home != tr.cfg.Region {
		return tr.disconnectAt(ctx, target{region: home}, user)
	}

	disconnect := func(ctx context.Context, n gossip.Node) (int, error) {
		if n.Name == tr.cfg.Node {
			return tr.host.Disconnect(user), nil
		}
		return tr.disconnectAt(ctx, target{home, n.Name}, user)
	}

	var errs []error
	total := 0
	for _, a := range fanout.Each(ctx, callTimeout, tr.cfg.Members.Nodes(), disconnect) {
		total += a.Value
		errs = append(errs, a.Err)
	}
	return total, errors.Join(errs...)
}

func (tr *Tracker) disconnectAt(ctx context.Context, to target, user string) (int, error) {
	client, err := tr.client(to)
	if err != nil {
		return 0, err
	}

	reply, err := client.Disconnect(ctx, &presencepb.DisconnectRequest{User: user, LocalOnly: to.node != ""})
	if err != nil {
		return 0, fmt.Errorf("%s did not respond: %w", to, err)
	}
	return int(reply.GetSessions()), nil
}

// Disconnect implements the gRPC service.
func (s *service) Disconnect(
	ctx context.Context, q *presencepb.DisconnectRequest,
) (*presencepb.DisconnectReply, error) {
	if err := s.tracker.ready(); err != nil {
		return nil, err
	}

	if q.GetLocalOnly() {
		return &presencepb.DisconnectReply{Sessions: uint32(s.tracker.host.Disconnect(q.GetUser()))}, nil
	}
	n, err := s.tracker.Disconnect(ctx, s.tracker.cfg.Region, q.GetUser())
	return &presencepb.DisconnectReply{Sessions: uint32(n)}, err
}
