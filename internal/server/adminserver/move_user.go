package adminserver

import (
	"context"
	"fmt"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/hosting"
	"github.com/parley-chat/parley/region/homes"
	"github.com/parley-chat/parley/region/regioncall"
)

var (
	moveUserRoute = route{"/users/move", fullAccess, anyUser, jsonHandler((*Backend).moveUser)}
	moveUserCall  = regioncall.DeclareJSON("move-user", (*Backend).moveUserHere, regioncall.Lengthy)
)

// moveUser takes the steps of parley admin rehome --user in one request, to a node in any region.
func (b *Backend) moveUser(ctx context.Context, req admin.MoveUserRequest) (struct{}, error) {
	region, err := b.HomeOf(ctx, req.User)
	if err != nil {
		return struct{}{}, err
	}
	if b.Region.Moves.HasVanished(region) {
		region = req.To
	}
	return moveUserCall.In(ctx, b, region, req)
}

func (b *Backend) moveUserHere(ctx context.Context, req admin.MoveUserRequest) (struct{}, error) {
	if err := hosting.CheckUser(req.User); err != nil { // no user would mean the whole region
		return struct{}{}, err
	}
	candidates, err := b.moveCandidates(ctx, admin.RehomeRequest{User: req.User, To: req.To})
	if err != nil {
		return struct{}{}, err
	}
	for _, user := range candidates.People {
		if err := b.Region.Moves.MoveUser(ctx, user, req.To, func(homes.Stage) {}); err != nil {
			return struct{}{}, fmt.Errorf("the move of %s is incomplete: repeat it to resume: %w", user, err)
		}
	}
	return struct{}{}, nil
}
