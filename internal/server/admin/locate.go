package admin

import (
	"context"
	"fmt"

	"github.com/parley-chat/parley/region/commitlog/state"
)

var locateRoute = route{"/locate", readAccess, anyUser, jsonHandler((*Backend).locate)}

// Location says where a user is connected.
type Location struct {
	User        string   `json:"user"`
	Home        string   `json:"home"`
	Status      string   `json:"status"`
	Since       int64    `json:"since,omitempty"` // Unix milliseconds
	Nodes       []string `json:"nodes,omitempty"`
	Deactivated bool     `json:"deactivated,omitempty"`
}

// Locate returns a user's home region, and the nodes that hold their sessions.
func (c *Client) Locate(ctx context.Context, user string) (Location, error) {
	return call[Location](ctx, c, locateRoute, userRequest{user})
}

func (b *Backend) locate(ctx context.Context, req userRequest) (Location, error) {
	home, err := b.HomeOf(ctx, req.User)
	if err != nil {
		return Location{}, err
	}

	status, nodes, err := b.Presence.Locate(ctx, home, req.User)
	if err != nil {
		return Location{}, fmt.Errorf(
			"the home region of %s is %s, which is unreachable from here: use a node in that region (%w)",
			req.User, home, err)
	}

	account, err := b.Region.UserShard(req.User).Account(ctx, req.User)
	return Location{
		User:        req.User,
		Home:        home,
		Status:      status.State,
		Since:       status.Since,
		Nodes:       nodes,
		Deactivated: state.IsDeactivated(account),
	}, err
}
