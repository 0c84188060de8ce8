package admin

import (
	"context"

	"github.com/parley-chat/parley/region/replicas"
)

// DropReplicasPath is the path of the command below.
const DropReplicasPath = "/drop-replicas"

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
	return callWithoutTimeout[DropReplicasResult](ctx, c, DropReplicasPath, req)
}
