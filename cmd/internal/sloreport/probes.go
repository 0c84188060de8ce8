package sloreport

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/parley-chat/parley/region/slo"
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
	minutes       map[int64]probeMinute // by Unix time
	skipped       uint64
	skipReason    string
	lastSkippedAt time.Time
}

// probeMinute counts the probes of a region in one minute.
type probeMinute struct {
	start                   time.Time
	probes, failed, standby uint64
}

// add adds an aggregate for which slo.IsProbe is true.
func (p probeCounts) add(c slo.Aggregate) error {
	pair := Pair{c.To, c.From} // the aggregate has the direction of the answers
	if p[pair] == nil {
		p[pair] = &pathCount{successes: newTotal(), minutes: make(map[int64]probeMinute)}
	}
	path := p[pair]
	m := path.minutes[c.Minute.Unix()]
	switch c.What {
	case slo.Probe:
		m.failed += c.Bad
	case slo.ProbeStandby:
		m.standby += c.Bad
	default:
		if path.skipped += c.Bad; !c.Minute.Before(path.lastSkippedAt) {
			path.skipReason, path.lastSkippedAt = slo.SkipReason(c.What), c.Minute
		}
		return nil
	}
	m.start, m.probes = c.Minute, m.probes+events(c)
	path.minutes[c.Minute.Unix()] = m
	return path.successes.times.MergeWith(c.Times)
}

// minutes returns the verdict on a region for each minute with probes, in order. All regions probe at the same times,
// so as many probes were answered as the best-placed region has counted. If two regions fail to reach each other, both
// are running and the path between them is at fault, so those failures are left out.
func (p probeCounts) minutes(region string) []probeMinute {
	type best struct{ probes, served, answered uint64 }
	byStart := make(map[int64]best)
	for pair, path := range p {
		if pair.To != region {
			continue
		}
		back := p[Pair{region, pair.From}]
		for start, m := range path.minutes {
			served := m.probes - m.failed
			if back != nil && back.minutes[start].failed+back.minutes[start].standby > 0 {
				m.probes = served
			}
			if b := byStart[start]; m.probes > 0 {
				answered := served - m.standby
				byStart[start] = best{max(b.probes, m.probes), max(b.served, served), max(b.answered, answered)}
			}
		}
	}
	all := make([]probeMinute, 0, len(byStart))
	for _, start := range slices.Sorted(maps.Keys(byStart)) {
		b := byStart[start]
		all = append(all, probeMinute{
			start:   time.Unix(start, 0).UTC(),
			probes:  b.probes,
			failed:  b.probes - b.served,
			standby: b.served - b.answered,
		})
	}
	return all
}

// report returns the probes of each region. A single region has none.
func (p probeCounts) report(regions []string) []Probes {
	all := []Probes{}
	if len(regions) < 2 {
		return all
	}
	for _, region := range regions {
		r, why := Probes{Region: region, From: []ProbePath{}}, ""
		for _, from := range regions {
			if path := p[Pair{from, region}]; path != nil {
				r.From, why = append(r.From, path.report(from)), cmp.Or(why, path.skipReason)
			}
		}
		for _, m := range p.minutes(region) {
			r.Probes, r.Failed, r.Standby = r.Probes+m.probes, r.Failed+m.failed, r.Standby+m.standby
		}
		switch {
		case r.Probes > 0:
			r.Availability = new(1 - float64(r.Failed)/float64(r.Probes))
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
		path.Probes, path.Failed = path.Probes+m.probes, path.Failed+m.failed
	}
	return path
}
