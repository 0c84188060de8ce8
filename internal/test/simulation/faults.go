package simulation

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/worldtest"
)

// faults is what the steps have broken so far, apart from stopped nodes.
type faults struct {
	cuts          map[[2]string]bool                // contains each pair of regions in both orders
	clocks        map[*worldtest.Node]time.Duration // how far each is ahead
	backups       map[string]backup                 // each region's latest backup
	snapshots     map[string]snapshot               // each region's latest snapshot
	isNarrow      bool                              // some links have limited bandwidth
	held          map[string]bool                   // the regions whose failover an operator has touched
	drained       map[string]bool                   // the regions that an operator may have drained
	evacuated     map[string]bool                   // the regions that may send their new users elsewhere
	interruption  *interruption                     // for the next step; may be nil
	hasFailedOver bool                              // a standby was made to serve users
	// hasSteppedClock is set once any clock has been wrong.
	hasSteppedClock bool
	// lostSince says since when a region has been out of its standby's reach.
	lostSince map[string]time.Time
	// mayBeMoving is set from a failed move until the regions have settled.
	mayBeMoving bool
}

// interruption isolates a region in the middle of the next request.
type interruption struct {
	region string
	after  time.Duration // from the start of the request
}

// backup is a backup of a region.
type backup struct {
	dir       string
	decisions []*decision // the decisions that the backup certainly contains
	// dump is of the region's own database, from right after the backup. It may be nil.
	dump *dump
}

func newFaults() faults {
	return faults{
		cuts:      make(map[[2]string]bool),
		clocks:    make(map[*worldtest.Node]time.Duration),
		backups:   make(map[string]backup),
		snapshots: make(map[string]snapshot),
		lostSince: make(map[string]time.Time),
		held:      make(map[string]bool),
		drained:   make(map[string]bool),
		evacuated: make(map[string]bool),
	}
}

// mayKeepFailovers reports whether an operator may have made a standby serve the users of a healthy region.
func (f *faults) mayKeepFailovers() bool { return len(f.held)+len(f.drained) > 0 }

var faultVerbs = []verb{
	{"cut", topicNetwork, 1, byNobody, args(argRegion, argRegion), func(c *call) error {
		c.cut(c.arg(0), c.arg(1))
		return nil
	}},
	{"isolate", topicNetwork, 5, byNobody, args(argRegion), func(c *call) error {
		c.isolate(c.arg(0))
		return nil
	}},
	{"interrupt", topicNetwork, 2, byNobody, args(argRegion, argMoment), func(c *call) error {
		after, err := time.ParseDuration(c.arg(1))
		c.faults.interruption = &interruption{region: c.arg(0), after: after}
		return err
	}},
	{"split", topicNetwork, 1, byNobody, args(argRegion, argRegion), func(c *call) error {
		for _, other := range c.scenario.Regions {
			if !slices.Contains(c.step.Args, other) {
				c.cut(c.arg(0), other)
				c.cut(c.arg(1), other)
			}
		}
		return nil
	}},
	{"narrow", topicBandwidth, 0, byNobody, args(argRegion, argKbit), narrow},
	{"stop", topicRestarts, 1, byNobody, args(argRegion), func(c *call) error {
		c.world.Region(c.arg(0)).Stop()
		return nil
	}},
	{"crash", topicRestarts, 2, byNobody, args(argNode), func(c *call) error {
		c.node(c.arg(0)).Crash()
		return nil
	}},
	{"restart", topicRestarts, 2, byNobody, args(argRegion), func(c *call) error {
		c.world.Region(c.arg(0)).Crash()
		c.startRegion(c.world.Region(c.arg(0)))
		return nil
	}},
	{"clock", topicClocks, 2, byNobody, args(argNode, argClockStep), func(c *call) error {
		step, err := time.ParseDuration(c.arg(1))
		n := c.node(c.arg(0))
		n.Clock.Step(step)
		c.faults.clocks[n] += step
		c.faults.hasSteppedClock = true
		return err
	}},
	{"backup", topicRecovery, 1, byNobody, args(argRegion), makeBackup},
	{"recover", topicRecovery, 3, byNobody, args(argRegion, argRecovery), recoverRegion},
	{"roll-back", topicRecovery, 2, byNobody, args(argRegion), rollBack},
	{"days", topicSequels, 0, byNobody, nil, passDays},
	{"remove-region", topicSequels, 0, byNobody, args(argRegion, argRegion, argRemoval), removeRegion},
	{"wait", topicTalk, 0, byNobody, args(argWait), func(c *call) error {
		d, err := time.ParseDuration(c.arg(0))
		c.wait(d)
		return err
	}},
	{"repair", topicTalk, 0, byNobody, nil, func(c *call) error {
		c.repair()
		return nil
	}},
	{"settle", topicTalk, 0, byNobody, nil, func(c *call) error { return c.settle() }},
	{"check", topicTalk, 0, byNobody, nil, func(c *call) error {
		c.checkAutonomy()
		c.checkDetours()
		return c.checkObservations()
	}},
}

func (r *run) cut(a, b string) {
	if a == b {
		return
	}
	r.faults.cuts[[2]string{a, b}], r.faults.cuts[[2]string{b, a}] = true, true
	if !r.isSketch() {
		r.world.Cut(a, b)
	}
}

func (r *run) isolate(region string) {
	for _, other := range r.scenario.Regions {
		r.cut(region, other)
	}
}

// beginInterruption schedules the pending interruption, if there is one. The caller calls finish once it has recorded
// the step, for which the region still counts as connected. If the step is not a request, the region is isolated
// immediately.
func (r *run) beginInterruption(v *verb) (finish func()) {
	i := r.faults.interruption
	if i == nil {
		return func() {}
	}

	timer := time.AfterFunc(i.after, func() { _ = r.world.WAN.Isolate(i.region) }) // the region exists
	finish = func() {
		timer.Stop()
		r.faults.interruption = nil
		r.isolate(i.region)
	}

	if v.by == byNobody {
		finish()
		return func() {}
	}
	return finish
}

// sides returns the groups of regions that can reach each other, directly or through others.
func (f *faults) sides(regions []string) (groups [][]string) {
	for _, region := range regions {
		group := []string{region}
		groups = slices.DeleteFunc(groups, func(other []string) bool {
			isLinked := slices.ContainsFunc(other, func(o string) bool { return !f.cuts[[2]string{region, o}] })
			if isLinked {
				group = append(group, other...)
			}
			return isLinked
		})
		groups = append(groups, group)
	}
	return groups
}

func (r *run) node(name string) *worldtest.Node {
	region, _, _ := strings.Cut(name, "-")
	nodes := r.world.Region(region).Nodes
	return nodes[slices.IndexFunc(nodes, func(n *worldtest.Node) bool { return n.Name == name })]
}

// startRegion starts the stopped nodes of a region. Their clocks are corrected first, as a machine does when it boots.
func (r *run) startRegion(region *worldtest.Region) {
	r.correctClocks(region)
	region.Start()
}

func (r *run) correctClocks(region *worldtest.Region) {
	for _, n := range region.Nodes {
		n.Clock.Step(-r.faults.clocks[n])
		delete(r.faults.clocks, n)
	}
}

// repair heals the network, corrects the clocks, and starts all nodes with their database.
func (r *run) repair() {
	r.checkNarrowLinks()

	r.repairDatabases()
	r.world.Heal()
	clear(r.faults.cuts)
	r.faults.isNarrow = false
	for _, region := range r.world.Regions {
		r.correctClocks(region)
		if hasWrongDatabase(region) {
			region.Configure = nil
			region.Stop()
		}
	}
	for _, region := range r.world.Regions {
		if !r.isRemoved(region.Name) {
			region.Start()
		}
	}
}

// repairAll is like repair, but also reverts operators' failovers, drains and evacuations.
func (r *run) repairAll() {
	r.repair()
	if r.faults.mayKeepFailovers() {
		r.current.topic = topicHomes // the step ends failovers
		r.prepareSessions()
	}

	r.undoDrains()
	for _, region := range r.scenario.Regions {
		if r.faults.held[region] {
			r.world.WaitUntil(region+" has its users back", func(ctx context.Context) error {
				standby := r.world.Region(r.standbys[region])
				return standby.Admin().Failover(ctx, admin.FailoverRequest{Region: region, Back: true})
			})
		}
		if r.faults.evacuated[region] && !r.isRemoved(region) {
			r.world.WaitUntil(region+" keeps its new users", func(ctx context.Context) error {
				request := admin.RehomeRequest{From: region, To: region}
				return errorOf(r.world.Region(region).Admin().MoveCandidates(ctx, request))
			})
		}
	}
	clear(r.faults.held)
}

// isWhole reports whether all of a region's nodes run, with the right time and their database.
func (r *run) isWhole(region *worldtest.Region) bool {
	return !hasWrongDatabase(region) && !slices.ContainsFunc(region.Nodes, func(n *worldtest.Node) bool {
		return !n.IsRunning() || r.faults.clocks[n] != 0
	})
}

// hasWrongDatabase reports whether the step "wrong-database" has changed a region's configuration.
func hasWrongDatabase(region *worldtest.Region) bool { return region.Configure != nil }

var errFaulty = errors.New("a fault is still there")

// hasOutage reports whether a link is cut or about to be, a region isn't whole, or a database is down.
func (r *run) hasOutage() bool {
	isBroken := func(region *worldtest.Region) bool { return !r.isWhole(region) }
	isCut := len(r.faults.cuts) > 0 || r.faults.interruption != nil
	return isCut || r.databases.isAnyDown() || slices.ContainsFunc(r.world.Regions, isBroken)
}

// settle waits until all regions have everything. That is impossible during a fault.
func (r *run) settle() error {
	r.resumeAll()
	if r.hasOutage() || r.faults.isNarrow {
		r.checkZone() // this check doesn't need the regions to be idle
		return errFaulty
	}
	if err := worldtest.Poll(r.t.Context(), r.checkQuiet); err != nil {
		r.report(Violation{Promise: workFinishes, Case: "regions don't settle", Detail: err.Error()})
		return err
	}
	r.checkConnectionsLasted()

	// The current step may still decide something, so the regions are known to have only what came before it.
	r.settled, r.faults.mayBeMoving = append(r.settled, r.now-1), false
	for _, d := range r.decisions {
		if p := r.postOf(d); d.end == never && (p == nil || p.answers == nil) {
			d.end = r.now - 1
		}
	}
	// These are checked now, because a later step could hide a violation, as a readmission or a deletion does.
	r.checkDeliveries(r.authority())
	r.checkZone()
	r.reportLasting(func(ctx context.Context) []Violation { return append(r.checkStores(ctx), r.checkNames(ctx)...) })
	for _, db := range r.databases.all {
		db.written = r.now
	}
	r.settleSessions()
	return nil
}

// postOf returns the post that a decision has made, or nil.
func (r *run) postOf(d *decision) *post {
	for _, p := range r.posts {
		if p.decision == d {
			return p
		}
	}
	return nil
}
