package sloreport

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
)

// timelineChart has latency, bad events and incidents on one time axis.
type timelineChart struct {
	Pins    []tick // the numbers of the causes
	Latency plot
	MostBad uint64 // in one interval
	Bars    []box
	Step    string // the length of an interval
	Lanes   []lane
	Ticks   []tick
}

// lane has the incidents of one or several regions.
type lane struct {
	Region string
	Marks  []box
}

// TimelineChart returns the timeline.
func (p page) TimelineChart() timelineChart {
	axis := p.timeAxis()
	slowest := make([]float64, axis.steps)
	for _, d := range p.Deliveries {
		for i, s := range excerptOf(d.OverTime, axis.steps).Shown {
			slowest[i] = max(slowest[i], plotted(s, s.P99WithWaitsMS))
		}
	}

	c := timelineChart{Latency: plotOf(nil, slowest, 0), Step: formatSeconds(axis.step.Seconds()), Ticks: axis.ticks()}
	c.Latency.Height, c.Latency.Label = 110, "p99 latency of the slowest pair of regions over time"
	for _, cause := range p.TopCauses().Shown {
		if cause.Incident != nil {
			band := axis.span(*cause.Incident, p.To)
			c.Latency.Bands = append(c.Latency.Bands, band)
			c.Pins = append(c.Pins, tick{band.X + band.Width/2, strconv.Itoa(cause.Rank)})
		}
	}
	slices.Reverse(c.Pins) // where they overlap, the largest cause is on top

	c.Bars, c.MostBad = p.badEventBars(axis)
	c.Lanes = p.lanes(axis)
	return c
}

// lanes returns a lane for each of a few regions. Among many, only those with the largest causes have their own.
func (p page) lanes(axis timeAxis) (lanes []lane) {
	separate := p.Regions
	if p.HasManyRegions() {
		separate = nil
		for _, c := range slices.Concat(topCauses(p.Causes, listedCauses), p.Causes) {
			if c.Incident != nil && len(separate) < shownWorst && !slices.Contains(separate, c.Incident.Region) {
				separate = append(separate, c.Incident.Region)
			}
		}
	}

	for _, region := range separate {
		lanes = append(lanes, lane{region, p.incidentMarks(axis, region)})
	}

	others := slices.DeleteFunc(slices.Clone(p.Regions), func(r string) bool { return slices.Contains(separate, r) })
	switch {
	case len(others) == 0:
		return lanes
	case len(others) == 1:
		return append(lanes, lane{others[0], p.incidentMarks(axis, others...)})
	case len(separate) == 0:
		return []lane{{"all regions", p.incidentMarks(axis, others...)}}
	}
	return append(lanes, lane{fmt.Sprint(len(others), " other regions"), p.incidentMarks(axis, others...)})
}

// badEventBars stacks the failed requests of each interval on its late messages.
func (p page) badEventBars(axis timeAxis) (bars []box, most uint64) {
	for _, i := range p.Timeline {
		most = max(most, i.Late+i.Failed)
	}

	width := 100 / percent(axis.steps)
	for _, i := range p.Timeline {
		bar := box{X: axis.x(i.Start) + width/10, Y: 100, Width: width * .8}
		bar.Title = fmt.Sprintf("%s: %s of %s messages late, %s requests failed",
			p.at(i.Start), formatNumber(i.Late), formatNumber(i.Messages), formatNumber(i.Failed))

		stack := func(class string, n uint64) {
			if n > 0 {
				bar.Class, bar.Height = class, max(100*percent(n)/percent(most), 3)
				bar.Y -= bar.Height
				bars = append(bars, bar)
			}
		}
		stack("late", i.Late)
		stack("failed", i.Failed)
	}

	return bars, most
}

// incidentMarks returns the incidents of some regions. Those that spent budget have the full height. Of the others,
// any that a longer one would cover is left out, which bounds their number.
func (p page) incidentMarks(axis timeAxis, regions ...string) []box {
	mark := func(i Incident, class string, height percent) box {
		b := axis.span(i, p.To)
		b.Class, b.Y, b.Height = class, (100-height)/2, height
		b.Title = fmt.Sprintf("%s: %s (%s)", p.at(i.Start), i.Text, formatDuration(i))
		return b
	}

	var all, marks []box
	for _, i := range p.Incidents {
		if slices.Contains(regions, i.Region) {
			all = append(all, mark(i, "minor", 45))
		}
	}
	slices.SortStableFunc(all, func(a, b box) int {
		return cmp.Or(cmp.Compare(a.X, b.X), cmp.Compare(b.Width, a.Width))
	})

	covered := percent(-1)
	for _, b := range all {
		if b.X+b.Width > covered+.3 {
			marks, covered = append(marks, b), b.X+b.Width
		}
	}

	for _, c := range p.Causes {
		if c.Incident != nil && slices.Contains(regions, c.Incident.Region) {
			marks = append(marks, mark(*c.Incident, "major", 100))
		}
	}

	return marks
}
