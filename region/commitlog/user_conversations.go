package commitlog

import (
	"cmp"
	"slices"
	"sync"

	"github.com/parley-chat/parley/internal/util/knob"
	"github.com/parley-chat/parley/region/commitlog/engine"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// A user may have thousands of conversations. So a feed reads them in the background, in readRequested, and continues
// with its rows. When a result is complete, nextWithConversations reads only what has changed meanwhile, and adds the
// result to a batch.

const (
	// maxUsersPerBatch bounds the users whose conversations are in one batch.
	maxUsersPerBatch = 32
	// maxFeedReaders bounds the users whose conversations a feed reads at a time. It takes several, so that their waits
	// for the disk overlap.
	maxFeedReaders = 16
)

// UserConversations lists the conversations of a user.
type UserConversations struct {
	User          string
	Conversations []*state.View // most recently active first; only the first MaxCompleteViews have all fields
}

// conversationQueue has the users whose conversations a feed is to return.
type conversationQueue struct {
	mu        sync.Mutex
	requested map[string]struct{}  // users without a result in a batch
	waiting   []string             // requested users whose conversations were not read yet
	results   []conversationsAtRow // conversations that were read, and are not in a batch yet
	readers   int                  // the running calls of readRequested
	err       error                // the first error that ended one of them, or nil
}

// conversationsAtRow has the conversations of a user as they were after a row.
type conversationsAtRow struct {
	UserConversations
	row uint64
}

func (q *conversationQueue) close() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.waiting = nil
}

// RequestConversations makes the feed return the conversations of a user, after the last row that they include. One
// result answers all earlier requests for the user.
func (f *Feed) RequestConversations(user string) {
	if f.clients != nil {
		f.clients.addUser(user)
	}

	q := &f.conversations
	q.mu.Lock()
	defer q.mu.Unlock()
	if _, ok := q.requested[user]; ok {
		return
	}

	if q.requested == nil {
		q.requested = make(map[string]struct{}, 1)
	}
	q.requested[user] = struct{}{}
	q.waiting = append(q.waiting, user)
	f.signal()
}

// takeConversations returns the conversations that have been read, for at most maxUsersPerBatch users. If more users
// are waiting, it starts reading their conversations.
func (f *Feed) takeConversations() ([]conversationsAtRow, error) {
	q := &f.conversations
	q.mu.Lock()
	defer q.mu.Unlock()

	for range min(len(q.waiting), maxFeedReaders-q.readers) {
		q.readers++
		go f.readRequested()
	}

	n := min(len(q.results), knob.FeedUsers.Or(maxUsersPerBatch))
	results := q.results[:n:n]
	q.results = q.results[n:]
	if len(q.results) > 0 {
		f.signal()
	}
	for _, a := range results {
		delete(q.requested, a.User)
	}
	return results, q.err
}

// readRequested reads the conversations of users until no user is waiting, the feed is closed, or a read fails.
func (f *Feed) readRequested() {
	q := &f.conversations
	q.mu.Lock()
	defer q.mu.Unlock()

	for len(q.waiting) > 0 && q.err == nil {
		user := q.waiting[0]
		q.waiting = q.waiting[1:]

		q.mu.Unlock()
		a, err := f.readConversations(user)
		q.mu.Lock()

		if engine.DamageOf(err) != nil { // only this user's sign-in fails, not the feed that all clients share
			delete(q.requested, user)
			continue
		}
		q.results = append(q.results, a)
		q.err = cmp.Or(q.err, err)
		f.signal()
	}
	q.readers--
}

func (f *Feed) readConversations(user string) (conversationsAtRow, error) {
	ticket, err := f.shard.reads.Wait(f.leader.ctx, user)
	if err != nil {
		return conversationsAtRow{}, &NotLeader{}
	}
	defer ticket.Leave()
	yieldToOthers()
	ticket.Watch(f.leader.ctx)

	if !f.shard.acquire() {
		return conversationsAtRow{}, ErrUnavailable
	}
	defer f.shard.release()

	snap := f.shard.state.Snapshot()
	defer func() { _ = snap.Close() }() // it was only read
	meta, err := snap.Meta()
	if err != nil {
		return conversationsAtRow{}, err
	}
	convs, err := snap.WithSteps(ticket.Step).Conversations(user, MaxCompleteViews)
	return conversationsAtRow{UserConversations{User: user, Conversations: convs}, meta.GetRows()}, err
}

// nextWithConversations returns the remaining rows and the conversations of users, both from one snapshot of the state.
func (f *Feed) nextWithConversations(results []conversationsAtRow) (b Batch, err error) {
	snap := f.shard.state.Snapshot()
	defer func() { _ = snap.Close() }() // it was only read
	meta, err := snap.Meta()
	if err != nil {
		return Batch{}, err
	}

	for f.after < meta.GetRows() {
		rows, err := snap.Rows(f.after, knob.FeedRows.Or(batchRows))
		if err != nil {
			return Batch{}, err
		}
		f.after = rows[len(rows)-1].N
		b.Rows = append(b.Rows, f.selectRows(rows)...)
	}
	b.Upto = f.after

	oldest := slices.MinFunc(results, func(a, b conversationsAtRow) int { return cmp.Compare(a.row, b.row) })
	changed, err := snap.ChangedConversations(oldest.row)
	if err != nil {
		return Batch{}, err
	}

	for _, a := range results {
		changedSince := make(map[event.Conv]struct{})
		for conv, row := range changed {
			if row > a.row {
				changedSince[conv] = struct{}{}
			}
		}
		a.Conversations, err = snap.UpdateConversations(a.User, a.Conversations, changedSince, MaxCompleteViews)
		if err != nil {
			return Batch{}, err
		}
		b.Conversations = append(b.Conversations, a.UserConversations)
	}
	return b, nil
}
