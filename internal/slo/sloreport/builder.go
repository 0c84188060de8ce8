package sloreport

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/DataDog/sketches-go/ddsketch"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/slo"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// Config configures a report.
type Config struct {
	Objectives *config.Objectives
	From, To   time.Time
	// Now is when the measurements are read. The zero value means To.
	Now time.Time
	// JudgesWholePeriod extends the windows of the objectives to the period, such as a month of 31 days.
	JudgesWholePeriod bool
}

// Builder computes a report from aggregates. It stores sums, and the aggregates of the slowest minutes only, so a
// report over a month fits into memory.
type Builder struct {
	cfg       Config
	step      time.Duration // the interval of the values over time
	totals    map[key]*total
	counts    map[objectiveKey]*objectiveCount
	minutes   map[Pair][]uint64 // number of messages in each minute since Config.From
	slow      map[minuteKey]*slowMinute
	requests  map[key][]requestCount // of each minute since Config.From
	incidents []slo.Incident
	regions   map[string]bool
	missing   []Missing
	losses    []loss
	timeline  []Interval

	slowestOfPair map[Pair]*logpb.Exemplar
	traffic       trafficSums
	probes        probeCounts
	waits         waitCounts
	recordedSince map[string]time.Time      // the first heartbeat of each region
	removals      map[string][]slo.Incident // by region, the earliest first
	relisted      map[string]bool           // the removed regions that exist again
}

type key struct {
	what string
	Pair
}

// total is the sum of the aggregates of one kind and one pair of regions.
type total struct {
	times *ddsketch.DDSketch
	lost  uint64
	skew  time.Duration
	spans []*total // for a delivery: the same for each interval
}

func newTotal() *total { return &total{times: slo.NewTimes()} }

func (t *total) add(c slo.Aggregate) error {
	t.lost += c.Bad
	t.skew = max(t.skew, c.Skew)
	return t.times.MergeWith(c.Times)
}

func (t *total) events() uint64 { return count(t.times.GetCount()) + t.lost }

// New returns a Builder. It expects measurements that began between cfg.From and cfg.To.
func New(cfg Config) *Builder {
	cfg.Objectives = cfg.Objectives.WithAvailability()
	cfg.Now = later(cfg.Now, cfg.To)
	if cfg.JudgesWholePeriod {
		cfg.Objectives = withMinWindow(*cfg.Objectives, cfg.To.Sub(cfg.From.Truncate(time.Minute)))
	}

	return &Builder{
		cfg:      cfg,
		step:     stepOf(cfg.To.Sub(cfg.From)),
		probes:   make(probeCounts),
		totals:   make(map[key]*total),
		counts:   make(map[objectiveKey]*objectiveCount),
		minutes:  make(map[Pair][]uint64),
		slow:     make(map[minuteKey]*slowMinute),
		requests: make(map[key][]requestCount),
		regions:  make(map[string]bool),
		removals: make(map[string][]slo.Incident),
		relisted: make(map[string]bool),
	}
}

// withMinWindow returns a copy of objectives in which no window is shorter than a period.
func withMinWindow(o config.Objectives, period time.Duration) *config.Objectives {
	o.List = slices.Clone(o.List)
	for i := range o.List {
		o.List[i].Window = max(o.List[i].Window, period)
	}
	return &o
}

// AddRegion adds a region, even if it has no measurements. missing is the reason why its measurements are missing, or
// "".
func (b *Builder) AddRegion(name, missing string) {
	b.regions[name] = true
	if missing != "" {
		b.missing = append(b.missing, Missing{Region: name, Why: missing})
	}
}

// AddIncident adds an incident. The order does not matter.
func (b *Builder) AddIncident(i slo.Incident) {
	switch i.Kind {
	case slo.KindRemoval:
		b.removals[i.Region] = append(b.removals[i.Region], i)
		slices.SortStableFunc(b.removals[i.Region], compareStarts)
	case slo.KindRelisted:
		b.relisted[i.Region] = true
	default:
		b.incidents = append(b.incidents, i)
	}
}

// Add adds aggregates in any order. The parts of a delivery must be in the same call as the delivery. A minute may be
// added in several calls. Add ignores aggregates outside the period of the report.
func (b *Builder) Add(aggregates []slo.Aggregate) error {
	for _, c := range aggregates {
		if c.Minute.Before(b.cfg.From.Truncate(time.Minute)) || !c.Minute.Before(b.cfg.To) {
			continue
		}
		if err := b.add(c, aggregates); err != nil {
			return fmt.Errorf("%s from %s to %s at %s: %w", c.What, c.From, c.To, c.Minute, err)
		}
	}
	return nil
}

func (b *Builder) add(c slo.Aggregate, others []slo.Aggregate) error {
	if slo.IsProbe(c.What) {
		b.regions[c.From], b.regions[c.To] = true, true
		return b.probes.add(c, b.minuteKeyOf(c).minute)
	}

	at := key{c.What, Pair{c.From, c.To}}
	t := b.totals[at]
	if t == nil {
		t = newTotal()
		b.totals[at] = t
	}
	if err := t.add(c); err != nil {
		return err
	}

	b.regions[c.From], b.regions[c.To] = true, true
	b.countObjectives(c)
	b.countRequests(c)
	b.addLosses(c, others)

	i := int(c.Minute.Sub(b.firstSpan()) / b.step)
	if err := b.waits.add(c, i); err != nil {
		return err
	}

	if c.What != slo.Delivery {
		return nil
	}
	for len(t.spans) <= i {
		t.spans = append(t.spans, newTotal())
	}
	return errors.Join(t.spans[i].add(c), b.recordMinute(c, others))
}

// events returns the number of measurements in an aggregate, including failures.
func events(c slo.Aggregate) uint64 { return count(c.Times.GetCount()) + c.Bad }

// firstSpan returns the start of the first interval.
func (b *Builder) firstSpan() time.Time { return b.cfg.From.Truncate(b.step) }

// stepOf returns the length of the intervals for a period, so that there are at most 72.
func stepOf(d time.Duration) time.Duration {
	const m, h = time.Minute, time.Hour
	for _, step := range []time.Duration{m, 5 * m, 10 * m, 30 * m, h, 3 * h, 6 * h, 12 * h} {
		if d <= 72*step {
			return step
		}
	}
	return 24 * time.Hour
}

// Report returns the report on everything that was added.
func (b *Builder) Report() *Report {
	b.addRemovedRegions()
	r := &Report{
		Version:     Version,
		From:        b.cfg.From,
		To:          b.cfg.To,
		Regions:     slices.Sorted(maps.Keys(b.regions)),
		Missing:     b.reportMissing(),
		Removed:     b.reportRemovals(),
		NoObjective: []Pair{},
		Objectives:  []Result{},
		Deliveries:  []Delivery{},
		Worst:       []Minute{},
		Failed:      []Minute{},
	}
	r.age = b.cfg.Now.Sub(b.cfg.To)
	r.Probes = b.reportProbes(r.Regions)

	faults, takeovers := b.diagnose()
	r.incidentsByLink = b.toIncidents(faults)
	r.Incidents = b.toIncidents(groupLinks(faults, len(b.regions)))
	r.addStandbyWindows(b.toIncidents(takeovers))
	r.Availability = b.countAvailability(r)

	for _, from := range r.Regions {
		for _, to := range r.Regions {
			pair := Pair{from, to}
			r.Deliveries = append(r.Deliveries, b.delivery(pair))
			results, distanceKnown := b.results(pair)
			r.excuseRemoved(results)
			r.Objectives = append(r.Objectives, results...)
			if !distanceKnown {
				r.NoObjective = append(r.NoObjective, pair)
			}
		}
	}
	slices.SortStableFunc(r.Objectives, func(a, b Result) int {
		return cmp.Or(cmp.Compare(a.rank(), b.rank()), cmp.Compare(a.BudgetLeft, b.BudgetLeft))
	})
	// At least one objective is met, and all others are met, idle or have too few events.
	r.Met = len(r.Missing) == 0 && slices.ContainsFunc(r.Objectives, func(o Result) bool { return o.State == Met }) &&
		!slices.ContainsFunc(r.Objectives, func(o Result) bool { return o.State != Met && !o.isIdle() && !o.TooFew })

	r.Waits, r.CatchUps = b.waits.report(r.Regions), b.catchUps(r.Regions)
	r.Relays = b.relays(r.Regions)
	b.explain(r)
	r.Worst = append(r.Worst, b.worst()...)
	r.Failed = append(r.Failed, b.failed()...)
	for i, m := range r.Worst {
		r.Worst[i].Incidents = r.incidentsDuring(m, false)
	}
	for i, m := range r.Failed {
		r.Failed[i].Incidents = r.incidentsDuring(m, true)
	}
	r.Traffic, r.Cost = b.traffic.report(b.cfg.Objectives.Prices)
	b.addTraces(r)
	return r
}

// parts are the parts of a delivery in their order.
var parts = []string{slo.Commit, slo.Link, slo.Write, slo.HandOver}

func (b *Builder) delivery(pair Pair) Delivery {
	d := Delivery{Pair: pair, Span: Span{Start: b.cfg.From}, Parts: []Part{}, OverTime: []Span{}}
	if way, ok := b.cfg.Objectives.Distance(pair.From, pair.To); ok && pair.From != pair.To {
		d.NetworkMS = milli(way.Seconds())
	}

	t := b.totals[key{slo.Delivery, pair}]
	if t == nil {
		return d
	}
	d.Span, d.ClocksMS = t.span(b.cfg.From), milli(t.skew.Seconds())

	for _, what := range parts {
		if p := b.totals[key{what, pair}]; p != nil && !p.times.IsEmpty() {
			d.Parts = append(d.Parts, Part{What: what, MeanMS: p.mean(), P99MS: p.quantile(.99)})
		}
	}

	for start := b.firstSpan(); start.Before(b.cfg.To); start = start.Add(b.step) {
		i := len(d.OverTime)
		if i < len(t.spans) {
			d.OverTime = append(d.OverTime, t.spans[i].span(start))
		} else {
			d.OverTime = append(d.OverTime, Span{Start: start})
		}
	}

	return d
}

func (t *total) span(start time.Time) Span {
	return Span{
		Start:  start,
		Events: t.events(),
		Lost:   t.lost,
		P50MS:  t.quantile(.5),
		P90MS:  t.quantile(.9),
		P99MS:  t.quantile(.99),
		P999MS: t.quantile(.999),
	}
}

func (t *total) mean() float64 { return milli(t.times.GetSum() / t.times.GetCount()) }

// quantile returns the milliseconds within which the share q of the messages has arrived. Messages without a time rank
// last, as the slowest: if the quantile falls on one of them, quantile returns nil.
func (t *total) quantile(q float64) *float64 {
	const roundingError = 1e-6
	arrived := t.times.GetCount()
	rank := max(1, math.Ceil(q*float64(t.events())-roundingError))
	if rank > math.Round(arrived) {
		return nil
	}

	// The sketch counts from 0 and rounds down, so aim between two ranks.
	seconds, err := t.times.GetValueAtQuantile(min(1, (rank-0.5)/max(1, arrived-1)))
	if err != nil {
		return nil
	}
	ms := milli(seconds)
	return &ms
}

// milli converts seconds to milliseconds, rounded to a tenth.
func milli(seconds float64) float64 { return math.Round(seconds*10_000) / 10 }

func count(n float64) uint64 { return uint64(math.Round(max(0, n))) }

// compare orders pairs by name.
func (p Pair) compare(other Pair) int {
	return cmp.Or(strings.Compare(p.From, other.From), strings.Compare(p.To, other.To))
}
