package region

import (
	"context"
	"math"
	"sync/atomic"
	"time"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/job"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/shard"
)

const (
	// compactInterval is how often rows are removed from the log.
	compactInterval = time.Minute
	// minRowAge is how long all rows are kept. A node that was disconnected for longer starts again from the current
	// state.
	minRowAge = time.Hour
	// maxRowAge and maxRowBytes bound the rows that a shard keeps for a region or an export target that is unavailable.
	// Beyond that, a region that returns must reconcile, and an export target gets the events that it missed from the
	// conversations' state. docs/operate/failover.md documents these values.
	maxRowAge   = 7 * 24 * time.Hour
	maxRowBytes = 1 << 30
)

var compactJob = job.Job{
	Name:     "compaction",
	Failure:  "cannot compact the commit log: retrying",
	Interval: compactInterval,
	Delay:    compactInterval,
}

// Compactor removes rows from the commit log.
type Compactor struct {
	shards  shard.Set
	peers   *peers.Peers
	exports atomic.Pointer[[]string] // names of the export targets; nil before SetExports
}

// SetExports sets the names of the export targets for which the log keeps rows.
func (c *Compactor) SetExports(targets []string) { c.exports.Store(&targets) }

// Run removes rows from the log that all readers have applied, or that exceed maxRowAge or maxRowBytes. It works
// on the shards that this node leads, until ctx is done. stored is Background.StoredUpTo.
func (c *Compactor) Run(ctx context.Context, jobs *job.Runner, stored func(shard int) uint64) {
	if stored == nil {
		stored = func(int) uint64 { return math.MaxUint64 } // without a database, no row has to wait to be stored
	}

	jobs.Leadership.RunPerShard(ctx, len(c.shards), func(ctx context.Context, number int) {
		sh := c.shards[number]
		var end, removed uint64 // the last row, and the last row removed, at the latest compaction
		var compactedAt time.Time
		var indexed uint32 // the version of entries with which earlier data was last indexed completely

		jobs.Run(ctx, compactJob, func(ctx context.Context) error {
			if b, err := sh.Bootstrap(ctx); err == nil && b.GetInUse() > indexed && indexEarlier(ctx, sh) {
				indexed = b.GetInUse()
			}

			last, err := sh.LastRow(ctx)
			if err != nil || (last == end && (removed+1 >= end || time.Since(compactedAt) < minRowAge)) {
				return err // nothing has changed in an idle log
			}

			upto, err := c.compact(ctx, sh, stored(number))
			if err == nil {
				end = last
				removed = upto
				compactedAt = time.Now()
			}
			return err
		}, "shard", number)
	})
}

// compact removes rows in steps until there are none left to remove. It returns the last row removed.
func (c *Compactor) compact(ctx context.Context, sh shard.Shard, stored uint64) (removed uint64, err error) {
	x := &logpb.Compact{
		Settled: uint64(minRowAge / time.Millisecond),
		Oldest:  uint64(maxRowAge / time.Millisecond),
		Bytes:   maxRowBytes,
		Upto:    stored,
		Regions: c.peers.All(),
	}
	if targets := c.exports.Load(); targets != nil {
		x.Exports = *targets
	}

	for {
		result, err := sh.Execute(ctx, &logpb.Command{Compact: x})
		if err != nil {
			return removed, err
		}
		if result.Progress <= removed {
			return removed, nil
		}
		removed = result.Progress
		job.ReportProgress(ctx)
	}
}

// indexEarlier adds the events and users from before version 3 of the log to the indexes of threads and of profiles,
// and ends the bots and deliveries that entries before version 4 left over. It reports whether it has finished all the
// work that the current entry version allows.
func indexEarlier(ctx context.Context, sh shard.Shard) bool {
	for {
		result, err := sh.AppendSync(ctx, &logpb.Command{IndexThreads: true})
		if err != nil || result.Refusal != nil || result.Progress == 0 {
			return err == nil && result.Refusal == nil
		}
		job.ReportProgress(ctx)
	}
}
