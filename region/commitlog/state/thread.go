package state

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/engine"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A thread is an event and all events that refer to it, directly or indirectly: replies, edits, reactions and
// deletions. The log that accepts an event determines its thread, so that all regions agree, in whatever order events
// arrive. An index stores the events of each thread by place, and the number of replies.

func threadKey(conv event.Conv, root event.ID) []byte { return idKey(tableThread, conv, root) }

// threadEventKey returns the key of e in the index of its thread.
func threadEventKey(e *event.Event) []byte {
	k := appendPlace(threadKey(e.Conv, e.Root()), e.Place())
	return binary.BigEndian.AppendUint64(append(k, 0), e.Seq)
}

// appendPlace appends a place, so that keys sort by it.
func appendPlace(k []byte, p event.Place) []byte {
	k = binary.BigEndian.AppendUint64(k, uint64(p.Stamp.Packed()))
	return append(binary.BigEndian.AppendUint16(k, p.Stamp.N), p.Origin...)
}

// placeBytes is the size of a place in a key, without its origin.
const placeBytes = 8 + 2

// isReply reports whether an event counts as a reply.
func isReply(e *event.Event) bool { return e.Kind == event.KindMessage && !e.IsDeleted() }

// maxThreadDepth bounds the search for the first event of a thread. Only events from before version 3 need more than
// two steps.
const maxThreadDepth = 100

// threadOf returns the value of Event.Thread for an event that refers to ref. claimed is the thread that the client
// named. It is used if ref is below the history start.
func (r Reader) threadOf(conv event.Conv, ref, claimed event.ID) (event.ID, error) {
	root := ref
	for range maxThreadDepth {
		target, err := r.Event(conv, root)
		if err != nil {
			return event.ID{}, err
		}
		if target == nil && root == ref && !claimed.IsZero() {
			root = claimed
		}
		if target == nil || target.Ref.IsZero() {
			break
		}

		root = target.Ref
		if !target.Thread.IsZero() {
			root = target.Thread
			break
		}
	}

	if root == ref {
		return event.ID{}, nil
	}
	return root, nil
}

// addToThread adds a new event to the index of its thread.
func (t *txn) addToThread(e *event.Event) error {
	if t.version < versionMessageFields || e.Root().IsZero() {
		return nil
	}

	if err := t.set(threadEventKey(e), nil); err != nil {
		return err
	}
	if err := t.indexUnreadEvent(e); err != nil || !isReply(e) {
		return err
	}
	return t.countReplies(e, 1)
}

// maxIndexed is how many events or users one command examines for an index.
const maxIndexed = 1_000

// indexEarlier adds events from before version 3 to the thread index, and then users to the profile index. From version
// 4 on, the sweep follows: see apply_sweep.go. Result.Progress is the number of keys examined, and 0 when none are
// left.
func (t *txn) indexEarlier() (r Result, err error) {
	from := t.s.meta.GetUnindexed()
	if len(from) == 0 {
		return Result{}, nil
	}

	t.s.meta.Unindexed = nil // set again if any keys remain
	var next []byte
	switch from[0] {
	case tableEvent:
		r, err = t.indexThreads(from)
		next = []byte{tableUserHome}
	case tableUserHome:
		r, err = t.indexUserNames(from)
		if t.version >= versionGrants {
			next = []byte{tableNotifications}
		}
	case tableNotifications:
		r, err = t.sweep(from, t.sweepDeliveries)
		next = []byte{tableJoined}
	case tableJoined:
		r, err = t.sweep(from, t.sweepBot)
		next = []byte{tableConv}
	case tableConv:
		r, err = t.sweep(from, t.sweepRoom)
		next = []byte{tableActivity}
	case tableActivity:
		r, err = t.sweepEvents(from, t.indexActivity)
		if t.version >= versionArchivedVisits {
			next = []byte{tableDirectory}
		}
	case tableDirectory:
		r, err = t.sweepDirectory(from)
		if t.version >= versionCurrentState {
			next = []byte{tableExcluded}
		}
	case tableExcluded:
		r, err = t.sweepEvents(from, t.indexCurrent)
		next = []byte{tableThreadMark}
	case tableThreadMark:
		r, err = t.sweep(from, t.sweepThreadMark)
		next = []byte{tableMembership}
	case tableMembership:
		r, err = t.sweep(from, t.sweepMembership)
		if t.version >= versionEarlyReactions {
			next = []byte{tableStanding}
		}
	case tableStanding:
		r, err = t.sweepEarlyReactions(from)
	}

	if err != nil || next == nil || len(t.s.meta.GetUnindexed()) > 0 {
		return r, err
	}
	t.s.meta.Unindexed = next
	return Result{Progress: max(1, r.Progress)}, nil
}

// indexThreads adds events from before version 3 to the index, starting at the given database key.
func (t *txn) indexThreads(from []byte) (Result, error) {
	var events []*event.Event
	examined := uint64(0)
	err := t.scan(from, []byte{tableEvent + 1}, func(key, value []byte) (bool, error) {
		if examined == maxIndexed {
			t.s.meta.Unindexed = bytes.Clone(key)
			return false, nil
		}
		examined++

		var x logpb.Event
		if err := x.UnmarshalVT(value); err != nil {
			return false, fmt.Errorf("read key %x: %w", key, err)
		}
		e, err := x.Event()
		if err == nil && !e.Root().IsZero() {
			events = append(events, e)
		}
		return true, err
	})

	for _, e := range events {
		if isIndexed, e2 := t.has(threadEventKey(e)); e2 != nil || isIndexed {
			err = errors.Join(err, e2)
			continue
		}
		err = errors.Join(err, t.indexEarlierEvent(e))
	}
	return Result{Progress: examined}, err
}

// indexEarlierEvent determines the thread of an event from before version 3, and adds the event to the index.
func (t *txn) indexEarlierEvent(e *event.Event) (err error) {
	if e.Thread, err = t.threadOf(e.Conv, e.Ref, event.ID{}); err != nil {
		return err
	}
	if !e.Thread.IsZero() {
		if err := t.put(eventKey(e.Conv, e.ID()), logpb.FromEvent(e)); err != nil {
			return err
		}
	}
	return t.addToThread(e)
}

// updateThread updates the index after a change of a stored event. e is nil if the event was removed.
func (t *txn) updateThread(old, e *event.Event) error {
	if t.version < versionMessageFields || old.Root().IsZero() {
		return nil
	}

	dbKey := threadEventKey(old)
	if isIndexed, err := t.has(dbKey); err != nil || !isIndexed {
		return err
	}

	if e == nil || e.Root() != old.Root() {
		if err := t.delete(dbKey); err != nil {
			return err
		}
		e = nil
	}
	if isReply(old) && (e == nil || !isReply(e)) {
		return t.countReplies(old, -1)
	}
	return nil
}

// countReplies changes the number of replies in the thread of e.
func (t *txn) countReplies(e *event.Event, by int) error {
	dbKey := threadKey(e.Conv, e.Root())
	var x logpb.Thread
	if _, err := t.get(dbKey, &x); err != nil {
		return err
	}

	x.Replies = uint32(int(x.GetReplies()) + by)
	if by < 0 && x.GetAnnounced() > 0 {
		x.Announced--
	}

	if x.GetReplies() == 0 {
		return t.delete(dbKey)
	}
	return t.put(dbKey, &x)
}

// Replies returns the number of replies to each of the given events, not counting deleted replies.
func (r Reader) Replies(conv event.Conv, events []*event.Event) (counts []uint32, err error) {
	r, done := r.consistent() // to reuse iterators
	defer func() { err = errors.Join(err, done()) }()

	counts = make([]uint32, len(events))
	for i, e := range events {
		if !e.Root().IsZero() || e.Kind == event.KindDup {
			continue // only the first event of a thread has replies
		}

		copies, err := r.copiesOf(e)
		if err != nil {
			return nil, err
		}
		if counts[i], err = r.repliesTo(conv, copies); err != nil {
			return nil, err
		}
	}
	return counts, nil
}

// repliesTo returns the number of replies to the copies of a root.
func (r Reader) repliesTo(conv event.Conv, copies []event.ID) (count uint32, err error) {
	for _, id := range copies {
		var x logpb.Thread
		if _, err := r.get(threadKey(conv, id), &x); err != nil {
			return 0, err
		}
		count += x.GetReplies()
	}
	return count, nil
}

// thread is the root of a thread.
type thread struct {
	id     event.ID
	root   *event.Event // nil if this region doesn't have it
	copies []event.ID   // id and its dups, under any of which replies and marks may be stored
}

// findThread returns the thread of an event. An event that this region doesn't have counts as a root.
func (r Reader) findThread(conv event.Conv, id event.ID) (thread, error) {
	e, err := r.originalOf(conv, id)
	if err == nil && e != nil && !e.Root().IsZero() {
		id = e.Root()
		e, err = r.originalOf(conv, id)
	}
	if err != nil || e == nil {
		return thread{id: id, copies: []event.ID{id}}, err
	}

	copies, err := r.copiesOf(e)
	return thread{id: e.ID(), root: e, copies: copies}, err
}

// eachIndexedEvent is eachEvent for the event q.Thread and the events that are indexed under it. A Selection leaves
// only the root and its standing replies.
func (r Reader) eachIndexedEvent(c *conversation, q Query, f func(*event.Event) (more bool)) error {
	root, err := r.Event(c.id, q.Thread)
	if err != nil {
		return err
	}
	hasRoot := root != nil && q.covers(q.Thread) &&
		(q.Before.Origin == "" || root.Place().Before(q.Before) != q.Forward)

	prefix := threadKey(c.id, q.Thread)
	if q.Select != AllEvents {
		if isIndexed, err := r.hasStandingIndex(); err != nil {
			return err
		} else if isIndexed {
			prefix = standingPrefix(c.id, q.Thread, standingReplies)
		}
	}

	if q.Forward && hasRoot && !f(root) {
		return nil
	}
	more := true
	err = r.eachListed(c, prefix, q, func(e *event.Event) bool {
		if q.Select == AllEvents || (e.Kind != event.KindReaction && standingKey(e) != nil) {
			more = f(e)
		}
		return more
	})
	if err == nil && more && !q.Forward && hasRoot {
		f(root)
	}
	return err
}

// covers reports whether an event is between a query's cursors.
func (q Query) covers(id event.ID) bool {
	return id.Seq > q.After.Get(id.Origin) && (q.Upto == nil || id.Seq <= q.Upto.Get(id.Origin))
}

// eachListed is eachEvent for the events of a list, whose keys have a place and a sequence number after a prefix.
func (r Reader) eachListed(c *conversation, prefix []byte, q Query, f func(*event.Event) (more bool)) (err error) {
	prefix = slices.Clip(prefix)
	low, high := q.threadFrom.keyUnder(prefix), keyAfter(prefix)
	switch {
	case q.Before.Origin == "":
	case q.Forward:
		low = appendPlace(prefix, q.Before)
	default:
		high = appendPlace(prefix, q.Before)
	}

	it, err := engine.NewIter(r.r, low, high)
	if err != nil {
		return fmt.Errorf("read a thread of %s: %w", c.id, err)
	}
	defer func() { err = errors.Join(err, it.Close()) }()

	first := it.First
	next := it.Next
	if !q.Forward {
		first = it.Last
		next = it.Prev
	}
	for ok := first(); ok; ok = next() {
		id, err := decodeID(it.Key(), len(prefix)+placeBytes)
		if err != nil {
			return err
		}
		if !q.covers(id) {
			continue
		}

		e, err := r.Event(c.id, id)
		if err != nil {
			return err
		}
		if e != nil && !f(e) {
			return nil
		}
	}
	return it.Error()
}
