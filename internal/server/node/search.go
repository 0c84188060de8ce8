package node

import (
	"context"
	"fmt"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/region/search"
)

// searchPart indexes the messages in this voter's commit log. With search turned off, it removes any earlier index.
func searchPart(n *Node) part {
	if !n.cfg.Search {
		return part{start: func(context.Context) error {
			if err := search.RemoveIndexes(n.cfg.DataDir); err != nil {
				return fmt.Errorf("search is off, but its old index cannot be removed: %w", err)
			}
			return nil
		}}
	}

	return part{
		start: func(context.Context) error {
			n.search = search.Start(search.Config{
				Shards:  n.cluster.LocalShards,
				Dir:     n.cfg.DataDir,
				History: n.region.History,
				Logger:  n.log,
			})
			n.startedSearch.Store(&n.search)
			n.metrics.register(n.search)
			return nil
		},
		status: func(s *report.Sources) { s.Search = n.search.Status },
		close: func() error {
			n.search.Close()
			return nil
		},
	}
}

// indexProgress implements cluster.Config.IndexProgress. The cluster calls it before searchPart has started.
func (n *Node) indexProgress(shard int) float64 {
	if indexes := n.startedSearch.Load(); indexes != nil {
		return (*indexes).Progress(shard)
	}
	if n.cfg.Search {
		return 0
	}
	return 1
}
