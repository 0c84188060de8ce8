package simulation

import (
	"slices"
	"strings"
)

// fact is something that users or operators can look up, such as whether ann is a member of the room tea.
type fact struct {
	kind factKind
	room string // "" unless it is about a conversation
	name string // a user or device name; "" if the fact is about neither
	item string // the name of a message, call, record or foothold; "" if the fact is about none of these
}

// String returns the fact for a report, such as "member tea ann".
func (f fact) String() string {
	return strings.Join(strings.Fields(string(f.kind)+" "+f.room+" "+f.name+" "+f.item), " ")
}

type factKind string

// These facts are rights. Their value is yes or no, and a restriction wins over a grant that hasn't seen it.
const (
	isMember        factKind = "member"
	isOwner         factKind = "owner"
	isUnbanned      factKind = "unbanned"
	isPublic        factKind = "public"
	isAdministrator factKind = "administrator"
	isActive        factKind = "active"
	isSignedIn      factKind = "signed-in"
	hasCredentials  factKind = "credentials" // a user's sessions haven't been revoked; not directly observable
)

const (
	yes = "yes"
	no  = ""
)

func valueOf(holds bool) string {
	if holds {
		return yes
	}
	return no
}

// holdsAtFirst reports whether a right needs no grant.
func (k factKind) holdsAtFirst() bool { return k == isUnbanned || k == isActive || k == hasCredentials }

func (k factKind) isRight() bool {
	return k.holdsAtFirst() || slices.Contains([]factKind{isMember, isOwner, isPublic, isAdministrator, isSignedIn}, k)
}

// isFlag reports whether a fact has the value no until a step sets it.
func (k factKind) isFlag() bool {
	return slices.Contains([]factKind{isPinned, isSaved, isFavorite, isReported, hasRead, hasBlocked, hasBot}, k)
}

// effect is a value that a decision assigns to a fact.
type effect struct {
	fact  fact
	value string
	// isCertain is false if the decision may leave the fact as it is, even when it is acknowledged.
	isCertain bool
}

// need is a right that a decision depends on.
type need struct {
	fact fact
	// isCertain is true if the decision must be void without the right. If it is false, Parley's promises allow the
	// decision either to stand or to be void.
	isCertain bool
}

// authority derives the expected value of each fact from a history. It models what Parley promises, not the merge rules
// that implement the promise:
//
//   - A grant overrides only the restrictions that its region had seen.
//   - A decision is void if it was concurrent with the withdrawal of a right that it needs, or if only void decisions
//     granted that right.
//   - Any other acknowledged decision stands until a decision that has seen it replaces it.
//
// The model expects no particular value where the history is ambiguous, such as for two owners who remove each other.
type authority struct {
	*history

	attempts map[fact][]attempt // in the order of the history
	firm     map[*decision]bool // the result of stands for each decision
}

// attempt is an effect of a decision that wasn't refused.
type attempt struct {
	*decision
	effect
}

func newAuthority(h *history) *authority {
	a := &authority{history: h, attempts: make(map[fact][]attempt), firm: make(map[*decision]bool)}
	for _, d := range h.decisions {
		if d.outcome == refused {
			continue
		}
		for _, e := range d.effects {
			a.attempts[e.fact] = append(a.attempts[e.fact], attempt{d, e})
		}
		a.firm[d] = a.stands(d) // stands depends only on the results for earlier decisions
	}

	// A later attempt can contest a decision, so the pass above was too optimistic. Further passes only ever change a
	// result from true to false.
	for isChanged := true; isChanged; {
		isChanged = false
		for _, d := range h.decisions {
			if a.firm[d] && !a.stands(d) {
				a.firm[d], isChanged = false, true
			}
		}
	}

	return a
}

// stands reports whether a decision certainly counts: it was acknowledged, and nobody has contested its rights.
func (a *authority) stands(d *decision) bool {
	return d.isSafe() && !slices.ContainsFunc(d.needs, func(n need) bool { return !a.wasHeldFor(d, n.fact) })
}

// wasHeldFor reports whether a right was certainly held when d was made, and was withdrawn only by decisions that had
// seen d.
func (a *authority) wasHeldFor(d *decision, right fact) bool {
	isUncontested := func(grant *decision) bool {
		return !slices.ContainsFunc(a.attempts[right], func(x attempt) bool {
			return x.value == no && x.decision != d && !a.hasSeen(x.decision, d) &&
				(grant == nil || !a.hasSeen(grant, x.decision))
		})
	}
	if right.kind.holdsAtFirst() && isUncontested(nil) {
		return true
	}
	return slices.ContainsFunc(a.attempts[right], func(x attempt) bool {
		return x.value == yes && a.isFirm(x) && a.hasSeen(d, x.decision) && isUncontested(x.decision)
	})
}

// isFirm reports whether an attempt has certainly taken effect. A repeated grant counts on its own. Any other repeated
// value, such as a name, may have changed nothing, so it is firm only if the earlier attempts with that value are.
func (a *authority) isFirm(x attempt) bool {
	isDoubtful := func(earlier attempt) bool {
		return earlier.start < x.start && x.value != no && earlier.value == x.value && !a.firm[earlier.decision]
	}
	return x.isCertain && a.firm[x.decision] &&
		(x.fact.kind.isRight() || !slices.ContainsFunc(a.attempts[x.fact], isDoubtful))
}

// knowledge selects the restrictions that count: all of them, or only the ones that a region has seen.
type knowledge func(*decision) bool

func omniscient(*decision) bool { return true }

// isVoid reports whether a decision certainly must not count.
func (a *authority) isVoid(d *decision, knows knowledge) bool {
	return slices.ContainsFunc(d.needs, func(n need) bool {
		if !n.isCertain {
			return false
		}

		grants, voidGrants := 0, 0
		for _, x := range a.attempts[n.fact] {
			switch {
			case x.value == no && a.isFirm(x) && knows(x.decision) && a.areConcurrent(d, x.decision):
				return true
			case x.value == yes && !a.cannotHaveSeen(d, x.decision):
				grants++
				if x.start < d.start && a.isVoid(x.decision, knows) {
					voidGrants++
				}
			}
		}

		allAreVoid := (grants > 0 || n.fact.kind == isOwner) && grants == voidGrants
		return allAreVoid && !n.fact.kind.holdsAtFirst() && !a.mayBeInherited(n.fact, d, knows)
	})
}

// mayBeInherited reports whether a right can be held without a grant: a room that loses its owners gets a new owner.
// That can't happen while only void decisions have touched its creator. by is the decision that needs the right, or nil
// for the end of the history.
func (a *authority) mayBeInherited(right fact, by *decision, knows knowledge) bool {
	if right.kind != isOwner {
		return false
	}

	isCreation := func(d *decision) bool { return d.step.Verb == "create" && d.room == right.room }
	i := slices.IndexFunc(a.decisions, isCreation)
	if i < 0 || !a.decisions[i].isSafe() {
		return true
	}

	creator := a.decisions[i].step.Actor
	against := slices.Concat(a.attempts[owner(right.room, creator)], a.attempts[active(creator)])
	return slices.ContainsFunc(against, func(x attempt) bool {
		if x.value != no || (by != nil && (x.decision == by || by.end < x.start)) {
			return false
		}
		return (by != nil && by.start < x.start) || !a.isVoid(x.decision, knows)
	})
}

// verdict is the value that a fact must have.
type verdict struct {
	value string
	// because is the decision that has set the value; nil if the fact has never validly changed.
	because *decision
	// despite is the reason why a buggy implementation might produce another value.
	despite cause
}

// cause classifies violations by what competed with the correct outcome.
type cause string

const (
	noCause        cause = ""
	voidDecision   cause = "after a void decision"
	concurrentRace cause = "after a concurrent grant"
)

// expect returns the value that a fact must have, or false if more than one value would be correct.
func (a *authority) expect(f fact, knows knowledge) (verdict, bool) {
	var valid []attempt
	despite := noCause
	for _, x := range a.attempts[f] {
		isRevocation := f.kind == isSignedIn && x.value == no // it may stand although its deactivation is void
		if !isRevocation && a.isVoid(x.decision, knows) {
			despite = voidDecision
		} else {
			valid = append(valid, x)
		}
	}

	mayBeInherited := a.mayBeInherited(f, nil, knows)
	for _, x := range slices.Backward(valid) {
		if v, ok := a.prevails(x, valid); ok && knows(x.decision) && (v.value == yes || !mayBeInherited) {
			v.despite = max(v.despite, despite)
			return v, true
		}
	}

	initial := valueOf(f.kind.holdsAtFirst())
	isUntouched := !slices.ContainsFunc(valid, func(x attempt) bool { return x.value != initial })
	hasInitial := f.kind.isRight() || f.kind.isFlag()
	return verdict{value: initial, despite: despite}, hasInitial && isUntouched && !mayBeInherited
}

// prevails returns the verdict for an attempt if it certainly wins over all attempts that disagree with it.
func (a *authority) prevails(x attempt, others []attempt) (v verdict, ok bool) {
	v = verdict{value: x.value, because: x.decision}
	for _, other := range others {
		switch {
		case other.value == x.value || a.hasSeen(x.decision, other.decision):
		case x.fact.kind.isRight() && x.value == no && a.cannotHaveSeen(other.decision, x.decision):
			v.despite = concurrentRace
		default:
			return v, false
		}
	}
	return v, a.isFirm(x)
}
