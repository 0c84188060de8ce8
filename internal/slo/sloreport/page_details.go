package sloreport

import (
	"cmp"
	"math"
	"slices"
)

const (
	// shownIncidents bounds the table of incidents.
	shownIncidents = 20
	// leastTraces is how many exemplars a page has, if the causes link to fewer.
	leastTraces = 4
)

// LatestIncidents returns the incidents, the latest first.
func (p page) LatestIncidents() excerpt[Incident] { return excerptOf(p.Incidents, shownIncidents) }

// stageRow has the mean time of each stage of the deliveries between two regions.
type stageRow struct {
	Delivery
	Mean    float64
	Bars    []box
	Columns []string // the mean of each of parts
}

// StageRows returns the pairs with the longest deliveries.
func (p page) StageRows() excerpt[stageRow] {
	var rows []stageRow
	longest := 1.0
	for _, d := range p.Deliveries {
		row := stageRow{Delivery: d, Columns: slices.Repeat([]string{"–"}, len(parts))}
		for _, part := range d.Parts {
			row.Mean += part.MeanMS
			row.Columns[slices.Index(parts, part.What)] = formatMS(part.MeanMS)
		}
		if len(d.Parts) > 0 {
			rows, longest = append(rows, row), max(longest, row.Mean)
		}
	}

	for i, row := range rows {
		x := percent(0)
		for _, part := range row.Parts {
			bar := box{X: x, Width: percent(100 * part.MeanMS / longest), Class: part.What}
			rows[i].Bars, x = append(rows[i].Bars, bar), x+bar.Width
		}
	}

	slices.SortStableFunc(rows, func(a, b stageRow) int { return cmp.Compare(b.Mean, a.Mean) })
	return excerptOf(rows, shownPairs)
}

// waterfall is an exemplar with a bar for each stage.
type waterfall struct {
	Trace
	Rows []waterfallRow
}

type waterfallRow struct {
	Stage
	X, Width percent
}

// Waterfalls returns the exemplars that the causes link to, and the slowest of the others.
func (p page) Waterfalls() []waterfall {
	linked := make(map[string]bool)
	for _, c := range p.TopCauses().Shown {
		for _, t := range c.Examples {
			linked[t.ID] = true
		}
	}

	var all []waterfall
	spare := leastTraces - len(linked)
	for _, t := range p.Traces {
		if !linked[t.ID] {
			spare--
			if spare < 0 {
				continue
			}
		}

		w, end := waterfall{Trace: t}, .1
		for _, s := range t.Stages {
			end = max(end, s.StartMS+s.DurationMS)
		}
		for _, s := range t.Stages {
			const narrowest = 1.5
			x := min(max(percent(100*s.StartMS/end), 0), 100-narrowest)
			w.Rows = append(w.Rows, waterfallRow{s, x, max(percent(100*s.DurationMS/end), narrowest)})
		}

		all = append(all, w)
	}

	return all
}

// trafficRow is the traffic of a pair, with a bar relative to the busiest pair.
type trafficRow struct {
	Traffic
	Width percent
}

// trafficTable has the busiest pairs, and the sums over all pairs.
type trafficTable struct {
	excerpt[trafficRow]
	Bytes, MonthlyBytes uint64
	IsPartial           bool
}

// TrafficTable returns the traffic between regions.
func (p page) TrafficTable() trafficTable {
	var table trafficTable
	var rows []trafficRow
	most := uint64(1)
	for _, t := range p.Traffic {
		most = max(most, t.Bytes)
	}

	for _, t := range p.Traffic {
		rows = append(rows, trafficRow{t, 100 * percent(t.Bytes) / percent(most)})
		table.Bytes += t.Bytes
		table.MonthlyBytes += t.MonthlyBytes
		table.IsPartial = table.IsPartial || t.Partial
	}

	slices.SortStableFunc(rows, func(a, b trafficRow) int { return cmp.Compare(b.Bytes, a.Bytes) })
	table.excerpt = excerptOf(rows, shownPairs)
	return table
}

// SlowestPath returns the path with the highest p99 among a region's probes, or nil if none has succeeded.
func (page) SlowestPath(probes Probes) *ProbePath {
	var slowest *ProbePath
	for i, path := range probes.From {
		if path.P99MS != nil && (slowest == nil || *path.P99MS > *slowest.P99MS) {
			slowest = &probes.From[i]
		}
	}
	return slowest
}

// WorstProbes returns the probes of each region. Among many, those with failures come first, then those not probed.
func (p page) WorstProbes() excerpt[Probes] {
	return worstRegions(p, p.Probes, func(r Probes) float64 {
		if r.Availability == nil {
			return math.SmallestNonzeroFloat64
		}
		return float64(r.Failed+r.Standby) / float64(r.Probes)
	})
}

// LongWaits returns the regions whose clients have reported waits.
func (p page) LongWaits() excerpt[Waits] {
	reported := slices.DeleteFunc(slices.Clone(p.Waits), func(w Waits) bool { return w.Reported == 0 })
	return worstRegions(p, reported, func(w Waits) float64 { return float64(w.Reported) })
}

// WorstCatchUps returns the regions whose clients received messages late after a reconnect.
func (p page) WorstCatchUps() excerpt[CatchUps] {
	return worstRegions(p, p.CatchUps, func(c CatchUps) float64 { return float64(c.Messages) })
}
