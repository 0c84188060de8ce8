package bench

import (
	"fmt"
	"hash/maphash"
)

// seed makes the hashes of all receivers comparable.
var seed = maphash.MakeSeed()

// receiver checks the messages that one member of a room receives. Each sender's messages must arrive once and in
// order, and each region's messages in the same order at all members. It is owned by the goroutine that reads.
type receiver struct {
	last  []int    // the latest number from each member, or -1
	order []uint64 // by region of the sender: a hash over all numbers in the order of arrival
}

func newReceiver(members, regions int) *receiver {
	r := &receiver{last: make([]int, members), order: make([]uint64, regions)}
	for i := range r.last {
		r.last[i] = -1
	}
	return r
}

// take checks message i, which a member sent in a region.
func (r *receiver) take(i, member, region int) error {
	switch last := r.last[member]; {
	case i == last:
		return fmt.Errorf("message %d was received twice", i)
	case i < last:
		return fmt.Errorf("message %d was received after %d from the same sender: duplicate or out of order", i, last)
	}
	r.last[member] = i
	r.order[region] = maphash.Comparable(seed, [2]uint64{r.order[region], uint64(i)})
	return nil
}
