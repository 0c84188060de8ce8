package node

import (
	"sync"
	"time"
)

const (
	// slowWrite is the duration from which a write to the commit log counts as slow, as for the alert ParleyDiskSlow.
	slowWrite = 100 * time.Millisecond
	// minSlowWrites is how many writes must be slow before the disk counts as slow, because any disk has occasional
	// slow writes.
	minSlowWrites = 5
	// speedPeriod is the minimum time for which writes are counted. The maximum is twice as long.
	speedPeriod = time.Minute
)

// diskSpeed measures the share of slow writes among the latest writes to the commit log. The zero value is ready to
// use. It is safe for concurrent use.
type diskSpeed struct {
	mu       sync.Mutex
	began    time.Time // start of the current period
	current  writes
	previous writes // of the previous period
}

type writes struct{ all, slow int }

// observe counts a write.
func (d *diskSpeed) observe(elapsed time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.startPeriodLocked()
	d.current.all++
	if elapsed > slowWrite {
		d.current.slow++
	}
}

// slowPercent returns the percentage of slow writes, or 0 if there are fewer than minSlowWrites.
func (d *diskSpeed) slowPercent() int {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.startPeriodLocked()
	slow, all := d.current.slow+d.previous.slow, d.current.all+d.previous.all
	if slow < minSlowWrites {
		return 0
	}
	return 100 * slow / all
}

// startPeriodLocked starts a new period if the current one is over.
func (d *diskSpeed) startPeriodLocked() {
	switch age := time.Since(d.began); {
	case age >= 2*speedPeriod:
		d.previous = writes{}
	case age >= speedPeriod:
		d.previous = d.current
	default:
		return
	}
	d.current, d.began = writes{}, time.Now()
}
