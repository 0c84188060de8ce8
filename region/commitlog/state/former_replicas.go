package state

import (
	"slices"

	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// A region that no longer needs a replica gets no more events, but keeps the memberships. They count again when their
// user's home or standby comes to be there, so the region must learn of each leave. It gets a snapshot that has only
// the ended memberships and no heads, and therefore fetches no events.
//
// A replica may not know all former ones, so each region passes on the leaves that are new to it.

// versionFormerReplicas is the first version of entries that send leaves to former replicas.
const versionFormerReplicas = 4

// sendLeaves sends those of some memberships that have ended to all regions that may have a copy of c, with exceptions.
func (t *txn) sendLeaves(c *conversation, memberships []*logpb.Membership, except ...string) error {
	if t.version < versionFormerReplicas || !slices.ContainsFunc(memberships, (*logpb.Membership).GetLeft) {
		return nil
	}
	snapshot := &logpb.ConversationSnapshot{
		Conv: c.id[:], Kind: c.kind, Zone: c.zone, Memberships: slices.DeleteFunc(slices.Clone(memberships), isCurrent),
	}
	for _, region := range c.regionsWithEvents(t.s.region) {
		if slices.Contains(except, region) {
			continue
		}
		if err := t.addRow(&SnapshotSent{snapshot}, region); err != nil {
			return err
		}
	}
	return nil
}

// applyLeaves stores the later memberships of a snapshot that has only leaves, and passes them on.
func (t *txn) applyLeaves(from string, c *conversation, snapshot *logpb.ConversationSnapshot, later []*logpb.Membership,
	info *ConversationInfo,
) error {
	hadReplica := c.membersAt(t.s.region) > 0
	for _, membership := range later {
		if err := t.setMembership(c, membership); err != nil {
			return err
		}
	}
	if err := t.findSuccessor(c); err != nil {
		return err
	}
	// The homes that the sender names get the event. If this overtook it, the users' clients would not receive it.
	informed := []string{from}
	for _, membership := range snapshot.GetMemberships() {
		informed = union(informed, []string{membership.GetMember().GetHome(), membership.GetNextHome()})
	}
	if err := t.sendLeaves(c, later, informed...); err != nil {
		return err
	}
	if !hadReplica || len(info.Left) == 0 {
		return nil // a row would make the database copy the history of a dropped replica again
	}
	if err := t.describeMembers(info, c); err != nil {
		return err
	}
	return t.addRow(&MembersChanged{Info: info, Snapshot: snapshot}, t.s.region)
}

// hasOnlyLeaves reports whether a snapshot is like those of sendLeaves.
func (t *txn) hasOnlyLeaves(snapshot *logpb.ConversationSnapshot) bool {
	memberships := snapshot.GetMemberships()
	return t.version >= versionFormerReplicas && len(snapshot.GetHeads()) == 0 && len(memberships) > 0 &&
		!slices.ContainsFunc(memberships, isCurrent)
}

func isCurrent(membership *logpb.Membership) bool { return !membership.GetLeft() }
