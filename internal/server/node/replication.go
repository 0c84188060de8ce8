package node

import (
	"context"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/region/link"
	"github.com/parley-chat/parley/region/peers"
)

// replicationPart serves other regions, and reads their commit logs. It stops when regionPart closes the links.
func replicationPart(n *Node) part {
	var service *link.Service
	return part{
		open: func(context.Context) error {
			service = link.Register(n.peerServer)
			service.Node, service.URL = n.cfg.Node, n.url
			service.Now, service.Jump, service.LeaderClockAhead = n.now, n.steady.Jump, n.latency.LeaderClockAhead
			return nil
		},
		start: func(context.Context) error {
			service.IsCutOff = n.edge.IsCutOff
			service.HasSendHook = func() bool { return n.edge.SendHook() != nil }
			service.Open(n.region, n.edge)
			service.CarryDetours(n.links)
			n.links.Follow(n.region, n.waitForLeadership)
			n.calls.SetCutOff(n.edge.IsCutOff)
			n.region.ServeCalls(n.calls)
			n.metrics.register(linkGauges(n.links, service, n.region.Peers))
			return nil
		},
		status: func(s *report.Sources) {
			s.Watch(report.LinkIsStuck.ForEach(n.links.Stuck))
			s.Watch(report.RemovedRegionsRun.Listing(service.RemovedCallers))
		},
		run: func(ctx context.Context) { n.links.WatchLostRegions(ctx) },
	}
}

// linkGauges exports the state of the links. Each scrape sends requests to the other regions.
func linkGauges(links *link.Links, service *link.Service, roster *peers.Peers) *gauges {
	g := &gauges{}
	var (
		up  = g.add("parley_link_up", "1 if the other region responds, else 0.", "to")
		lag = g.add("parley_link_lag_rows",
			"Rows in another region's commit log that this region has not read yet. Absent if unknown.", "to")
		roundTrip = g.add("parley_link_round_trip_seconds",
			"Round-trip time to a node in another region. Absent if none responds.", "to")
		detour = g.add("parley_link_detour",
			"1 while this node reaches a region through another one, else 0.", "to", "via")
		tunnels = g.add("parley_link_tunnels",
			"Connections that this node relays for another region's detours.", "from")
	)

	g.collect = func(emit emitFunc) {
		ctx, cancel := context.WithTimeout(context.Background(), admin.StatusTimeout)
		defer cancel()

		relayed := service.Tunnels()
		for _, l := range links.Statuses(ctx) {
			if roster.IsRetired(l.Region) {
				continue // it may stop without an alert
			}

			emit(tunnels, float64(relayed[l.Region]), l.Region)
			emit(detour, boolValue(l.Via != ""), l.Region, l.Via)
			emit(up, boolValue(l.Node != ""), l.Region)
			if l.Node != "" {
				emit(roundTrip, l.RoundTrip.Seconds(), l.Region)
			}
			if l.Err == nil {
				emit(lag, float64(l.Lag), l.Region)
			}
		}
	}

	return g
}
