package commitlog

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/parley-chat/parley/region/clock"
	"github.com/parley-chat/parley/region/commitlog/state"
)

const (
	// batchRows is how many rows one step of a feed examines.
	batchRows = 512
	// heartbeatInterval is the maximum time between two results of Next.
	heartbeatInterval = time.Second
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
	after     uint64
	wake      chan struct{} // has room for one signal
	heartbeat *time.Timer   // of the running call of Next; reused

	conversations conversationQueue
}

// Batch is the result of one step of a feed.
type Batch struct {
	Rows []*state.Row
	// Upto is the last row examined. No later batch has a row up to it.
	Upto uint64
	// Conversations has the results of RequestConversations. They describe the state right after row Upto.
	Conversations []UserConversations
}

// Feed returns a feed of the rows after a number. If region is not empty, the feed has only the rows for that region.
// Feed returns ErrCompacted if some of these rows were removed. Next returns it if rows are removed before the feed has
// read them.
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
	s.tail.follow(f)
	return f, nil
}

// LastRow returns the number of the last row.
func (l LeaderView) LastRow() uint64 { return l.shard.tail.lastRow() }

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

// Next waits for rows or results of RequestConversations. It returns an empty batch with the present position if there
// are none until the next heartbeat.
func (f *Feed) Next(ctx context.Context) (Batch, error) {
	b, err := f.next(ctx)
	if err == nil && f.clients != nil {
		f.clients.finishBatch(b)
	}
	return b, err
}

func (f *Feed) next(ctx context.Context) (Batch, error) {
	if until := clock.UntilTick(heartbeatInterval); f.heartbeat == nil {
		f.heartbeat = time.NewTimer(until)
	} else {
		f.heartbeat.Reset(until)
	}
	for {
		b, err := f.poll()
		if err != nil || len(b.Rows) > 0 || len(b.Conversations) > 0 {
			return b, err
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
	if f.shard.tail.lastRow() <= f.after+batchRows { // otherwise the result of nextWithConversations could have any number of rows
		results, err := f.takeConversations()
		if err != nil {
			return Batch{}, err
		}
		if len(results) > 0 {
			return f.nextWithConversations(results)
		}
	}
	rows, inMemory := f.shard.tail.rowsAfter(f.after, batchRows)
	if !inMemory {
		var err error
		if rows, err = f.leader.Rows(f.after, batchRows); err != nil {
			return Batch{}, err
		}
	}
	if f.region != "" {
		rows = limitSnapshots(rows)
	}
	if len(rows) > 0 {
		f.after = rows[len(rows)-1].N
		if rows = f.selectRows(rows); len(rows) == 0 {
			f.signal()
		}
	}
	return Batch{Rows: rows, Upto: f.after}, nil
}

// maxSnapshotBytes bounds the snapshots in one batch for another region, except that a single snapshot may be larger.
// The region that reads them divides a batch with many members into several entries.
const maxSnapshotBytes = 128 << 10

// limitSnapshots cuts rows where their snapshots exceed maxSnapshotBytes. It always keeps the first snapshot.
func limitSnapshots(rows []*state.Row) []*state.Row {
	size := 0
	for i, r := range rows {
		if _, ok := r.Change.(*state.SnapshotSent); !ok {
			continue
		}
		if size += r.Size(); size > maxSnapshotBytes && size > r.Size() {
			return rows[:i]
		}
	}
	return rows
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
