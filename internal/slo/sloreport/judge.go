package sloreport

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/DataDog/sketches-go/ddsketch"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/slo"
)

// measureNames maps the measures of the objectives to the kinds of measurements in package slo.
var measureNames = map[string]string{
	config.BetweenRegions: slo.Delivery, config.InRegion: slo.Delivery,
	config.Sending: slo.Send, config.Connecting: slo.Connect, config.Resuming: slo.Resume,
	config.Availability: slo.Uptime,
}

// recent are the periods before the end of the report for which burn rates are reported. The alerts use the same
// periods.
var recent = []time.Duration{time.Hour, 6 * time.Hour, 24 * time.Hour, 72 * time.Hour}

// objectiveCount counts the events of an objective.
type objectiveCount struct {
	events, bad, badDespiteClockError uint64
	recent                            []struct{ events, bad uint64 }
}

type objectiveKey struct {
	objective string
	Pair
}

// countObjectives adds an aggregate to the objectives that it concerns.
func (b *Builder) countObjectives(c slo.Aggregate) {
	age := b.cfg.To.Sub(c.Minute)
	for _, o := range b.cfg.Objectives.List {
		limit, ok := b.cfg.Objectives.Limit(o, c.From, c.To)
		if measureNames[o.Measure] != c.What || !ok || age > o.Window {
			continue
		}

		at := objectiveKey{o.Name, Pair{c.From, c.To}}
		t := b.counts[at]
		if t == nil {
			t = &objectiveCount{recent: make([]struct{ events, bad uint64 }, len(recent))}
			b.counts[at] = t
		}

		all, bad, badDespiteClockError := events(c), c.Bad, c.Bad
		if limit > 0 {
			bad += countAbove(c.Times, limit)
			badDespiteClockError += countAbove(c.Times, limit+c.Skew)
		}
		t.events, t.bad, t.badDespiteClockError = t.events+all, t.bad+bad, t.badDespiteClockError+badDespiteClockError
		for i, d := range recent {
			if age <= d {
				t.recent[i].events += all
				t.recent[i].bad += bad
			}
		}
	}
}

// countAbove returns how many measurements exceed a limit.
func countAbove(times *ddsketch.DDSketch, limit time.Duration) uint64 {
	last := times.Index(limit.Seconds()) // the last bin up to the limit
	if times.Value(last) > limit.Seconds() {
		last--
	}
	n := 0.0
	times.GetPositiveValueStore().ForEach(func(bin int, count float64) bool {
		if bin > last {
			n += count
		}
		return false
	})
	return count(n)
}

// results returns the results of all objectives that apply to a pair. covered is false if an objective needs the
// distance of the pair and the distance is unknown.
func (b *Builder) results(pair Pair) (all []Result, distanceKnown bool) {
	distanceKnown = true
	_, isListed := b.cfg.Objectives.Distance(pair.From, pair.To)
	for order, o := range b.cfg.Objectives.List {
		if (o.Measure == config.BetweenRegions) != (pair.From != pair.To) {
			continue
		}
		limit, known := b.cfg.Objectives.Limit(o, pair.From, pair.To)
		if !known {
			distanceKnown = false
			continue
		}

		r := Result{
			Name:         o.Name,
			Title:        o.Title,
			Pair:         pair,
			State:        NoData,
			Measure:      o.Measure,
			Target:       o.Target,
			WithinMS:     milli(limit.Seconds()),
			Hours:        round(min(o.Window, b.cfg.To.Sub(b.cfg.From)).Hours(), 1000),
			Burn:         []Burn{},
			order:        order,
			coversWindow: o.Window <= b.cfg.To.Sub(b.cfg.From),
			worst:        b.worstRequests(key{measureNames[o.Measure], pair}),
			UsesDefault:  o.Within.OneWay && !isListed,
		}

		if t := b.counts[objectiveKey{o.Name, pair}]; t != nil && t.events > 0 {
			r.Events, r.Bad, r.BadSure = t.events, t.bad, t.badDespiteClockError
			used := rate(t.bad, t.events, o.Target)
			r.BudgetLeft, r.State = round(1-used, 1000), Met
			if used > 1+1e-9 { // the tolerance is for rounding: 1 bad event of 100 meets a target of 99 %
				r.State = Spent
			}

			r.TooFew = o.Measure != config.Availability && isTooFew(t.bad, t.events, o.Target) // time is no sample
			if r.TooFew && t.bad > 0 {
				r.State = NoData
			}

			for i, d := range recent {
				if d.Hours() < r.Hours {
					r.Burn = append(r.Burn, Burn{
						Hours:  d.Hours(),
						Events: t.recent[i].events,
						Rate:   round(rate(t.recent[i].bad, t.recent[i].events, o.Target), 100),
					})
				}
			}
		}

		all = append(all, r)
	}

	return all, distanceKnown
}

// significance is how unlikely a small sample must be for a service that just meets its target to count as a miss. It
// is strict because a report has dozens of objectives, and because one hiccup often delays several messages.
const significance = 1e-4

// isTooFew reports whether there are too few events to judge: the budget is less than one event, and a one-sided exact
// binomial test does not show that the target is missed.
func isTooFew(bad, events uint64, target float64) bool {
	n, p := float64(events), 1-target
	if n*p >= 1-1e-9 {
		return false
	}
	tail, exactly := 1.0, math.Pow(target, n) // the probabilities of at least, and of exactly, k bad events
	for k := 0.0; k < float64(bad) && tail >= significance; k++ {
		tail -= exactly
		exactly *= (n - k) / (k + 1) * p / target
	}
	return tail >= significance
}

// isIdle reports whether there were no requests of the objective's kind. Such an objective did not fail. Deliveries are
// different: without measurements, their latency is unknown. But only the pairs that the objectives list must have any,
// and only if no removal explains their absence.
func (o Result) isIdle() bool {
	return o.Events == 0 && (!o.isDelivery() || o.UsesDefault || o.Removed)
}

// rate returns the ratio of the bad events to those that the target allows.
func rate(bad, events uint64, target float64) float64 {
	if events == 0 {
		return 0
	}
	return float64(bad) / float64(events) / (1 - target)
}

// rank orders results by urgency.
func (o Result) rank() int {
	if o.isIdle() {
		return 3
	}
	return slices.Index([]State{Spent, NoData, Met}, o.State)
}

// round rounds x to a multiple of 1/parts.
func round(x, parts float64) float64 { return math.Round(x*parts) / parts }

// InOrder returns the objectives in the order of their file, and then by region. It is the same in every report.
func (r *Report) InOrder() []Result {
	return slices.SortedFunc(slices.Values(r.Objectives), func(a, b Result) int {
		return cmp.Or(cmp.Compare(a.order, b.order), a.compare(b.Pair))
	})
}
