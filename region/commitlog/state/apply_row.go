package state

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// Row is one change of the state, numbered in the order of the log. It is immutable. A reader that
// stores the content of each event's latest row has the same events as the state.
type Row struct {
	N            uint64   // from 1, without gaps
	Change       Change   // nil in a row of a later version, which this binary does not know
	Destinations []string // regions to which the change is sent; see IsFor

	size int
}

// Change is the content of a row: a pointer to one of the types below.
type Change interface{ isChange() }

// EventAdded is a new event.
type EventAdded struct {
	Event *event.Event
	Info  *ConversationInfo // set for a join or leave, or an event that hides or restores a room; otherwise nil
	// Trace holds the times of the event's delivery, or nil if they are not measured. Rows that are read from disk do
	// not say how long the region took to write them.
	Trace *logpb.DeliveryTrace
	// IsBackfilled marks an old event from a backfill. Before entry version 10, rows from disk lack the mark.
	IsBackfilled bool
}

// EventReplaced is an event that has changed: an earlier event with the same idempotency key has arrived, or the event
// was deleted.
type EventReplaced struct{ Event *event.Event }

// SnapshotSent is what another region needs to start a replica or to find events that it lacks.
type SnapshotSent struct {
	Snapshot *logpb.ConversationSnapshot
}

// MembersChanged means that the members of a conversation have changed without an event that has a row here: this
// region has started a replica, or has learned of earlier joins and leaves, or that the room was deleted or restored.
type MembersChanged struct {
	Info     *ConversationInfo
	Snapshot *logpb.ConversationSnapshot // the source of the change
}

// ReadMarksRaised contains new read marks in a conversation, one for each user.
type ReadMarksRaised struct{ Marks []*logpb.ReadMark }

// RecordChanged contains a replicated record that is new or has changed. For signed sets and notices, it contains only
// the changes.
type RecordChanged struct{ Record ReplicatedRecord }

// Nodes returns the nodes of this region that need the row for their clients.
func (c *RecordChanged) Nodes() Audience { return kindOf(c.Record).nodes(c.Record) }

// ReplicaDropped means that this region no longer has any events of a conversation, because no member's home is here
// or the room was deleted.
type ReplicaDropped struct{ Conv event.Conv }

// ReconciliationRequested makes every other region reconcile with this one. A third region's log was lost, and may
// have sent this region rows that the others lack.
type ReconciliationRequested struct{}

func (*EventAdded) isChange()              {}
func (*EventReplaced) isChange()           {}
func (*SnapshotSent) isChange()            {}
func (*MembersChanged) isChange()          {}
func (*ReadMarksRaised) isChange()         {}
func (*RecordChanged) isChange()           {}
func (*ReplicaDropped) isChange()          {}
func (*ReconciliationRequested) isChange() {}

// ConversationInfo describes a conversation to the users who join it. When a room is hidden, all its members are in
// Left. When it is restored, the members in this region are in Joined. In between, readers must announce it to nobody.
type ConversationInfo struct {
	Kind          string
	Name          string
	Topic         string
	Settings      *logpb.RoomSettings
	Zone          *logpb.Zone  // nil unless the room is pinned
	Head          event.Cursor // before the event
	Members       int          // number of members after the event
	Joined        []string     // users in the event who are members after it
	Left          []string     // users in the event who are not members after it
	DirectMembers []event.Member
	ReadMarks     []*logpb.ReadMark // the read marks, if any, of the users in Joined
	Owners        []string          // users in Joined who own the room
}

// Conv returns the conversation whose members have changed.
func (c *MembersChanged) Conv() event.Conv { return event.Conv(c.Snapshot.GetConv()) }

// Event returns the event that the row adds or replaces, or nil.
func (r *Row) Event() *event.Event {
	switch c := r.Change.(type) {
	case *EventAdded:
		return c.Event
	case *EventReplaced:
		return c.Event
	}
	return nil
}

// NewEvent returns the event that the row adds, or nil if there is none or it is an old one from a backfill.
func (r *Row) NewEvent() *event.Event {
	if c, ok := r.Change.(*EventAdded); ok && !c.IsBackfilled {
		return c.Event
	}
	return nil
}

// Record returns the replicated record that the row changes, or nil.
func (r *Row) Record() ReplicatedRecord {
	if c, ok := r.Change.(*RecordChanged); ok {
		return c.Record
	}
	return nil
}

// IsFor reports whether the row is to be sent to a region.
func (r *Row) IsFor(region string) bool {
	isForAll := false
	switch c := r.Change.(type) {
	case *RecordChanged:
		k := kindOf(c.Record)
		isForAll = len(r.Destinations) == 0 && k.regions(c.Record).IsAll && k.zone.zoneOf(c.Record).Allows(region)
	case *ReconciliationRequested:
		isForAll = true
	}
	return isForAll || slices.Contains(r.Destinations, region)
}

// IsChat reports whether the row is a message, an edit, a reaction or a read mark. Such rows don't affect access, so it
// doesn't matter how many of them a region has skipped because they weren't addressed to it.
func (r *Row) IsChat() bool {
	switch c := r.Change.(type) {
	case *EventAdded:
		return c.Event.Kind == event.KindMessage || c.Event.Kind == event.KindEdit || c.Event.Kind == event.KindReaction
	case *ReadMarksRaised:
		return true
	}
	return false
}

// IsDecisionOf reports whether the row contains a decision that the given region made in a room. Another region voids
// the decision if it deactivates or demotes the author before it has read the row.
func (r *Row) IsDecisionOf(region string) bool {
	c, ok := r.Change.(*EventAdded)
	return ok && len(c.Event.Basis) > 0 && event.RegionOf(c.Event.Origin) == region
}

// Size returns the approximate size of the row on the network, in bytes.
func (r *Row) Size() int { return r.size }

// newRow returns a row with its size.
func newRow(n uint64, change Change, destinations []string) *Row {
	r := &Row{N: n, Change: change, Destinations: destinations}
	var info *ConversationInfo
	switch c := change.(type) {
	case *EventAdded:
		r.size = c.Event.Size()
		info = c.Info
	case *EventReplaced:
		r.size = c.Event.Size()
	case *SnapshotSent:
		r.size = c.Snapshot.SizeVT()
	case *MembersChanged:
		r.size = c.Snapshot.SizeVT()
		info = c.Info
	case *ReadMarksRaised:
		for _, m := range c.Marks {
			r.size += m.SizeVT()
		}
	case *RecordChanged:
		r.size = c.Record.SizeVT()
	}

	if info != nil {
		r.size += event.MaxUser * (len(info.Joined) + len(info.Left))
	}
	return r
}

// Encode returns the row in its stored form: without its number, and with the ID of the event only.
func (r *Row) Encode() *logpb.Row {
	x := &logpb.Row{}
	switch c := r.Change.(type) {
	case *EventAdded:
		x.Info = c.Info.encode()
		x.Trace = c.Trace
		x.IsBackfilled = c.IsBackfilled
	case *EventReplaced:
		x.BecameDup = true
	case *SnapshotSent:
		x.Snapshot = c.Snapshot
	case *MembersChanged:
		x.Info = c.Info.encode()
		x.Snapshot = c.Snapshot
	case *ReadMarksRaised:
		if len(c.Marks) == 1 { // earlier versions read this field
			x.ReadMark = c.Marks[0]
		} else {
			x.ReadMarks = c.Marks
		}
	case *RecordChanged:
		x.Envelope = kindOf(c.Record).carrier.wrap(c.Record)
	case *ReplicaDropped:
		x.Conv = c.Conv[:]
		x.ReplicaDropped = true
	case *ReconciliationRequested:
		x.Reconcile = true
	}

	if e := r.Event(); e != nil {
		x.Conv = e.Conv[:]
		x.Origin = e.Origin
		x.Seq = e.Seq
	}
	if _, isMarks := r.Change.(*ReadMarksRaised); isMarks || r.Event() != nil || len(r.Destinations) > 1 {
		x.Destinations = r.Destinations
	} else if len(r.Destinations) > 0 {
		x.Destination = r.Destinations[0]
	}
	return x
}

// DecodeRow is the inverse of Encode. The caller supplies the number and the event.
func DecodeRow(n uint64, x *logpb.Row, e *event.Event) *Row {
	destinations := x.GetDestinations()
	if x.GetDestination() != "" {
		destinations = []string{x.GetDestination()}
	}
	return newRow(n, decodeChange(x, e), destinations)
}

func decodeChange(x *logpb.Row, e *event.Event) Change {
	switch {
	case e != nil && x.GetBecameDup():
		return &EventReplaced{e}
	case e != nil:
		info := decodeInfo(x.GetInfo())
		return &EventAdded{Event: e, Info: info, Trace: x.GetTrace(), IsBackfilled: x.GetIsBackfilled()}
	case x.GetSnapshot() != nil && x.GetInfo() != nil:
		return &MembersChanged{Info: decodeInfo(x.GetInfo()), Snapshot: x.GetSnapshot()}
	case x.GetSnapshot() != nil:
		return &SnapshotSent{x.GetSnapshot()}
	case x.GetReadMark() != nil:
		return &ReadMarksRaised{[]*logpb.ReadMark{x.GetReadMark()}}
	case len(x.GetReadMarks()) > 0:
		return &ReadMarksRaised{x.GetReadMarks()}
	case x.GetEnvelope() != nil:
		_, record := carriedBy(x.GetEnvelope(), Version)
		return &RecordChanged{record}
	case x.GetReplicaDropped():
		return &ReplicaDropped{event.Conv(x.GetConv())}
	case x.GetReconcile():
		return &ReconciliationRequested{}
	}
	return nil
}

func (a *ConversationInfo) encode() *logpb.ConversationInfo {
	if a == nil {
		return nil
	}
	return &logpb.ConversationInfo{
		Kind:          a.Kind,
		Name:          a.Name,
		Topic:         a.Topic,
		Head:          logpb.FromCursor(a.Head),
		Members:       uint32(a.Members),
		Joined:        a.Joined,
		Left:          a.Left,
		DirectMembers: logpb.FromMembers(a.DirectMembers),
		ReadMarks:     a.ReadMarks,
		Owners:        a.Owners,
		Zone:          a.Zone,
		Settings:      a.Settings,
	}
}

func decodeInfo(a *logpb.ConversationInfo) *ConversationInfo {
	if a == nil {
		return nil
	}
	return &ConversationInfo{
		Kind:          a.GetKind(),
		Name:          a.GetName(),
		Topic:         a.GetTopic(),
		Head:          logpb.ToCursor(a.GetHead()),
		Members:       int(a.GetMembers()),
		Joined:        a.GetJoined(),
		Left:          a.GetLeft(),
		DirectMembers: logpb.ToMembers(a.GetDirectMembers()),
		ReadMarks:     a.GetReadMarks(),
		Owners:        a.GetOwners(),
		Zone:          a.GetZone(),
		Settings:      a.GetSettings(),
	}
}

// MaxRowsBytes bounds the size of a list of rows, in bytes.
const MaxRowsBytes = 4 << 20

// Rows returns the rows after the given row number, with their content in its current form. It returns at most limit
// rows, and fewer if they exceed MaxRowsBytes. It returns ErrCompacted if the next row was removed.
func (r Reader) Rows(after uint64, limit int) ([]*Row, error) {
	var rows []*Row
	size := 0
	err := r.scan(rowKey(after+1), []byte{tableRow + 1}, func(key, value []byte) (bool, error) {
		n := binary.BigEndian.Uint64(key[1:])
		if len(rows) == 0 && n > after+1 {
			return false, ErrCompacted
		}

		var x logpb.Row
		if err := x.UnmarshalVT(value); err != nil {
			return false, fmt.Errorf("row %x: %w", key, err)
		}
		if x.GetLacksContent() {
			if err := r.addContent(&x); err != nil {
				return false, fmt.Errorf("row %x: %w", key, err)
			}
		}

		var e *event.Event
		if x.GetOrigin() != "" {
			conv, err := event.ConvFromBytes(x.GetConv())
			if err != nil {
				return false, err
			}
			id := event.ID{Origin: x.GetOrigin(), Seq: x.GetSeq()}
			if e, err = r.Event(conv, id); err != nil {
				return false, err
			}
			if e == nil {
				if x.Snapshot, err = r.snapshotForDropped(conv, id); err != nil {
					return false, fmt.Errorf("row %x: %w", key, err)
				}
				x.Info = nil
				if x.GetIsBackfilled() {
					x.Snapshot.Heads = nil // no reader needs an old event that has gone again
				}
			}
		}

		row := DecodeRow(n, &x, e)
		rows = append(rows, row)
		size += row.Size()
		return len(rows) < limit && size < MaxRowsBytes, nil
	})
	return rows, err
}

// ChangedConversations returns the conversations that rows after the given row number have changed, each with the last
// of these rows. It returns ErrCompacted if the next row was removed.
func (r Reader) ChangedConversations(after uint64) (map[event.Conv]uint64, error) {
	changed := make(map[event.Conv]uint64)
	isFirst := true
	err := r.scan(rowKey(after+1), []byte{tableRow + 1}, func(key, value []byte) (bool, error) {
		n := binary.BigEndian.Uint64(key[1:])
		if isFirst && n > after+1 {
			return false, ErrCompacted
		}
		isFirst = false

		var x logpb.Row
		if err := x.UnmarshalVT(value); err != nil {
			return false, fmt.Errorf("row %x: %w", key, err)
		}

		named := [][]byte{
			x.GetConv(), x.GetSnapshot().GetConv(), x.GetReadMark().GetConv(), first(x.GetReadMarks()).GetConv(),
		}
		for _, conv := range named {
			if len(conv) > 0 {
				changed[event.Conv(conv)] = n
			}
		}
		return true, nil
	})
	return changed, err
}

func first(marks []*logpb.ReadMark) *logpb.ReadMark {
	if len(marks) == 0 {
		return nil
	}
	return marks[0]
}

// snapshotForDropped returns a snapshot with the head of an event that is no longer stored here. It replaces the
// event in its row: a reader that lacks the event then requests it.
func (r Reader) snapshotForDropped(conv event.Conv, id event.ID) (*logpb.ConversationSnapshot, error) {
	c, err := r.conversation(conv)
	if err != nil {
		return nil, err
	}
	if c != nil && c.settings.IsDeleted() {
		return c.tombstone(), nil
	}
	if c == nil || (c.historyStart.Get(id.Origin) < id.Seq && !c.isInGap(id)) {
		return nil, fmt.Errorf("event %s of %s is missing", id, conv)
	}

	return &logpb.ConversationSnapshot{
		Conv:  conv[:],
		Kind:  c.kind,
		Name:  c.name,
		Zone:  c.zone,
		Heads: logpb.FromCursor(event.Cursor{{Origin: id.Origin, Seq: id.Seq}}),
		Brief: true,
	}, nil
}

// BytesAfter estimates the size of all rows after row, or after the last row that the database is known to have if
// that is later.
func (r Reader) BytesAfter(row uint64) (uint64, error) {
	meta, err := r.Meta()
	if err != nil {
		return 0, err
	}

	row = max(row, meta.GetStored())
	if row <= meta.GetCompacted() {
		return meta.GetBytes() - meta.GetCompactedBytes(), nil
	}

	var x logpb.Row
	_, err = r.get(rowKey(row), &x)
	return meta.GetBytes() - x.GetBytes(), err
}
