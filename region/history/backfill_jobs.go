package history

import (
	"cmp"
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/job"
	"github.com/parley-chat/parley/region/shard"
)

// The log requests the backfills that something depends on, such as a move or a standby. The other partial replicas are
// backfilled in the background. The leader finds those when they change, and in a sweep of all conversations.

const (
	// listPage is how many requested backfills are listed at a time.
	listPage = 1000
	// sweepPause is the pause before each page of a sweep.
	sweepPause = 100 * time.Millisecond
	// sweepInterval is the time between two sweeps. An interrupted drop of a replica leaves rows in the database.
	sweepInterval = 12 * time.Hour
)

var (
	pollJob = job.Job{
		Name:       "backfill",
		Failure:    "cannot backfill: retrying",
		Interval:   250 * time.Millisecond,
		MaxBackoff: 250 * time.Millisecond, // the queue backs off, and only for the conversations that fail
	}
	sweepJob = job.Job{
		Name:     "background_backfill",
		Failure:  "cannot copy older history to this region: retrying",
		Interval: 10 * time.Second,
	}
)

// backfiller runs the backfills of a shard during one leadership.
type backfiller struct {
	h      *History
	number int
	shard  shard.Shard
	queue  *backfillQueue

	// missed counts the reasons for an early sweep, such as the start, or a conversation that found the queue full.
	missed    atomic.Int64
	wakeSweep job.Signal
	taking    sync.Mutex // held while changed replicas move from the state to the queue

	polledUpTo event.Conv // owned by pollJob
	sweptAt    time.Time  // owned by sweepJob
}

func (h *History) newBackfiller(ctx context.Context, number int) *backfiller {
	b := &backfiller{h: h, number: number, shard: h.shards[number], wakeSweep: job.NewSignal()}
	b.queue = newBackfillQueue(ctx, b.step)
	b.missed.Store(1)
	return b
}

// Backfill copies events from below the history starts of conversations to this region. It works on the shards that
// this node leads, until ctx is done.
func (h *History) Backfill(ctx context.Context, jobs *job.Runner) {
	jobs.Leadership.RunPerShard(ctx, len(h.shards), func(ctx context.Context, number int) {
		b := h.newBackfiller(ctx, number)
		defer b.queue.wait()
		h.backfillers[number].Store(b)
		defer h.backfillers[number].Store(nil)

		sweeps := sweepJob
		sweeps.Wake = b.wakeSweep
		if h.database != nil {
			sweeps.Name = "database_backfill" // alerts excuse such a job while the database is down
		}

		var running sync.WaitGroup
		defer running.Wait()
		running.Go(func() { jobs.Run(ctx, sweeps, b.sweepIfDue, "shard", number) })
		jobs.Run(ctx, pollJob, b.poll, "shard", number)
	})
}

// QueueBackfill queues a conversation in the background, if this node leads its shard.
func (h *History) QueueBackfill(c *state.View) {
	if b := h.backfillers[c.ID.Shard(len(h.shards))].Load(); b != nil && isPartial(c) {
		b.add(c.ID, c.HistoryRegion)
	}
}

// Sweep examines all conversations of a shard again, if this node leads it.
func (h *History) Sweep(number int) {
	if b := h.backfillers[number].Load(); b != nil {
		b.missed.Add(1)
		b.wakeSweep.Send()
	}
}

// Backfills is the state of a shard's backfills.
type Backfills struct {
	Conversations int   // that are known to lack their older history
	IsSweeping    bool  // a sweep may find more
	IsKnown       bool  // this node leads the shard, and could read it
	Err           error // why one of them is waiting
}

// Pending estimates the number of conversations. It is 0 only if a sweep has found them all, and they are complete.
func (s Backfills) Pending() int {
	if s.IsSweeping {
		return s.Conversations + 1
	}
	return s.Conversations
}

// Backfills returns the state of a shard's backfills, or the zero value unless this node leads the shard.
func (h *History) Backfills(ctx context.Context, number int) (s Backfills) {
	b := h.backfillers[number].Load()
	if b == nil {
		return s
	}

	err := b.shard.ReadAsLeader(ctx, func(l commitlog.LeaderView) error {
		b.addChanged(l)
		s.IsKnown = true
		s.IsSweeping = b.missed.Load() > 0 || !b.isDatabaseReady()
		s.Conversations = b.queue.lenOf(inBackground)

		convs, err := l.PendingBackfills(maxQueuedBackfills)
		s.Conversations += len(convs)
		return err
	})
	if err != nil {
		return Backfills{IsSweeping: true} // it must not look complete
	}

	s.Err = cmp.Or(b.queue.errOf(requested), b.queue.errOf(inBackground))
	return s
}

func (b *backfiller) isDatabaseReady() bool {
	return b.h.database == nil || b.h.database.IsReady(b.number)
}

// add queues a conversation in the background, or leaves it to another sweep if the queue is full.
func (b *backfiller) add(conv event.Conv, historyRegion string) {
	if !b.queue.add(backfill{conv, inBackground}, historyRegion) {
		b.missed.Add(1)
	}
}

// addChanged queues the partial replicas that have changed since its last call.
func (b *backfiller) addChanged(l commitlog.LeaderView) {
	b.taking.Lock()
	defer b.taking.Unlock()
	changed, wasFull := l.PartialReplicas().Take()
	if wasFull {
		b.missed.Add(1)
	}
	for conv, historyRegion := range changed {
		b.add(conv, historyRegion)
	}
}

// poll queues the changed replicas, and the next page of requested ones. It fails while a requested backfill does.
func (b *backfiller) poll(ctx context.Context) error {
	var convs []event.Conv
	err := b.shard.ReadAsLeader(ctx, func(l commitlog.LeaderView) (err error) {
		b.addChanged(l)
		l.PartialReplicas().SetProblems(b.queue.problemOf)
		convs, err = l.PendingBackfillsAfter(b.polledUpTo, listPage)
		return err
	})
	if err != nil {
		return err
	}

	for _, conv := range convs {
		b.polledUpTo = conv
		if b.queue.has(backfill{conv, requested}) {
			continue
		}

		c, err := b.shard.Conversation(ctx, conv)
		if err != nil {
			return err
		}
		if c != nil {
			b.queue.add(backfill{conv, requested}, c.HistoryRegion) // if the queue is full, the next pass finds it
		}
	}

	if len(convs) < listPage {
		b.polledUpTo = event.Conv{}
	}
	return b.queue.errOf(requested)
}

// sweepIfDue also returns an error while a backfill in the background is failing.
func (b *backfiller) sweepIfDue(ctx context.Context) error {
	if !b.isDatabaseReady() {
		return nil
	}

	if missed := b.missed.Load(); missed > 0 || time.Since(b.sweptAt) >= sweepInterval {
		if err := b.sweep(ctx); err != nil {
			return err
		}
		b.sweptAt = time.Now()
		b.missed.Add(-missed)
	}
	return b.queue.errOf(inBackground)
}

// sweep queues each current replica that needs a backfill, and shows the incomplete conversations to the database.
func (b *backfiller) sweep(ctx context.Context) (failure error) {
	for next := []byte(nil); retry.Sleep(ctx, sweepPause); {
		var withGaps []event.Conv
		former := make(map[event.Conv]*state.View)
		visit := func(c *state.View, lost uint64) {
			if lost > 0 {
				withGaps = append(withGaps, c.ID)
			}
			if isPartial(c) && c.NeedsReplica {
				b.add(c.ID, c.HistoryRegion)
			} else if isPartial(c) {
				former[c.ID] = c
			}
		}
		err := b.shard.ReadAsLeader(ctx, func(l commitlog.LeaderView) (err error) {
			next, err = l.ScanConversations(next, visit)
			return err
		})
		if err != nil {
			return err
		}

		if b.h.database != nil && b.isDatabaseReady() {
			failure = cmp.Or(failure, b.h.database.Examine(ctx, b.number, withGaps, former))
		}
		if len(next) == 0 {
			return failure
		}
		job.ReportProgress(ctx)
	}
	return ctx.Err()
}

// isPartial reports whether a conversation has a history start that no requested backfill will lower.
func isPartial(c *state.View) bool {
	return c != nil && len(c.HistoryStart) > 0 && !c.Settings.IsDeleted() && !c.NeedsBackfill
}
