package state

import (
	"errors"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// Another region may have withdrawn the authority of whoever deleted a room. So the event of the deletion only hides
// the room, and a later event may restore it. The event with the latest stamp wins. Package rooms decides when a
// deletion is final, and the room is then replaced by a tombstone (room_deletion.go).
//
// To users, a hidden room looks deleted: txn.memberOf and Reader.isMember find no members, and no list includes it.
// Underneath, it keeps its memberships and is replicated like any other room.
//
// A former replica gets no events, but may still make a deletion final. So each region passes on the changes that are
// new to it to the former replicas that it knows, in a snapshot without heads. A former replica may also hide a room
// again after a recovery, since its database stores only events. It then tells the other regions, and they correct it.

// MaxHidden is how long a deletion waits for confirmations. After that, any region makes it final.
const MaxHidden = 24 * time.Hour

// visibilityPair holds the texts under which a room's settings store the values of roomDeletion.
var visibilityPair = [2]string{logpb.SettingHidden, event.SettingRestored}

func hiddenRoomKey(id event.Conv) []byte { return append([]byte{tableHiddenRoom}, id[:]...) }

// isHidden reports whether a room is hidden, without reading the room.
func (r Reader) isHidden(id event.Conv) (bool, error) { return r.has(hiddenRoomKey(id)) }

// visibilityIn returns the setting that hides or restores a room, or nil.
func visibilityIn(x *logpb.RoomSettings) *logpb.RoomSetting {
	for _, s := range x.GetLatest() {
		if slices.Contains(visibilityPair[:], s.GetText()) {
			return s
		}
	}
	return nil
}

// HiddenUntil estimates when the deletion of a hidden room stops waiting for confirmations.
func (v *View) HiddenUntil() time.Time {
	return time.UnixMilli(settingPlace(visibilityIn(v.Settings)).Stamp.TS).Add(MaxHidden)
}

// visibilitySettings returns the settings that a former replica needs, or nil.
func (c *conversation) visibilitySettings() *logpb.RoomSettings {
	if s := visibilityIn(c.settings); s != nil {
		return &logpb.RoomSettings{Latest: []*logpb.RoomSetting{s}}
	}
	return nil
}

// applyVisibilityEvent applies an event of KindSetting that deletes or restores a room. Members receive the event
// before they lose the room, or after they get it back, as with a leave and a join.
func (t *txn) applyVisibilityEvent(c *conversation, e *event.Event, row *EventAdded) (err error) {
	if e.Text != event.SettingDeleted && e.Text != event.SettingRestored {
		return nil
	}

	s := &logpb.RoomSetting{Text: e.Text, Ts: e.Stamp.Packed(), N: uint32(e.Stamp.N), Origin: e.Origin}
	if e.Text == event.SettingDeleted {
		s.Text = logpb.SettingHidden
	}

	row.Info, err = t.setVisibility(c, s)
	if err != nil || !c.settings.IsHidden() || c.membersAt(t.s.region) > 0 {
		return err
	}
	return t.sendVisibility(c, c.replicaRegions(t.s.region))
}

// mergeVisibility hides or restores a room according to the settings in a snapshot.
func (t *txn) mergeVisibility(c *conversation, x *logpb.RoomSettings) error {
	info, err := t.setVisibility(c, visibilityIn(x))
	switch {
	case err != nil:
		return err
	case info != nil:
		return t.addRow(&MembersChanged{Info: info, Snapshot: c.briefSnapshot()}, t.s.region)
	case x.IsHidden() && c.settings.Has(event.SettingRestored): // the sender has missed the restore
		return t.sendVisibility(c, c.formerReplicas(t.s.region))
	}
	return nil
}

// setVisibility applies a setting of visibilityPair, unless it is nil or a newer setting is stored. It returns what the
// members in this region must be told, or nil.
func (t *txn) setVisibility(c *conversation, s *logpb.RoomSetting) (*ConversationInfo, error) {
	wasHidden := c.settings.IsHidden()
	if t.version < versionHiddenRooms || s == nil || c.kind != event.ConvRoom || !c.replaceSetting(visibilityPair, s) {
		return nil, nil
	}

	c.latestStamp = c.latestStamp.Max(settingPlace(s).Stamp) // a former replica never gets the event
	t.markDirty(c)

	var err error
	if c.settings.IsHidden() {
		err = t.put(hiddenRoomKey(c.id), &logpb.HiddenRoom{Conv: c.id[:], Deletion: s, Since: t.now})
	} else {
		err = t.delete(hiddenRoomKey(c.id))
	}

	err = errors.Join(err, t.sendVisibility(c, c.formerReplicas(t.s.region)))
	if err != nil || c.settings.IsHidden() == wasHidden || c.membersAt(t.s.region) == 0 {
		return nil, err
	}
	return t.describeVisibility(c)
}

// formerReplicas returns the other regions that may have a copy of a room, but get no events. The result is empty while
// this replica is still being started.
func (c *conversation) formerReplicas(self string) []string {
	return slices.DeleteFunc(c.regionsWithEvents(self), func(region string) bool {
		return len(c.replicas) == 0 || c.membersAt(region) > 0
	})
}

// sendVisibility tells the given regions whether a room is hidden.
func (t *txn) sendVisibility(c *conversation, regions []string) error {
	snapshot := &logpb.ConversationSnapshot{
		Conv: c.id[:], Kind: c.kind, Zone: c.zone, Settings: c.visibilitySettings(), Brief: true,
	}
	var errs []error
	for _, region := range regions {
		errs = append(errs, t.addRow(&SnapshotSent{snapshot}, region))
	}
	return errors.Join(errs...)
}

// describeVisibility describes a room that was just hidden as if its members had left, and a restored room as if they
// had joined.
func (t *txn) describeVisibility(c *conversation) (*ConversationInfo, error) {
	info := c.info()
	err := t.eachMembership(c.id, "", func(m *logpb.Membership) bool {
		if user := m.GetMember().GetUser(); c.settings.IsHidden() && !m.GetLeft() {
			info.Left = append(info.Left, user)
		} else if needsReplicaIn(m, t.s.region) {
			info.Joined = append(info.Joined, user)
		}
		return true
	})
	return info, errors.Join(err, t.describeMembers(info, c))
}

// finalizeDeletion replaces a hidden room with its tombstone. It does nothing unless the deletion that x names is still
// in force.
func (t *txn) finalizeDeletion(x *logpb.HiddenRoom) (Result, error) {
	id, err := event.ConvFromBytes(x.GetConv())
	if err != nil {
		return refuse(coded.BadRequest, "conv: %v", err), nil
	}

	c, err := t.loadConversation(id)
	if err != nil || c == nil || !c.settings.IsHidden() ||
		settingPlace(visibilityIn(c.settings)) != settingPlace(x.GetDeletion()) {
		return Result{}, err
	}
	return Result{}, t.buryRoom(c, t.s.region)
}

// holdDeletions restarts the wait of all hidden rooms after a recovery: they may have been restored since the backup.
func (t *txn) holdDeletions() error {
	rooms, err := t.HiddenRooms()
	for _, x := range rooms {
		x.Since = t.now
		err = errors.Join(err, t.put(hiddenRoomKey(event.Conv(x.GetConv())), x))
	}
	return err
}

// HiddenRooms returns the rooms whose deletion is not final.
func (r Reader) HiddenRooms() (rooms []*logpb.HiddenRoom, err error) {
	err = r.scan([]byte{tableHiddenRoom}, []byte{tableHiddenRoom + 1}, func(_, value []byte) (bool, error) {
		x := &logpb.HiddenRoom{}
		rooms = append(rooms, x)
		return true, x.UnmarshalVT(value)
	})
	return rooms, err
}
