package cluster

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/cluster/internal/placement"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// maxProbation bounds how long a voter must stay up for its absence to end.
const maxProbation = time.Minute

// absences records how long each voter in the pool has been out of service. Every node tracks this, so a new leader of
// shard 0 does not start from zero.
//
// A voter that keeps restarting appears in gossip each time. So an absence ends only once the voter has started, and
// has then stayed up for a probation.
type absences struct {
	replaceAfter time.Duration // see Config

	mu      sync.Mutex
	byVoter map[string]absence
}

// absence is the time from the first to the latest check that found a voter out of service.
type absence struct {
	first, latest time.Time
	isBack        bool // the voter is on probation
}

// update records which voters are in service. A node that cannot see a majority of the pool may be cut off itself, and
// forgets all absences. Absent voters that are leaving or have no shards do not count against that majority.
func (a *absences) update(table *logpb.Placement, present []gossip.Node, now time.Time) {
	a.mu.Lock()
	defer a.mu.Unlock()

	next := make(map[string]absence)
	margin := 0
	for _, v := range table.GetVoters() {
		name := v.GetName()
		known, wasAbsent := a.byVoter[name]
		if slices.ContainsFunc(present, func(n gossip.Node) bool { return n.Name == name && n.HasStarted() }) {
			margin++
			if wasAbsent && now.Sub(known.latest) < min(a.replaceAfter, maxProbation) {
				known.isBack = true
				next[name] = known
			}
			continue
		}

		if !v.GetLeaving() && len(table.ShardsOf(name)) > 0 {
			margin--
		}
		next[name] = absence{first: cmp.Or(known.first, now), latest: now}
	}

	a.byVoter = next
	if margin <= 0 {
		a.byVoter = nil
	}
}

// health returns the health of a voter whose absence has lasted for replaceAfter, and false for any other. On
// probation, such a voter neither loses nor gains shards. If replaceAfter is 0, no voter is ever lost.
func (a *absences) health(name string) (_ placement.Health, isOverdue bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	known := a.byVoter[name]
	isOverdue = a.replaceAfter > 0 && known.latest.Sub(known.first) >= a.replaceAfter
	if isOverdue && !known.isBack {
		return placement.Lost, true
	}
	return placement.Down, isOverdue
}
