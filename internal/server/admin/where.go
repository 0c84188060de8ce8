package admin

import (
	"context"
	"errors"

	"github.com/parley-chat/parley/cluster/inventory"
	"github.com/parley-chat/parley/internal/server/problem"
	"github.com/parley-chat/parley/region/store"
)

var (
	placesRoute       = route{"/places", readAccess, operatorsOnly, jsonHandler((*Backend).places)}
	databaseRowsRoute = route{"/where", readAccess, operatorsOnly, jsonHandler((*Backend).databaseRows)}
)

// PlacesRequest names either a user or a room.
type PlacesRequest struct {
	User string `json:"user,omitempty"`
	Room string `json:"room,omitempty"`
}

// Places lists the places in all regions that hold the data of a user or a room.
func (c *Client) Places(ctx context.Context, req PlacesRequest) (inventory.Result, error) {
	return call[inventory.Result](ctx, c, placesRoute, req)
}

func (b *Backend) places(ctx context.Context, req PlacesRequest) (inventory.Result, error) {
	subject, err := req.subject()
	if err != nil {
		return inventory.Result{}, err
	}
	return b.Inventory.Collect(ctx, subject), nil
}

func (req PlacesRequest) subject() (inventory.Subject, error) {
	switch {
	case (req.User == "") == (req.Room == ""):
		return inventory.Subject{}, errors.New("want either --user or --room")
	case req.User != "":
		return inventory.Subject{User: req.User}, problem.CheckUser(req.User)
	}
	conv, err := problem.ParseRoom(req.Room)
	return inventory.Subject{Room: conv}, err
}

// DatabaseRows returns how much of a user's data each partition of the node's database holds.
func (c *Client) DatabaseRows(ctx context.Context, user string) ([]store.UserData, error) {
	return call[[]store.UserData](ctx, c, databaseRowsRoute, userRequest{user})
}

func (b *Backend) databaseRows(ctx context.Context, req userRequest) ([]store.UserData, error) {
	if err := problem.CheckUser(req.User); err != nil {
		return nil, err
	}
	if b.Database == nil {
		return nil, errors.New("this node has no database: set store.url")
	}
	return b.Database.LocateUser(ctx, req.User)
}
