package state

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/region/commitlog/internal/authority"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// Nobody grants a successor their authority (room_successor.go). It rests on the decisions that have cleared the way:
// the deactivations, removals and demotions of the room's owners and of its more senior members. The basis of a
// successor's decisions lists these causes, and so does the basis of the event that announces the successor. If any
// cause is void, so is everything that rests on it. A cause can be voided by a decision about an account
// (lacksAccount), or by a decision in the room (package authority).

// actAsSuccessor completes the basis of an owner who has only inherited the room.
func (t *txn) actAsSuccessor(c *conversation) error {
	decisions, err := t.allDecisions(c.id)
	if err != nil {
		return err
	}

	if hadVoidRole(decisions, c.successor) {
		t.basis.Rank = logpb.Basis_MEMBER // with the owner rank, decisions would seem to rest on the void grant
	}
	t.basis.Inherited, err = t.inheritanceOf(c, decisions)
	return err
}

// hadVoidRole reports whether a void decision has made a user an owner.
func hadVoidRole(decisions []*logpb.Decision, user string) bool {
	return slices.ContainsFunc(decisions, func(d *logpb.Decision) bool {
		return slices.ContainsFunc(d.GetChanges(), func(x *logpb.RightChange) bool {
			return x.GetRight() == logpb.Right_OWNERSHIP && x.GetUser() == user && x.GetIsGrant() && x.GetIsVoid()
		})
	})
}

// announceLateHeir announces a successor who has just joined, if owners have removed the members who would precede
// them. The last owner found nobody to hand the room to. The event completes that owner's leave, so it is void if that
// owner's role is void.
func (t *txn) announceLateHeir(c *conversation) error {
	if t.version < versionInheritance {
		return nil
	}

	decisions, err := t.allDecisions(c.id)
	if err != nil {
		return err
	}

	causes, err := t.inheritanceOf(c, decisions)
	isByOwner := func(x *logpb.Inheritance) bool { return x.GetBasis().GetRank() == logpb.Basis_OWNER }
	byOwners := slices.DeleteFunc(slices.Clone(decisions), func(d *logpb.Decision) bool {
		return d.GetBasis().GetRank() != logpb.Basis_OWNER || d.GetOrigin() != t.origin()
	})
	if err != nil || len(byOwners) == 0 || !slices.ContainsFunc(causes, isByOwner) {
		return err
	}

	last := slices.MaxFunc(byOwners, authority.Order).GetBasis()
	if isLost, err := t.hasLostBasis(t.origin(), last); err != nil || isLost || hadVoidRole(decisions, last.GetUser()) {
		return err // the event would be void from the start
	}

	t.basis = last
	return t.announceSuccessor(c)
}

// basisOfHeir returns the basis for the event that announces a successor: the command's basis, plus the inheritance.
func (t *txn) basisOfHeir(c *conversation) (*logpb.Basis, error) {
	if t.version < versionInheritance {
		return t.basis, nil
	}

	basis := cmp.Or(proto.CloneOf(t.basis), &logpb.Basis{Row: t.s.meta.GetRows() + 1})
	decisions, err := t.allDecisions(c.id)
	if err == nil {
		basis.Inherited, err = t.inheritanceOf(c, decisions)
	}
	return basis, err
}

// inheritanceOf returns the decisions that have made a room's successor its owner, and that may still turn out to be
// void.
func (t *txn) inheritanceOf(c *conversation, decisions []*logpb.Decision) ([]*logpb.Inheritance, error) {
	heir, err := t.membership(c, c.successor)
	if err != nil {
		return nil, err
	}

	ledger := authority.NewLedger(decisions)
	var causes []*authority.Change
	var ahead []string // the current members who would precede the heir if they were active
	err = t.eachMembership(c.id, "", func(m *logpb.Membership) bool {
		user := m.GetMember().GetUser()
		isSenior := !t.seniorityOf(heir).Before(t.seniorityOf(m)) &&
			(t.seniorityOf(heir) != t.seniorityOf(m) || user < c.successor)
		if x := t.voidableRestriction(ledger, logpb.Right_OWNERSHIP, user); x != nil && user != c.successor {
			causes = append(causes, x)
		}
		if x := t.voidableRestriction(ledger, logpb.Right_MEMBERSHIP, user); x != nil && isSenior {
			causes = append(causes, x)
		}
		if !m.GetLeft() && (isOwner(m) || isSenior) {
			ahead = append(ahead, user)
		}
		return true
	})

	deactivations, accountsErr := t.voidableDeactivations(ahead)
	return append(t.summarizeCauses(causes), deactivations...), errors.Join(err, accountsErr)
}

// voidableRestriction returns the first of the restrictions that keep a user from holding a right. It returns nil if
// there are none, or if any of them can never be void, like a resignation or an operator's decision.
func (t *txn) voidableRestriction(ledger *authority.Ledger, kind logpb.Right, user string) *authority.Change {
	obstacles := ledger.Obstacles(authority.Right{Kind: kind, User: user})
	isFinal := func(x *authority.Change) bool {
		return t.accountBehind(x.Of) == "" || t.isResignation(x.Of, x.RightChange)
	}
	first := slices.IndexFunc(obstacles, func(x *authority.Change) bool { return !x.Of.GetLacksAccount() })
	if first < 0 || slices.ContainsFunc(obstacles, isFinal) {
		return nil
	}
	return obstacles[first]
}

// summarizeCauses keeps the first and the last decision that each author made in one log while continuously holding one
// rank, however many members they removed. If any of those decisions is void, so is one of the two: a concurrent
// restriction voids the last, and a void grant of the author's rank voids the first.
func (t *txn) summarizeCauses(causes []*authority.Change) (kept []*logpb.Inheritance) {
	slices.SortStableFunc(causes, func(a, b *authority.Change) int { return authority.Order(a.Of, b.Of) })
	termOf := func(x *authority.Change) string {
		b := x.Of.GetBasis()
		return fmt.Sprintln(x.Of.GetOrigin(), b.GetUser(), b.GetRank(), b.GetSinceTs(), b.GetSinceN())
	}

	first := make(map[string]*authority.Change)
	last := make(map[string]*authority.Change)
	for _, x := range causes {
		term := termOf(x)
		first[term] = cmp.Or(first[term], x)
		last[term] = x
	}

	for _, x := range causes {
		term := termOf(x)
		b := x.Of.GetBasis()
		if x != first[term] && (x != last[term] || x.Of == first[term].Of) {
			continue
		}
		kept = append(kept, &logpb.Inheritance{
			Origin: x.Of.GetOrigin(),
			Taken:  &logpb.RightChange{Right: x.GetRight(), User: x.GetUser()},
			Basis: &logpb.Basis{
				User:         b.GetUser(),
				Rank:         b.GetRank(),
				Row:          b.GetRow(),
				AccountSeen:  b.GetAccountSeen(),
				Deactivation: b.GetDeactivation(),
				IsPerson:     b.GetIsPerson() && t.version >= versionPeople,
			},
		})
	}
	return kept
}

// voidableDeactivations returns the deactivations in force that administrators have imposed on the given users, or on
// the creators of the bots among them.
func (t *txn) voidableDeactivations(users []string) (found []*logpb.Inheritance, err error) {
	for _, user := range users {
		person, err := t.PersonBehind(user)
		if err != nil {
			return nil, err
		}
		a, err := t.Account(person)
		if err != nil {
			return nil, err
		}

		x := authority.NewLedger(a.GetDecisions()).Restriction(activeRight(a))
		if x != nil && t.accountBehind(x.Of) != "" {
			cause := &logpb.Pos{Origin: x.Of.GetOrigin(), Seq: x.Of.GetSeq()}
			basis := &logpb.Basis{User: person, Deactivation: cause, IsPerson: IsPerson(a)}
			found = append(found, &logpb.Inheritance{Basis: basis})
		}
	}
	return found, nil
}
