package homes

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// Before a region is removed, its users move to another region, and new users get that home too. Users who were left
// behind can be taken over by any other region. Package removal has the whole procedure.

// SetNewUsersHome sets the home of the users who are registered with this region from now on. Passing this region's
// name clears the setting. After SetNewUsersHome, UsersToMove returns all users who were registered here before.
func (h *Homes) SetNewUsersHome(ctx context.Context, home string) error {
	for _, sh := range h.shards {
		if _, err := sh.Execute(ctx, &logpb.Command{NewUsersHome: home}); err != nil {
			return fmt.Errorf("record the home of new users: %w", err)
		}
	}
	return nil
}

// Successor returns the region that SetNewUsersHome has set, or else this one.
func (h *Homes) Successor(ctx context.Context) (string, error) {
	b, err := h.shards[0].Bootstrap(ctx)
	return cmp.Or(b.GetNewUsersHome(), h.name), err
}

// NewUsersHome returns the home of the new users who arrive in this region, unless their token names one. That is the
// Successor or, during a drain, the standby or the nearest region that can take them.
func (h *Homes) NewUsersHome(ctx context.Context) (string, error) {
	home, err := h.Successor(ctx)
	if err != nil || home != h.name || h.peers.Drain(h.name) == nil {
		return home, err
	}

	switch others := h.peers.Substitutes(); {
	case slices.Contains(others, h.standby.Name()):
		return h.standby.Name(), nil
	case len(others) > 0:
		return others[0], nil
	}
	return h.name, nil
}

// HasUsers reports whether this region is the home of any user.
func (h *Homes) HasUsers(ctx context.Context) (hasUsers bool, _ error) {
	for number := range h.shards {
		err := h.eachUserOf(ctx, h.name, number, func(*logpb.UserHome) { hasUsers = true })
		if err != nil {
			return false, err
		}
		if hasUsers {
			break
		}
	}
	return hasUsers, nil
}
