package slo

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/DataDog/sketches-go/ddsketch"
)

// Retention is how long a region's log stores aggregates.
const Retention = 35 * 24 * time.Hour

// Aggregator collects measurements until Drain. It is safe for concurrent use.
type Aggregator struct {
	// SlowAbove returns the time above which measurements from a region are recorded in bursts, or 0 for the default.
	// It may be nil, and must be set before the first measurement.
	SlowAbove func(from string) time.Duration

	mu         sync.Mutex
	aggregates map[aggregateKey][]*Aggregate // one element for each kind of measurement
}

// aggregateKey identifies the aggregates of one minute and one pair of regions.
type aggregateKey struct {
	minute   int64 // minutes since 1970
	from, to string
}

func (p aggregateKey) newAggregate(what string, times *ddsketch.DDSketch) *Aggregate {
	return &Aggregate{Minute: time.Unix(p.minute*60, 0).UTC(), What: what, From: p.from, To: p.to, Times: times}
}

// Timing is the duration of one measurement.
type Timing struct {
	What  string // the kind, such as Delivery
	Time  time.Duration
	Stage string // of a Delivery: the part that took the time, if it is known
}

// NewAggregator returns an empty Aggregator.
func NewAggregator() *Aggregator { return &Aggregator{aggregates: make(map[aggregateKey][]*Aggregate)} }

// Add records measurements that began at start. skew is their maximum error. The first one is the whole operation, and
// any others are its parts.
func (c *Aggregator) Add(start time.Time, from, to string, skew time.Duration, all ...Timing) {
	c.mu.Lock()
	defer c.mu.Unlock()

	key := aggregateKey{minute: start.Unix() / 60, from: from, to: to}
	aggregates := c.aggregates[key]
	for n, one := range all {
		i := 0
		for i < len(aggregates) && aggregates[i].What != one.What {
			i++
		}
		if i == len(aggregates) {
			aggregates = append(aggregates, key.newAggregate(one.What, NewTimes()))
			c.aggregates[key] = aggregates
		}

		_ = aggregates[i].Times.Add(max(0, one.Time).Seconds()) // it fails only for invalid durations
		aggregates[i].Skew = max(aggregates[i].Skew, skew)
		if n == 0 && one.Time > c.slowAboveLocked(aggregates[i]) {
			aggregates[i].addToBurst(start, one.Time, one.Stage)
		}
	}
}

func (c *Aggregator) slowAboveLocked(a *Aggregate) time.Duration {
	if a.slowAbove == 0 && c.SlowAbove != nil {
		a.slowAbove = c.SlowAbove(a.From)
	}
	a.slowAbove = cmp.Or(a.slowAbove, defaultSlow)
	return a.slowAbove
}

// AddFailure records an operation that began at start and failed or timed out.
func (c *Aggregator) AddFailure(start time.Time, from, to, what string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	key := aggregateKey{minute: start.Unix() / 60, from: from, to: to}
	for _, aggregate := range c.aggregates[key] {
		if aggregate.What == what {
			aggregate.Bad++
			aggregate.addToBurst(start, 0, "")
			return
		}
	}
	aggregate := key.newAggregate(what, NewTimes())
	aggregate.Bad = 1
	aggregate.addToBurst(start, 0, "")
	c.aggregates[key] = append(c.aggregates[key], aggregate)
}

// Drain returns the aggregates sorted by time, and removes them from the Aggregator.
func (c *Aggregator) Drain() []Aggregate {
	c.mu.Lock()
	taken := c.aggregates
	c.aggregates = make(map[aggregateKey][]*Aggregate, len(taken))
	c.mu.Unlock()
	return sorted(taken)
}

func sorted(aggregates map[aggregateKey][]*Aggregate) []Aggregate {
	var all []Aggregate
	for _, some := range aggregates {
		for _, aggregate := range some {
			aggregate.Bursts, aggregate.seconds, aggregate.slowAbove = joinBursts(aggregate.seconds), nil, 0
			all = append(all, *aggregate)
		}
	}
	Sort(all)
	return all
}

// Sort sorts aggregates by minute, kind and regions.
func Sort(aggregates []Aggregate) {
	slices.SortFunc(aggregates, func(a, b Aggregate) int {
		return cmp.Or(a.Minute.Compare(b.Minute), strings.Compare(a.What, b.What), strings.Compare(a.From, b.From),
			strings.Compare(a.To, b.To))
	})
}
