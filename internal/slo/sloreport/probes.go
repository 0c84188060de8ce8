package sloreport

import (
	"cmp"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/slo"
)

// Probes is the availability of a region as the other regions have measured it from outside. In each minute, the
// region that reached it best counts.
type Probes struct {
	Region  string `json:"region"`
	Probes  uint64 `json:"probes"`
	Failed  uint64 `json:"failed"`
	Standby uint64 `json:"standby"` // it was down, and its standby served its users; not in Failed
	// Availability is the share of the probes that have not failed; nil without probes.
	Availability *float64    `json:"availability,omitempty"`
	NotProbed    string      `json:"not_probed,omitempty"` // why there are no probes
	From         []ProbePath `json:"from"`
}

// ProbePath has the probes of one other region, including those that failed because of the path.
type ProbePath struct {
	Region    string   `json:"region"`
	Probes    uint64   `json:"probes"`
	Failed    uint64   `json:"failed"`
	Skipped   uint64   `json:"skipped"`              // not in Probes
	NotProbed string   `json:"not_probed,omitempty"` // why the latest of them were skipped
	P50MS     *float64 `json:"p50_ms,omitempty"`     // of the successful ones
	P99MS     *float64 `json:"p99_ms,omitempty"`
}

// probeCounts has the probes in the period of a report, by probing region and target.
type probeCounts map[Pair]*pathCount

type pathCount struct {
	successes     *total
	minutes       []probeMinute // since Config.From
	skipped       uint64
	skipReason    string
	lastSkippedAt time.Time
}

// probeMinute counts the probes of a region in one minute. It is small because each pair of regions has 43,200 a month.
type probeMinute struct {
	probes, failed, standby uint16
	firstFailure            uint16 // a second of the minute
}

// small converts a number of probes or seconds in a minute, which is at most 60.
func small[T int | uint64](n T) uint16 { return uint16(min(n, 1000)) }

// add adds an aggregate for which slo.IsProbe is true. minute counts from Config.From.
func (p probeCounts) add(c slo.Aggregate, minute int) error {
	pair := Pair{c.To, c.From} // the aggregate has the direction of the answers
	if p[pair] == nil {
		p[pair] = &pathCount{successes: newTotal()}
	}
	path := p[pair]

	if c.What != slo.Probe && c.What != slo.ProbeStandby {
		path.skipped += c.Bad
		if !c.Minute.Before(path.lastSkippedAt) {
			path.skipReason, path.lastSkippedAt = slo.SkipReason(c.What), c.Minute
		}
		return nil
	}

	for len(path.minutes) <= minute {
		path.minutes = append(path.minutes, probeMinute{})
	}
	m := &path.minutes[minute]
	m.probes += small(events(c))
	if c.What == slo.ProbeStandby {
		m.standby += small(c.Bad)
		return nil
	}

	if c.Bad > 0 && m.failed == 0 {
		m.firstFailure = 59
	}
	m.failed += small(c.Bad)
	for _, burst := range c.Bursts {
		if burst.Longest == 0 {
			m.firstFailure = min(m.firstFailure, small(burst.First))
		}
	}

	return path.successes.times.MergeWith(c.Times)
}

// at returns a minute of a path, which may be nil.
func (c *pathCount) at(minute int) probeMinute {
	if c == nil || minute >= len(c.minutes) {
		return probeMinute{}
	}
	return c.minutes[minute]
}

// probeMinutes returns the verdict on a region for each minute since Config.From. All regions probe at the same times,
// so as many probes were answered as the best-placed region has counted. If two regions fail to reach each other while
// their link is down, both are running and the path between them is at fault, so those failures are left out. So
// are the minutes in which the region was removed.
func (b *Builder) probeMinutes(region string) []probeMinute {
	var all []probeMinute
	for pair, path := range b.probes {
		if pair.To != region {
			continue
		}
		all = append(all, make([]probeMinute, max(0, len(path.minutes)-len(all)))...)
		back := b.probes[Pair{region, pair.From}]
		for n, m := range path.minutes {
			if r := back.at(n); m.failed > 0 && r.failed+r.standby > 0 && b.wasLinkDown(pair, b.startOf(n)) {
				m.probes, m.failed, m.firstFailure = m.probes-m.failed, 0, 0
			}
			all[n] = all[n].best(m)
		}
	}

	for _, absence := range b.absences(region) {
		for n := range all {
			if b.startOf(n+1).After(absence.start) && !b.startOf(n).After(absence.end) {
				all[n] = probeMinute{}
			}
		}
	}
	return all
}

// wasLinkDown reports whether the link between two regions was down in a minute, in either direction.
func (b *Builder) wasLinkDown(p Pair, minute time.Time) bool {
	return slices.ContainsFunc(b.incidents, func(i slo.Incident) bool {
		isSamePair := p == Pair{i.Peer, i.Region} || p == Pair{i.Region, i.Peer}
		overlaps := i.Start.Before(minute.Add(time.Minute+noticeSlack)) && !i.End.Before(minute)
		return i.Kind == slo.KindLinkDown && isSamePair && overlaps
	})
}

// best combines what two regions have counted in the same minute.
func (m probeMinute) best(other probeMinute) probeMinute {
	probes, served := max(m.probes, other.probes), max(m.served(), other.served())
	return probeMinute{
		probes:       probes,
		failed:       probes - served,
		standby:      served - max(m.answered(), other.answered()),
		firstFailure: max(m.firstFailure, other.firstFailure),
	}
}

func (m probeMinute) served() uint16 { return m.probes - m.failed }

// answered returns the number of probes that the region answered itself.
func (m probeMinute) answered() uint16 { return m.served() - m.standby }

// answeredProbes returns the most probes that a region answered for any one other region, for each minute since
// Config.From.
func (b *Builder) answeredProbes(region string) (answered []uint16) {
	for pair, path := range b.probes {
		if pair.To != region {
			continue
		}
		answered = append(answered, make([]uint16, max(0, len(path.minutes)-len(answered)))...)
		for n, m := range path.minutes {
			answered[n] = max(answered[n], m.answered())
		}
	}
	return answered
}

// reportProbes returns the probes of each region. A single region has none.
func (b *Builder) reportProbes(regions []string) []Probes {
	all := []Probes{}
	if len(regions) < 2 {
		return all
	}

	for _, region := range regions {
		r, why := Probes{Region: region, From: []ProbePath{}}, ""
		for _, from := range regions {
			if path := b.probes[Pair{from, region}]; path != nil {
				r.From, why = append(r.From, path.report(from)), cmp.Or(why, path.skipReason)
			}
		}

		for _, m := range b.probeMinutes(region) {
			r.Probes += uint64(m.probes)
			r.Failed += uint64(m.failed)
			r.Standby += uint64(m.standby)
		}

		switch {
		case r.Probes > 0:
			r.Availability = new(1 - float64(r.Failed)/float64(r.Probes))
		case b.isRemoved(region):
			r.NotProbed = slo.SkipReason(slo.ProbeVacated)
		case len(r.From) > 0:
			r.NotProbed = cmp.Or(why, "the network between the regions was down")
		default:
			r.NotProbed = "no other region has recorded a probe of it"
		}
		all = append(all, r)
	}

	return all
}

func (c *pathCount) report(from string) ProbePath {
	path := ProbePath{
		Region:    from,
		Skipped:   c.skipped,
		NotProbed: c.skipReason,
		P50MS:     c.successes.quantile(.5),
		P99MS:     c.successes.quantile(.99),
	}
	for _, m := range c.minutes {
		path.Probes, path.Failed = path.Probes+uint64(m.probes), path.Failed+uint64(m.failed)
	}
	return path
}
