package link

import (
	"maps"
	"slices"
	"sync"
	"time"
)

const (
	// stuckAfter is how long a reader must keep failing to count as stuck. It outlasts a change of either leader.
	stuckAfter = 10 * time.Second
	// stuckMemory is how long a reader counts as stuck after its latest failure. A reconciliation that has got past the
	// error can take much longer to move the position.
	stuckMemory = time.Minute
)

// readFailures tracks the readers of a link that fail without making progress, although the other region responds. Its
// zero value is ready to use, and its lock is a leaf.
type readFailures struct {
	mu      sync.Mutex
	byShard map[int]failureStreak
}

// failureStreak is a reader's failures since its last progress.
type failureStreak struct {
	first, last time.Time
	err         error // the latest
}

func (s failureStreak) isLong() bool { return s.last.Sub(s.first) >= stuckAfter }

// add records a failed attempt to read a shard, and reports whether its reader has just become stuck.
func (f *readFailures) add(shard int, err error, now time.Time) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.byShard == nil {
		f.byShard = make(map[int]failureStreak)
	}

	streak := failureStreak{first: now, last: now, err: err}
	before, hasFailed := f.byShard[shard]
	if hasFailed {
		streak.first = before.first
	}
	f.byShard[shard] = streak
	return streak.isLong() && !before.isLong()
}

// reset forgets the failures of a shard's reader.
func (f *readFailures) reset(shard int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.byShard, shard)
}

// stuckOn returns the error of the first shard whose reader is stuck, or nil.
func (f *readFailures) stuckOn(now time.Time) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, shard := range slices.Sorted(maps.Keys(f.byShard)) {
		if s := f.byShard[shard]; s.isLong() && now.Sub(s.last) < stuckMemory {
			return s.err
		}
	}
	return nil
}
