package node

import (
	"context"
	"time"

	"github.com/parley-chat/parley/cluster/latency"
	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/internal/slo"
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
				MajorityTime:  func() time.Time { return n.cluster.MajorityTime() },
				Logger:        n.log,
			})
			n.commitLog.ObserveLeaderless = func(shard int, lasted time.Duration) {
				n.latency.AddIncident(slo.NoLeader(n.cfg.Region, shard), lasted)
			}
			return nil
		},
		start: func(context.Context) error {
			n.latency.Start(n.region, n.cluster)
			n.latency.ExportDeliveries(n.links.Regions())
			if n.database != nil {
				n.database.WriteMeasurements(n.cluster.WaitLeadership, n.latency.ReadLocalMeasurements)
			}
			return nil
		},
		run: func(ctx context.Context) {
			n.latency.WatchHealth(ctx, n.cluster, n.cluster.PacketLoss().Sample, n.links.PacketLoss().Sample)
		},
		status: func(s *report.Sources) {
			s.NodeLoss = n.cluster.PacketLoss()
			s.LinkLoss = n.links.PacketLoss()
		},
		reload: func(*reload) { n.latency.ExportDeliveries(n.links.Regions()) },
		close: func() error {
			n.latency.Close()
			return nil
		},
	}
}

func (n *Node) beginDetour(region, via string) (end func()) {
	return n.latency.BeginIncident(slo.Detour(n.cfg.Region, region, via), 0)
}

func (n *Node) beginDatabaseOutage() (end func()) {
	return n.latency.BeginIncident(slo.Incident{Kind: slo.KindDatabase}, 0)
}

// beginDrain records an incident that lasts until the recorder closes.
func (n *Node) beginDrain() {
	n.latency.BeginIncident(slo.Incident{Kind: slo.KindDrain, Node: n.cfg.Node}, 0)
}
