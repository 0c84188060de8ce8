package state

import (
	"slices"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// tableMembership keeps a leave forever, because an earlier join may still arrive. From versionCurrentState on,
// tableMember has a copy of the current memberships, so that readers don't pay for former members.

func memberKey(conv event.Conv, user string) []byte {
	return slices.Concat([]byte{tableMember}, conv[:], []byte(user))
}

// eachMember is eachMembership without the users who have left.
func (r Reader) eachMember(conv event.Conv, firstUser string, f func(*logpb.Membership) (more bool)) error {
	isIndexed, err := r.hasStandingIndex()
	if err != nil {
		return err
	}
	if isIndexed {
		return r.scanMemberships(memberKey(conv, ""), firstUser, f)
	}
	return r.eachMembership(conv, firstUser, func(m *logpb.Membership) bool { return m.GetLeft() || f(m) })
}

// indexMember updates tableMember after a membership has changed.
func (t *txn) indexMember(conv event.Conv, m *logpb.Membership) error {
	if t.version < versionCurrentState {
		return nil
	}

	key := memberKey(conv, m.GetMember().GetUser())
	if m.GetLeft() {
		return t.delete(key)
	}
	return t.put(key, m)
}

// sweepMembership indexes the membership that is stored under the given key in tableMembership.
func (t *txn) sweepMembership(key []byte) error {
	m := &logpb.Membership{}
	if _, err := t.get(key, m); err != nil || m.GetLeft() {
		return err
	}
	return t.indexMember(event.Conv(key[1:]), m)
}
