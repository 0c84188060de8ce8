package admin

import (
	"context"

	"github.com/parley-chat/parley/cluster"
)

var finalizeUpgradeRoute = route{
	"/finalize-upgrade", fullAccess, operatorsOnly, jsonHandler((*Backend).finalizeUpgrade),
}

// FinalizeUpgrade switches the region's commit log to the new entry version, and returns the state of each shard.
func (c *Client) FinalizeUpgrade(ctx context.Context) ([]cluster.Voters, error) {
	return call[[]cluster.Voters](ctx, c, finalizeUpgradeRoute, struct{}{})
}

func (b *Backend) finalizeUpgrade(ctx context.Context, _ struct{}) ([]cluster.Voters, error) {
	return b.Cluster.FinalizeUpgrade(ctx)
}
