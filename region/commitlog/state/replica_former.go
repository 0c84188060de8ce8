package state

import (
	"slices"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A region that no longer needs a replica gets no more events, but keeps the memberships. They become relevant again if
// the region becomes their user's home or standby, so the region must learn of each leave. It gets a snapshot that
// contains only the ended memberships and no heads, and therefore fetches no events.
//
// Deletions go to former replicas too. Memberships show only a user's current home and standby, so the snapshot that
// starts a replica names all regions that its sender knows to have had one. A replica may still not know them all, so
// each region passes on the leaves that are new to it.
//
// A former replica learns of no joins, so it may mistake a current replica for a former one. If that region reconciles
// instead of reading the rows, it doesn't get the former replica's last events. So the other regions pass them on: they
// send their heads when a region loses its last member, and forward the events that arrive from there afterward.
//
// A recovered region may get leaves and deletions of a conversation that it has lost. It keeps them, because its
// database may bring the conversation back later, as it was before those leaves and deletions.

// knownReplicas returns the regions that have or had a replica of c.
func (c *conversation) knownReplicas() (regions []string) {
	for _, r := range c.replicas {
		regions = append(regions, r.region)
	}
	return regions
}

// addKnownReplicas adds the regions that a snapshot names to those that have or had a replica of c.
func (t *txn) addKnownReplicas(c *conversation, snapshot *logpb.ConversationSnapshot) {
	if t.version < versionNamedReplicas {
		return
	}

	known := c.knownReplicas()
	for _, region := range snapshot.GetReplicas() {
		if !slices.Contains(known, region) && event.CheckRegion(region) == nil {
			c.addToCount(region, 0, 0)
			t.markDirty(c)
		}
	}
}

// sendLeaves sends the ended memberships in the list to every region that may have a copy of c, other than the regions
// in except.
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

// relayAfterDeparture sends the heads to the other replicas if a region whose events are stored here has just lost its
// last member. before lists the other regions that had a replica before the memberships changed.
func (t *txn) relayAfterDeparture(c *conversation, before []string) error {
	hasDeparted := func(head event.Pos) bool {
		region := event.RegionOf(head.Origin)
		return slices.Contains(before, region) && c.membersAt(region) == 0 && head.Seq > c.historyStart.Get(head.Origin)
	}
	if t.version < versionRelayedEvents || !slices.ContainsFunc(c.heads, hasDeparted) {
		return nil
	}

	for _, region := range c.replicaRegions(t.s.region) {
		if err := t.sendHeads(c, region); err != nil {
			return err
		}
	}
	return nil
}

// relaysFrom reports whether an event goes to all replicas because it was read from a former replica. After a
// reconciliation, forwardHeads informs them instead.
func (t *txn) relaysFrom(c *conversation, source eventSource) bool {
	return t.version >= versionRelayedEvents && !source.isReconciled && c.membersAt(source.region) == 0
}

// applyLeaves stores the later memberships of a snapshot that contains only leaves, and passes them on.
func (t *txn) applyLeaves(from string, c *conversation, snapshot *logpb.ConversationSnapshot, later []*logpb.Membership,
	info *ConversationInfo,
) error {
	hadReplica := c.membersAt(t.s.region) > 0
	replicas := c.replicaRegions(t.s.region)

	for _, membership := range later {
		if err := t.setMembership(c, membership); err != nil {
			return err
		}
	}
	if err := t.findSuccessor(c); err != nil {
		return err
	}

	// The home regions that the sender names will get the leave event. If this snapshot overtook that event, the users'
	// clients would never receive the event. In a restore, the log that would have sent the event is lost.
	informed := []string{from}
	if t.version < versionRestoredLeaves || !t.isRestoringConversation() {
		for _, membership := range snapshot.GetMemberships() {
			informed = union(informed, []string{membership.GetMember().GetHome(), membership.GetNextHome()})
		}
	}
	if err := t.sendLeaves(c, later, informed...); err != nil {
		return err
	}
	if err := t.relayAfterDeparture(c, replicas); err != nil {
		return err
	}
	if err := t.sendHeadsToKeeper(c); err != nil {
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

// keepLeaves stores the ended memberships of a conversation that is unknown here, for withKeptLeaves.
func (t *txn) keepLeaves(conv event.Conv, leaves []*logpb.Membership) error {
	if t.version < versionRestore {
		return nil
	}

	for _, leave := range leaves {
		user := leave.GetMember().GetUser()
		old, err := t.Reader.membership(conv, user)
		if err == nil && (old == nil || membershipPlace(old).Before(membershipPlace(leave))) {
			err = t.put(membershipKey(conv, user), leave)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// withKeptLeaves returns the memberships with which a replica starts, preceded by any newer leaves that keepLeaves has
// stored.
func (t *txn) withKeptLeaves(conv event.Conv, memberships []*logpb.Membership) (all []*logpb.Membership, err error) {
	if t.version >= versionRestore {
		err = t.eachMembership(conv, "", func(leave *logpb.Membership) bool {
			all = append(all, leave)
			return true
		})
	}

	if len(all) > 0 {
		places := make(map[string]event.Place, len(memberships))
		for _, m := range memberships {
			places[m.GetMember().GetUser()] = membershipPlace(m)
		}
		all = slices.DeleteFunc(all, func(leave *logpb.Membership) bool {
			return !places[leave.GetMember().GetUser()].Before(membershipPlace(leave))
		})
	}
	return append(all, memberships...), err
}

// keepDeletion records the deletion of an event in a conversation that is unknown here.
func (t *txn) keepDeletion(conv event.Conv, id event.ID) error {
	if t.version < versionRestore {
		return nil
	}
	if err := t.set(idKey(tablePendingDeletion, conv, id), nil); err != nil {
		return err
	}
	return t.deleteRecordedCopies(conv, id)
}

// keepStrayDeletion stores a deletion that isn't among the events of a former replica: it is beyond the heads, or was
// dropped. If the replicas lose the deletion with their disks, they recover it from this region when they reconcile.
func (t *txn) keepStrayDeletion(c *conversation, e *event.Event) error {
	if t.version < versionStrayDeletions || e.Kind != event.KindDelete {
		return nil
	}
	if e.HasContent() {
		e = t.emptied(e) // no erasure would find it here
	}
	return t.put(idKey(tableDeletion, c.id, e.ID()), logpb.FromEvent(e))
}

// hasOnlyLeaves reports whether a snapshot has the form that sendLeaves writes: only ended memberships, and no heads.
func (t *txn) hasOnlyLeaves(snapshot *logpb.ConversationSnapshot) bool {
	return t.version >= versionFormerReplicas && IsForFormerReplica(snapshot) && len(snapshot.GetMemberships()) > 0
}

func isCurrent(membership *logpb.Membership) bool { return !membership.GetLeft() }
