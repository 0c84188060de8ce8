package state

import (
	"cmp"
	"slices"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A room may be pinned to a zone when it is created. It then stores the regions that may hold it, and no row, snapshot
// or reconciliation is sent to any other region, whatever the configuration says later.
//
// A user whose home is outside the zone cannot be added. But a home can change during a join, and users of a removed
// region can be taken over anywhere. Such a user stays a member without a replica, like a user whose standby is
// outside: their region knows nothing of the room. They regain the room, with its history, when they move into the
// zone.

// createPinnedRoom creates a room that is pinned to a zone, or finds the existing one.
func (t *txn) createPinnedRoom(m *logpb.ConversationChange) (Result, error) {
	id, err := event.ConvFromBytes(m.GetConv())
	if err != nil || !id.IsPinned() || m.GetKind() != event.ConvRoom {
		return refuse(coded.BadRequest, "conv: %s %x: want a room with an ID from event.PinnedRoom",
			m.GetKind(), m.GetConv()), nil
	}
	if refusal := t.checkZone(id, m.GetZone()); refusal != nil {
		return Result{Refusal: refusal}, nil
	}
	return t.createConversation(m, m.GetZone())
}

// checkZone refuses a conversation that this region may not store, and a zone that contradicts the ID.
func (t *txn) checkZone(id event.Conv, zone *logpb.Zone) *coded.Error {
	if t.version < versionZones || (zone == nil && !id.IsPinned()) {
		return nil
	}

	if !id.IsPinned() {
		return refuse(coded.BadRequest, "zone: %s is not the ID of a pinned room: want no zone", id).Refusal
	}
	if err := zone.Check(); err != nil {
		return refuse(coded.BadRequest, "%v", err).Refusal
	}
	if !zone.Allows(t.s.region) {
		return refuseWith(coded.Forbidden, sentence.ZoneExcludesRegion(zone.GetName(), t.s.region)).Refusal
	}
	return nil
}

// zoneOf returns the zone of a snapshot. Earlier versions do not support zones.
func (t *txn) zoneOf(snapshot *logpb.ConversationSnapshot) *logpb.Zone {
	if t.version < versionZones {
		return nil
	}
	return snapshot.GetZone()
}

// haveZonesChanged reports whether a reconciliation covers different zones than the reconciliation that set position p.
// If so, the rows read since then may have left out rooms that the region needs now.
func (t *txn) haveZonesChanged(p *logpb.LinkPosition, x *logpb.Reconciliation) bool {
	return t.version >= versionZones && !slices.Equal(p.GetZones(), x.GetZones())
}

// checkHomesInZone refuses a join to a pinned room if the latest known home of one of its users is outside the zone.
func (t *txn) checkHomesInZone(c *conversation, join *event.Event) (*coded.Error, error) {
	if c.zone == nil {
		return nil, nil
	}

	memberships := membershipsIn(join)
	if err := t.updateHomes(memberships, nil); err != nil {
		return nil, err
	}
	for _, membership := range memberships {
		if m := membership.GetMember(); !c.zone.Allows(m.GetHome()) {
			return OutsideZone(m, c.zone), nil
		}
	}
	return nil, nil
}

// OutsideZone is the refusal for a new member whose home region may not store the room.
func OutsideZone(m *logpb.Member, zone *logpb.Zone) *coded.Error {
	return refuseWith(coded.Forbidden, sentence.ZoneExcludesUser(m.GetUser(), zone.GetName(), m.GetHome())).Refusal
}

// residencyOf returns the Residency of a region, based on the zones of the rooms stored here.
func (r Reader) residencyOf(region string) Residency {
	return func(room event.Conv, zone *logpb.Zone) (bool, error) {
		if zone != nil {
			return zone.Allows(region), nil
		}
		c, err := r.conversation(room)
		return c != nil && c.zone.Allows(region), err
	}
}

// noticesWithin is the zoneRule.filter for notices.
func noticesWithin(record ReplicatedRecord, allows Residency) (ReplicatedRecord, error) {
	var failure error
	filter := func(all []*logpb.Notice) []*logpb.Notice {
		return slices.DeleteFunc(slices.Clone(all), func(n *logpb.Notice) bool {
			conv, err := event.ConvFromBytes(n.GetConv())
			if err != nil || !conv.IsPinned() || failure != nil {
				return false // a digest has no conversation
			}
			var isKept bool
			isKept, failure = allows(conv, nil)
			return !isKept
		})
	}

	x := record.(*logpb.Notices)
	part := &logpb.Notices{
		Put: filter(x.GetPut()), Remove: filter(x.GetRemove()), Add: filter(x.GetAdd()), Mailed: filter(x.GetMailed()),
	}

	switch size := part.SizeVT(); {
	case failure != nil || size == 0:
		return nil, failure
	case size == x.SizeVT():
		return x, nil
	}
	return part, nil
}

// addNoticesRow sends a region the notice changes that it may store, if there are any.
func (t *txn) addNoticesRow(x *logpb.Notices, region string) error {
	part, err := noticesWithin(x, func(room event.Conv, _ *logpb.Zone) (bool, error) {
		if t.version < versionZones {
			return true, nil
		}
		c, err := t.loadConversation(room)
		return c != nil && c.zone.Allows(region), err
	})
	if err != nil || part == nil {
		return err
	}

	return t.addRow(&RecordChanged{part}, region)
}

// BareDeletion returns what a region that has left a room's zone gets of a deletion: only the ID of its target. It
// returns nil for any other item.
func BareDeletion(item *logpb.ReplicationItem) *logpb.ReplicationItem {
	e := item.GetEvent()
	if e.GetKind() != event.KindDelete {
		return nil
	}
	target := &logpb.Event{Conv: e.GetConv(), Origin: e.GetRefOrigin(), Seq: e.GetRefSeq()}
	return &logpb.ReplicationItem{Deleted: target}
}

// planBareDeletion plans to delete an event, if this region has its conversation.
func (p *itemPlan) planBareDeletion(target *logpb.Event) *coded.Error {
	conv, err := event.ConvFromBytes(target.GetConv())
	if err := cmp.Or(err, event.CheckOrigin(target.GetOrigin())); err != nil {
		return refuse(coded.BadRequest, "deleted: %v", err).Refusal
	}

	p.add(func() error {
		c, err := p.t.loadConversation(conv)
		if err != nil || c == nil || c.settings.IsDeleted() {
			return err
		}
		return p.t.deleteEvent(c, event.ID{Origin: target.GetOrigin(), Seq: target.GetSeq()})
	})
	return nil
}
