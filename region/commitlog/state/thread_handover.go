package state

import (
	"errors"
	"slices"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A user's home and next home need their thread marks, but may have begun their replica after the marks were sent. So
// the marks are sent again whenever the user's regions change, and when the user returns to a room.

// handover is a membership whose user's thread marks must be sent to the user's home and next home.
type handover struct {
	conv       *conversation
	membership *logpb.Membership
}

// handsOver reports whether this region must send a member's marks once the member's new regions are announced. It must
// if it was the member's home, or is no longer their next home.
func (t *txn) handsOver(old, membership *logpb.Membership) bool {
	self := t.s.region
	return t.version >= versionThreadHandover && needsReplicaIn(old, self) &&
		(old.GetMember().GetHome() == self || !needsReplicaIn(membership, self))
}

// handOver sends a member's marks to their home and next home. In a move, it must follow the row that announces the
// user's new regions: until a former replica has received that row, the replica may be dropped together with its marks.
func (t *txn) handOver(h handover) error {
	isElsewhere := func(region string) bool { return !needsReplicaIn(h.membership, region) }
	return t.sendThreadMarks(h.conv, h.membership.GetMember().GetUser(), isElsewhere)
}

// handOverToNewRegions is handOver before versionThreadHandover. It leaves out the regions that the member had before.
func (t *txn) handOverToNewRegions(c *conversation, old, membership *logpb.Membership) error {
	if t.version < versionThreads || t.version >= versionThreadHandover || !needsReplicaIn(old, t.s.region) {
		return nil
	}
	return t.sendThreadMarks(c, membership.GetMember().GetUser(), func(region string) bool {
		return needsReplicaIn(old, region) || !needsReplicaIn(membership, region)
	})
}

// handOverOnReturn sends the marks of a user who is a member again. Their regions may have changed meanwhile, so every
// region sends what it has.
func (t *txn) handOverOnReturn(c *conversation, old, membership *logpb.Membership) error {
	if t.version < versionThreadHandover || !old.GetLeft() {
		return nil
	}
	return t.handOver(handover{c, membership})
}

// sendThreadMarks sends a user's marks to the other regions with a replica that are not left out.
func (t *txn) sendThreadMarks(c *conversation, user string, isLeftOut func(region string) bool) error {
	to := slices.DeleteFunc(slices.Clone(c.replicaRegions(t.s.region)), isLeftOut)
	if len(to) == 0 {
		return nil
	}

	marks, err := t.threadMarksOf(c.id, user)
	for _, m := range marks {
		err = errors.Join(err, t.sendThreadMark(c, user, m, to...))
	}
	return err
}

// repeatThreadMarks resends the marks of a thread of which only replies are left. The other regions get those replies
// first, so they can't end the thread again until all of them are deleted. Thread.announced counts down to the first
// deletion at which that is possible, and the deletions before it resend nothing.
func (t *txn) repeatThreadMarks(c *conversation, th thread) error {
	if t.version < versionAnnouncedReplies {
		return t.changeThreadMarks(c, th, t.repeatThreadMark)
	}

	for _, root := range th.copies {
		key := threadKey(c.id, root)
		counts := &logpb.Thread{}
		exists, err := t.get(key, counts)
		if exists {
			counts.Announced = counts.GetReplies()
			err = t.put(key, counts)
		}
		if err != nil {
			return err
		}
	}

	if err := t.announceReplies(c, th.id, c.replicaRegions(t.s.region)); err != nil {
		return err
	}
	return t.changeThreadMarks(c, th, t.repeatThreadMark)
}

// repeatThreadMark sends a stored mark to the other regions with a replica again.
func (t *txn) repeatThreadMark(c *conversation, user string, root event.ID) error {
	if user == t.erasedUser {
		return nil // the erasure has already removed the mark in some regions, but hasn't reached this region yet
	}

	m := &logpb.ThreadMark{}
	to := c.replicaRegions(t.s.region)
	if exists, err := t.get(threadMarkKey(c.id, user, root), m); err != nil || !exists || len(to) == 0 {
		return err
	}
	if t.version < versionAnnouncedReplies {
		return t.sendThreadMark(c, user, m, to...)
	}
	return t.addThreadMarkRow(c, user, m, to...)
}

// announceReplies sends the conversation's heads ahead of a mark in a thread whose root is deleted. A region that lacks
// the replies considers the thread ended, and would drop the mark. The heads make it fetch the replies first, including
// replies from third regions.
func (t *txn) announceReplies(c *conversation, root event.ID, to []string) error {
	isAllOwn := len(c.heads) == 1 && event.RegionOf(c.heads[0].Origin) == t.s.region // our events arrive in order
	if t.version < versionThreadHandover || len(to) == 0 || isAllOwn {
		return nil
	}

	th, err := t.findThread(c.id, root)
	if err != nil || th.root == nil || !th.root.IsDeleted() {
		return err
	}
	for _, region := range to {
		err = errors.Join(err, t.addRow(&SnapshotSent{c.briefSnapshot()}, region))
	}
	return err
}
