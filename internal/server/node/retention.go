package node

import (
	"context"

	"github.com/parley-chat/parley/region/retention"
)

// retentionPart deletes expired messages in the shards that this node leads.
func retentionPart(n *Node) part {
	var sweeper *retention.Sweeper
	return part{
		start: func(context.Context) error {
			sweeper = retention.NewSweeper(n.region.Shards(), n.log)
			n.metrics.register(sweeper)
			return nil
		},
		run: func(ctx context.Context) { sweeper.Run(ctx, n.jobs) },
	}
}
