package node

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/job"
)

// conditionsInterval is the least time between two counts of the conditions.
const conditionsInterval = time.Minute

// conditionsPart exports what parley status lists under ATTENTION. Finding that takes requests to other nodes, so a
// scrape gets the latest count, and causes the next one. A node that isn't scraped never counts.
func conditionsPart(n *Node) part {
	var counts atomic.Pointer[map[string]int] // by kind; nil before the first count
	wasScraped := job.NewSignal()

	return part{
		start: func(context.Context) error {
			g := &gauges{}
			conditions := g.add("parley_conditions",
				"Conditions that parley status lists under ATTENTION. Absent for a kind that has none.", "kind")
			g.collect = func(emit emitFunc) {
				wasScraped.Send()
				if latest := counts.Load(); latest != nil {
					for kind, count := range *latest {
						emit(conditions, float64(count), kind)
					}
				}
			}
			n.metrics.register(g)
			return nil
		},
		run: func(ctx context.Context) {
			for {
				select {
				case <-wasScraped:
				case <-ctx.Done():
					return
				}
				counts.Store(new(n.countConditions(ctx)))
				retry.Sleep(ctx, conditionsInterval)
			}
		},
	}
}

// countConditions returns the number of this node's conditions, by kind. The leader of shard 0 adds the conditions that
// only the status of the whole region shows.
func (n *Node) countConditions(ctx context.Context) map[string]int {
	counts := make(map[string]int)
	for _, c := range n.report.Conditions() {
		counts[c.Kind]++
	}

	leadsFirst := func(s *commitlog.Shard) bool {
		_, err := s.Leader()
		return s.Number() == 0 && err == nil
	}
	if !slices.ContainsFunc(n.cluster.LocalShards(), leadsFirst) {
		return counts
	}

	s := n.admin.Status(ctx)
	isCountedByNodes := make(map[string]bool)
	for _, node := range s.Nodes {
		for _, c := range node.Conditions {
			isCountedByNodes[c.Kind] = true
		}
	}
	for _, c := range s.Conditions {
		if !isCountedByNodes[c.Kind] {
			counts[c.Kind]++
		}
	}
	return counts
}
