package node

import (
	"context"
	"fmt"
	"time"

	"github.com/parley-chat/parley/cluster/latency"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// latencyPart measures delivery times, and records the incidents that may explain slow minutes.
func latencyPart(n *Node) part {
	return part{
		open: func(context.Context) error {
			n.latency = latency.New(n.peerServer, latency.Config{
				Region:        n.cfg.Region,
				Node:          n.cfg.Node,
				Members:       n.members,
				Bounds:        func(from string) []float64 { return n.loaded.objectives.Bounds(from, n.cfg.Region) },
				WriteInterval: n.dev.MeasureInterval,
				Traffic:       func() []*logpb.Traffic { return n.links.TakeTraffic() },
				Metrics:       n.metrics.labeled,
				Now:           n.steady.Read,
				Logger:        n.log,
			})
			n.commitLog.ObserveLeaderless = func(shard int, lasted time.Duration) {
				// All voters use the same text, so that reports merge their incidents.
				n.latency.AddIncident("no leader", fmt.Sprintf("shard %d", shard), lasted)
			}
			return nil
		},
		start: func(context.Context) error {
			n.latency.Start(n.region, n.cluster)
			if n.database != nil {
				n.database.WriteMeasurements(n.cluster.WaitLeadership, n.latency.ReadLocalMeasurements)
			}
			return nil
		},
		close: func() error {
			n.latency.Close()
			return nil
		},
	}
}

// The kinds of incidents are stored, and appear in JSON reports, so they cannot be reworded.

func (n *Node) beginLinkOutage(region string) (end func()) {
	return n.latency.BeginIncident("link cut", region+" is unreachable")
}

func (n *Node) beginDetour(region, via string) (end func()) {
	return n.latency.BeginIncident("detour", "to "+region+" via "+via)
}

func (n *Node) beginDatabaseOutage() (end func()) {
	return n.latency.BeginIncident("database away", "unreachable from node "+n.cfg.Node)
}

// beginDrain records an incident that lasts until the recorder closes.
func (n *Node) beginDrain() { n.latency.BeginIncident("drain", n.cfg.Node+" is shutting down") }
