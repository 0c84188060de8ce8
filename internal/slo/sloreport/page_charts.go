package sloreport

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
)

// percent is a position or a length in a chart. Charts use no other unit, so they fit any width without scaling text.
type percent float64

// String formats the length for an SVG attribute.
func (p percent) String() string { return p.number() + "%" }

func (p percent) number() string {
	return strconv.FormatFloat(math.Round(float64(p)*100)/100, 'f', -1, 64)
}

// box is a rectangle in a chart.
type box struct {
	X, Y, Width, Height percent
	Class, Title        string
}

// tick is a label on an axis.
type tick struct {
	At    percent
	Label string
}

// timeAxis is the horizontal axis of all charts: the intervals of Delivery.OverTime.
type timeAxis struct {
	begin time.Time
	step  time.Duration
	steps int
}

func (p page) timeAxis() timeAxis {
	step := stepOf(p.To.Sub(p.From))
	begin := p.From.Truncate(step)
	return timeAxis{begin, step, max(1, int((p.To.Sub(begin)+step-1)/step))}
}

func (a timeAxis) length() time.Duration { return a.step * time.Duration(a.steps) }

func (a timeAxis) x(t time.Time) percent {
	return percent(100 * min(max(float64(t.Sub(a.begin))/float64(a.length()), 0), 1))
}

// Ticks returns the labels of the time axis.
func (p page) Ticks() []tick { return p.timeAxis().ticks() }

// ticks returns up to 8 round times.
func (a timeAxis) ticks() []tick {
	const m, h, day = time.Minute, time.Hour, 24 * time.Hour
	every, layout := 60*day, "Jan 2"
	round := []time.Duration{m, 2 * m, 5 * m, 10 * m, 30 * m, h, 2 * h, 4 * h, 12 * h, day, 2 * day, 5 * day, 14 * day}
	for _, d := range round {
		if a.length() <= 8*d {
			every = d
			break
		}
	}

	var ticks []tick
	for t := a.begin.Truncate(every); a.x(t) < 97; t = t.Add(every) {
		if a.x(t) < 3 {
			continue
		}

		label := t.UTC().Format(layout)
		if !t.Equal(t.Truncate(day)) {
			label = t.UTC().Format("15:04")
		}
		ticks = append(ticks, tick{a.x(t), label})
	}

	return ticks
}

// span returns the horizontal extent of an incident, wide enough to be seen. now ends one that still lasts.
func (a timeAxis) span(i Incident, now time.Time) box {
	const narrowest = .6
	x := min(a.x(i.Start), 100-narrowest)
	return box{X: x, Width: max(a.x(*cmp.Or(i.End, &now))-x, narrowest)}
}

// plot is a chart of latencies over time.
type plot struct {
	Height   int // in pixels
	Label    string
	IsLog    bool
	Grid     []tick
	P50, P99 string  // SVG paths in a square of 100
	Limit    percent // the position of the threshold; 0 without one
	Bands    []box
}

// plotOf draws latencies in milliseconds, of which 0 is a gap. The scale is logarithmic if an outlier would flatten the
// rest.
func plotOf(p50, p99 []float64, limit float64) plot {
	known := slices.DeleteFunc(slices.Concat(p99, []float64{limit}), func(v float64) bool { return v == 0 })
	if len(known) == 0 {
		return plot{}
	}

	least, most := slices.Min(known), slices.Max(known)
	top := roundUp(1.05 * most)
	y := func(v float64) percent { return percent(100 * (1 - v/top)) }
	levels := []float64{0, top / 2, top}

	isLog := most > 20*least
	if isLog {
		low, high := math.Floor(math.Log10(least/1.5)), math.Ceil(math.Log10(most))
		y = func(v float64) percent { return percent(100 * min(1, (high-math.Log10(v))/(high-low))) }
		levels = nil
		for e := high; e >= low; e -= math.Ceil((high - low) / 3) {
			levels = append(levels, math.Pow(10, e))
		}
	}

	c := plot{IsLog: isLog, P50: linePath(p50, y), P99: linePath(p99, y)}
	for _, v := range levels {
		c.Grid = append(c.Grid, tick{y(v), strings.Replace(formatMS(v), ",000\u00a0ms", "\u00a0s", 1)})
	}
	if limit > 0 {
		c.Limit = max(y(limit), .01)
	}
	return c
}

// roundUp returns the next round number for the top of an axis.
func roundUp(v float64) float64 {
	unit := math.Pow(10, math.Floor(math.Log10(v)))
	for _, factor := range []float64{1, 2, 3, 4, 6, 8} {
		if factor*unit >= v {
			return factor * unit
		}
	}
	return 10 * unit
}

// linePath draws each value as a step as wide as its interval.
func linePath(values []float64, y func(float64) percent) string {
	var path strings.Builder
	x := func(i int) string { return (100 * percent(i) / percent(len(values))).number() }
	for i, v := range values {
		switch {
		case v == 0:
		case i > 0 && values[i-1] > 0:
			fmt.Fprintf(&path, "V%sH%s", y(v).number(), x(i+1))
		default:
			fmt.Fprintf(&path, "M%s %sH%s", x(i), y(v).number(), x(i+1))
		}
	}
	return path.String()
}

// plotted returns a percentile of an interval for plotOf. A missing one is drawn at its lower bound.
func plotted(s Span, ms *float64) float64 {
	switch {
	case ms != nil:
		return max(*ms, .1)
	case s.Events == 0:
		return 0
	}
	return milli(releasedTimeout.Seconds())
}

// pairChart shows the latency of one pair of regions over time.
type pairChart struct {
	Delivery
	Plot plot
}

// IsSetByWaits reports whether the pair's p99 is much higher with waits than in the chart.
func (c pairChart) IsSetByWaits() bool { return isSetByWaits(c.P99MS, c.P99WithWaitsMS) }

// shownPairs bounds the pairs of regions in each section of the details.
const shownPairs = 12

// Charts returns a chart for each pair with messages, those with the least budget first.
func (p page) Charts() excerpt[pairChart] {
	var charts []pairChart
	urgency := make(map[Pair]int)
	limits := make(map[Pair]float64) // the strictest threshold
	for i, o := range slices.Backward(p.Objectives) {
		if o.isDelivery() && o.WithinMS > 0 {
			urgency[o.Pair], limits[o.Pair] = len(p.Objectives)-i, min(o.WithinMS, cmp.Or(limits[o.Pair], o.WithinMS))
		}
	}

	for _, d := range p.Deliveries {
		if d.Events == 0 {
			continue
		}

		var p50, p99 []float64
		for _, s := range d.OverTime {
			p50, p99 = append(p50, plotted(s, s.P50MS)), append(p99, plotted(s, s.P99MS))
		}
		c := pairChart{d, plotOf(p50, p99, limits[d.Pair])}
		c.Plot.Height, c.Plot.Label = 72, "p50 and p99 latency over time, "+d.Pair.String()

		for _, cause := range topCauses(p.Causes, listedCauses) {
			if cause.Incident != nil && slices.Contains(cause.Pairs, d.Pair) {
				c.Plot.Bands = append(c.Plot.Bands, p.timeAxis().span(*cause.Incident, p.To))
			}
		}
		charts = append(charts, c)
	}

	slices.SortStableFunc(charts, func(a, b pairChart) int { return urgency[b.Pair] - urgency[a.Pair] })
	return excerptOf(charts, shownPairs)
}
