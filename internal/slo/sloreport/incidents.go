package sloreport

import (
	"math"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/slo"
)

// during reports whether the incident overlaps a period, or ended just before it: nodes do not notice it at the same
// time.
func (i Incident) during(from, to time.Time) bool {
	return !i.Start.After(to) && (i.End == nil || !i.End.Add(5*time.Second).Before(from))
}

// Affects reports whether the incident can delay messages between a pair of regions, or requests within one.
func (i Incident) Affects(p Pair) bool {
	if i.Peer == "" {
		return (i.Region == p.From || i.Region == p.To) && (p.From != p.To || !i.isLinkGroup())
	}
	return p == Pair{From: i.Peer, To: i.Region} || (i.Kind == slo.KindDetour && p == Pair{From: i.Region, To: i.Peer})
}

// isDowntime reports whether the incident spends its region's availability budget.
func (i Incident) isDowntime() bool { return i.Kind == slo.KindOutage || i.Kind == slo.KindUnreachable }

// kindsByRank has the kinds of incidents, each before those that it can cause.
var kindsByRank = []string{
	slo.KindOutage, slo.KindDisk, slo.KindClock, slo.KindNodeHung, slo.KindNodeCutOff, slo.KindDrain, slo.KindNodeDown,
	slo.KindPacketLoss, slo.KindLinkLossy, slo.KindLinkFlapping, slo.KindLinkSlow, slo.KindLinkDown, slo.KindDetour,
	slo.KindDiskSlow, slo.KindNoLeader, slo.KindElection, slo.KindRecovery, slo.KindUnreachable, slo.KindDatabase,
}

// Rank orders incidents that overlap: the one with the lowest rank is the most likely root cause.
func (i Incident) Rank() int {
	if rank := slices.Index(kindsByRank, i.Kind); rank >= 0 {
		return rank
	}
	return len(kindsByRank)
}

// incidentsDuring returns the incidents during a minute in its regions, the earliest first. For requests, that
// includes the outages of other regions, whose users may have sent them.
func (r *Report) incidentsDuring(m Minute, isOfRequests bool) []Incident {
	all := []Incident{}
	for _, i := range slices.Backward(r.Incidents) {
		isRelevant := i.Region == m.From || i.Region == m.To || (isOfRequests && i.Kind == slo.KindOutage)
		if isRelevant && i.during(m.Start, m.Start.Add(time.Minute)) {
			all = append(all, i)
		}
	}
	return all
}

// length returns how long an incident lasted. One that continues is longer than all others.
func (i Incident) length() time.Duration {
	if i.End == nil {
		return math.MaxInt64
	}
	return i.End.Sub(i.Start)
}
