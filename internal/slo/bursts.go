package slo

import (
	"cmp"
	"maps"
	"math/bits"
	"slices"
	"strings"
	"time"

	"github.com/parley-chat/parley/region/commitlog/logpb"
)

const (
	// defaultSlow is the time above which a measurement is slow, unless Aggregator.SlowAbove says otherwise.
	defaultSlow = 250 * time.Millisecond
	// maxBursts bounds the bursts that an Aggregator returns for an aggregate. The largest ones remain.
	maxBursts = 24
)

// Burst says when in their minute some slow or failed operations began, so that a report can tell which incident they
// met. They began in consecutive seconds, and their times are within a factor of two.
type Burst struct {
	First, Last int // seconds of the minute
	Count       uint64
	Longest     time.Duration // 0 if they failed
	Stage       string        // the part of a delivery that took the time, or ""
}

// burstKey identifies the operations of a burst that began in one second.
type burstKey struct {
	stage             string
	magnitude, second int
}

// addToBurst records an operation that was slow, or failed if took is 0.
func (a *Aggregate) addToBurst(start time.Time, took time.Duration, stage string) {
	if a.seconds == nil {
		a.seconds = make(map[burstKey]Burst)
	}
	second := start.Second()
	key := burstKey{stage: stage, magnitude: bits.Len64(uint64(took)), second: second}
	b := a.seconds[key]
	a.seconds[key] = Burst{First: second, Last: second, Count: b.Count + 1, Longest: max(b.Longest, took), Stage: stage}
}

// joinBursts joins consecutive seconds, and returns the largest bursts.
func joinBursts(seconds map[burstKey]Burst) []Burst {
	keys := slices.SortedFunc(maps.Keys(seconds), func(a, b burstKey) int {
		return cmp.Or(strings.Compare(a.stage, b.stage), a.magnitude-b.magnitude, a.second-b.second)
	})

	var all []Burst
	for _, key := range keys {
		b := seconds[key]
		key.second--
		if seconds[key].Count == 0 {
			all = append(all, b)
			continue
		}

		last := &all[len(all)-1]
		last.Last, last.Count, last.Longest = b.Last, last.Count+b.Count, max(last.Longest, b.Longest)
	}

	slices.SortStableFunc(all, func(a, b Burst) int { return cmp.Compare(b.Count, a.Count) })
	return all[:min(len(all), maxBursts)]
}

func packBursts(bursts []Burst) []*logpb.Burst {
	var all []*logpb.Burst
	for _, b := range bursts {
		all = append(all, &logpb.Burst{
			First: int64(b.First), Last: int64(b.Last), Count: b.Count,
			Longest: b.Longest.Microseconds(), Stage: b.Stage,
		})
	}
	return all
}

func unpackBursts(bursts []*logpb.Burst) []Burst {
	var all []Burst
	for _, x := range bursts {
		first := min(max(x.GetFirst(), 0), 59)
		all = append(all, Burst{
			First: int(first), Last: int(min(max(x.GetLast(), first), 59)), Count: x.GetCount(),
			Longest: time.Duration(x.GetLongest()) * time.Microsecond, Stage: x.GetStage(),
		})
	}
	return all
}
