package state

import (
	"cmp"
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A snapshot is what a region needs to start a replica of a conversation. It lists all members, and may be large. A
// region that has held a replica before gets a brief snapshot: it fetches the events that it lacks, and these contain
// the changes of members, roles and the name since. Only the read marks raised meanwhile are added.

// regionsToJoin returns the regions without a replica that need one because of the given memberships.
func (t *txn) regionsToJoin(c *conversation, memberships ...*logpb.Membership) []string {
	var to []string
	for _, membership := range memberships {
		for _, region := range regionsOf(membership) {
			if region != "" && region != t.s.region && c.membersAt(region) == 0 && c.zone.Allows(region) &&
				!slices.Contains(to, region) {
				to = append(to, region)
			}
		}
	}
	return to
}

// startReplicasIn writes a snapshot for each of these regions, which have no replica.
func (t *txn) startReplicasIn(c *conversation, to []string) error {
	var unknown []string
	for _, region := range to {
		since, err := t.unneededSince(c, region)
		if err != nil {
			return err
		}
		if since == 0 {
			unknown = append(unknown, region)
			continue
		}

		snapshot := c.briefSnapshot()
		snapshot.Complete = c.isComplete()
		if t.version >= versionNamedReplicas {
			snapshot.Replicas = c.knownReplicas()
		}
		if snapshot.ReadMarks, err = t.readMarksRaisedAfter(c.id, since); err != nil {
			return err
		}
		if err := cmp.Or(t.addRow(&SnapshotSent{snapshot}, region), t.sendSignedSet(c, region)); err != nil {
			return err
		}
	}

	return t.sendSnapshotTo(c, unknown)
}

// unneededSince returns the row after which a former replica in region stopped receiving events and read marks. It
// returns 0 if the region may lack other data too, and needs a complete snapshot.
func (t *txn) unneededSince(c *conversation, region string) (row uint64, err error) {
	for _, r := range c.replicas {
		if r.region == region {
			row = r.unneededSince
		}
	}
	if row == 0 || c.kind != event.ConvRoom || len(c.gaps) > 0 { // a lost event may have changed the members
		return 0, nil
	}

	p := &logpb.ReaderPosition{}
	if _, err := t.get(readerKey(region), p); err != nil || p.GetReconciledAt() >= row {
		return 0, err // the region has lost its log meanwhile
	}
	return row, nil
}

// recordUnneeded records which regions no longer need a replica, after a change of a membership.
func (t *txn) recordUnneeded(c *conversation, former *logpb.Membership) {
	if t.version < versionReplicas || former == nil {
		return
	}

	for _, region := range regionsOf(former) {
		for i := range c.replicas {
			if r := &c.replicas[i]; r.region == region && !r.isNeeded() {
				r.unneededSince = t.s.meta.GetRows()
			}
		}
	}
}

// sendSnapshotTo writes a complete snapshot for each of these regions.
func (t *txn) sendSnapshotTo(c *conversation, to []string) error {
	if len(to) == 0 {
		return nil
	}

	snapshot, err := t.snapshotToSend(c)
	if err != nil {
		return err
	}
	for _, region := range to {
		if err := t.addRow(&SnapshotSent{snapshot}, region); err != nil {
			return err
		}
	}
	return t.sendSignedSet(c, to...)
}

// snapshotToSend is conversationSnapshot under the rules of the entry's version.
func (t *txn) snapshotToSend(c *conversation) (*logpb.ConversationSnapshot, error) {
	maxBytes := 0
	if t.version >= versionAllDecisions {
		maxBytes = maxSentDecisionBytes
	}
	snapshot, err := t.conversationSnapshot(c, maxBytes)
	if err != nil {
		return nil, err
	}

	if t.version < versionAllDecisions {
		snapshot.Horizon = nil
	}
	if t.version < versionNamedReplicas {
		snapshot.Replicas = nil
	}
	return snapshot, nil
}

// isComplete reports whether this region has all events of the conversation up to the heads.
func (c *conversation) isComplete() bool { return len(c.historyStart) == 0 && len(c.gaps) == 0 }

// briefSnapshot returns the heads of c, for a region that knows the conversation and may lack events.
func (c *conversation) briefSnapshot() *logpb.ConversationSnapshot {
	return &logpb.ConversationSnapshot{
		Conv:  c.id[:],
		Kind:  c.kind,
		Name:  c.name,
		Heads: logpb.FromCursor(c.heads),
		Ts:    c.latestStamp.Packed(),
		N:     uint32(c.latestStamp.N),
		Brief: true,
		Zone:  c.zone,
	}
}

// conversationSnapshot returns everything that a region needs to start a replica of c. See addDecisions for maxBytes.
func (r Reader) conversationSnapshot(c *conversation, maxBytes int) (*logpb.ConversationSnapshot, error) {
	snapshot, err := r.snapshotWithoutDecisions(c)
	if err != nil || c.settings.IsDeleted() {
		return snapshot, err
	}

	snapshot.Replicas = c.knownReplicas()
	return snapshot, r.addDecisions(c, snapshot, maxBytes)
}

func (r Reader) snapshotWithoutDecisions(c *conversation) (*logpb.ConversationSnapshot, error) {
	if c.settings.IsDeleted() {
		return c.tombstone(), nil
	}

	snapshot := &logpb.ConversationSnapshot{
		Conv:     c.id[:],
		Kind:     c.kind,
		Name:     c.name,
		Heads:    logpb.FromCursor(c.heads),
		Ts:       c.latestStamp.Packed(),
		N:        uint32(c.latestStamp.N),
		Gaps:     fromGaps(c.gaps),
		Complete: c.isComplete(),
		Zone:     c.zone,
	}

	err := r.eachMembership(c.id, "", func(membership *logpb.Membership) bool {
		snapshot.Memberships = append(snapshot.Memberships, membership)
		return true
	})
	if err != nil {
		return nil, err
	}
	if snapshot.ReadMarks, err = r.readMarks(c.id); err != nil {
		return nil, err
	}
	return snapshot, r.addAttributes(c, snapshot)
}

// describe returns a snapshot for the region's own readers of rows, which lack some members and read marks. Later rows
// report each change.
func (t *txn) describe(c *conversation) (*logpb.ConversationSnapshot, error) {
	c.isDescribed = t.version >= versionReplicas
	t.markDirty(c)
	return t.snapshotWithoutDecisions(c)
}

// forOwnReaders returns a received snapshot without its decisions, which may be large and which no reader of rows uses.
func (t *txn) forOwnReaders(snapshot *logpb.ConversationSnapshot) *logpb.ConversationSnapshot {
	if t.version < versionAllDecisions || len(snapshot.GetDecisions()) == 0 {
		return snapshot
	}

	shallow := &logpb.ConversationSnapshot{}
	snapshot.ProtoReflect().Range(func(field protoreflect.FieldDescriptor, value protoreflect.Value) bool {
		shallow.ProtoReflect().Set(field, value)
		return true
	})
	shallow.Decisions = nil
	shallow.Replicas = nil // Range skips the fields that a binary doesn't know, so later fields must be left out too
	return shallow
}

// A new replica has no memberships or read marks, and a snapshot may have thousands. addMemberships and addReadMarks
// therefore write them without looking up previous values, which would take most of the time. The shard's other
// commands wait meanwhile.

// addMemberships stores the memberships of a snapshot in a new replica, and returns them with the latest known homes.
func (t *txn) addMemberships(c *conversation, snapshot *logpb.ConversationSnapshot) ([]*logpb.Membership, error) {
	memberships, err := t.withKeptLeaves(c.id, snapshot.GetMemberships())
	if err != nil {
		return nil, err
	}

	byUser := func(a, b *logpb.Membership) int {
		return strings.Compare(a.GetMember().GetUser(), b.GetMember().GetUser())
	}
	slices.SortStableFunc(memberships, byUser) // usually sorted already
	memberships = slices.CompactFunc(memberships, func(a, b *logpb.Membership) bool { return byUser(a, b) == 0 })
	if err := t.updateHomes(memberships, nil); err != nil {
		return nil, err
	}

	hasRole := make(map[string]bool)
	for _, r := range snapshot.GetRoles() {
		hasRole[r.GetUser()] = true
	}
	for i, membership := range memberships {
		if t.version >= versionRoomChanges && hasRole[membership.GetMember().GetUser()] {
			if membership, err = t.withRole(c, membership); err != nil {
				return nil, err
			}
		}
		if err := t.putMembership(c, membership); err != nil {
			return nil, err
		}
		memberships[i] = membership
	}
	return memberships, nil
}

// addReadMarks stores the read marks of a snapshot in a new replica.
func (t *txn) addReadMarks(c *conversation, marks []*logpb.ReadMark) error {
	last := ""
	for _, m := range marks {
		if c.kind == event.ConvDM || m.GetUser() <= last {
			if _, err := t.raiseReadMark(c, m.GetUser(), logpb.ToCursor(m.GetUpto())); err != nil {
				return err
			}
			if err := t.mergeJoins(c, m); err != nil {
				return err
			}
			if _, err := t.applyDMSettings(c, m.GetUser(), m.GetDmSettings()); err != nil {
				return err
			}
			continue
		}

		last = m.GetUser()
		if upto := logpb.ToCursor(m.GetUpto()); len(upto) > 0 {
			stored := &logpb.ReadMark{User: last}
			if t.version >= versionJoinedMarks {
				stored.Joined = m.GetJoined()
			}
			if err := t.putReadMark(c, stored, upto); err != nil {
				return err
			}
		}
	}
	return nil
}
