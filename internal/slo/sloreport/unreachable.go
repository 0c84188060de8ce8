package sloreport

import (
	"maps"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/slo"
)

// A region that commits can still be of no use to clients, such as behind a dead load balancer. Only probes show that.

const (
	// minUnreachable is how long probes must fail to count as downtime. It equals the shortest outage.
	minUnreachable = 6 * time.Second
	// probesWrittenWithin is how long after a probe its result is in the record.
	probesWrittenWithin = 90 * time.Second
)

// probeGap is a period in which probes failed.
type probeGap struct {
	start, end time.Time
	every      time.Duration // the interval of the probes
	isCut      bool          // it borders on an outage
}

// addUnreachable adds an incident for each period in which a region's probes failed, apart from its outages.
func (b *Builder) addUnreachable(records []slo.Incident) []slo.Incident {
	for _, region := range slices.Sorted(maps.Keys(b.regions)) {
		gaps := b.probeGaps(region)
		for _, i := range records {
			if i.Kind == slo.KindOutage && i.Region == region {
				gaps = withoutOutage(gaps, i)
			}
		}

		for _, g := range gaps {
			shortest := max(minUnreachable, 2*g.every) // a single failure is no evidence of downtime
			// Probes and heartbeats do not see an outage begin and end at the same time. And probes of a node that has
			// just failed take a while to move to the others, which keep serving.
			if g.isCut || beginsWithNodeFault(g, region, records) {
				shortest += recoverySlack
			}
			if earlier(g.end, b.cfg.To).Sub(g.start) >= shortest {
				i := slo.Incident{Start: g.start, End: g.end, Region: region, Kind: slo.KindUnreachable}
				i.Text = i.Describe()
				records = append(records, i)
			}
		}
	}

	return records
}

// beginsWithNodeFault reports whether one of a region's nodes failed when a gap began.
func beginsWithNodeFault(g probeGap, region string, records []slo.Incident) bool {
	return slices.ContainsFunc(records, func(i slo.Incident) bool {
		isFault := i.Node != "" && i.Kind != slo.KindElection
		return isFault && i.Region == region && i.Start.Sub(g.start).Abs() <= noticeSlack
	})
}

// probeGaps returns the periods in which no region's probes reached a region, in order. A failed probe stands for the
// time until the next one, and failures within one minute are assumed to be consecutive.
func (b *Builder) probeGaps(region string) (gaps []probeGap) {
	minutes := b.probeMinutes(region)
	for n, m := range minutes {
		if m.failed == 0 {
			continue
		}

		// A minute has fewer probes if probing began, ended or paused in it.
		usual := max(m.probes, minutes[max(n-1, 0)].probes, minutes[min(n+1, len(minutes)-1)].probes)
		every := time.Minute / time.Duration(usual)
		length := time.Duration(m.failed) * every
		offset := min(time.Duration(m.firstFailure)*time.Second, time.Minute-length)
		g := probeGap{start: b.startOf(n).Add(offset), end: b.startOf(n).Add(offset + length), every: every}

		isLatest := n == len(minutes)-1 && offset+length >= time.Duration(m.probes)*every
		if isLatest && b.cfg.Now.Sub(g.end) < probesWrittenWithin {
			g.end = forever
		}

		if last := len(gaps) - 1; last >= 0 && g.start.Sub(gaps[last].end) < every {
			gaps[last].end = g.end
		} else {
			gaps = append(gaps, g)
		}
	}

	return gaps
}

// withoutOutage returns the parts of gaps that lie outside an outage.
func withoutOutage(gaps []probeGap, outage slo.Incident) (rest []probeGap) {
	for _, g := range gaps {
		if g.end.Before(outage.Start) || g.start.Sub(outage.End) > g.every {
			rest = append(rest, g)
			continue
		}
		if g.start.Before(outage.Start) {
			rest = append(rest, probeGap{start: g.start, end: outage.Start, every: g.every, isCut: true})
		}
		if g.end.After(outage.End) {
			rest = append(rest, probeGap{start: later(g.start, outage.End), end: g.end, every: g.every, isCut: true})
		}
	}
	return rest
}
