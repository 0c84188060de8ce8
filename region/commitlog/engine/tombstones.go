package engine

import (
	"bytes"
	"context"
	"sync"
)

// Pebble cleans up after deletions only when enough has been written, which takes a quiet shard weeks. Until then, its
// tombstones cost in two ways:
//
//   - After each range tombstone, the next read re-sorts all range tombstones in the memtable. If they overlap, that
//     takes quadratic time and memory. Package state therefore writes few, and starts each at a key that exists.
//   - A scan steps over every deleted key and overwritten value in its range. So polling a queue, such as the notices
//     that are due, costs more with each item that it once had. The Cleaner compacts such ranges.
//
// Neither changes which keys the state has, so voters needn't agree on them, and they need no entry version.

const (
	// A scan is wasteful if it takes more than freeSteps, plus stepsPerKey for each key that it finds.
	freeSteps, stepsPerKey = 64, 4
	// maxWastedSteps amounts to a few seconds of CPU time, enough to justify compacting a range in a large shard.
	maxWastedSteps = 30_000_000
)

// CloseScan closes an iterator that has found a number of keys between low and high, and counts its wasted steps. c
// is nil for a state that is read-only.
func CloseScan(c *Cleaner, it Iterator, found int, low, high []byte) error {
	wasted := int(it.Stats().InternalStats.PointCount) - freeSteps - found*stepsPerKey
	if wasted > 0 && c != nil {
		c.addWaste(wasted, low, high)
	}
	return it.Close()
}

// Cleaner compacts a range of keys whenever scans have wasted about as much work as the compaction costs. It
// picks the range of the scan that exceeds the budget, so each range's chance is its share of the waste. It runs at
// most one goroutine, which close ends.
type Cleaner struct {
	// Budget is how many steps scans may waste. It must not change during a scan.
	Budget int

	compact func(ctx context.Context, low, high []byte)
	running sync.WaitGroup

	mu       sync.Mutex
	wasted   int
	cancel   context.CancelFunc // nil unless a compaction runs
	isClosed bool
}

// addWaste counts the steps that a scan has wasted in a range. It doesn't block.
func (c *Cleaner) addWaste(steps int, low, high []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.wasted += steps
	if c.wasted < c.Budget || c.cancel != nil || c.isClosed {
		return
	}

	ctx, cancel := context.WithCancel(context.Background())
	c.cancel = cancel
	first, last := bytes.Clone(low), bytes.Clone(high)
	c.running.Go(func() {
		defer cancel()
		c.compact(ctx, first, last)

		c.mu.Lock()
		defer c.mu.Unlock()
		c.wasted = 0
		c.cancel = nil
	})
}

// Wasted waits for a compaction that is running, and returns the steps that scans have wasted since the last one.
func (c *Cleaner) Wasted() int {
	c.running.Wait()
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.wasted
}

func (c *Cleaner) close() {
	c.mu.Lock()
	c.isClosed = true
	if c.cancel != nil {
		c.cancel()
	}
	c.mu.Unlock()

	c.running.Wait()
}

// compactRange makes Pebble drop the tombstones and overwritten values from low to high, inclusive.
func (s *DB) compactRange(ctx context.Context, low, high []byte) {
	if s.damage.checkTables() != nil {
		return // compactions may fail, and each flush then brings a write stall closer
	}
	if err := Pebble(s).Compact(ctx, low, append(high, 0), false); err != nil {
		s.log.Debug("cannot compact deleted keys", "err", err) // Pebble reports a failing disk to ObserveFlush
	}
}
