package admin

import (
	"context"
	"errors"

	"github.com/parley-chat/parley/cluster/inventory"
	"github.com/parley-chat/parley/internal/server/hosting"
)

var (
	placesRoute     = route{"/places", readAccess, operatorsOnly, jsonHandler((*Backend).places)}
	partitionsRoute = route{"/partitions", readAccess, operatorsOnly, jsonHandler((*Backend).partitions)}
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
		return inventory.Subject{User: req.User}, hosting.CheckUser(req.User)
	}
	conv, err := hosting.ParseRoom(req.Room)
	return inventory.Subject{Room: conv}, err
}

// Partitions returns how much of a user's data each partition of all regions' databases holds. It fails if the node
// has no database.
func (c *Client) Partitions(ctx context.Context, user string) (inventory.Partitions, error) {
	return call[inventory.Partitions](ctx, c, partitionsRoute, userRequest{user})
}

func (b *Backend) partitions(ctx context.Context, req userRequest) (inventory.Partitions, error) {
	if b.Database == nil {
		return inventory.Partitions{}, errors.New("this node has no database: set store.url")
	}
	if err := hosting.CheckUser(req.User); err != nil {
		return inventory.Partitions{}, err
	}
	return b.Inventory.CollectPartitions(ctx, req.User), nil
}
