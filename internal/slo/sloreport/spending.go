package sloreport

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/slo"
)

const (
	// maxLosses bounds the losses in memory. Beyond it, the smallest ones keep only their stage.
	maxLosses = 100_000
	// requestTimeout is how long a request may have waited before it failed.
	requestTimeout = 5 * time.Second
	// releasedTimeout is the delay above which released binaries count a delivery without its time.
	releasedTimeout = 10 * time.Second
)

// account says what kind of bad events a loss has, where they were, and whose budget they spend.
type account struct {
	Pair
	effect    string
	stage     string // of a delivery; "" if it is unknown
	objective string // "" if none applies
	// isCounted is true for the strictest of the objectives that share the events, so that they count once.
	isCounted bool
}

// loss is a number of bad events that began at about the same time and took about as long.
type loss struct {
	account
	count   float64
	start   time.Time // zero if no incident can explain them
	seconds int       // they began within this many seconds of start
	took    time.Duration
	isVague bool // only the minute is known
}

// addLosses records the bad events of an aggregate. The parts of a delivery are in others.
func (b *Builder) addLosses(c slo.Aggregate, others []slo.Aggregate) {
	slow := SlowRequests
	switch c.What {
	case slo.Delivery:
		slow = LateMessages
	case slo.Wait:
		slow = LongWaits
	case slo.Send, slo.Connect, slo.Resume:
	default:
		if _, ok := slo.ParseReportedWait(c.What); ok {
			b.addSlow(account{Pair: Pair{c.From, c.To}, effect: ReportedWaits, isCounted: true}, events(c), c, nil)
		}
		return
	}

	type verdict struct {
		objective string
		slow      uint64
	}
	var verdicts []verdict
	for _, o := range b.cfg.Objectives.List {
		if limit, ok := b.cfg.Objectives.Limit(o, c.From, c.To); ok && measureNames[o.Measure] == c.What {
			var v verdict
			if b.cfg.To.Sub(c.Minute) <= o.Window {
				v.objective = o.Name
			}
			if limit > 0 {
				v.slow = countAbove(c.Times, limit)
			}
			verdicts = append(verdicts, v)
		}
	}
	if len(verdicts) == 0 && c.What == slo.Wait { // clients report only long ones
		verdicts = append(verdicts, verdict{slow: events(c)})
	}
	slices.SortStableFunc(verdicts, func(x, y verdict) int { return cmp.Compare(y.slow, x.slow) })

	step := b.interval(c.Minute)
	if c.What == slo.Delivery {
		step.Messages += events(c)
	}
	for i, v := range verdicts {
		a := account{Pair: Pair{c.From, c.To}, effect: slow, objective: v.objective, isCounted: i == 0}
		b.addSlow(a, v.slow, c, others)
		b.addFailed(a, c)
		if i == 0 && c.What == slo.Delivery {
			step.Late += v.slow + c.Bad
		} else if i == 0 {
			step.Failed += c.Bad
		}
	}

	if len(b.losses) > maxLosses {
		b.mergeSmallLosses()
	}
}

// addSlow records the n slowest events of an aggregate.
func (b *Builder) addSlow(a account, n uint64, c slo.Aggregate, others []slo.Aggregate) {
	if n == 0 {
		return
	}

	bursts := slices.DeleteFunc(slices.Clone(c.Bursts), func(x slo.Burst) bool { return x.Longest == 0 })
	slices.SortStableFunc(bursts, func(x, y slo.Burst) int { return cmp.Compare(y.Longest, x.Longest) })
	n = b.addBursts(a, n, c.Minute, bursts)
	if n == 0 {
		return
	}

	if c.What == slo.Delivery {
		a.stage = b.slowestPart(c, others)
	}
	rest := loss{account: a, count: float64(n)}
	if len(bursts) == 0 { // otherwise the rest is scattered, or faster than the nodes' own objectives
		rest.start, rest.seconds, rest.took, rest.isVague = c.Minute, 60, longest(c), true
	}
	b.losses = append(b.losses, rest)
}

// addFailed records the events of an aggregate that have no time.
func (b *Builder) addFailed(a account, c slo.Aggregate) {
	if c.Bad == 0 {
		return
	}
	took := releasedTimeout
	if c.What != slo.Delivery {
		a.effect, took = FailedRequests, 0
	}
	bursts := slices.DeleteFunc(slices.Clone(c.Bursts), func(x slo.Burst) bool { return x.Longest > 0 })
	if n := b.addBursts(a, c.Bad, c.Minute, bursts); n > 0 {
		b.losses = append(b.losses,
			loss{account: a, count: float64(n), start: c.Minute, seconds: 60, took: took, isVague: true})
	}
}

// addBursts records the first n events of bursts, and returns how many of them the bursts lack.
func (b *Builder) addBursts(a account, n uint64, minute time.Time, bursts []slo.Burst) uint64 {
	for _, x := range bursts {
		if taken := min(n, x.Count); taken > 0 {
			a.stage, n = x.Stage, n-taken
			b.losses = append(b.losses, loss{
				account: a, count: float64(taken), start: minute.Add(time.Duration(x.First) * time.Second),
				seconds: x.Last - x.First + 1, took: x.Longest,
			})
		}
	}
	return n
}

// slowestPart returns the part of an aggregate's deliveries that took the most time, apart from the distance, or "".
func (b *Builder) slowestPart(c slo.Aggregate, others []slo.Aggregate) string {
	way, _ := b.cfg.Objectives.Distance(c.From, c.To)
	slowest, most := "", (longest(c)-way)/time.Duration(len(parts)) // less does not explain the delay
	for _, o := range others {
		if !slices.Contains(parts, o.What) || b.minuteKeyOf(o) != b.minuteKeyOf(c) {
			continue
		}

		took := longest(o)
		if o.What == slo.Link {
			took -= way
		}
		if took > most {
			slowest, most = o.What, took
		}
	}

	return slowest
}

func longest(c slo.Aggregate) time.Duration {
	seconds, err := c.Times.GetMaxValue()
	if err != nil {
		return 0 // there are no times
	}
	return time.Duration(math.Round(seconds * float64(time.Second)))
}

// mergeSmallLosses merges the smaller half of the losses by account.
func (b *Builder) mergeSmallLosses() {
	slices.SortStableFunc(b.losses, func(x, y loss) int { return cmp.Compare(y.count, x.count) })
	kept, merged := b.losses[:len(b.losses)/2], make(map[account]int)
	for _, l := range b.losses[len(kept):] {
		i, ok := merged[l.account]
		if !ok {
			i, merged[l.account] = len(kept), len(kept)
			kept = append(kept, loss{account: l.account})
		}
		kept[i].count += l.count
	}
	b.losses = kept
}
