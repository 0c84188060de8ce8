package state

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/engine"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A user collects hundreds of thread marks in each room, and has read nearly all of those threads. So each region keeps
// a threadPosition for every mark, before which the thread has no unread reply or mention for that user. A new event
// moves the position back, and reading moves it forward. tableThreadReader stores the positions by thread, and
// tableUnreadThread lists, by user, the positions that aren't at the end of their thread.
//
// A position may be too early, for example after an unread reply was deleted. Readers check it against the events.

// threadPosition is what follows the root in a key of the thread index. The empty position is the thread's start.
type threadPosition string

const (
	threadStart threadPosition = ""
	threadEnd   threadPosition = "\xff"
)

func threadPositionOf(e *event.Event) threadPosition {
	return threadPosition(threadEventKey(e)[len(threadKey(e.Conv, e.Root())):])
}

// id returns the ID of the event at a position between the start and the end.
func (p threadPosition) id() (event.ID, error) { return decodeID([]byte(p), placeBytes) }

// stamp returns the stamp at a position before the end.
func (p threadPosition) stamp() event.Stamp {
	if p == threadStart {
		return event.Stamp{}
	}
	place := []byte(p)
	return event.Unpack(int64(binary.BigEndian.Uint64(place)), binary.BigEndian.Uint16(place[8:]))
}

// keyUnder returns the key of a position in the thread with the given key.
func (p threadPosition) keyUnder(thread []byte) []byte {
	return append(slices.Clip(thread), cmp.Or(p, "\x00")...)
}

// unreadThread is an entry of tableUnreadThread.
type unreadThread struct {
	root event.ID
	from threadPosition
	// isProvisional means that the user may get past the position without a change of their thread mark.
	isProvisional bool
}

// unreadFrom returns the entry for a thread whose first unread event is e.
func unreadFrom(e *event.Event) unreadThread {
	return unreadThread{root: e.Root(), from: threadPositionOf(e), isProvisional: isReply(e) && !e.InThread}
}

func unreadThreadPrefix(conv event.Conv, user string) []byte {
	return slices.Concat([]byte{tableUnreadThread}, conv[:], []byte(user), []byte{0})
}

func unreadThreadKey(conv event.Conv, user string, root event.ID) []byte {
	return appendID(unreadThreadPrefix(conv, user), root)
}

// listsUnreadThreads reports whether tableUnreadThread is complete. After an upgrade, the sweep fills it.
func listsUnreadThreads(meta *logpb.Meta) bool {
	return meta.GetVersion() >= versionUnreadThreads && !lacksIndexes(meta)
}

// unreadThreads returns the threads of a conversation in which a user may have unread replies or mentions.
func (r Reader) unreadThreads(conv event.Conv, user string) (threads []unreadThread, err error) {
	prefix := unreadThreadPrefix(conv, user)
	err = r.scan(prefix, keyAfter(prefix), func(key, value []byte) (bool, error) {
		root, err := decodeID(key, len(prefix))
		x := unreadThread{root: root, from: threadPosition(value[1:]), isProvisional: value[0] == 1}
		threads = append(threads, x)
		return true, err
	})
	return threads, err
}

// unreadThreadMarksOf is threadMarksOf for the result of unreadThreads.
func (r Reader) unreadThreadMarksOf(conv event.Conv, user string) ([]*logpb.ThreadMark, error) {
	threads, err := r.unreadThreads(conv, user)
	if err != nil {
		return nil, err
	}

	marks := make([]*logpb.ThreadMark, len(threads))
	for i, x := range threads {
		marks[i] = &logpb.ThreadMark{}
		if _, err := r.get(threadMarkKey(conv, user, x.root), marks[i]); err != nil {
			return nil, err
		}
	}
	return marks, nil
}

// unreadPosition returns the position of a user's mark, or the thread's start if there is none.
func (r Reader) unreadPosition(conv event.Conv, user string, root event.ID) (from threadPosition, err error) {
	err = r.lookUp(threadReaderKey(conv, root, user), func(_, value []byte) error {
		from = threadPosition(value)
		return nil
	})
	return from, err
}

// setUnreadPosition stores the position of an existing mark.
func (t *txn) setUnreadPosition(conv event.Conv, user string, x unreadThread) error {
	if err := t.set(threadReaderKey(conv, x.root, user), []byte(x.from)); err != nil {
		return err
	}

	key := unreadThreadKey(conv, user, x.root)
	if x.from == threadEnd {
		return t.delete(key)
	}
	value := append([]byte{0}, x.from...)
	if x.isProvisional {
		value[0] = 1
	}
	return t.set(key, value)
}

// mentionsInEditedReply reports whether an event is an edit of a reply, and has mentions.
func mentionsInEditedReply(e *event.Event) bool {
	return e.Kind == event.KindEdit && !e.Thread.IsZero() && len(e.Mentions) > 0
}

// isUnreadFor reports whether an event of a thread is a reply that a follower hasn't read, or an unread mention. m is
// the user's mark in the thread, and read their mark in the room.
func isUnreadFor(user string, e *event.Event, m *logpb.ThreadMark, read event.Cursor) bool {
	isMentioned := slices.Contains(e.Mentions, user)
	switch {
	case e.From == user:
		return false
	case mentionsInEditedReply(e):
		return isMentioned && logpb.ToCursor(m.GetUpto()).Get(e.Ref.Origin) < e.Ref.Seq
	}
	return isReply(e) && (m.GetFollowing() || isMentioned) && !ThreadMarks{e.Root(): m}.HasRead(e, read)
}

// indexUnreadEvent handles a new event in a thread. For each user who hasn't read the event, it moves the position back
// to that event.
func (t *txn) indexUnreadEvent(e *event.Event) error {
	if t.version < versionUnreadThreads || (!isReply(e) && !mentionsInEditedReply(e)) {
		return nil
	}
	x := unreadFrom(e)
	users, err := t.readersPast(e.Conv, x.root, x.from)
	if err != nil {
		return err
	}

	for _, user := range users {
		m := &logpb.ThreadMark{}
		_, err := t.get(threadMarkKey(e.Conv, user, x.root), m)
		if err == nil && isUnreadFor(user, e, m, nil) {
			err = t.setUnreadPosition(e.Conv, user, x)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// readersPast returns the users whose position in a thread is later than p.
func (r Reader) readersPast(conv event.Conv, root event.ID, p threadPosition) (users []string, err error) {
	prefix := threadReaderKey(conv, root, "")
	it, err := engine.NewIter(r.r, prefix, keyAfter(prefix))
	if err != nil {
		return nil, fmt.Errorf("read the marks in thread %s of %s: %w", root, conv, err)
	}
	defer func() { err = errors.Join(err, it.Close()) }()

	for ok := it.First(); ok; ok = it.NextPrefix() { // Next would step through a key's overwritten values
		value, err := it.ValueAndErr()
		if err != nil {
			return nil, err
		}
		if threadPosition(value) > p {
			users = append(users, string(it.Key()[len(prefix):]))
		}
	}
	return users, nil
}

// rewindUnread moves all positions in a thread to its start, because its marks and its replies may be stored under
// different roots. If the root has dups, the positions stay there.
func (t *txn) rewindUnread(conv event.Conv, copies []event.ID) error {
	if t.version < versionUnreadThreads {
		return nil
	}
	for _, root := range copies {
		users, err := t.readersPast(conv, root, threadStart)
		for _, user := range users {
			err = errors.Join(err, t.setUnreadPosition(conv, user, unreadThread{root: root}))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// indexChangedMark updates the position of a mark that was just stored. old is empty if the mark is new.
func (t *txn) indexChangedMark(conv event.Conv, user string, old, m *logpb.ThreadMark) error {
	root := logpb.ToID(m.GetRoot())
	switch {
	case t.version < versionUnreadThreads:
		return nil
	case old.GetRoot() == nil:
		return errors.Join(t.advanceProvisional(conv, user), t.advanceUnread(conv, user, root, threadStart))
	case m.GetFollowing() != old.GetFollowing():
		return t.advanceUnread(conv, user, root, threadStart)
	case logpb.ToCursor(old.GetUpto()).Covers(logpb.ToCursor(m.GetUpto())):
		return nil
	}

	from, err := t.unreadPosition(conv, user, root)
	if err != nil || from == threadEnd {
		return err
	}
	return t.advanceUnread(conv, user, root, from)
}

// maxProvisional is how many positions one call of advanceProvisional moves.
const maxProvisional = 10

// advanceProvisional moves the provisional positions that a user's mark in the room has passed. It runs for each new
// thread mark, which keeps provisional positions from piling up without adding work to each read mark.
func (t *txn) advanceProvisional(conv event.Conv, user string) error {
	threads, err := t.unreadThreads(conv, user)
	threads = slices.DeleteFunc(threads, func(x unreadThread) bool { return !x.isProvisional })
	if err != nil || len(threads) == 0 {
		return err
	}
	read, err := t.ReadUpTo(conv, user)
	if err != nil {
		return err
	}

	remaining := maxProvisional
	for _, x := range threads {
		id, err := x.from.id()
		if err == nil && read.Get(id.Origin) >= id.Seq {
			remaining--
			err = t.advanceUnread(conv, user, x.root, x.from)
		}
		if err != nil || remaining == 0 {
			return err
		}
	}
	return nil
}

// advanceUnread sets the position of a stored mark to the first unread event at or after from.
func (t *txn) advanceUnread(conv event.Conv, user string, root event.ID, from threadPosition) error {
	if from == threadStart {
		th, err := t.findThread(conv, root)
		if err != nil {
			return err
		}
		if th.id != root || len(th.copies) > 1 { // see rewindUnread
			return t.setUnreadPosition(conv, user, unreadThread{root: root})
		}
	}

	x, err := t.findUnread(conv, user, root, from)
	if err != nil {
		return err
	}
	return t.setUnreadPosition(conv, user, x)
}

// findUnread finds a user's first unread event in a thread at or after from. The shard's other commands wait
// meanwhile, so it settles for a provisional position after maxCounted events that the user's mark doesn't cover.
func (r Reader) findUnread(conv event.Conv, user string, root event.ID, from threadPosition) (unreadThread, error) {
	m := &logpb.ThreadMark{}
	_, markErr := r.get(threadMarkKey(conv, user, root), m)
	read, err := r.ReadUpTo(conv, user)
	if err := errors.Join(markErr, err); err != nil {
		return unreadThread{}, err
	}

	found := unreadThread{root: root, from: threadEnd}
	upto := logpb.ToCursor(m.GetUpto())
	prefix := threadKey(conv, root)
	examined := 0
	err = r.scan(from.keyUnder(prefix), keyAfter(prefix), func(key, _ []byte) (bool, error) {
		id, err := decodeID(key, len(prefix)+placeBytes)
		if err != nil || upto.Get(id.Origin) >= id.Seq {
			return true, err
		}
		e, err := r.Event(conv, id)
		if err != nil || e == nil {
			return true, err
		}

		examined++
		if isUnreadFor(user, e, m, read) {
			found = unreadFrom(e)
		} else if examined == maxCounted {
			found.from = threadPositionOf(e)
			found.isProvisional = true
		}
		return found.from == threadEnd, nil
	})
	return found, err
}

// sweepThreadMark sets the position of the mark under the given tableThreadMark key.
func (t *txn) sweepThreadMark(key []byte) error {
	conv := event.Conv(key[1:])
	user, rest, _ := bytes.Cut(key[1+len(conv):], []byte{0})
	root, err := decodeID(rest, 0)
	if err != nil {
		return err
	}
	return t.advanceUnread(conv, string(user), root, threadStart)
}
