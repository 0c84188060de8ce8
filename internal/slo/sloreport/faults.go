package sloreport

import (
	"cmp"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/slo"
)

const (
	// noticeTime is how long a fault may act before its incident begins, and recoveryTime after it ends.
	noticeTime   = 2 * time.Second
	recoveryTime = 3 * time.Second
	// reactionTime is how far from a fault its consequences may begin.
	reactionTime = 10 * time.Second
	// takeoverTime is how long a region may suffer from a node that is down. The other nodes then do its work.
	takeoverTime = 30 * time.Second
)

// fault is an incident of the report's period.
type fault struct {
	Incident
	end  time.Time // also if it still lasts
	root *fault    // the fault that caused it, or itself

	consequences []Incident // the first maxCauses of those whose root it is
}

// faults returns the incidents that can spend budget, the earliest first, each with the fault that caused it.
func (r *Report) faults() []*fault {
	var all []*fault
	for _, i := range slices.Backward(r.Incidents) {
		f := &fault{Incident: i, end: r.To}
		if i.End != nil {
			f.end = *i.End
		}
		f.root = f
		if i.Kind != slo.KindDatabase && !f.end.Before(r.From) { // nothing waits for the database
			all = append(all, f)
		}
	}

	setRoots(all)
	for _, f := range all {
		if f.root != f && len(f.root.consequences) < maxCauses {
			f.root.consequences = append(f.root.consequences, f.Incident)
		}
	}
	return all
}

// setRoots gives each fault the root of the most fundamental one that leads to it. The earliest fault must be first.
func setRoots(all []*fault) {
	byRank := slices.Clone(all)
	slices.SortStableFunc(byRank, func(a, b *fault) int { return cmp.Compare(a.Rank(), b.Rank()) })
	order := make(map[*fault]int, len(all))
	for n, f := range byRank {
		order[f] = n
	}

	causes := newSweep(all, func(f *fault) (start, end time.Time) { return f.Start, f.end })
	for _, f := range all {
		for _, cause := range causes.during(f.Start.Add(-reactionTime), f.Start.Add(reactionTime)) {
			if order[cause] < order[f.root] && cause.leadsTo(f) {
				f.root = cause
			}
		}
	}

	for _, f := range byRank { // each comes after its direct cause
		f.root = f.root.root
	}
}

// leadsTo reports whether another fault, which is not more fundamental, is a consequence or a part of f.
func (f *fault) leadsTo(other *fault) bool {
	if f.overlap(other.Start.Add(-reactionTime), other.Start.Add(reactionTime/2)) < 0 {
		return false
	}

	switch {
	case other.Kind == slo.KindUnreachable: // it spends budget itself unless it begins and ends with another fault
		return f.hasRegion(other.Region) && !f.isDowntime() && f.Kind != slo.KindElection &&
			other.Start.Sub(f.Start) <= 2*reactionTime && other.end.Sub(f.end) <= 2*reactionTime
	case f.Kind == slo.KindLinkLossy && other.end.Sub(f.end) > 2*reactionTime: // such as a real cut of that link
		return false
	case f.isLinkGroup():
		return other.isLink() && other.hasRegion(f.Region)
	case other.isLinkGroup():
		return f.Kind == slo.KindOutage && f.Region == other.Region
	case f.isLink():
		return other.isLink() && f.hasRegion(other.Region) && f.hasRegion(other.Peer)
	case other.Kind == slo.KindDetour:
		return other.hasRegion(f.Region) && !f.isSymptom()
	case other.isLink() || f.Region != other.Region:
		return false
	case other.isSymptom():
		return true
	case f.Kind == slo.KindOutage:
		return other.Kind != slo.KindOutage
	}
	return f.Node != "" && f.Node == other.Node
}

func (f *fault) isLink() bool { return f.Peer != "" || f.isLinkGroup() }

func (f *fault) isSymptom() bool { return f.Kind == slo.KindElection || f.Kind == slo.KindNoLeader }

func (f *fault) hasRegion(name string) bool { return f.Region == name || f.Peer == name }

// overlap returns for how long the fault acted in a period. It is negative if they are apart.
func (f *fault) overlap(from, to time.Time) time.Duration {
	between := func(start, end time.Time) time.Duration {
		return min(to.Sub(from), to.Sub(start), end.Sub(from), end.Sub(start))
	}
	if f.Kind == slo.KindNodeDown && f.end.Sub(f.Start) > takeoverTime {
		return max(between(f.Start, f.Start.Add(takeoverTime)), between(f.end, f.end))
	}
	return between(f.Start, f.end)
}

// How a fault can reach events.
const (
	unrelated = iota
	indirect  // through a roaming client or a lookup in another region
	direct
)

// reach says whether the fault lies on the way of an account's events, and in the stage that took the time.
func (f *fault) reach(a account) int {
	if a.effect != LateMessages {
		switch {
		case !f.isLink() && f.Region == a.From:
			return direct
		case f.Kind == slo.KindOutage || (f.Kind == slo.KindLinkDown && (f.hasRegion(a.From) || f.isLinkGroup())):
			return indirect
		}
		return unrelated
	}

	isInStage := true
	switch a.stage {
	case slo.Commit:
		isInStage = !f.isLink() && f.Region == a.From
	case slo.Write, slo.HandOver:
		isInStage = !f.isLink() && f.Region == a.To
	}
	if isInStage && f.Affects(a.Pair) && f.Kind != slo.KindUnreachable { // that delays no accepted message
		return direct
	}
	return unrelated
}

// blame returns the fault that best explains the events of a loss that began in a period, or nil. It must have acted
// during a good part of their time. Of several, it is the one that acted longest, unless that is only a symptom.
func blame(faults []*fault, l loss, from, to time.Time) *fault {
	end := to.Add(cmp.Or(l.took, requestTimeout))
	var best *fault
	var bestScore []int
	for _, f := range faults {
		reach, acted := f.reach(l.account), f.overlap(from.Add(-recoveryTime), end.Add(noticeTime))
		if reach == unrelated || acted < 0 || acted+noticeTime+recoveryTime < l.took/4 {
			continue
		}
		if l.isVague && f.root.Kind == slo.KindElection { // a moment does not explain a minute
			continue
		}

		score := []int{1, reach, int(f.overlap(from, end) / time.Second), -f.Rank()}
		if f.root.Kind == slo.KindElection {
			score[0] = 0
		}
		if slices.Compare(score, bestScore) > 0 {
			best, bestScore = f, score
		}
	}

	return best
}
