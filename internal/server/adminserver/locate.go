package adminserver

import (
	"context"
	"fmt"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/region/commitlog/state"
)

var locateRoute = route{admin.LocatePath, readAccess, anyUser, jsonHandler((*Backend).locate)}

func (b *Backend) locate(ctx context.Context, req admin.UserRequest) (admin.Location, error) {
	home, err := b.HomeOf(ctx, req.User)
	if err != nil {
		return admin.Location{}, err
	}

	status, nodes, err := b.Presence.Locate(ctx, home, req.User)
	if err != nil {
		return admin.Location{}, fmt.Errorf(
			"the home region of %s is %s, which is unreachable from here: use a node in that region (%w)",
			req.User, home, err)
	}

	account, err := b.Region.UserShard(req.User).Account(ctx, req.User)
	return admin.Location{
		User:        req.User,
		Home:        home,
		Status:      status.State,
		Since:       status.Since,
		Nodes:       nodes,
		Deactivated: state.IsDeactivated(account),
	}, err
}
