package state

import (
	"bytes"
	"slices"
	"strings"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// maxRemovedRegions bounds the list of removed regions. A region stays on the list only while the configuration still
// links to it.
const maxRemovedRegions = 64

// removeRegion records that a lost region is removed, and whether this shard has reconciled since.
func (t *txn) removeRegion(x *logpb.RemovedRegion) (Result, error) {
	if err := event.CheckRegion(x.GetRegion()); err != nil || x.GetRegion() == t.s.region {
		return refuse(coded.BadRequest, "region: %.70q: want another region", x.GetRegion()), nil
	}

	all := slices.Clone(t.s.meta.GetRemovedRegions())
	i := slices.IndexFunc(all, func(old *logpb.RemovedRegion) bool { return old.GetRegion() == x.GetRegion() })
	switch {
	case x.GetForget():
		if i >= 0 && all[i].GetReconciled() {
			all = slices.Delete(all, i, i+1)
		}
	case i >= 0:
		all[i] = &logpb.RemovedRegion{Region: x.GetRegion(), Reconciled: x.GetReconciled()}
	case len(all) == maxRemovedRegions:
		return refuse(coded.Conflict, "%d removed regions are still configured: remove them from links first",
			len(all)), nil
	case !x.GetReconciled():
		all = append(all, &logpb.RemovedRegion{Region: x.GetRegion()})
	}

	t.s.meta.RemovedRegions = all
	if t.version >= versionSignUp && !x.GetForget() {
		t.markLostInSignUpRule(x.GetRegion())
	}
	return Result{}, nil
}

// maxInventoryKeys is how many keys one page of an inventory examines.
const maxInventoryKeys = 1_000

// scanPage calls add for a page of the keys of the given tables, starting at the key start, or at the beginning if that
// is empty. next is the start of the next page, or nil at the end.
func (r Reader) scanPage(tables, start []byte, add func(key, value []byte) error) (next []byte, err error) {
	keys := 0
	for _, table := range tables {
		from := []byte{table}
		if len(start) > 0 && start[0] != table {
			continue // an earlier page covered this table
		} else if len(start) > 0 {
			from = start
			start = nil
		}

		err := r.scan(from, []byte{table + 1}, func(key, value []byte) (bool, error) {
			keys++
			if keys > maxInventoryKeys {
				next = bytes.Clone(key)
				return false, nil
			}
			return true, add(key, value)
		})
		if err != nil || next != nil {
			return next, err
		}
	}
	return nil, nil
}

// ScanConversations calls visit for a page of all conversations, with the number of events in their gaps. The views
// have only the fields that need no further reads. start and next are as in Reconcile.
func (r Reader) ScanConversations(start []byte, visit func(v *View, lost uint64)) (next []byte, err error) {
	return r.scanPage([]byte{tableConv}, start, func(key, value []byte) error {
		var x logpb.Conversation
		if err := x.UnmarshalVT(value); err != nil {
			return err
		}

		c := decodeConversation(event.Conv(key[1:]), &x)
		var lost uint64
		for _, g := range c.gaps {
			lost += g.upto - g.after
		}
		visit(c.view(r.region), lost)
		return nil
	})
}

// ScanInvitations calls visit for a page of all invitations. start and next are as in Reconcile.
func (r Reader) ScanInvitations(start []byte, visit func(*logpb.Invitation)) (next []byte, err error) {
	return r.scanPage([]byte{tableInvitation}, start, func(_, value []byte) error {
		x := &logpb.Invitation{}
		err := x.UnmarshalVT(value)
		if err == nil {
			visit(x)
		}
		return err
	})
}

// ScannedUser is a registration or a membership that ScanUsers has found.
type ScannedUser struct {
	Home *logpb.UserHome
	// Zone is set for a member of a pinned room that has a replica here, or is stranded.
	Zone *logpb.Zone
	// IsStranded means that the homes of all members are outside the zone: only former replicas have the room.
	IsStranded bool
}

// ScanUsers calls visit for a page of the users whose home isn't listed in remaining: once for their registration, and
// once for each conversation of which they are a member. It also calls visit for all members of stranded rooms. start
// and next are as in Reconcile.
func (r Reader) ScanUsers(remaining []string, start []byte, visit func(ScannedUser)) (next []byte, err error) {
	var pinned *conversation // the most recently loaded pinned room
	return r.scanPage([]byte{tableMembership, tableUserHome}, start, func(key, value []byte) (err error) {
		if key[0] == tableUserHome {
			u := &logpb.UserHome{}
			err := u.UnmarshalVT(value)
			isCarrier := u.GetHome() == "none" && strings.HasPrefix(u.GetUser(), "_") // see carriedIn
			if err == nil && !isCarrier && !slices.Contains(remaining, u.GetHome()) {
				visit(ScannedUser{Home: u})
			}
			return err
		}

		var m logpb.Membership
		if err := m.UnmarshalVT(value); err != nil || m.GetLeft() {
			return err
		}
		found := ScannedUser{Home: &logpb.UserHome{
			User:     m.GetMember().GetUser(),
			Home:     m.GetMember().GetHome(),
			NextHome: m.GetNextHome(),
			Moves:    m.GetMoves(),
		}}

		if id := event.Conv(key[1:]); id.IsPinned() {
			if pinned == nil || pinned.id != id {
				if pinned, err = r.conversation(id); err != nil || pinned == nil {
					return err
				}
			}
			isNeeded := pinned.membersAt(r.region) > 0
			found.IsStranded = !isNeeded && len(pinned.replicaRegions(r.region)) == 0
			if isNeeded || found.IsStranded {
				found.Zone = pinned.zone
			}
		}

		if found.IsStranded || !slices.Contains(remaining, found.Home.GetHome()) {
			visit(found)
		}
		return nil
	})
}
