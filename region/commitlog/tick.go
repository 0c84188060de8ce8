package commitlog

import (
	"sync"
	"sync/atomic"
	"time"
)

const (
	// tickInterval is the longest that a command waits for others while the node is busy.
	tickInterval = 8 * time.Millisecond
	// loadWindow is the time over which the load is measured.
	loadWindow = 250 * time.Millisecond
	// A node becomes busy at busyRate commands a second, and stays busy down to calmRate.
	busyRate = 3500
	calmRate = 3000
)

// commitTick batches the commands of a busy node. Most of the cost of a commit is the same for one command and for
// many: a sync, the calls to other voters, and a write to each client. So all shards of a busy node hold their commands
// for one timer, which then has them proposed together.
//
// The node is busy if it applies many commands, as a leader or a follower, and at least a quarter of those that it
// accepts arrive while another one is unanswered. A sender who waits for each result is never held, however fast it is,
// because there is nothing to batch its commands with. Nor is a command that follows a pause.
type commitTick struct {
	observe func() // see Config.ObserveTick

	applied    atomic.Int64 // commands in this window
	unanswered atomic.Int64

	mu          sync.Mutex
	isBusy      bool
	windowStart time.Time
	arrived     int // requests in this window
	overlapping int // those that found another one unanswered
	lastArrival time.Time
	held        []func() // what the next tick calls
}

// arrive counts a request, which the caller removes from unanswered before it returns the result. It reports whether
// the request should wait for the tick.
func (t *commitTick) arrive() (shouldWait bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	now := time.Now()
	if elapsed := now.Sub(t.windowStart); elapsed >= loadWindow {
		rate := float64(t.applied.Swap(0)) / elapsed.Seconds()
		t.isBusy = (rate >= busyRate || t.isBusy && rate >= calmRate) && t.overlapping > t.arrived/4
		t.windowStart, t.arrived, t.overlapping = now, 0, 0
	}
	t.arrived++
	if t.unanswered.Add(1) > 1 {
		t.overlapping++
	}
	pause := now.Sub(t.lastArrival)
	t.lastArrival = now
	return t.isBusy && pause < tickInterval
}

// hold has the next tick call release, which must not block. No timer runs while nothing is held.
func (t *commitTick) hold(release func()) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.held = append(t.held, release); len(t.held) == 1 {
		time.AfterFunc(tickInterval, t.fire)
	}
}

func (t *commitTick) fire() {
	t.mu.Lock()
	held := t.held
	t.held = nil
	t.mu.Unlock()
	t.observe()
	for _, release := range held {
		release()
	}
}
