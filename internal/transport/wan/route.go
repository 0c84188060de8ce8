package wan

import (
	"context"
	"sync"
	"sync/atomic"
	"time"
)

// route is one direction between two regions.
type route struct {
	defaultDelay     time.Duration // one-way delay in the table of regions
	defaultBandwidth Bandwidth     // in that table

	mu        sync.Mutex
	oneWay    time.Duration
	bandwidth Bandwidth
	maxPacket int // 0 for no limit
	cut       bool
	healed    time.Time     // when the last cut ended
	changed   chan struct{} // closed and replaced with each change of the fields above
	busyUntil time.Time     // when the queue of a narrow route is empty
	sentBytes int

	timerLateness atomic.Int64 // a time.Duration: the moving average of the lateness of timers
}

func newRoute(oneWay time.Duration, bandwidth Bandwidth) *route {
	r := &route{defaultDelay: oneWay, defaultBandwidth: bandwidth, changed: make(chan struct{})}
	r.reset()
	return r
}

func (r *route) setDelay(oneWay time.Duration) {
	r.change(func() { r.oneWay = oneWay })
}

func (r *route) setCut() {
	r.change(func() { r.cut = true })
}

func (r *route) reset() {
	r.change(func() {
		if r.cut {
			r.cut, r.healed = false, time.Now()
		}
		r.oneWay, r.bandwidth, r.maxPacket = r.defaultDelay, r.defaultBandwidth, 0
	})
}

// change calls set, which changes fields guarded by mu, and wakes the callers of waitArrival and transmit.
func (r *route) change(set func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	set()
	close(r.changed)
	r.changed = make(chan struct{})
}

// waitArrival waits until data that was sent at a time arrives at the other side. Data that was in flight during a cut
// arrives after the cut, because TCP would send it again.
func (r *route) waitArrival(ctx context.Context, sent time.Time) error {
	lateness := time.Duration(r.timerLateness.Load())
	for {
		r.mu.Lock()
		if r.healed.After(sent) {
			sent = r.healed
		}
		due, cut, changed := sent.Add(r.oneWay), r.cut, r.changed
		r.mu.Unlock()

		var timer <-chan time.Time
		if !cut {
			wait := time.Until(due) - lateness
			if wait <= 0 {
				return nil
			}
			timer = time.After(wait)
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-changed:
		case <-timer:
			r.recordLateness(time.Since(due) + lateness)
		}
	}
}

// recordLateness updates the average lateness of timers. Go sleeps in whole milliseconds on Linux, so timers are
// about half a millisecond late, and waitArrival starts them earlier by that time. In virtual time they are never late.
// The value is an estimate: one of two concurrent updates may be lost.
func (r *route) recordLateness(lateness time.Duration) {
	const tick = time.Millisecond // a larger value means a busy machine, and does not predict the next timer
	mean := time.Duration(r.timerLateness.Load())
	r.timerLateness.Store(int64(min(mean+(min(lateness, tick)-mean)/16, tick/2)))
}
