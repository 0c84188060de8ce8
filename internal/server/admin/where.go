package admin

import (
	"context"

	"github.com/parley-chat/parley/cluster/inventory"
)

// The paths of the commands below.
const (
	PlacesPath     = "/places"
	PartitionsPath = "/partitions"
)

// PlacesRequest names either a user or a room.
type PlacesRequest struct {
	User string `json:"user,omitempty"`
	Room string `json:"room,omitempty"`
}

// Places lists the places in all regions that hold the data of a user or a room.
func (c *Client) Places(ctx context.Context, req PlacesRequest) (inventory.Result, error) {
	return call[inventory.Result](ctx, c, PlacesPath, req)
}

// Partitions returns how much of a user's data each partition of all regions' databases holds. It fails if the node
// has no database.
func (c *Client) Partitions(ctx context.Context, user string) (inventory.Partitions, error) {
	return call[inventory.Partitions](ctx, c, PartitionsPath, UserRequest{user})
}
