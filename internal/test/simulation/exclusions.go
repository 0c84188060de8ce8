package simulation

import (
	"fmt"
	"slices"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
)

// Someone who is excluded must not return by an invitation that they know. This file says which invitations an
// exclusion must revoke, which it may revoke, and whom the others must refuse.

// keepingVerb is the removal that keeps the invitation by which its user has joined.
const keepingVerb = "remove-keeping-link"

func removeKeepingLink(c *call) error {
	f := wire.Remove{Conv: c.asOwner(), Users: []string{c.arg(1)}, KeepInvitations: true}
	c.excludes(c.arg(1))
	return c.asUser(func(u *client.Client) error { return u.RemoveWith(c.ctx, f) })
}

// acceptances returns the attempts to join by the invitation with a name that weren't refused.
func (h *history) acceptances(name string) []*decision {
	return slices.DeleteFunc(slices.Clone(h.decisions), func(d *decision) bool {
		return d.step.Verb != "accept" || d.step.Args[0] != name || d.outcome == refused
	})
}

// removalsOf returns the attempts of others to remove or ban a user.
func removalsOf(a *authority, room, user string) []attempt {
	return slices.DeleteFunc(slices.Clone(a.attempts[member(room, user)]), func(x attempt) bool {
		isRemoval := slices.Contains([]string{"remove", keepingVerb, "ban", "admin-ban"}, x.step.Verb)
		isOwnLeave := x.step.Actor == user && x.step.Verb != "admin-ban"
		return !isRemoval || isOwnLeave
	})
}

// exclusionsOf returns the attempts that revoke the invitation of a join if they stand.
func exclusionsOf(a *authority, join *decision, isPrivate bool) []attempt {
	found := slices.Clone(a.attempts[active(join.step.Actor)])
	if isPrivate {
		found = append(found, removalsOf(a, join.room, join.step.Actor)...)
	}
	return slices.DeleteFunc(found, func(x attempt) bool { return x.value != no || x.step.Verb == keepingVerb })
}

// isCertainly reports whether a fact must have a value at the end of the history.
func isCertainly(a *authority, f fact, value string) bool {
	v, isCertain := a.expect(f, omniscient)
	return isCertain && v.value == value
}

// mayHaveBeenMember reports whether the user of a join may have been in the room already. If since isn't nil, it is a
// removal that has ended the memberships that it had seen.
func mayHaveBeenMember(a *authority, join, since *decision) bool {
	return slices.ContainsFunc(a.attempts[member(join.room, join.step.Actor)], func(x attempt) bool {
		hasEnded := since != nil && a.hasSeen(since, x.decision)
		return x.value == yes && x.decision != join && !hasEnded && !a.cannotHaveSeen(join, x.decision)
	})
}

// exclusionBehind returns the removal, ban or deactivation that must have revoked the invitation of a fact. It returns
// nil if there is none, or if the fact isn't about an invitation.
func exclusionBehind(a *authority, f fact) *decision {
	if f.kind != works || f.room == "" {
		return nil
	}

	isPrivate := isCertainly(a, public(f.room), no)
	for _, join := range a.acceptances(f.item) {
		if !a.firm[join] || mayHaveBeenMember(a, join, nil) {
			continue
		}

		for _, x := range exclusionsOf(a, join, isPrivate) {
			isInForce := a.cannotHaveSeen(join, x.decision) && isCertainly(a, x.fact, no)
			if a.isFirm(x) && (isInForce || a.hasSeen(x.decision, join)) {
				return x.decision
			}
		}
	}
	return nil
}

// mayBeRevokedByExclusion reports whether someone who may have joined by the invitation of a fact may be excluded.
func mayBeRevokedByExclusion(a *authority, f fact) bool {
	settings := a.attempts[public(f.room)]
	wasCreatedPublic := len(settings) > 0 && settings[0].step.Verb == "create"
	mayHaveBeenPrivate := !wasCreatedPublic || a.mayHaveBeen(no, public(f.room))

	return slices.ContainsFunc(a.acceptances(f.item), func(join *decision) bool {
		return len(exclusionsOf(a, join, mayHaveBeenPrivate)) > 0
	})
}

// checkReturns returns a violation for each user whom an invitation to a private room has admitted after a removal
// that the invitation can't have seen.
func (r *run) checkReturns(a *authority) (all []Violation) {
	for _, join := range a.decisions {
		if join.step.Verb != "accept" || join.outcome != acknowledged || a.mayHaveBeen(yes, public(join.room)) {
			continue
		}

		name := join.step.Args[0]
		setUp := r.footholds[r.invitations[name].fact(name)].setUp
		for _, x := range removalsOf(a, join.room, join.step.Actor) {
			isBetween := a.cannotHaveSeen(setUp, x.decision) && a.hasSeen(join, x.decision)
			if a.isFirm(x) && isBetween && !mayHaveBeenMember(a, join, x.decision) {
				detail := fmt.Sprintf("%q succeeded after %q", join.step, x.step)
				all = append(all, Violation{Promise: restrictionsWin, Case: "return by an older link", Detail: detail})
			}
		}
	}
	return all
}
