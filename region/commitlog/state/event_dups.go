package state

import (
	"cmp"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// Several events may have the same sender, conversation and idempotency key, because a client sent a message again in
// another region. The first in the order of the conversation wins. The others become dups: they keep their sequence
// number and stamp, lose their content, and refer to the first. Deleting one of them deletes them all, with their
// edits. The result depends only on the set of events, not on the order in which they arrived or on changes that
// another region had already made to them.
//
// A replica that starts after the first copy can't recognize the others. So a region that turns an event into a dup
// forwards it to the other replicas, and those that lack the first copy backfill the conversation. Former replicas
// and regions that reconcile learn of the dup from a record instead: see event_dup_records.go.
//
// A deletion never becomes a dup: a region that received it as a dup would not know what to delete.

func firstCopy(k *logpb.IdempotencyKey) event.ID {
	return event.ID{Origin: k.GetOrigin(), Seq: k.GetSeq()}
}

// allCopies returns the events with an idempotency key, starting with the first. Some may have been dropped.
func allCopies(k *logpb.IdempotencyKey) []event.ID {
	return append([]event.ID{firstCopy(k)}, logpb.ToIDs(k.GetDuplicates())...)
}

func setFirstCopy(k *logpb.IdempotencyKey, e *event.Event) {
	k.Origin = e.Origin
	k.Seq = e.Seq
	k.Ts = e.Stamp.Packed()
	k.N = uint32(e.Stamp.N)
	k.ContentHash = e.ContentHash()
}

// deduplicate returns e in the form in which it is to be stored: unchanged, as a dup, or without content. If the
// caller knows that the idempotency key is unused, unusedKey is its database key.
func (t *txn) deduplicate(c *conversation, e *event.Event, unusedKey []byte) (*event.Event, error) {
	if e.ServerMade() || t.isRoomChange(e) {
		return e, nil
	}

	switch e.Kind {
	case event.KindDelete:
		if err := t.set(idKey(tableDeletion, c.id, e.ID()), nil); err != nil {
			return nil, err
		}
		if err := t.applyDeletion(c, e); err != nil {
			return nil, err
		}
	case event.KindEdit:
		if isDeleted, err := t.indexEdit(e); err != nil {
			return nil, err
		} else if isDeleted {
			e = t.emptied(e)
		}
	}

	if unusedKey != nil {
		k := &logpb.IdempotencyKey{}
		setFirstCopy(k, e)
		return e, t.putKey(unusedKey, k)
	}

	dbKey := idempotencyKeyOf(e)
	k, err := t.key(dbKey)
	if err != nil {
		return nil, err
	}
	if k == nil {
		k = &logpb.IdempotencyKey{}
		setFirstCopy(k, e)
	} else if e, err = t.resolveDuplicate(c, k, e); err != nil {
		return nil, err
	} else if err := t.rewindUnread(c.id, allCopies(k)); err != nil {
		return nil, err
	}

	if e, err = t.finishDeletion(c, k, e); err != nil {
		return nil, err
	}
	if t.version >= versionForgottenHashes && e.Said == forgottenHash {
		k.ContentHash = forgottenHash
	}
	return e, cmp.Or(t.putKey(dbKey, k), t.shareCopies(c, k, e))
}

// resolveDuplicate decides whether e or the event recorded in k comes first, and turns the other into a dup.
func (t *txn) resolveDuplicate(c *conversation, k *logpb.IdempotencyKey, e *event.Event) (*event.Event, error) {
	if t.version >= versionKeptKeys && slices.Contains(allCopies(k), e.ID()) { // e was dropped, and has come back
		if e.ID() == firstCopy(k) {
			return e, nil
		}
		return asDuplicate(firstCopy(k), e), nil
	}

	first := event.Place{Stamp: logpb.ToStamp(k.GetTs(), k.GetN()), Origin: k.GetOrigin()}
	if first.Before(e.Place()) {
		k.Duplicates = append(k.Duplicates, &logpb.Pos{Origin: e.Origin, Seq: e.Seq})
		return asDuplicate(firstCopy(k), e), nil
	}

	k.Duplicates = append(k.Duplicates, &logpb.Pos{Origin: k.GetOrigin(), Seq: k.GetSeq()})
	setFirstCopy(k, e)
	for _, p := range k.GetDuplicates() {
		id := event.ID{Origin: p.GetOrigin(), Seq: p.GetSeq()}
		err := t.rewriteEvent(c, id, func(old *event.Event) *event.Event { return asDuplicate(e.ID(), old) })
		if err != nil {
			return nil, err
		}
	}
	return e, nil
}

// sharesDup reports whether other replicas must get e, because it has just become a dup, or a dup of an earlier copy.
func (t *txn) sharesDup(old, e *event.Event) bool {
	return t.version >= versionSharedDups && e.Kind == event.KindDup && (old.Kind != e.Kind || old.Ref != e.Ref)
}

// requestFirstCopy requests a backfill if the history start lies between a dup and its first copy. Without that copy,
// the replica can't connect it with the dup's edits, replies, pins and deletion.
func (t *txn) requestFirstCopy(conv event.Conv, first, dup event.ID) error {
	c, err := t.loadConversation(conv)
	if err != nil || c == nil || c.membersAt(t.s.region) == 0 {
		return err
	}
	if !c.isBelowHistoryStart(first) || c.isBelowHistoryStart(dup) {
		return nil
	}
	return t.requestBackfill(c)
}

// asDuplicate returns e as a dup of first. Deletions stay as they are.
func asDuplicate(first event.ID, e *event.Event) *event.Event {
	if e.Kind == event.KindDelete {
		return e
	}
	return e.AsDup(first)
}

// rewriteEvent changes a stored event, and writes a row if that makes a difference.
func (t *txn) rewriteEvent(c *conversation, id event.ID, change func(*event.Event) *event.Event) error {
	old, err := t.Event(c.id, id)
	if err != nil || old == nil {
		return err
	}

	e := change(old)
	if e.Kind == old.Kind && e.Ref == old.Ref && e.Said == old.Said && e.Stored == old.Stored {
		return nil
	}

	t.recordDeletion()
	if err := t.unindexActivity(old); err != nil {
		return err
	}
	if err := t.put(eventKey(c.id, id), logpb.FromEvent(e)); err != nil {
		return err
	}
	if err := cmp.Or(t.recordFileUses(e, old.Files), t.forgetKeyHash(e)); err != nil {
		return err
	}
	if err := cmp.Or(t.updateThread(old, e), t.reindexCurrent(old, e)); err != nil {
		return err
	}
	if err := t.endThread(c, e); err != nil {
		return err
	}

	if id == c.lastListed && !isListed(e, t.version) {
		if err := t.updateLastListed(c); err != nil {
			return err
		}
	}

	var destinations []string
	if t.sharesDup(old, e) {
		destinations = eventSource{}.replicasToNotify(c.replicaRegions(t.s.region), e, true)
	}
	return t.addRow(&EventReplaced{e}, destinations...)
}

// updateLastListed finds the latest event that a conversation list shows, after the previously listed event has
// changed.
func (t *txn) updateLastListed(c *conversation) error {
	before := c.lastListedAt
	c.lastListed = event.ID{}
	c.lastListedAt = event.Place{}
	t.markDirty(c)

	for more := true; more; {
		var events []*event.Event
		var err error
		if events, more, err = t.page(c, Query{Before: before, Limit: 16}); err != nil {
			return err
		}

		for i := len(events) - 1; i >= 0; i-- {
			before = events[i].Place()
			if isListed(events[i], t.version) {
				c.lastListed = events[i].ID()
				c.lastListedAt = before
				return nil
			}
		}
	}
	return nil
}

// finishDeletion completes a deletion that arrived before e, which is about to be stored.
func (t *txn) finishDeletion(c *conversation, k *logpb.IdempotencyKey, e *event.Event) (*event.Event, error) {
	if !k.GetDeleted() {
		isPending, err := t.has(idKey(tablePendingDeletion, e.Conv, e.ID()))
		if err != nil || !isPending {
			return e, err
		}
		k.Deleted = true
		if err := t.deleteCopies(c, k); err != nil {
			return nil, err
		}
	}

	if err := t.deleteEditsAndPin(c, e.ID()); err != nil {
		return nil, err
	}
	return t.emptied(e), nil
}

// deleteEvent deletes the event with this ID and its duplicates. If the event has not arrived yet, its deletion is
// recorded.
func (t *txn) deleteEvent(c *conversation, id event.ID) error {
	t.recordDeletion()
	target, err := t.Event(c.id, id)
	if err != nil {
		return err
	}
	if err := t.eraseTopic(c, id, target); err != nil {
		return err
	}

	if target == nil || t.isDeletedByID(target) {
		if err := t.set(idKey(tablePendingDeletion, c.id, id), nil); err != nil {
			return err
		}
		if err := t.deleteRemovedFiles(c.id, id); err != nil {
			return err
		}
		return t.deleteEditsAndPin(c, id) // the event may lie below the history start and never arrive
	}
	if target.ServerMade() {
		return nil
	}

	dbKey := idempotencyKeyOf(target)
	k, err := t.key(dbKey)
	if k == nil && t.version >= versionKeptKeys { // an earlier version has dropped the key with another copy
		k = &logpb.IdempotencyKey{}
		setFirstCopy(k, target)
	}
	if err != nil || k == nil || k.GetDeleted() {
		return err
	}

	k.Deleted = true
	if err := cmp.Or(t.putKey(dbKey, k), t.shareCopies(c, k, target)); err != nil {
		return err
	}
	return t.deleteCopies(c, k)
}

// isDeletedByID reports whether the deletion of a stored event is recorded by ID, in the same way as for a missing
// event. Server events have no idempotency key under which to record it. A region can still pin and delete such an
// event if it lies below the region's history start.
func (t *txn) isDeletedByID(e *event.Event) bool {
	return t.version >= versionDeletedPins && (e.ServerMade() || t.isRoomChange(e))
}

// isDeleted reports whether the event with this ID is deleted.
func (t *txn) isDeleted(conv event.Conv, id event.ID) (bool, error) {
	target, err := t.Event(conv, id)
	if err != nil {
		return false, err
	}

	if target != nil && t.isErasableTopic(target) {
		return target.IsDeleted(), nil
	}
	if target == nil || t.isDeletedByID(target) {
		return t.has(idKey(tablePendingDeletion, conv, id))
	}
	k, err := t.key(idempotencyKeyOf(target))
	return k.GetDeleted(), err
}

// deleteCopies removes the content of all events with the idempotency key k, and of their edits.
func (t *txn) deleteCopies(c *conversation, k *logpb.IdempotencyKey) error {
	for _, id := range allCopies(k) {
		if err := t.rewriteEvent(c, id, t.emptied); err != nil {
			return err
		}
		if err := t.deleteEditsAndPin(c, id); err != nil {
			return err
		}
	}
	return nil
}

// deleteEditsAndPin removes the content of a deleted event's edits, and ends its pin. It also deletes the files that
// the event had when it was removed with its replica: the event may have been stored again since, without its files.
// Last, it deletes the event's copies that are known only from Duplicate records.
func (t *txn) deleteEditsAndPin(c *conversation, id event.ID) error {
	edits, err := t.idsUnder(idKey(tableEdit, c.id, id))
	if err == nil && t.version >= versionRoomChanges {
		err = t.deletePin(c.id, id)
	}
	if err == nil && t.version >= versionRemovedFiles {
		err = cmp.Or(t.deleteRemovedFiles(c.id, id), t.deleteReportedTexts(c.id, endsWith(id)))
	}
	if err != nil {
		return err
	}

	for _, edit := range edits {
		if err := t.rewriteEvent(c, edit, t.emptied); err != nil {
			return err
		}
	}

	return t.deleteRecordedCopies(c.id, id)
}

// idsUnder returns the event IDs that follow a prefix in keys.
func (r Reader) idsUnder(prefix []byte) (ids []event.ID, err error) {
	err = r.scan(prefix, keyAfter(prefix), func(key, _ []byte) (bool, error) {
		id, err := decodeID(key, len(prefix))
		ids = append(ids, id)
		return true, err
	})
	return ids, err
}
