package state

import (
	"encoding/binary"
	"errors"

	"github.com/parley-chat/parley/region/event"
)

// Reading messages in their current state must not cost more because they were once edited, answered or deleted. From
// versionCurrentState on, three indexes therefore follow each change of an event:
//
//   - The bitmaps in read_selection.go skip the events that aren't shown.
//   - tableStanding lists the replies in each thread and the reactions to each event, without deleted ones.
//   - The activity index lists only the latest edit of a message.

// The lists in tableStanding.
const (
	standingReplies   = 'm'
	standingReactions = 'r'
)

func standingPrefix(conv event.Conv, target event.ID, list byte) []byte {
	return append(idKey(tableStanding, conv, target), list)
}

// standingKey returns the key of an event in tableStanding, or nil if it has none.
func standingKey(e *event.Event) []byte {
	var prefix []byte
	switch {
	case e.Root().IsZero(), e.IsDeleted(), e.Kind == event.KindEdit, e.Kind == event.KindDelete:
		return nil
	case e.Kind == event.KindReaction:
		prefix = standingPrefix(e.Conv, e.Ref, standingReactions)
	default:
		prefix = standingPrefix(e.Conv, e.Root(), standingReplies)
	}

	return binary.BigEndian.AppendUint64(append(appendPlace(prefix, e.Place()), 0), e.Seq)
}

// hasStandingIndex reports whether tableStanding and tableMember are complete. Until then, readers use the index of
// threads and tableMembership.
func (r Reader) hasStandingIndex() (bool, error) {
	meta, err := r.Meta()
	return meta.GetVersion() >= versionCurrentState && !lacksIndexes(meta), err
}

// indexCurrent adds an event to the indexes, once it is stored and counted in its thread.
func (t *txn) indexCurrent(e *event.Event) error {
	if t.version < versionCurrentState || (isPlainMessage(e) && e.Ref.IsZero()) {
		return nil
	}

	if key := standingKey(e); key != nil {
		if err := t.set(key, nil); err != nil {
			return err
		}
	}
	return errors.Join(t.updateExclusions(e), t.reindexTarget(e))
}

// reindexCurrent updates the indexes after an event was deleted or has become a dup. e is nil if it was removed.
func (t *txn) reindexCurrent(old, e *event.Event) error {
	if t.version < versionCurrentState {
		return nil
	}

	if key := standingKey(old); key != nil {
		if err := t.delete(key); err != nil {
			return err
		}
	}

	if e == nil {
		return t.setExclusions(old.Conv, old.ID(), exclusions{})
	}
	return errors.Join(t.indexCurrent(e), t.reindexTarget(old))
}

func (t *txn) updateExclusions(e *event.Event) error {
	excluded, err := t.exclusionsOf(e)
	if err != nil {
		return err
	}
	return t.setExclusions(e.Conv, e.ID(), excluded)
}

// reindexTarget updates the indexes for the message that an event edits, answers or duplicates.
func (t *txn) reindexTarget(e *event.Event) error {
	target := e.Root()
	switch e.Kind {
	case event.KindEdit:
		return t.indexLatestEdit(e)
	case event.KindDup:
		target = e.Ref // the first copy inherits the dup's replies
	case event.KindMessage:
	default:
		return nil
	}
	if target.IsZero() {
		return nil
	}

	root, err := t.originalOf(e.Conv, target)
	if err != nil || root == nil || !root.IsDeleted() {
		return err
	}
	return t.updateExclusions(root)
}

// indexLatestEdit leaves only a message's latest edit in the activity index, after an edit was added or deleted.
func (t *txn) indexLatestEdit(changed *event.Event) error {
	conv := changed.Conv
	copies := []event.ID{changed.Ref}
	if changed.IsDeleted() {
		return nil // the edit arrived already deleted, so it was never the latest
	}
	if isDeleted, err := t.isDeleted(conv, changed.Ref); err != nil || isDeleted {
		return err // the message's deletion removes all its edits
	}

	latest, err := t.latestEditAmong(conv, copies, nil, isStandingEdit)
	if err != nil || latest == nil {
		return err
	}

	superseded := changed
	if changed.ID() == latest.ID() {
		isEarlier := func(e *event.Event) bool { return isStandingEdit(e) && e.ID() != changed.ID() }
		if superseded, err = t.latestEditAmong(conv, copies, nil, isEarlier); err != nil || superseded == nil {
			return err
		}
	}
	return errors.Join(t.unindexActivity(superseded), t.indexActivity(latest))
}
