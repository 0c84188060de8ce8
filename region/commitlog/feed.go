package commitlog

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/internal/util/knob"
	"github.com/parley-chat/parley/region/commitlog/state"
)

const (
	// batchRows is how many rows one step of a feed examines.
	batchRows = 512
	// heartbeatInterval is the maximum time between two results of Next.
	heartbeatInterval = time.Second
	// skippedInterval is how often a feed reports its position to another region while it has no rows for that region.
	// The region writes each new position to its log.
	skippedInterval = time.Minute
	// decisionDelay is how soon the feed reports its position after it skips a decision that is not for the region.
	// Further decisions within the delay share that report.
	decisionDelay = 50 * time.Millisecond
	// MaxCompleteViews is the number of conversations in a UserConversations that have all fields.
	MaxCompleteViews = 200
)

// Feed reads the rows of a shard from a position on, while this voter leads. One goroutine may call Next and Close;
// any goroutine may call RequestConversations.
type Feed struct {
	leader    *Leader
	shard     *Shard
	region    string        // the region that reads, or "" for all rows
	clients   *clientFilter // of the node that reads; nil for all rows
	after     uint64        // the last row examined
	wake      chan struct{} // has room for one signal
	heartbeat *time.Timer   // of the running call of Next; reused

	reported   uint64    // the Upto of the latest batch, in a feed for a region
	reportedAt time.Time // when reported last changed
	// hasPassedDecision means that the running call of Next has examined a decision of this region.
	hasPassedDecision bool

	conversations conversationQueue
}

// Batch is the result of one step of a feed.
type Batch struct {
	Rows []*state.Row
	// Upto is the last row examined. Later batches contain only rows after Upto. In a feed for another region, Upto may
	// lag for up to a minute, but never behind LeaderView.LastRowFor.
	Upto uint64
	// Tenure identifies the leadership under which the log had reached Upto. A reader that stores its position outside
	// the log's disks stores the tenure with that position.
	Tenure uint64
	// Conversations has the results of RequestConversations. They describe the state right after row Upto.
	Conversations []UserConversations
}

// Feed returns a feed that starts after the given row. If region is not empty, the feed has only the rows for that
// region. Feed returns ErrCompacted if some of these rows were removed. Next returns the same error if rows are removed
// before the feed has read them.
func (l *Leader) Feed(after uint64, region string) (*Feed, error) {
	s := l.shard
	if end := s.tail.lastRow(); after > end {
		return nil, fmt.Errorf("position %d is past the end of the commit log (%d)", after, end)
	}

	if !s.acquire() {
		return nil, &NotLeader{}
	}
	defer s.release()

	meta, err := l.Meta()
	if err != nil {
		return nil, err
	}
	if after < meta.GetCompacted() {
		return nil, state.ErrCompacted
	}

	f := &Feed{leader: l, shard: s, region: region, after: after, wake: make(chan struct{}, 1)}
	f.reported = after
	f.reportedAt = time.Now()
	s.tail.follow(f)
	return f, nil
}

// LastRow returns the number of the last row.
func (l LeaderView) LastRow() uint64 { return l.shard.tail.lastRow() }

// LastRowFor returns the last row that concerns another region. That region has caught up once its position reaches
// this row, because later rows are only for other regions. For "", it returns the log's last row, and the feeds of all
// regions then advance to that row.
func (l LeaderView) LastRowFor(region string) (uint64, error) {
	meta, err := l.Meta()
	if region == "" || meta.GetRows() > l.LastRow() { // the tail may lag behind the state
		l.shard.tail.concernAll(meta.GetRows())
	}
	return l.shard.tail.lastFor(region), err
}

// Close ends the feed.
func (f *Feed) Close() {
	f.shard.tail.unfollow(f)
	f.conversations.close()
}

func (f *Feed) signal() {
	select {
	case f.wake <- struct{}{}:
	default:
	}
}

// Next waits for rows or results of RequestConversations. If nothing arrives before the next heartbeat, it returns an
// empty batch with the current position. In a feed for another region, a skipped decision triggers an early heartbeat.
func (f *Feed) Next(ctx context.Context) (Batch, error) {
	b, err := f.next(ctx)
	b.Tenure = f.shard.state.Tenure()
	if err == nil && f.region != "" {
		err = f.leader.CheckRollback()
	}
	if err == nil && f.clients != nil {
		f.clients.finishBatch(b)
	}

	if err == nil && f.region != "" && b.Upto > f.reported {
		isDue := len(b.Rows) > 0 || f.shard.tail.lastFor(f.region) > f.reported
		if isDue || time.Since(f.reportedAt) >= skippedInterval {
			f.reported = b.Upto
			f.reportedAt = time.Now()
		}
		b.Upto = f.reported
	}
	return b, err
}

func (f *Feed) next(ctx context.Context) (Batch, error) {
	if until := clock.UntilTick(heartbeatInterval); f.heartbeat == nil {
		f.heartbeat = time.NewTimer(until)
	} else {
		f.heartbeat.Reset(until)
	}

	for f.hasPassedDecision = false; ; {
		isReportDue := f.hasPassedDecision
		b, err := f.poll()
		if err != nil || len(b.Rows) > 0 || len(b.Conversations) > 0 {
			return b, err
		}

		if f.hasPassedDecision && !isReportDue {
			f.heartbeat.Reset(min(decisionDelay, clock.UntilTick(heartbeatInterval)))
		}
		select {
		case <-f.wake:
		case <-f.heartbeat.C:
			return Batch{Upto: f.after}, nil
		case <-ctx.Done():
			return Batch{}, ctx.Err()
		case <-f.leader.ctx.Done():
			return Batch{}, &NotLeader{}
		}
	}
}

// poll returns the next batch, which may be empty. If all rows examined are for other readers, poll wakes the feed
// again, because more rows may follow.
func (f *Feed) poll() (Batch, error) {
	if !f.shard.acquire() {
		return Batch{}, ErrUnavailable
	}
	defer f.shard.release()

	if err := f.shard.tail.failure(); err != nil {
		return Batch{}, fmt.Errorf("%w: %w", ErrUnavailable, err)
	}

	limit := knob.FeedRows.Or(batchRows)
	// Conversations wait until the feed has nearly caught up, because nextWithConversations returns all remaining rows.
	if f.shard.tail.lastRow() <= f.after+uint64(limit) {
		results, err := f.takeConversations()
		if err != nil {
			return Batch{}, err
		}
		if len(results) > 0 {
			return f.nextWithConversations(results)
		}
	}

	if f.region != "" {
		f.after = f.shard.tail.skip(f.region, f.after)
	}
	rows, inMemory := f.shard.tail.rowsAfter(f.after, limit)
	if !inMemory {
		var err error
		if rows, err = f.leader.Rows(f.after, limit); err != nil {
			return Batch{}, err
		}
	}

	if f.region != "" {
		isDecision := func(r *state.Row) bool { return r.IsDecisionOf(f.shard.region) }
		f.hasPassedDecision = f.hasPassedDecision || slices.ContainsFunc(rows, isDecision)
	}

	if len(rows) > 0 {
		f.after = rows[len(rows)-1].N
		rows = f.selectRows(rows)
		if len(rows) == 0 {
			f.signal()
		}
	}
	return Batch{Rows: rows, Upto: f.after}, nil
}

// selectRows removes the rows that are not for this reader. It reuses the array of rows.
func (f *Feed) selectRows(rows []*state.Row) []*state.Row {
	if f.clients != nil {
		return f.clients.selectRows(rows)
	}
	if f.region == "" {
		return rows
	}
	return slices.DeleteFunc(rows, func(r *state.Row) bool { return !r.IsFor(f.region) })
}
