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
	partitionsRoute   = route{"/partitions", readAccess, operatorsOnly, jsonHandler((*Backend).partitions)}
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

// Partitions returns how much of a user's data each partition of all regions' databases holds. It fails if the node
// has no database.
func (c *Client) Partitions(ctx context.Context, user string) (inventory.Partitions, error) {
	result, err := call[inventory.Partitions](ctx, c, partitionsRoute, userRequest{user})
	if errors.Is(err, errUnknownRoute) { // 1.2.0 or earlier
		result.Partitions, err = call[[]inventory.Partition](ctx, c, databaseRowsRoute, userRequest{user})
	}
	return result, err
}

func (b *Backend) partitions(ctx context.Context, req userRequest) (inventory.Partitions, error) {
	if err := b.checkDatabaseRequest(req); err != nil {
		return inventory.Partitions{}, err
	}
	return b.Inventory.CollectPartitions(ctx, req.User), nil
}

// databaseRows searches only the node's own database, for the command of 1.2.0 and earlier.
func (b *Backend) databaseRows(ctx context.Context, req userRequest) ([]store.UserData, error) {
	if err := b.checkDatabaseRequest(req); err != nil {
		return nil, err
	}
	return b.Database.LocateUser(ctx, req.User)
}

func (b *Backend) checkDatabaseRequest(req userRequest) error {
	if b.Database == nil {
		return errors.New("this node has no database: set store.url")
	}
	return problem.CheckUser(req.User)
}
