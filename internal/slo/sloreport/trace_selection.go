package sloreport

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/cluster/latency/latencypb"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// linkedTraces is the number of traces to which a report refers for a slow minute or a cause.
const linkedTraces = 2

// compareExemplars orders exemplars by duration, the slowest first.
func compareExemplars(x, y *logpb.Exemplar) int {
	if x.GetTotal() != y.GetTotal() {
		return cmp.Compare(y.GetTotal(), x.GetTotal())
	}
	return strings.Compare(traceID(x), traceID(y))
}

// keepSlowest adds x to a sorted list, and keeps at most limit.
func keepSlowest(sorted []*logpb.Exemplar, x *logpb.Exemplar, limit int) []*logpb.Exemplar {
	if i, exists := slices.BinarySearchFunc(sorted, x, compareExemplars); i < limit && !exists {
		return slices.Insert(sorted[:min(len(sorted), limit-1)], i, x)
	}
	return sorted
}

func tracesOf(exemplars []*logpb.Exemplar) []Trace {
	traces := make([]Trace, len(exemplars))
	for i, x := range exemplars {
		traces[i] = traceOf(x)
	}
	return traces
}

// addExemplars keeps the slowest exemplar of each pair of regions, and the exemplars from minutes with late messages.
// It must be called after the aggregates of the minute are added.
func (b *Builder) addExemplars(minute time.Time, exemplars []*logpb.Exemplar) {
	if b.slowestOfPair == nil {
		b.slowestOfPair = make(map[Pair]*logpb.Exemplar)
	}
	for _, x := range exemplars {
		pair := Pair{x.GetFrom(), x.GetTo()}
		if slowest := b.slowestOfPair[pair]; slowest == nil || compareExemplars(x, slowest) < 0 {
			b.slowestOfPair[pair] = x
		}
		if s := b.slowMinuteAt(minute, pair); s != nil {
			s.exemplars = keepSlowest(s.exemplars, x, linkedTraces)
		}
	}
}

// slowMinuteAt returns a minute with late messages, or nil.
func (b *Builder) slowMinuteAt(start time.Time, pair Pair) *slowMinute {
	return b.slow[minuteKey{int(start.Sub(b.startOf(0)) / time.Minute), pair}]
}

// addTraces selects the traces of a report, and refers to them.
func (b *Builder) addTraces(r *Report) {
	selected := slices.Collect(maps.Values(b.slowestOfPair))
	refer := func(exemplars []*logpb.Exemplar) []string {
		ids := []string{}
		for _, x := range exemplars {
			selected, ids = append(selected, x), append(ids, traceID(x))
		}
		return ids
	}

	for i, m := range r.Worst {
		if s := b.slowMinuteAt(m.Start, m.Pair); s != nil {
			r.Worst[i].Traces = refer(s.exemplars)
		}
	}
	for i, exemplars := range b.exemplarsOf(r.Causes) {
		r.Causes[i].Traces = refer(exemplars)
	}

	slices.SortFunc(selected, compareExemplars)
	r.Traces = tracesOf(slices.Compact(selected))
}

// exemplarsOf returns the slowest exemplars for each cause. An exemplar belongs to the first cause whose incident it
// met, or else to the cause for its slowest stage.
func (b *Builder) exemplarsOf(causes []Cause) [][]*logpb.Exemplar {
	all := make([][]*logpb.Exemplar, len(causes))
	for at, minute := range b.slow {
		concerns := func(c Cause) bool {
			return slices.Contains(c.Pairs, at.Pair) &&
				slices.ContainsFunc(c.Effects, func(e Effect) bool { return e.What == LateMessages })
		}

		distance, _ := b.cfg.Objectives.Distance(at.From, at.To)
		for _, x := range minute.exemplars {
			t := traceOf(x)
			i := slices.IndexFunc(causes, func(c Cause) bool { return concerns(c) && t.overlaps(c.Incident) })
			if i < 0 {
				stage := t.slowestStage(milli(distance.Seconds())).What
				i = slices.IndexFunc(causes, func(c Cause) bool {
					return concerns(c) && c.Stage != "" && c.Stage == stage
				})
			}
			if i >= 0 {
				all[i] = keepSlowest(all[i], x, linkedTraces)
			}
		}
	}

	return all
}

// TraceSearch finds the slowest traces in the measurements that a node's admin API streams. Set its fields before the
// first call of AddPart.
type TraceSearch struct {
	Pair            // "" matches any region
	ID    string    // "" matches any trace
	Since time.Time // of the start; zero for no limit, as for Until
	Until time.Time
	Limit int // the maximum number of traces

	slowest []*logpb.Exemplar
	regions []string
	missing []Missing
}

// TraceList is the result of a TraceSearch.
type TraceList struct {
	Regions []string  `json:"regions"`
	Missing []Missing `json:"missing"` // regions that did not answer
	Traces  []Trace   `json:"traces"`  // the slowest first
}

// AddPart searches a part of the measurements. It never fails.
func (s *TraceSearch) AddPart(p *latencypb.RecordPart) error {
	if !slices.Contains(s.regions, p.GetRegion()) {
		s.regions = append(s.regions, p.GetRegion())
	}
	if p.GetMissing() != "" && cmp.Or(s.To, p.GetRegion()) == p.GetRegion() { // the receiving region stores a trace
		s.missing = append(s.missing, Missing{Region: p.GetRegion(), Why: p.GetMissing()})
	}
	for _, m := range p.GetMeasured().GetMinutes() {
		for _, x := range m.GetExemplars() {
			if s.matches(x) {
				s.slowest = keepSlowest(s.slowest, x, s.Limit)
			}
		}
	}
	return nil
}

func (s *TraceSearch) matches(x *logpb.Exemplar) bool {
	start := time.UnixMicro(x.GetTrace().GetAcceptedAt())
	isInPeriod := !start.Before(s.Since) && (s.Until.IsZero() || start.Before(s.Until))
	isOnPath := cmp.Or(s.From, x.GetFrom()) == x.GetFrom() && cmp.Or(s.To, x.GetTo()) == x.GetTo()
	return isInPeriod && isOnPath && (s.ID == "" || s.ID == traceID(x))
}

// Result returns what the search has found.
func (s *TraceSearch) Result() TraceList {
	return TraceList{
		Regions: slices.Sorted(slices.Values(s.regions)),
		Missing: append([]Missing{}, s.missing...),
		Traces:  tracesOf(s.slowest),
	}
}
