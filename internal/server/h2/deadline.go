package h2

import (
	"sync"
	"time"
)

const (
	// timePerByte is the speed of the slowest link whose traffic postpones deadlines: 8 kbit/s.
	timePerByte = time.Millisecond
	// maxPostponement bounds the life of a stalled stream on a busy connection.
	maxPostponement = 5 * time.Minute
)

// traffic follows the bodies that cross a connection in one direction. Pings and headers don't count.
type traffic struct {
	maxGap time.Duration

	mu        sync.Mutex // taken after deadline.mu
	busyUntil time.Time
}

func (t *traffic) add(bytes int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	busy := max(time.Until(t.busyUntil), 0) + time.Duration(bytes)*timePerByte
	t.busyUntil = time.Now().Add(min(busy, t.maxGap))
}

// busyFor returns how much longer the traffic so far would occupy the slowest link.
func (t *traffic) busyFor() time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	return time.Until(t.busyUntil)
}

// deadline limits a stream's reads, or its writes.
type deadline struct {
	traffic  *traffic
	setBelow func(time.Time) error // the stream's deadline in net/http; never fails

	mu        sync.Mutex
	at        time.Time     // zero for none
	grace     time.Duration // how far traffic may postpone it
	timer     *time.Timer
	isWaiting bool
	isClosed  bool
}

func newDeadline(t *traffic, timeout time.Duration, setBelow func(time.Time) error) *deadline {
	_ = setBelow(time.Time{})
	return &deadline{traffic: t, setBelow: setBelow, at: time.Now().Add(timeout), grace: maxPostponement}
}

// await runs a read or write, and ends it at the deadline.
func (d *deadline) await(transfer func() (int, error)) (int, error) {
	d.update(func() { d.isWaiting = true })
	defer d.update(func() { d.isWaiting = false })
	n, err := transfer()
	if err == nil {
		d.traffic.add(n)
	}
	return n, err
}

// set moves the deadline. A time that has already come is meant to interrupt, and isn't postponed.
func (d *deadline) set(at time.Time) {
	d.update(func() {
		d.at, d.grace = at, 0
		if at.After(time.Now()) {
			d.grace = maxPostponement
		}
	})
}

func (d *deadline) close() { d.update(func() { d.isClosed = true }) }

// update applies a change, and then ends a transfer that is overdue, or schedules the next check.
func (d *deadline) update(change func()) {
	d.mu.Lock()
	defer d.mu.Unlock()

	change()
	if d.timer != nil {
		d.timer.Stop()
	}
	if !d.isWaiting || d.isClosed || d.at.IsZero() {
		return
	}

	left := time.Until(d.at)
	left = max(left, min(d.traffic.busyFor(), left+d.grace))
	switch {
	case left <= 0:
		_ = d.setBelow(time.Unix(1, 0))
	case d.timer == nil:
		d.timer = time.AfterFunc(left, func() { d.update(func() {}) })
	default:
		d.timer.Reset(left)
	}
}
