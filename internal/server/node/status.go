package node

import (
	"errors"
	"maps"

	"github.com/parley-chat/parley/cluster"
	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/adminserver"
	"github.com/parley-chat/parley/internal/server/hosting"
	"github.com/parley-chat/parley/internal/server/status"
)

// publishStartingStatus makes parley status and debug work while the node waits for each shard to have a leader.
func (n *Node) publishStartingStatus(c *cluster.Cluster) {
	n.report.SetSources(n.coreStatus(c))
	backend := &adminserver.Backend{
		Host:       hosting.Host{RegionName: n.cfg.Region},
		Node:       n.cfg.Node,
		Report:     n.report,
		Nodes:      n.nodeCalls,
		Conditions: status.Conditions,
	}
	n.nodeCalls.SetBackend(backend, c.Conn)
	n.http.admin.set(adminserver.StartingHandler(backend, &lateHandler{metrics: n.metrics.handler()}))
}

// publishStatus sets what a started node reports for parley status.
func (n *Node) publishStatus() {
	sources := n.coreStatus(n.cluster)
	sources.Settings = n.sharedSettings
	sources.Watch(report.RestartFails.While(n.checkRestart))
	sources.Watch(report.SettingsArePending.Listing(n.pendingSettings))
	sources.Watch(report.NamesAreUncovered.Listing(n.uncoveredNames))
	for _, p := range n.parts {
		if p.status != nil {
			p.status(&sources)
		}
	}
	n.report.SetSources(sources)
}

// sharedSettings returns the settings in use that nodes must agree on.
func (n *Node) sharedSettings() map[string]string { return maps.Clone(*n.shared.Load()) }

// setInUse records the configuration in use, which must not change afterward.
func (n *Node) setInUse(c *config.Config) {
	n.inUse.Store(c)
	n.shared.Store(new(c.Shared()))
	n.loaded.edgeNames.configure(c.Edge)
}

// coreStatus returns what a node reports before its parts have started.
func (n *Node) coreStatus(c *cluster.Cluster) report.Sources {
	sources := report.Sources{
		Self:          startingNode{},
		Shards:        c.LocalShards,
		DiskSpeed:     c.DiskSpeed,
		Damage:        c.Damage,
		Placement:     c.Placement,
		Certificates:  n.loaded.certificateValidities,
		RecentCrashes: n.recentCrashes,
		Now:           n.now,
		Conn:          c.Conn,
	}
	sources.Watch(report.ACMEFails.While(n.loaded.acme.Problem))
	return sources
}

// startingNode is the report.Self of a node that has no edge yet.
type startingNode struct{}

// Ready implements report.Self.
func (startingNode) Ready() error {
	return errors.New("starting: waiting for the region's voters: all on its first start, a majority after that")
}

// Sessions implements report.Self.
func (startingNode) Sessions() int { return 0 }
