package admin

import (
	"context"

	"github.com/parley-chat/parley/cluster"
)

// FinalizeUpgradePath is the path of the command below.
const FinalizeUpgradePath = "/finalize-upgrade"

// FinalizeUpgrade switches the region's commit log to the new entry version, and returns the state of each shard.
func (c *Client) FinalizeUpgrade(ctx context.Context) ([]cluster.Voters, error) {
	return call[[]cluster.Voters](ctx, c, FinalizeUpgradePath, struct{}{})
}
