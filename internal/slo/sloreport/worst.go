package sloreport

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/slo"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

const (
	// shownMinutes is the number of slow minutes in a report.
	shownMinutes = 10
	// maxSlowMinutes is the maximum number of slow minutes in memory. Beyond it, those with the fewest late messages
	// are removed.
	maxSlowMinutes = 10_000
)

// minuteKey is a minute since the start of the report, and a pair of regions.
type minuteKey struct {
	minute int
	Pair
}

// slowMinute contains the measurements of a minute with late messages.
type slowMinute struct {
	bad   uint64
	steps map[string]*total // by the kind in package slo; slo.Delivery is the sum of the parts

	exemplars []*logpb.Exemplar // the slowest deliveries, the slowest first
}

func (b *Builder) minuteKeyOf(c slo.Aggregate) minuteKey {
	return minuteKey{int(c.Minute.Sub(b.cfg.From.Truncate(time.Minute)) / time.Minute), Pair{c.From, c.To}}
}

// recordMinute counts the messages of a minute. If some were late, it also stores the parts of the deliveries, which it
// finds in others.
func (b *Builder) recordMinute(c slo.Aggregate, others []slo.Aggregate) error {
	at := b.minuteKeyOf(c)
	all := b.minutes[at.Pair]
	for len(all) <= at.minute {
		all = append(all, 0)
	}
	all[at.minute] += events(c)
	b.minutes[at.Pair] = all

	bad := uint64(0)
	for _, o := range b.cfg.Objectives.List {
		limit, ok := b.cfg.Objectives.Limit(o, c.From, c.To)
		if ok && limit > 0 && measureNames[o.Measure] == slo.Delivery {
			bad = max(bad, c.Bad+countAbove(c.Times, limit))
		}
	}
	if bad == 0 {
		return nil
	}
	s := b.slow[at]
	if s == nil {
		s = &slowMinute{steps: make(map[string]*total)}
		b.slow[at] = s
		b.removeOldMinutes()
	}
	s.bad += bad
	for _, o := range others {
		if b.minuteKeyOf(o) != at || (o.What != slo.Delivery && !slices.Contains(parts, o.What)) {
			continue
		}
		if s.steps[o.What] == nil {
			s.steps[o.What] = newTotal()
		}
		if err := s.steps[o.What].add(o); err != nil {
			return err
		}
	}
	return nil
}

// removeOldMinutes removes minutes if there are more than maxSlowMinutes.
func (b *Builder) removeOldMinutes() {
	if len(b.slow) > maxSlowMinutes {
		for _, at := range b.slowest()[maxSlowMinutes/2:] {
			delete(b.slow, at)
		}
	}
}

// slowest returns the minutes with late messages, those with the most first.
func (b *Builder) slowest() []minuteKey {
	all := make([]minuteKey, 0, len(b.slow))
	for at := range b.slow {
		all = append(all, at)
	}
	slices.SortFunc(all, func(x, y minuteKey) int {
		return cmp.Or(cmp.Compare(b.slow[y].bad, b.slow[x].bad), cmp.Compare(x.minute, y.minute), x.compare(y.Pair))
	})
	return all
}

// worst returns the minutes with the most late messages.
func (b *Builder) worst() []Minute {
	var worst []Minute
	for _, at := range b.slowest()[:min(len(b.slow), shownMinutes)] {
		s := b.slow[at]
		m := Minute{
			Start: b.startOf(at.minute), Pair: at.Pair,
			Events: b.minutes[at.Pair][at.minute], Bad: s.bad, P99MS: s.steps[slo.Delivery].quantile(.99),
		}

		most := 0.0                               // the largest excess over the usual time
		if 2*s.steps[slo.Delivery].lost > s.bad { // most of the late messages have no parts
			most = math.Inf(1)
		}
		for _, what := range parts {
			t, usual := s.steps[what], b.totals[key{what, at.Pair}]
			if t == nil {
				continue
			}
			longest, half := t.quantile(1), usual.quantile(.5)
			if longest != nil && half != nil && *longest-*half > most {
				most, m.Slowest, m.SlowestMS = *longest-*half, what, *longest
			}
		}

		worst = append(worst, m)
	}

	return worst
}
