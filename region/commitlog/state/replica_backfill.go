package state

import (
	"cmp"
	"slices"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/knob"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A replica has no events below its history start; they are read through the history region. A backfill lowers the
// history start. Package history backfills every current replica in the background, and the log requests the backfills
// that something depends on. A member who has moved here, or whose standby this is, may edit or resend their earlier
// messages, and a dup needs its first copy. Dropping a replica raises the history start when no member's home is here
// any more: the events are then read from a region that has them.
//
// Both run in steps, and the conversation is complete between any two steps.

// maxDropEvents is how many events one DropReplica removes.
const maxDropEvents = 1_000

// requestBackfill schedules the copying of the events below the history start.
func (t *txn) requestBackfill(c *conversation) error {
	if len(c.historyStart) == 0 || c.needsBackfill {
		return nil
	}
	c.needsBackfill = true
	t.markDirty(c)
	return t.set(backfillKey(c.id), nil)
}

// cancelBackfill ends the request for a backfill, if there is one.
func (t *txn) cancelBackfill(c *conversation) error {
	if !c.needsBackfill {
		return nil
	}
	c.needsBackfill = false
	t.markDirty(c)
	return t.delete(backfillKey(c.id))
}

// backfillBeforeSourceLeaves requests a backfill if the history region no longer has a member in the conversation,
// because that region may then drop its replica, or be removed.
func (t *txn) backfillBeforeSourceLeaves(c *conversation) error {
	if len(c.historyStart) == 0 || c.membersAt(t.s.region) == 0 || c.membersAt(c.historyRegion) > 0 {
		return nil
	}
	return t.requestBackfill(c)
}

// isReturningAuthor reports whether a membership brings a user to this region who may have written events below the
// history start.
func (t *txn) isReturningAuthor(c *conversation, old, membership *logpb.Membership) bool {
	if t.version >= versionStandby && !membership.GetLeft() && membership.GetNextHome() == t.s.region {
		return true // this region may be the standby, and must not depend on another region
	}
	if t.version >= versionGrace && old.GetLeft() && needsReplicaIn(membership, t.s.region) {
		return true // the user's leave may have canceled their backfill
	}
	return old != nil && (t.hasMovedHere(membership) ||
		(needsReplicaIn(membership, t.s.region) && membershipPlace(old).Stamp.Compare(c.historyStartStamp) <= 0))
}

// setHistoryStart sets the history start and writes the conversation at once. Readers of rows whose events are gone
// then find those events below the history start.
func (t *txn) setHistoryStart(c *conversation, historyStart event.Cursor, startStamp event.Stamp) error {
	c.historyStart = historyStart
	c.historyStartStamp = startStamp
	if len(historyStart) == 0 {
		c.historyRegion = ""
		c.historyStartStamp = event.Stamp{}
		if err := t.cancelBackfill(c); err != nil {
			return err
		}
	}

	t.markDirty(c)
	return t.put(convKey(c.id), c.encode())
}

// backfill adds the latest events below the history start. Events that are missing between them are recorded as lost.
func (t *txn) backfill(x *logpb.Backfill) (Result, error) {
	id, err := event.ConvFromBytes(x.GetConv())
	if err != nil {
		return refuse(coded.BadRequest, "conv: %v", err), nil
	}

	c, err := t.loadConversation(id)
	if err != nil {
		return Result{}, err
	}
	if c == nil || logpb.ToCursor(x.GetHistoryStart()).String() != c.historyStart.String() ||
		(len(x.GetEvents()) == 0 && x.GetMore()) {
		return refuse(coded.WrongPosition, "the history start of %s has changed", id), nil
	}
	if t.version >= versionBackfillAfterDrop && x.GetDroppedRow() != c.droppedRow { // a drop may keep the history start
		return refuse(coded.WrongPosition, "the replica of %s was dropped after its events were read", id), nil
	}

	events := make([]*event.Event, len(x.GetEvents()))
	for i, item := range x.GetEvents() {
		e, err := item.Event()
		if err == nil {
			e.Files = t.filesOf(item)
			err = e.Check()
		}
		if err != nil || e.Conv != id || e.Seq > c.historyStart.Get(e.Origin) {
			return refuse(coded.BadRequest, "event %d: want an unmodified one from below the history start: %v",
				i, err), nil
		}
		if e.Stored && t.version < versionMissingContent {
			return refuse(coded.BadRequest,
				"the content of event %s is missing: finalize the upgrade to copy it as missing",
				e.ID()), nil
		}

		if t.version < versionMessageFields { // earlier versions lack these fields
			e.Mentions = nil
			e.Thread = event.ID{}
			e.Forwarded = ""
		}
		e.InThread = e.InThread && t.version >= versionThreads
		e.Imported = e.Imported && t.version >= versionImport
		if t.version < versionDecisions {
			e.Basis = nil
		}
		events[i] = e
	}

	source := eventSource{isBackfilled: true}
	historyStart := slices.Clone(c.historyStart)
	startStamp := c.historyStartStamp
	for _, e := range slices.Backward(events) {
		if upto := historyStart.Get(e.Origin); e.Seq < upto {
			c.addGap(e.Origin, e.Seq, upto)
		}
		historyStart = historyStart.With(e.Origin, e.Seq-1)
		startStamp = e.Stamp
	}
	if !x.GetMore() {
		for _, p := range historyStart {
			c.addGap(p.Origin, 0, p.Seq)
		}
		historyStart = nil
	}
	historyStart = slices.DeleteFunc(historyStart, func(p event.Pos) bool { return p.Seq == 0 })
	if err := t.setHistoryStart(c, historyStart, startStamp); err != nil {
		return Result{}, err
	}

	for _, e := range events {
		exists, err := t.has(eventKey(id, e.ID()))
		if err != nil {
			return Result{}, err
		}
		if exists {
			continue
		}
		if err := t.writeEvent(c, e, source); err != nil {
			return Result{}, err
		}
	}
	return Result{}, nil
}

// dropReplica removes the oldest events, once another region has them. Result.Progress is the number of events removed.
func (t *txn) dropReplica(x *logpb.DropReplica) (Result, error) {
	id, err := event.ConvFromBytes(x.GetConv())
	if err == nil {
		err = event.CheckRegion(x.GetHistoryRegion())
	}
	if err != nil || x.GetHistoryRegion() == t.s.region {
		return refuse(coded.BadRequest,
			"drop replica of %x, history region %q: want a conversation and another region: %v",
			x.GetConv(), x.GetHistoryRegion(), err), nil
	}

	c, err := t.loadConversation(id)
	if err != nil || c == nil {
		return Result{}, err
	}
	if refusal := t.checkUnneeded(c, x); refusal != nil {
		return Result{Refusal: refusal}, nil
	}
	upto := append(event.Cursor{}, logpb.ToCursor(x.GetUpto())...)
	if !upto.Covers(c.historyStart) {
		return refuse(coded.Conflict, "%s lacks events of %s that are read from %s",
			x.GetHistoryRegion(), id, c.historyRegion), nil
	}

	events, more, err := t.page(c, Query{Forward: true, Upto: upto, Limit: knob.DroppedEvents.Or(maxDropEvents)})
	if err != nil {
		return Result{}, err
	}

	t.keepHorizon(c)
	c.isDescribed = false // the region's other readers drop their copies
	historyStart := c.historyStart
	startStamp := c.historyStartStamp
	for _, e := range events {
		historyStart = historyStart.With(e.Origin, e.Seq)
		startStamp = startStamp.Max(e.Stamp)
		if err := cmp.Or(t.removeEvent(e), t.keepStrayDeletion(c, e)); err != nil {
			return Result{}, err
		}
	}
	if !more {
		historyStart = historyStart.Max(c.heads.Min(upto)) // some events may be lost
		c.gaps = slices.DeleteFunc(c.gaps, func(g gap) bool { return g.upto <= historyStart.Get(g.origin) })
	}

	c.historyRegion = x.GetHistoryRegion()
	if t.version < versionListedAfterDrop && c.lastListedAt.Stamp.Compare(startStamp) <= 0 {
		c.lastListed = event.ID{}
		c.lastListedAt = event.Place{}
	}
	if err := cmp.Or(t.cancelBackfill(c), t.setHistoryStart(c, historyStart, startStamp)); err != nil {
		return Result{}, err
	}
	if err := t.relistAfterDrop(c); err != nil {
		return Result{}, err
	}

	if !historyStart.Covers(c.heads) {
		return Result{Progress: uint64(len(events))}, nil
	}

	// Thread marks can be dropped too: they are replicated again if their user returns to this region.
	if err := t.clearTables(id, tableThreadMark, tableThreadReader, tableUnreadThread, tableActivity); err != nil {
		return Result{}, err
	}
	if err := t.addRow(&ReplicaDropped{id}); err != nil {
		return Result{}, err
	}
	if t.version >= versionDroppedRows {
		c.droppedRow = t.s.meta.GetRows()
	}
	c.missingRow = 0
	return Result{Progress: uint64(len(events))}, t.endGrace(c)
}

// checkUnneeded refuses a drop if the replica may have been needed since the history region confirmed its own.
func (t *txn) checkUnneeded(c *conversation, x *logpb.DropReplica) *coded.Error {
	if t.version >= versionGrace && x.GetGraceSince() != 0 {
		if x.GetGraceSince() != c.grace.GetSince() {
			return refuse(coded.Conflict, "%s: the grace period has ended or begun again", c.id).Refusal
		}
		return nil // a former replica learns of no joins, so it may not know the history region's members
	}

	if c.membersAt(t.s.region) > 0 || c.membersAt(x.GetHistoryRegion()) == 0 {
		return refuse(coded.Conflict, "%s: still has members in this region, or none in %s",
			c.id, x.GetHistoryRegion()).Refusal
	}
	return nil
}

// relistAfterDrop finds another event for conversation lists if the listed one was dropped. Earlier events may remain,
// because the history region doesn't have them yet.
func (t *txn) relistAfterDrop(c *conversation) error {
	if t.version < versionListedAfterDrop || c.lastListed.IsZero() || !c.isBelowHistoryStart(c.lastListed) {
		return nil
	}
	return t.updateLastListed(c)
}

// removeEvent removes an event and its index entries.
func (t *txn) removeEvent(e *event.Event) error {
	t.recordDeletion() // a later deletion would find nothing to delete here
	if err := t.unindexActivity(e); err != nil {
		return err
	}
	if err := t.removeFileUses(e); err != nil {
		return err
	}
	if err := cmp.Or(t.updateThread(e, nil), t.reindexCurrent(e, nil)); err != nil {
		return err
	}

	keys := [][]byte{eventKey(e.Conv, e.ID())}
	switch e.Kind {
	case event.KindEdit:
		keys = append(keys, editKey(e.Conv, e.Ref, e.ID()))
	case event.KindDelete:
		keys = append(keys, idKey(tableDeletion, e.Conv, e.ID()))
	}
	if !e.ServerMade() {
		if err := t.releaseKey(e); err != nil {
			return err
		}
	}
	for _, key := range keys {
		if err := t.b.Delete(key, nil); err != nil {
			return err
		}
	}
	return nil
}

// releaseKey removes the idempotency key of an event that is being removed, unless another copy of the event stays.
// The key is then still needed to delete that copy, and to recognize the duplicate if a backfill brings e back.
func (t *txn) releaseKey(e *event.Event) error {
	dbKey := idempotencyKeyOf(e)
	k, err := t.key(dbKey)
	if err != nil {
		return err
	}

	isDeleted := k.GetDeleted() || (t.isErasableTopic(e) && e.IsDeleted())
	if isDeleted { // other regions may not have the deletion yet and send the event again
		if err := t.set(idKey(tablePendingDeletion, e.Conv, e.ID()), nil); err != nil {
			return err
		}
	}

	if k != nil && t.version >= versionKeptKeys {
		if isNeeded, err := t.storesOtherCopy(k, e); err != nil || isNeeded {
			return err
		}
	}
	t.keys[string(dbKey)] = nil
	return t.b.Delete(dbKey, nil)
}

// storesOtherCopy reports whether an event other than e is stored under the idempotency key k.
func (t *txn) storesOtherCopy(k *logpb.IdempotencyKey, e *event.Event) (bool, error) {
	for _, id := range allCopies(k) {
		if id == e.ID() {
			continue
		}
		if isStored, err := t.has(eventKey(e.Conv, id)); err != nil || isStored {
			return isStored, err
		}
	}
	return false, nil
}

// PendingBackfills returns at most limit conversations that need a backfill.
func (r Reader) PendingBackfills(limit int) ([]event.Conv, error) {
	return r.PendingBackfillsAfter(event.Conv{}, limit)
}

// PendingBackfillsAfter is PendingBackfills for the conversations whose IDs follow after.
func (r Reader) PendingBackfillsAfter(after event.Conv, limit int) (convs []event.Conv, err error) {
	err = r.scan(append(backfillKey(after), 0), []byte{tableBackfill + 1}, func(key, _ []byte) (bool, error) {
		id, err := event.ConvFromBytes(key[1:])
		convs = append(convs, id)
		return len(convs) < limit, err
	})
	return convs, err
}

// ScanBackfills visits a page of the conversations that need a backfill, and have a member whose home is in a region.
// start and next are as in ScanConversations.
func (r Reader) ScanBackfills(home string, start []byte, visit func(*View)) (next []byte, err error) {
	hasMember := func(x replica) bool { return x.region == home && x.members > 0 }
	return r.scanPage([]byte{tableBackfill}, start, func(key, _ []byte) error {
		c, err := r.conversation(event.Conv(key[1:]))
		if c != nil && slices.ContainsFunc(c.replicas, hasMember) {
			visit(c.view(r.region))
		}
		return err
	})
}

func backfillKey(c event.Conv) []byte { return append([]byte{tableBackfill}, c[:]...) }
