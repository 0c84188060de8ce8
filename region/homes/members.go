package homes

import (
	"context"
	"fmt"
	"time"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// UnconfirmedError means that a name may belong to a user whom only a silent region knows.
type UnconfirmedError struct {
	Name string
	Err  error // why the region didn't answer
}

func (e *UnconfirmedError) Error() string { return fmt.Sprintf("look up user %s: %v", e.Name, e.Err) }
func (e *UnconfirmedError) Unwrap() error { return e.Err }

// ResolveMembers returns users as members, with their home regions. If a user is unknown, the error is a refusal.
func (h *Homes) ResolveMembers(ctx context.Context, users []string, role string) ([]event.Member, error) {
	members := make([]event.Member, len(users))
	err := forUsers(ctx, users, func(ctx context.Context, i int, user string) error {
		home, err := h.Find(ctx, user)
		if err == nil && home == "" {
			err = coded.Errorf(coded.NotFound, "user %s is not registered", user)
		}
		members[i] = event.Member{User: user, Home: home, Role: role}
		return err
	})
	return members, err
}

// maxHomeLookups bounds parallel lookups of homes.
const maxHomeLookups = 16

// Find is Home for a name in a user's request. It asks other regions only if KnownHome has no result, and waits only
// briefly. If one of them doesn't answer, and no other knows the user, the error is an UnconfirmedError.
func (h *Homes) Find(ctx context.Context, user string) (string, error) {
	home, err := h.KnownHome(ctx, user)
	if err != nil || home != "" || h.peers.IsStandalone() {
		return home, err
	}

	home, err = h.askForHome(ctx, user, h.failovers.Lost())
	if err != nil || home == "" {
		return "", err
	}
	return h.RegisterAt(ctx, user, home)
}

// CheckReachable returns an UnconfirmedError for a display name, unless all regions that Find would ask respond. The
// name must not be a valid username. It takes one round trip, because a link notices silence only after seconds.
func (h *Homes) CheckReachable(ctx context.Context, name string) error {
	_, err := h.askForHome(ctx, name, h.failovers.Lost()) // no region knows such a user, so each has to respond
	return err
}

// askForHome is askAllForHome with a short timeout. Its error is an UnconfirmedError.
func (h *Homes) askForHome(ctx context.Context, user string, lost map[string]string) (string, error) {
	ctx, cancel := progress.WithTimeout(ctx, h.findTimeout())
	defer cancel()

	home, err := h.askAllForHome(ctx, user, lost)
	if err != nil {
		return "", &UnconfirmedError{Name: user, Err: err}
	}
	return home, nil
}

// findTimeout returns how long Find waits for other regions. A slow link gets enough time to connect first.
func (h *Homes) findTimeout() time.Duration {
	var slowest time.Duration
	for _, name := range h.peers.Names() {
		slowest = max(slowest, h.peers.Info(name).RoundTrip)
	}
	return 2*time.Second + 4*slowest
}

// KnownHome returns a user's home without asking other regions, or "". It also finds the members of the conversations
// that this region stores, and records their homes.
//
// The user may have moved during a partition. That is harmless: a move reaches all regions, and updates the
// memberships that name the former home.
func (h *Homes) KnownHome(ctx context.Context, user string) (string, error) {
	home, err := h.shards.OfUser(user).Home(ctx, user)
	if err != nil || home != "" || len(h.peers.Names()) == 0 {
		return home, err
	}

	return h.recordRemoteHome(ctx, user, h.homeAsMember(ctx, user))
}

// membershipTimeout bounds how long a shard without a leader delays a lookup that other regions can answer too.
const membershipTimeout = time.Second

// homeAsMember returns the other region that one of a user's memberships names as their home, or "". It skips shards
// that don't answer. It never returns this region, which must not serve a user before their move has arrived.
func (h *Homes) homeAsMember(ctx context.Context, user string) string {
	ask := func(ctx context.Context, sh shard.Shard) (string, error) { return homeInShard(ctx, sh, user) }
	for _, a := range fanout.Stream(ctx, membershipTimeout, h.shards, ask) {
		if home := a.Value; home != "" && home != h.name && !h.peers.IsRemoved(home) {
			return home
		}
	}
	return ""
}

// homeInShard returns the home in one of a user's memberships in a shard, or "".
func homeInShard(ctx context.Context, sh shard.Shard, user string) (string, error) {
	views, err := sh.StoredConversations(ctx, user)
	if err != nil {
		return "", err
	}

	for _, v := range views {
		members, err := sh.Members(ctx, v.ID, "", justBefore(user), 1)
		if err != nil {
			return "", err
		}
		if len(members.List) > 0 && members.List[0].User == user {
			return members.List[0].Home, nil
		}
	}
	return "", nil
}

// justBefore returns a string that sorts before a username, and after all smaller ones: "boa~" for "bob".
func justBefore(user string) string {
	name := []byte(user)
	name[len(name)-1]--
	return string(name) + "~"
}
