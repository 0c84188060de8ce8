package node

import (
	"context"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/region/purge"
)

// purgePart removes deleted content from this voter's disk.
func purgePart(n *Node) part {
	var purger *purge.Purger
	return part{
		start: func(context.Context) error {
			cfg := purge.Config{
				Within:            n.cfg.Log.PurgeWithin,
				Dir:               n.cfg.DataDir,
				Shards:            n.cluster.LocalShards,
				HaveVotersApplied: n.cluster.HaveVotersApplied,
				Logger:            n.log,
			}
			if n.search != nil {
				cfg.Index = n.search.Purge
			}

			purger = purge.New(cfg)
			n.metrics.register(purger)
			return nil
		},
		status: func(s *report.Sources) { s.Purge = purger.Status },
		run:    func(ctx context.Context) { purger.Run(ctx) },
	}
}
