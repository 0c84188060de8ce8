package admin

import (
	"context"

	"github.com/parley-chat/parley/internal/server/hosting"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/replicas"
)

// A dry run needs full access too, because it scans all conversations and makes the other regions check theirs.
var dropReplicasRoute = route{"/drop-replicas", fullAccess, operatorsOnly, jsonHandler((*Backend).dropReplicas)}

// DropReplicasRequest selects one room, or else all rooms that the region stores outside their zone.
type DropReplicasRequest struct {
	Room   string `json:"room,omitempty"`
	DryRun bool   `json:"dry_run,omitempty"`
}

// DropReplicasResult lists the selected rooms of which the region had a copy.
type DropReplicasResult struct {
	Rooms []replicas.Copy `json:"rooms"`
}

// DropReplicas drops unneeded replicas of the node's region before their grace period ends.
func (c *Client) DropReplicas(ctx context.Context, req DropReplicasRequest) (DropReplicasResult, error) {
	return callWithoutTimeout[DropReplicasResult](ctx, c, dropReplicasRoute, req)
}

func (b *Backend) dropReplicas(ctx context.Context, req DropReplicasRequest) (result DropReplicasResult, err error) {
	var room event.Conv
	if req.Room != "" {
		if room, err = hosting.ParseRoom(req.Room); err != nil {
			return result, err
		}
	}

	result.Rooms, err = b.Region.Replicas.DropNow(ctx, room, req.DryRun)
	return result, err
}
