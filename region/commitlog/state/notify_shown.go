package state

import (
	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// A notice records what the user's devices show, so that the leader can tell whether a change needs a correction. The
// leader reviews a notice when a row of its shard concerns it. For changes that leave no such row, such as new settings
// in another shard or a notice from another region, a row names the users whose notices need a review.

// supportedNotices returns x without the fields that the entry's version lacks.
func (t *txn) supportedNotices(x *logpb.Notices) *logpb.Notices {
	if t.version >= versionCorrections {
		return x
	}

	x = proto.CloneOf(x)
	x.Review = nil
	for n := range eachNotice(x) {
		n.Shown = nil
	}
	return x
}

// requestReviews asks this shard's leader to review the notices of some users.
func (t *txn) requestReviews(users ...string) error {
	if len(users) == 0 || t.version < versionCorrections {
		return nil
	}
	return t.addRow(&RecordChanged{&logpb.Notices{Review: users}}, t.s.region)
}

// mergeShown returns what the devices show, given the stored notice and one from another region. If both regions have
// sent something, either may have arrived last.
func mergeShown(old, n *logpb.Notice) *logpb.Shown {
	ours, theirs := old.GetShown(), n.GetShown()
	if ours == nil || theirs == nil || proto.Equal(ours, theirs) {
		return theirs
	}

	notified, oldNotified := logpb.ToCursor(n.GetNotified()), logpb.ToCursor(old.GetNotified())
	isLater := !oldNotified.Covers(notified) || theirs.GetRevision() > ours.GetRevision()
	if notified.Covers(oldNotified) && isLater {
		return theirs
	}

	merged := proto.CloneOf(theirs)
	merged.Revision = max(ours.GetRevision(), theirs.GetRevision())
	merged.InDoubt = true
	return merged
}

// doubtSurvivors prepares for another region's removals. A notice of a different message survives them, although that
// region's withdrawal may have arrived after this region's notification.
func (t *txn) doubtSurvivors(x *logpb.Notices) error {
	for _, removed := range x.GetRemove() {
		n := &logpb.Notice{}
		if _, err := t.get(noticeKey(removed), n); err != nil {
			return err
		}
		if n.GetShown() == nil || logpb.ToID(n.GetLatest()) == logpb.ToID(removed.GetLatest()) {
			continue
		}

		n.Shown.InDoubt = true
		if err := t.put(noticeKey(n), n); err != nil {
			return err
		}
		if err := t.requestReviews(n.GetUser()); err != nil {
			return err
		}
	}
	return nil
}
