package node

import (
	"context"
	"strconv"
	"time"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/link"
)

// rosterTimeout is how long a starting node waits to learn which regions exist.
const rosterTimeout = 2 * time.Second

// regionPart builds the region from its shards and its links to other regions. Nothing crosses the links in either
// direction until replicationPart starts, except for probes and this node's own requests.
func regionPart(n *Node) part {
	return part{
		start: func(ctx context.Context) (err error) {
			n.links, err = link.New(link.Config{
				Peers:      n.cfg.Links,
				Detours:    detoursOf(n.cfg),
				Network:    n.loaded.peerNetwork,
				AwayAfter:  n.cfg.StandbyAfter,
				OnIncident: n.latency.BeginIncident,
				OnDetour:   n.beginDetour,
				Now:        n.now,
				Steady:     n.steady,
				Logger:     n.log,
			})
			if err != nil {
				return err
			}
			n.cluster.UseRegionClocks(ctx, n.links.Clocks)
			n.region = region.New(n.cfg.Region, n.cluster.Shards(), n.links)
			n.region.History.SetLogger(n.log)
			n.region.History.SetDiskSpace(n.cluster.LeastDiskSpace)
			n.metrics.register(n.backfillGauges())
			n.region.Standby.Set(n.cfg.Standby)
			n.region.Replicas.SetPeriod(n.cfg.DropReplicasAfter)
			n.region.SignUp.Configure(n.cfg.Auth.Accounts.RegistrationOnly)
			n.region.Zones.Set(n.cfg.HeldZones(), n.storage.Load().regions()...)

			ctx, cancel := context.WithTimeout(ctx, rosterTimeout)
			defer cancel()
			_, _ = n.region.Peers.Refresh(ctx) // replicationPart repeats it, and no region counts as removed meanwhile
			return nil
		},
		reload: func(r *reload) {
			n.region.SignUp.Configure(r.next.Auth.Accounts.RegistrationOnly) // edgePart claims auth
			n.links.SetDetours(detoursOf(r.next))
			r.inUse.Links, r.inUse.Detours = r.next.Links, r.next.Detours // the reloader has set the addresses
			r.claim("links", "detours.")

			n.region.Replicas.SetPeriod(r.next.DropReplicasAfter)
			r.inUse.DropReplicasAfter = r.next.DropReplicasAfter
			r.claim("drop_replicas_after")
		},
		status: func(s *report.Sources) {
			s.Backfills = n.region.History.Backfills
			s.OutsideZone = n.region.Replicas.Outside
		},
		close: func() error { return n.links.Close() },
	}
}

// backfillGauges exports the backfills of the shards that this node leads.
func (n *Node) backfillGauges() *gauges {
	g := &gauges{}
	pending := g.add("parley_pending_backfills",
		"Approximate number of conversations whose older history is still to be copied from other regions.", "shard")
	g.collect = func(emit emitFunc) {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()

		for i := range n.region.Shards() {
			if s := n.region.History.Backfills(ctx, i); s.IsKnown {
				emit(pending, float64(s.Pending()), strconv.Itoa(i))
			}
		}
	}
	return g
}

func detoursOf(c *config.Config) link.Detours {
	return link.Detours{Disabled: !c.Detours.Enabled, Via: c.Detours.Via}
}

// failoversPart keeps the node informed of lost regions. It begins in its start hook, not as a run hook, so that it is
// already reading when clients and other regions first ask.
func failoversPart(n *Node) part {
	return part{start: func(context.Context) error {
		n.background.run(n.region.Failovers.Watch)
		n.metrics.register(n.serviceGauges())
		return nil
	}}
}

// serviceGauges exports which regions are drained, and whose users this region serves as their standby.
func (n *Node) serviceGauges() *gauges {
	g := &gauges{}
	drained := g.add("parley_region_drained", "1 while an operator has drained the named region, else 0.", "name")
	serving := g.add("parley_standby_serving",
		"1 while this region serves the users of the named region as their standby, else 0.", "name")

	g.collect = func(emit emitFunc) {
		for _, f := range n.region.Failovers.Decisions() {
			emit(serving, boolValue(f.GetActive()), f.GetRegion())
		}
		if !n.region.Peers.HasRoster() {
			return
		}
		for _, name := range append(n.links.Names(), n.cfg.Region) {
			emit(drained, boolValue(n.region.Peers.Drain(name) != nil), name)
		}
	}
	return g
}

// maintenancePart does the region's background work for the shards that this node leads: standbys and failovers,
// backfills, unneeded replicas, interrupted moves, and compaction.
func maintenancePart(n *Node) part {
	return part{run: func(ctx context.Context) {
		work := region.Background{Jobs: n.jobs, StandbyAfter: n.cfg.StandbyAfter}
		if n.database != nil {
			work.StoredUpTo = n.database.WrittenUpTo
		}
		n.region.Run(ctx, work)
	}}
}
