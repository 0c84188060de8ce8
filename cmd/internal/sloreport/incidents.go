package sloreport

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/region/slo"
)

// during reports whether the incident overlaps a period, or ended just before it: nodes do not notice it at the same
// time.
func (i Incident) during(from, to time.Time) bool {
	return !i.Start.After(to) && (i.End == nil || !i.End.Add(5*time.Second).Before(from))
}

// Affects reports whether the incident can delay messages between a pair of regions, or requests within one.
func (i Incident) Affects(p Pair) bool {
	if i.Peer == "" {
		return i.Region == p.From || i.Region == p.To
	}
	return p == Pair{From: i.Peer, To: i.Region} || i.Kind == slo.KindDetour && p == Pair{From: i.Region, To: i.Peer}
}

// kindsByRank has the kinds of incidents, each before those that it can cause.
var kindsByRank = []string{
	slo.KindOutage, slo.KindDisk, slo.KindClock, slo.KindNodeHung, slo.KindNodeCutOff, slo.KindDrain, slo.KindNodeDown,
	slo.KindPacketLoss, slo.KindLinkFlapping, slo.KindLinkSlow, slo.KindLinkDown, slo.KindDetour, slo.KindNoLeader,
	slo.KindElection, slo.KindRecovery, slo.KindDatabase,
}

// Rank orders incidents that overlap: the one with the lowest rank is the most likely root cause.
func (i Incident) Rank() int {
	if rank := slices.Index(kindsByRank, i.Kind); rank >= 0 {
		return rank
	}
	return len(kindsByRank)
}

// incidentsDuring returns the incidents during a minute in its regions, the earliest first.
func (r *Report) incidentsDuring(m Minute) []Incident {
	all := []Incident{}
	for _, i := range slices.Backward(r.Incidents) {
		if i.during(m.Start, m.Start.Add(time.Minute)) && (i.Region == m.From || i.Region == m.To) {
			all = append(all, i)
		}
	}
	return all
}

const (
	// shownCauses is how many kinds of incidents a summary has.
	shownCauses = 3
	// shownTexts is how many incidents of the same kind it has.
	shownTexts = 4
)

// summarize describes incidents by kind and region, the longest first. A failure often causes one for each shard.
func summarize(incidents []Incident) []string {
	incidents = slices.Clone(incidents)
	slices.SortStableFunc(incidents, func(a, b Incident) int { return cmp.Compare(b.length(), a.length()) })
	var longest []Incident // of each kind and region
	texts := make(map[[2]string][]string)
	for _, i := range incidents {
		of := [2]string{i.Kind, i.Region}
		if texts[of] == nil {
			longest = append(longest, i)
		}
		if !slices.Contains(texts[of], i.Text) {
			texts[of] = append(texts[of], i.Text)
		}
	}
	var lines []string
	for _, i := range longest[:min(len(longest), shownCauses)] {
		line := i.KindName() + " in " + i.Region
		if i.length() >= time.Second {
			line += ", " + formatDuration(i)
		}
		all := texts[[2]string{i.Kind, i.Region}]
		slices.Sort(all)
		line += ": " + strings.Join(all[:min(len(all), shownTexts)], ", ")
		if more := len(all) - shownTexts; more > 0 {
			line += fmt.Sprintf(" and %d more", more)
		}
		lines = append(lines, line)
	}
	return lines
}

// length returns how long an incident lasted. One that continues is longer than all others.
func (i Incident) length() time.Duration {
	if i.End == nil {
		return math.MaxInt64
	}
	return i.End.Sub(i.Start)
}
