package sloreport

import (
	"cmp"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/slo"
)

// requestCount counts the requests that began in a minute.
type requestCount struct{ events, bad uint64 }

// countRequests counts the requests in an aggregate by minute. It ignores aggregates of other kinds.
func (b *Builder) countRequests(c slo.Aggregate) {
	if c.What != slo.Send && c.What != slo.Connect && c.What != slo.Resume {
		return
	}
	at, of := b.minuteKeyOf(c), key{c.What, Pair{c.From, c.To}}
	all := b.requests[of]
	for len(all) <= at.minute {
		all = append(all, requestCount{})
	}
	all[at.minute].events += events(c)
	all[at.minute].bad += c.Bad
	b.requests[of] = all
}

// worstRequests returns the minute in which most requests of a kind failed. Its Bad is 0 if none has failed.
func (b *Builder) worstRequests(of key) Minute {
	var worst Minute
	for i, n := range b.requests[of] {
		if n.bad > worst.Bad {
			worst = Minute{Start: b.startOf(i), Pair: of.Pair, Events: n.events, Bad: n.bad}
		}
	}
	return worst
}

// failed returns the minutes with the most failed requests of all kinds.
func (b *Builder) failed() []Minute {
	sums := make(map[minuteKey]requestCount)
	for of, all := range b.requests {
		for i, n := range all {
			at := minuteKey{i, of.Pair}
			if sum := sums[at]; n.events > 0 {
				sums[at] = requestCount{sum.events + n.events, sum.bad + n.bad}
			}
		}
	}

	var minutes []Minute
	for at, n := range sums {
		if n.bad > 0 {
			minutes = append(minutes, Minute{Start: b.startOf(at.minute), Pair: at.Pair, Events: n.events, Bad: n.bad})
		}
	}

	slices.SortFunc(minutes, func(x, y Minute) int {
		return cmp.Or(cmp.Compare(y.Bad, x.Bad), x.Start.Compare(y.Start), x.compare(y.Pair))
	})
	return minutes[:min(len(minutes), shownMinutes)]
}

// startOf returns the start of a minute of the report.
func (b *Builder) startOf(minute int) time.Time {
	return b.cfg.From.Truncate(time.Minute).Add(time.Duration(minute) * time.Minute)
}
