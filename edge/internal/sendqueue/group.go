package sendqueue

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/parley-chat/parley/edge/internal/workers"
	"github.com/parley-chat/parley/edge/wire"
)

// Each queue is bounded, but thousands of full ones would not fit into memory. So what a queue holds beyond its share
// counts toward a budget for the whole node.
const (
	// queueShare is what each queue may hold at any time, in bytes. Most queues never hold more, and never touch the
	// budget.
	queueShare = 16 << 10
	// DefaultBudget is a Group.Budget for a node of a usual size.
	DefaultBudget = 128 << 20
	// budgetCheckInterval is how often WaitForBudget looks at the budget.
	budgetCheckInterval = 10 * time.Millisecond
)

// Group is what the queues of a node share. Its exported fields must be set before the first queue is created.
type Group struct {
	// MaxEvents bounds the events in each queue.
	MaxEvents int
	// Budget bounds the bytes that all queues hold beyond their shares. Above half the budget, pages shrink to one
	// share, and a session reads the next page or request only when its queue is within its share. Above the full
	// budget, stalled clients are disconnected.
	Budget int64
	// Workers runs the writers.
	Workers *workers.Pool
	// OnWrite is called with each batch before it is written.
	OnWrite func([]*Message)

	charged  atomic.Int64
	pacers   [len(rests)]pacer // by pace
	deferred deferred
	writes   recentWrites
	relayed  sync.Map // has a *Queue as a key for each large WriteRelayed in progress
}

// charge is what a queue costs the budget, in bytes. It is guarded by Queue.mu.
type charge struct {
	own        int  // batch, and the size of the waiting messages that are not events of large rooms
	batch      int  // size of Queue.batch, and of the events of large rooms that arrived while it was stalled
	excess     int  // the queue's part of Group.charged
	isDetached bool // the client is being disconnected, and the queue is no longer charged
}

// Charged returns the bytes that all queues hold beyond their shares.
func (g *Group) Charged() int64 { return g.charged.Load() }

// chargeLocked records that the queue holds more bytes, or fewer.
func (q *Queue) chargeLocked(bytes int) {
	q.charge.own += bytes
	excess := max(q.charge.own-queueShare, 0)
	if q.charge.isDetached {
		excess = 0
	}

	if excess != q.charge.excess {
		q.group.charged.Add(int64(excess - q.charge.excess))
		q.charge.excess = excess
	}
}

// isOverShareLocked reports whether the queue has to shrink because the budget is running out.
func (q *Queue) isOverShareLocked() bool { return q.charge.excess > 0 && q.group.isBudgetTight() }

func (g *Group) isBudgetTight() bool { return g.Charged() > g.Budget/2 }

// PageBytes returns the size of the next page of events for a client.
func (g *Group) PageBytes() int {
	if g.isBudgetTight() {
		return queueShare
	}
	return wire.PageBytes
}

// WaitForBudget waits while the budget is exceeded and the queue is over its share, for StallTimeout at most. A welcome
// can't shrink as a page does. So its sign-in ends with this wait, which keeps the node from producing welcomes faster
// than EnforceBudget can tell that their clients are stalled.
func (q *Queue) WaitForBudget() {
	for began := time.Now(); q.exceedsBudget() && time.Since(began) < StallTimeout; {
		select {
		case <-time.After(budgetCheckInterval):
		case <-q.to.Context.Done():
			return
		}
	}
}

func (q *Queue) exceedsBudget() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.charge.excess > 0 && q.group.Charged() > q.group.Budget
}

// stalledBytes returns what the queue is charged, if its client is stalled, and otherwise 0.
func (q *Queue) stalledBytes(now time.Time) int {
	q.mu.Lock()
	defer q.mu.Unlock()
	if !q.isStalledLocked(now) {
		return 0
	}
	return q.charge.excess
}

// detach disconnects the client, and returns the queue's bytes to the budget without waiting for the connection to
// close.
func (q *Queue) detach() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.charge.isDetached = true
	q.chargeLocked(0)
	go q.client.CloseWith(wire.CloseSlowReader, "the client is reading too slowly") // ends within CloseTimeout
}

// EnforceBudget disconnects stalled clients while the budget is exceeded, those with the longest queues first. They
// lose nothing: they resume from their cursors.
func (g *Group) EnforceBudget(queues iter.Seq[*Queue], now time.Time) {
	if g.Charged() <= g.Budget {
		return
	}

	stalled := make(map[*Queue]int)
	check := func(q *Queue) {
		if bytes := q.stalledBytes(now); bytes > 0 {
			stalled[q] = bytes
		}
	}
	for q := range queues {
		check(q)
	}
	for q := range g.relayed.Range {
		check(q.(*Queue))
	}

	longestFirst := func(a, b *Queue) int { return cmp.Compare(stalled[b], stalled[a]) }
	for _, q := range slices.SortedFunc(maps.Keys(stalled), longestFirst) {
		if g.Charged() <= g.Budget {
			return
		}
		q.to.Log.Info("send queues exceed their budget: disconnecting a stalled client", "bytes", stalled[q])
		q.detach()
	}
}
