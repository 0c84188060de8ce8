package clock

import (
	"slices"
	"time"
)

// MaxOffset is the maximum offset between a node's clock and the majority's. Beyond it, the node leads no
// shard and is not ready.
const MaxOffset = 500 * time.Millisecond

// Offset is how far another node's clock is ahead of this node's, with the maximum error.
type Offset struct{ Ahead, Uncertainty time.Duration }

// minimum returns the possible offset that is closest to 0.
func (o Offset) minimum() time.Duration {
	if o.Ahead < 0 {
		return min(o.Ahead+o.Uncertainty, 0)
	}
	return max(o.Ahead-o.Uncertainty, 0)
}

// Agrees reports whether the difference between the clocks may be within MaxOffset.
func (o Offset) Agrees() bool { return o.minimum().Abs() <= MaxOffset }

// Majority returns how far the clocks of the majority are ahead of this node's. It returns false if there is no other
// clock, or if no more than half of all clocks, including this node's, agree within MaxOffset.
func Majority(others []Offset) (ahead time.Duration, known bool) {
	if len(others) == 0 {
		return 0, false
	}

	all := make([]time.Duration, 1, len(others)+1) // starts with this node's clock, whose offset is 0
	for _, o := range others {
		all = append(all, o.minimum())
	}
	slices.Sort(all)
	median := all[len(all)/2] // belongs to the majority, if there is one

	agree := 0
	for _, offset := range all {
		if (offset - median).Abs() <= MaxOffset {
			agree++
		}
	}
	if 2*agree <= len(all) {
		return 0, false
	}

	return median, true
}
