package commitlog

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/parley-chat/parley/internal/util/knob"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
)

const (
	// maxInflight is how many entries may be proposed and not yet applied. Raft's queue has room for more, so that a
	// proposal never blocks.
	maxInflight = 32
	// maxEntryCommands and maxEntryBytes bound an entry.
	maxEntryCommands = 256
	maxEntryBytes    = 512 << 10
	// markWait is how long read marks wait to share an entry with other nodes' marks. All nodes send their marks at the
	// same wall-clock times. Any other request ends the wait.
	markWait = 20 * time.Millisecond
)

// proposals has the unanswered requests of a Leader. The caller of Append proposes its request, and the state machine
// answers it. Nobody waits for Raft's futures meanwhile: Raft fails an entry only when the leadership ends or is being
// transferred, which ends the Leader, and failUnanswered then takes over.
type proposals struct {
	answering sync.Mutex    // held while requests are answered, which keeps them in order; taken before mu
	drained   chan struct{} // closed when the Leader has ended and all requests have their results

	mu                 sync.Mutex
	waiting            []request       // not proposed yet
	inflight           []inflightEntry // in the order of the log
	isHeld             bool            // the next tick calls release
	isOverdue          bool            // a tick has passed without releasing the waiting requests
	hasMarkTimer       bool            // releaseMarks will be called
	hasProposedUpgrade bool            // see entryVersion
}

// inflightEntry is an entry that was handed to Raft and has no result yet.
type inflightEntry struct {
	data       []byte
	future     raft.ApplyFuture
	requests   []request
	proposedAt time.Time
}

// is reports whether Raft created a log entry from e. It compares addresses, because Raft passes the data on without
// copying it.
func (e *inflightEntry) is(entry *raft.Log) bool {
	return len(entry.Data) > 0 && &entry.Data[0] == &e.data[0]
}

// propose hands a request to Raft, or queues it. It returns false if the Leader has ended.
func (l *Leader) propose(r request) bool {
	p := &l.proposals
	p.mu.Lock()
	defer p.mu.Unlock()
	if l.ctx.Err() != nil {
		return false
	}

	p.waiting = append(p.waiting, r)
	switch shouldWait := l.shard.tick.arrive(); {
	case r.hasReadMarks() && !r.isAwaited:
		if !p.hasMarkTimer {
			p.hasMarkTimer = true
			time.AfterFunc(markWait, l.releaseMarks)
		}
	case !shouldWait || r.isAwaited:
		l.proposeWaitingLocked()
	case !p.isHeld:
		p.isHeld = true
		l.shard.tick.hold(l.release)
	}
	return true
}

// releaseMarks proposes the read marks that are still waiting after markWait.
func (l *Leader) releaseMarks() {
	l.proposals.mu.Lock()
	defer l.proposals.mu.Unlock()
	l.proposals.hasMarkTimer = false
	l.proposeWaitingLocked()
}

// release proposes the requests that have waited for the tick. If the shard's last entry is still in flight, another
// entry would mostly wait behind it, so the requests are held for one more tick to form a larger batch. They never wait
// longer, so that a slow disk still gets overlapping entries. A replication batch is awaited, and waits for no tick at
// all.
func (l *Leader) release() {
	l.proposals.mu.Lock()
	defer l.proposals.mu.Unlock()
	if len(l.proposals.inflight) > 0 && !l.proposals.isOverdue {
		l.proposals.isOverdue = true
		l.shard.tick.hold(l.release)
		return
	}

	l.proposals.isHeld = false
	l.proposals.isOverdue = false
	l.proposeWaitingLocked()
}

// proposeWaitingLocked combines waiting requests into entries, and hands these to Raft.
func (l *Leader) proposeWaitingLocked() {
	s := l.shard
	p := &l.proposals
	for len(p.waiting) > 0 && len(p.inflight) < maxInflight && l.ctx.Err() == nil {
		if l.term != s.raft.CurrentTerm() || l.transfersEnded != s.transfersBegun.Load() {
			l.invalidate() // Raft may have refused an earlier entry, which this one must not overtake
			return
		}

		n := entryLength(p.waiting)
		requests := p.waiting[:n:n]
		data, err := l.encodeEntry(requests)
		if err != nil {
			s.log.Error("cannot encode an entry of the commit log", "err", err)
			l.invalidate()
			return
		}

		p.waiting = p.waiting[n:]
		if len(p.waiting) == 0 {
			p.waiting = nil // the array must not keep answered requests in memory
		}

		e := inflightEntry{data: data, requests: requests, proposedAt: time.Now()}
		e.future = s.raft.Apply(data, 0)
		p.inflight = append(p.inflight, e)
	}
}

// entryLength returns how many of the first requests fit into one entry. A replication batch has an entry to itself.
func entryLength(requests []request) int {
	n := 1
	size := requests[0].size
	for ; n < min(len(requests), knob.EntryCommands.Or(maxEntryCommands)) && requests[0].replicated == nil; n++ {
		size += requests[n].size
		if size > maxEntryBytes || requests[n].replicated != nil {
			break
		}
	}
	return n
}

func (l *Leader) encodeEntry(requests []request) ([]byte, error) {
	now := l.shard.stamps.Read()
	e := logpb.Entry{
		Version:    l.entryVersion(requests),
		Now:        now.UnixMilli(),
		Replicated: requests[0].replicated,
		ReceivedAt: now.Add(requests[0].receivedAt.Sub(now)).UnixMicro(), // whatever the wall clock showed
		Tenure:     l.tenure,
	}

	if e.Replicated == nil {
		e.Commands = make([]*logpb.Command, len(requests))
		for i := range requests {
			e.Commands[i] = requests[i].command
		}
	}
	return e.MarshalVT()
}

// answerApplied answers the requests in the applied entries that this Leader proposed.
func (l *Leader) answerApplied(entries []*raft.Log, results [][]state.Result) {
	l.proposals.answering.Lock()
	defer l.proposals.answering.Unlock()

	for i, entry := range entries {
		e, ok := l.takeApplied(entry, len(results[i]))
		if !ok {
			continue
		}

		l.shard.observeCommit(time.Since(e.proposedAt))
		for j := range e.requests {
			r := &e.requests[j]
			if observe := l.shard.observeCommand; observe != nil && r.command != nil && results[i][j].Refusal == nil {
				observe(r.command)
			}
			l.shard.finish(r, results[i][j], nil)
		}
	}
}

// takeApplied removes the oldest inflight entry if it matches the applied entry, and proposes the requests that were
// waiting for a free slot.
func (l *Leader) takeApplied(entry *raft.Log, results int) (inflightEntry, bool) {
	p := &l.proposals
	p.mu.Lock()
	defer p.mu.Unlock()

	if len(p.inflight) == 0 || !p.inflight[0].is(entry) {
		return inflightEntry{}, false
	}
	e := p.inflight[0]
	if results != len(e.requests) { // the state has skipped the entry
		l.invalidate()
		return inflightEntry{}, false
	}

	wasFull := len(p.inflight) == maxInflight
	p.inflight = slices.Delete(p.inflight, 0, 1)
	if wasFull {
		l.proposeWaitingLocked()
	}
	return e, true
}

// failUnanswered waits until the Leader ends, and Raft has applied or failed its entries. It then fails the requests
// that are left. It does not wait for a failing disk, because the failure may be permanent.
func (l *Leader) failUnanswered() {
	s := l.shard
	p := &l.proposals
	defer close(p.drained)
	if s.waitUnlessBroken(l.ctx.Done()) != nil {
		l.invalidate()
	}

	p.mu.Lock()
	proposed := slices.Clone(p.inflight)
	p.mu.Unlock()
	var err error = &NotLeader{}
	if cause := s.waitApplied(proposed); cause != nil {
		err = fmt.Errorf("%w: %w", err, cause)
	}

	p.answering.Lock()
	defer p.answering.Unlock()
	p.mu.Lock()
	var left []request
	for _, e := range p.inflight { // their outcome is unknown
		left = append(left, e.requests...)
	}
	left = append(left, p.waiting...)
	p.inflight = nil
	p.waiting = nil
	p.mu.Unlock()

	for i := range left {
		s.finish(&left[i], state.Result{}, err)
	}
}

// waitApplied waits until all entries are applied, an entry fails, or the disk fails.
func (s *Shard) waitApplied(entries []inflightEntry) error {
	var failure error
	done := make(chan struct{})
	go func() { // ends when the entries are applied or Raft shuts down
		defer close(done)
		for i := 0; i < len(entries) && failure == nil; i++ {
			failure = entries[i].future.Error()
		}
	}()

	if err := s.waitUnlessBroken(done); err != nil {
		return err
	}
	return failure
}

// waitUnlessBroken waits until done is closed. It returns the disk's error if the disk fails first.
func (s *Shard) waitUnlessBroken(done <-chan struct{}) error {
	for {
		select {
		case <-done:
			return nil
		case <-s.disk.Broken():
			if err := s.disk.Err(); err != nil {
				return err
			}
		}
	}
}
