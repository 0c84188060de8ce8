package state

import (
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// Seniority is the place of a member's join, or of an owner's promotion. It selects a room's successor, and decides
// between owners who remove each other. A void removal or demotion must not reset it. So a leave or a demotion carries
// the seniority that it ends, the membership or role keeps that seniority, and an undo restores it. All regions take it
// from the event, so the order in which events arrive doesn't matter.

// seniorityOf returns the place from which a member counts as being in a room.
func (t *txn) seniorityOf(m *logpb.Membership) event.Place {
	return placeOr(t.sinceOf(m), membershipPlace(m))
}

// sinceOf returns Membership.since. Before versionDecisions, a snapshot may contain a value that other voters can't
// read.
func (t *txn) sinceOf(m *logpb.Membership) *logpb.Place {
	if t.version < versionDecisions {
		return nil
	}
	return m.GetSince()
}

func roleSeniority(r *logpb.Role) event.Place { return placeOr(r.GetSince(), rolePlace(r)) }

func placeOr(p *logpb.Place, otherwise event.Place) event.Place {
	if p == nil {
		return otherwise
	}
	return event.Place{Stamp: logpb.ToStamp(p.GetTs(), p.GetN()), Origin: p.GetOrigin()}
}

// senioritiesBefore returns the seniorities of the memberships or roles that an event is about to replace.
func (t *txn) senioritiesBefore(c *conversation, e *event.Event) (places []*logpb.Place, err error) {
	for _, m := range e.Members {
		var p event.Place
		if e.Kind == event.KindRole {
			r, err := t.role(c.id, m.User)
			if err != nil {
				return nil, err
			}
			p = roleSeniority(r)
		} else {
			membership, err := t.membership(c, m.User)
			if err != nil {
				return nil, err
			}
			p = t.seniorityOf(membership)
		}

		places = append(places, &logpb.Place{Ts: p.Stamp.Packed(), N: uint32(p.Stamp.N), Origin: p.Origin})
	}
	return places, nil
}

// senioritiesIn returns the seniority that an event carries for each of its members, or nil for each.
func senioritiesIn(e *event.Event) []*logpb.Place {
	var basis logpb.Basis
	if basis.UnmarshalVT(e.Basis) != nil || len(basis.GetSeniorities()) != len(e.Members) {
		return make([]*logpb.Place, len(e.Members))
	}
	return basis.GetSeniorities()
}

// addsSeniority reports whether m is the same membership as stored, but with a seniority that stored lacks. Events lose
// their seniorities when they pass through the database, or through a region on an earlier version.
func (t *txn) addsSeniority(m, stored *logpb.Membership) bool {
	return !m.GetLeft() && t.sinceOf(m) != nil && stored.GetSince() == nil &&
		membershipPlace(m) == membershipPlace(stored)
}
