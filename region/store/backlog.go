package store

import (
	"context"
	"time"
)

// Backlog describes the rows of a shard that are not written to the database yet.
type Backlog struct {
	Rows  uint64
	Bytes uint64        // an estimate
	Age   time.Duration // of the oldest row; 0 if there is none
	Err   error         // the error that stops writing; nil while rows are written

	// Unrestored counts the conversations, users and records that could not be restored to a recovered log.
	// UnrestoredWhy names up to maxNamed of them, each with its reason.
	Unrestored    uint64
	UnrestoredWhy []string

	// Missing counts the trimmed events whose content no region has, unless an operator has accepted their loss.
	Missing uint64
}

// Backlog returns the backlog of a shard that this node writes to the database. It returns false for other shards,
// and if the shard does not answer before ctx ends.
func (s *Store) Backlog(ctx context.Context, shard int) (b Backlog, known bool) {
	writers := s.writers.Load()
	if writers == nil || !(*writers)[shard].isLeader.Load() {
		return Backlog{}, false
	}
	w := (*writers)[shard]
	end, err := w.shard.LastRow(ctx)
	if err != nil {
		return Backlog{}, false
	}
	upto := w.backlogStart()
	if end > upto {
		b.Rows = end - upto
		b.Age = w.arrivals.observe(upto, end, time.Now())
	}
	if b.Bytes, err = w.shard.BytesAfter(ctx, upto); err != nil {
		return Backlog{}, false
	}
	if failure := w.failure.Load(); failure != nil {
		b.Err = *failure
	}
	b.Unrestored, b.UnrestoredWhy = w.unrestored.describe()
	b.Missing = uint64(w.missingEvents.Load())
	return b, true
}

// backlogStart returns the row after which the backlog begins.
func (w *writer) backlogStart() uint64 { return max(w.assumedUpTo.Load(), w.writtenUpTo.Load()) }

// resumeBacklog takes the backlog of the former leader from the log, because the database may be unavailable. The
// position only describes the backlog: trimming and compaction wait for the database, which may have been restored
// meanwhile.
func (w *writer) resumeBacklog(ctx context.Context) {
	p, err := w.shard.StorePosition(ctx)
	if err != nil && ctx.Err() == nil {
		w.log.Warn("cannot read the database's position from the commit log: "+
			"the backlog may be inaccurate until the database responds", "err", err)
	}
	since := time.Now()
	if p.UnstoredSince > 0 {
		since = since.Add(-max(0, time.Since(time.UnixMilli(p.UnstoredSince))))
	}
	end, _ := w.shard.LastRow(ctx) // without it, the rows count from when they are first seen
	w.arrivals.reset(end, since)

	w.assumedUpTo.Store(p.Row)
	w.failure.Store(nil)
}
