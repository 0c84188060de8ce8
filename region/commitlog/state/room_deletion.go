package state

import (
	"bytes"
	"errors"
	"slices"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/knob"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A deleted room is hidden at first (room_hidden.go). Once the deletion is final, the room leaves a tombstone with its
// ID and zone, which overrides everything that other regions wrote meanwhile. The tombstone travels as a snapshot
// without heads, so it needs none of the room's events. It goes to every region in the zone, since it is possible that
// no region knows about all copies, and each region passes it on around a cut link.
//
// The members are removed at once. The events are removed in steps, as for a dropped replica, and a ReplicaDropped row
// then informs the database and the search index.

// roomTables are the tables whose keys begin with a conversation, and that need no per-key cleanup when a room is
// deleted.
var roomTables = []byte{
	tableMembership, tableRole, tableReadMark, tablePin, tableRemovedPin, tableThread, tableEdit, tableDeletion,
	tablePendingDeletion, tableAdmission, tableLapse, tableInvitation, tableBackfill, tableBan, tableConfirmed,
	tableThreadMark, tableThreadReader, tableActivity, tableHiddenRoom, tableDecision, tableDuplicate,
	tableUnreadThread, tableExcluded, tableStanding, tableMember,
}

func deletedRoomKey(id event.Conv) []byte { return append([]byte{tableDeletedRoom}, id[:]...) }

// tombstone returns the snapshot of a deleted room.
func (c *conversation) tombstone() *logpb.ConversationSnapshot {
	return &logpb.ConversationSnapshot{Conv: c.id[:], Kind: c.kind, Zone: c.zone, Settings: c.settings}
}

// deleteRoom deletes a room at the request of this region.
func (t *txn) deleteRoom(c *conversation, by string) (Result, error) {
	r, err := t.writeSetting(c, by, event.SettingDeleted)
	if err != nil || r.Refusal != nil {
		return r, err
	}
	if isVoidable, err := t.isDeletionVoidable(c); err != nil || isVoidable {
		return r, err
	}
	return r, t.buryRoom(c, t.s.region)
}

// isDeletionVoidable reports whether another region may void the deletion that this entry has written. Otherwise the
// deletion is final at once.
func (t *txn) isDeletionVoidable(c *conversation) (bool, error) {
	regions, err := t.knownRegions(c)
	return t.version >= versionHiddenRooms && len(regions) > 0 && t.basis != nil, err // an operator has no basis
}

// knownRegions returns the other regions that this shard has read, or that may have events of a room.
func (t *txn) knownRegions(c *conversation) ([]string, error) {
	regions := c.regionsWithEvents(t.s.region)
	err := t.scan([]byte{tableLink}, []byte{tableLink + 1}, func(key, _ []byte) (bool, error) {
		regions = union(regions, []string{string(key[1:])})
		return true, nil
	})
	return regions, err
}

// buryRoom replaces a room with its tombstone. It tells the other regions, except informed, which already knows.
func (t *txn) buryRoom(c *conversation, informed string) error {
	info := &ConversationInfo{Kind: c.kind, Zone: c.zone, Head: slices.Clone(c.heads)}
	var errs []error
	err := t.eachMembership(c.id, "", func(m *logpb.Membership) bool {
		if user := m.GetMember().GetUser(); !m.GetLeft() {
			info.Left = append(info.Left, user)
			errs = append(errs, t.delete(joinedKey(user, c.id)))
		}
		return true
	})

	regions, regionsErr := t.knownRegions(c)
	errs = append(errs, err, regionsErr, t.forgetAuthors(c.id), t.clearRoomTables(c.id), t.deleteSignedSet(c.id))
	errs = append(errs, t.deleteReportedTexts(c.id, func(x *logpb.Report) bool { return !x.GetIsKept() }))
	if err := errors.Join(errs...); err != nil {
		return err
	}

	info.Settings = logpb.TombstoneSettings()
	*c = conversation{id: c.id, kind: c.kind, zone: c.zone, settings: info.Settings, dirty: c.dirty}
	t.markDirty(c)
	t.recordDeletion()
	t.s.meta.LastRowWithContent = t.s.meta.GetRows() // earlier rows contain the room's name and members

	errs = []error{
		t.put(convKey(c.id), c.encode()), // as in setHistoryStart
		t.indexRoom(c),
		t.set(deletedRoomKey(c.id), nil),
		t.addRow(&MembersChanged{Info: info, Snapshot: c.tombstone()}, t.s.region),
	}
	for _, region := range regions {
		if region != informed && c.zone.Allows(region) {
			errs = append(errs, t.addRow(&SnapshotSent{c.tombstone()}, region))
		}
	}

	_, err = t.emptyRoom(c.id[:])
	return errors.Join(append(errs, err)...)
}

func (t *txn) clearRoomTables(id event.Conv) error { return t.clearTables(id, roomTables...) }

// clearTables removes the keys of a conversation from tables whose keys begin with a conversation ID.
func (t *txn) clearTables(id event.Conv, tables ...byte) error {
	for _, table := range tables {
		prefix := append([]byte{table}, id[:]...)
		if err := t.deleteRange(prefix, keyAfter(prefix)); err != nil {
			return err
		}
	}
	return nil
}

// emptyRoom removes the next events and files of a deleted room. Result.Progress is the number removed, if more may
// remain.
func (t *txn) emptyRoom(conv []byte) (Result, error) {
	id, err := event.ConvFromBytes(conv)
	if err != nil {
		return refuse(coded.BadRequest, "conv: %v", err), nil
	}
	if isPending, err := t.has(deletedRoomKey(id)); err != nil || !isPending {
		return Result{}, err
	}

	events, dropped, err := t.remainsOf(id)
	if err != nil {
		return Result{}, err
	}

	var errs []error
	for _, e := range events {
		errs = append(errs, t.recordFileUses(e.Emptied(), e.Files), t.removeEvent(e.Emptied()))
	}
	for _, message := range dropped {
		errs = append(errs, t.deleteRemovedFiles(id, message))
	}
	if n := len(events) + len(dropped); n >= knob.DroppedEvents.Or(maxDropEvents) {
		return Result{Progress: uint64(n)}, errors.Join(errs...)
	}

	errs = append(errs, t.clearRoomTables(id)) // removeEvent records deletions that may arrive again
	return Result{}, errors.Join(append(errs, t.delete(deletedRoomKey(id)), t.addRow(&ReplicaDropped{id}))...)
}

// remainsOf returns up to maxDropEvents events of a deleted room, and up to that many IDs of events that were dropped
// with its replica and have files here. The event of the deletion stays, for readers that lag.
func (t *txn) remainsOf(id event.Conv) (events []*event.Event, dropped []event.ID, err error) {
	prefix := append([]byte{tableEvent}, id[:]...)
	err = t.scan(prefix, keyAfter(prefix), func(_, value []byte) (bool, error) {
		var x logpb.Event
		if err := x.UnmarshalVT(value); err != nil {
			return false, err
		}
		e, err := x.Event()
		if err == nil && (e.Kind != event.KindSetting || e.Text != event.SettingDeleted) {
			events = append(events, e)
		}
		return len(events) < knob.DroppedEvents.Or(maxDropEvents), err
	})
	if err != nil {
		return nil, nil, err
	}

	prefix = append([]byte{tableRemovedFile}, id[:]...)
	err = t.scan(prefix, keyAfter(prefix), func(key, _ []byte) (bool, error) {
		end := len(prefix) + bytes.IndexByte(key[len(prefix):], 0) + 1 + 8 // the file follows the sequence number
		message, err := decodeID(key[:end], len(prefix))
		dropped = append(dropped, message)
		return len(dropped) < knob.DroppedEvents.Or(maxDropEvents), err
	})
	return events, dropped, err
}

// DeletedRoom returns a deleted room that still has events, or the zero value.
func (r Reader) DeletedRoom() (id event.Conv, err error) {
	err = r.scan([]byte{tableDeletedRoom}, []byte{tableDeletedRoom + 1}, func(key, _ []byte) (bool, error) {
		id = event.Conv(key[1:])
		return false, nil
	})
	return id, err
}

// planDeletion plans a tombstone, and discards the items of deleted rooms. It reports whether it has handled item in
// one of these two ways.
func (p *itemPlan) planDeletion(item *logpb.ReplicationItem) (isPlanned bool, _ *coded.Error, _ error) {
	id := ConvOf(item, p.t.version)
	snapshot := item.GetSnapshot()
	if id.IsZero() || p.t.version < versionRooms {
		return false, nil, nil
	}

	if snapshot.GetSettings().IsDeleted() {
		if refusal := p.t.checkZone(id, snapshot.GetZone()); refusal != nil {
			return true, refusal, nil
		}
		p.deleted = append(p.deleted, id)
		p.add(func() error { return p.t.applyTombstone(p.from, id, snapshot.GetZone()) })
		return true, nil, nil
	}

	c, err := p.t.loadConversation(id)
	if err != nil || (!slices.Contains(p.deleted, id) && (c == nil || !c.settings.IsDeleted())) {
		return false, nil, err
	}
	p.t.recordDeletion() // the Raft entry may contain the room's content
	return true, nil, nil
}

// applyTombstone deletes a room that another region has deleted. A room that is unknown here may yet arrive from a
// third region, or from the database.
func (t *txn) applyTombstone(from string, id event.Conv, zone *logpb.Zone) error {
	c, err := t.loadConversation(id)
	if err != nil || (c != nil && c.settings.IsDeleted()) {
		return err
	}
	if c == nil {
		c = &conversation{id: id, kind: event.ConvRoom, zone: zone}
	}
	return t.buryRoom(c, from)
}

// ConvOf returns the conversation to which an item belongs in entries of the given version, or the zero value.
func ConvOf(item *logpb.ReplicationItem, version uint32) event.Conv {
	if item.GetEnvelope() != nil {
		k, x := carriedBy(item.GetEnvelope(), version)
		return k.zone.convOf(x)
	}
	for _, id := range [...][]byte{
		item.GetEvent().GetConv(), item.GetSnapshot().GetConv(), item.GetReadMark().GetConv(), item.GetLost().GetConv(),
	} {
		if len(id) == len(event.Conv{}) {
			return event.Conv(id)
		}
	}
	return event.Conv{}
}
