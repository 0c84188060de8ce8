package simulation

import "slices"

// A verb declares the facts that it sets. Some facts also change as a side effect of other steps: a pin ends with its
// message, and an invitation when its creator leaves. Those cases are listed here once, instead of in each verb that
// can cause them.

// expect returns the value that a fact must have, or false if more than one value would be correct.
func (r *run) expect(a *authority, f fact) (verdict, bool) {
	if f.kind == resets {
		return r.expectOfResetLink(a, f)
	}
	if x := r.revocationOf(a, f); x != nil {
		return verdict{value: no, because: x, despite: concurrentRace}, true
	}
	if x := exclusionBehind(a, f); x != nil {
		return verdict{value: no, because: x}, true
	}
	if f.kind == isPinned {
		if mustBeGone, _ := r.isGone(r.posts[f.item]); mustBeGone {
			return verdict{value: no}, true
		}
	}

	v, isCertain := a.expect(f, omniscient)
	return v, isCertain && !r.mayHaveLapsed(a, f, v)
}

// mayHaveLapsed reports whether a side effect may have changed a fact since a verdict.
func (r *run) mayHaveLapsed(a *authority, f fact, v verdict) bool {
	if by := v.because; by != nil && by.step.Verb == "erase" && !f.kind.isRight() && r.mayBeUnerased(by, f) {
		return true
	}

	isSet := v.value != no
	switch f.kind {
	case isPinned:
		return isSet && r.mayLack(r.posts[f.item])
	case isSaved, isFavorite, unreadFrom, displayName, userStatus, notificationLevel:
		return isSet && r.mayCrossErasure(f.name, v.because)
	case roomTopic:
		return isSet && r.mayCrossErasure(v.because.step.Actor, v.because)
	case hasRecord: // an erasure keeps some signed records
		return isSet && r.mayCrossErasure(f.name, v.because)
	case hasRead:
		if isSet {
			return !r.posts[f.item].isSafe()
		}
		return mayHaveJoinedAfter(a, f.name, r.posts[f.item])
	case follows:
		return r.mayLoseThread(a, f, v) || r.faults.hasSteppedClock // stamps decide between a reply and an unfollow
	case hasReadInThread:
		return r.mayLoseThread(a, f, v) || r.mayLack(r.posts[f.item])
	case isReported:
		isRepeated := len(r.setting(yes, f)) > 1 // a second report doesn't reopen one that was dismissed
		return isSet && (isRepeated || r.mayLack(r.posts[f.item]) || r.mayBeDeleted(f.room))
	case isDefault:
		return isSet && (r.mayHaveBeen(no, public(f.room)) || r.mayHaveBeen(yes, fact{kind: isArchived, room: f.room}))
	case hasBot:
		return isSet && r.mayHaveBeen(no, credentials(f.name)) // revoking credentials suspends the bot
	case works:
		return isSet && r.mayHaveEnded(a, f, v.because)
	}
	return false
}

// mayLack reports whether a post may be lost, or without its content.
func (r *run) mayLack(p *post) bool {
	_, mayBeGone := r.isGone(p)
	return mayBeGone || !p.isSafe()
}

// mayCrossErasure reports whether a user may have been erased after a decision, or concurrently with it.
func (r *run) mayCrossErasure(user string, d *decision) bool {
	return slices.ContainsFunc(r.erasures, func(erasure *decision) bool {
		return erasure.step.Args[0] == user && erasure.outcome != refused && !r.hasSeen(d, erasure)
	})
}

// mayBeUnerased reports whether a backup may have brought back a fact whose erasure no other source had.
func (r *run) mayBeUnerased(erasure *decision, f fact) bool {
	switch f.kind {
	case displayName, userStatus:
		return false // all regions have profiles
	case roomTopic:
		return slices.Contains(erasure.roomsAtRisk, f.room)
	}
	return slices.Contains(erasure.marksAtRisk, f.name)
}

func (r *run) mayBeDeleted(room string) bool { return r.mayHaveBeen(no, exists(room)) }

// mayHaveLeft reports whether a user may have been out of a room for a time since they first joined it.
func mayHaveLeft(a *authority, room, user string) bool {
	return slices.ContainsFunc(a.attempts[member(room, user)], func(x attempt) bool {
		return x.value == no || !a.firm[x.decision]
	})
}

// mayHaveJoinedAfter reports whether a user's join may have marked a post as read.
func mayHaveJoinedAfter(a *authority, user string, p *post) bool {
	return slices.ContainsFunc(a.attempts[member(p.room, user)], func(x attempt) bool {
		return x.value == yes && !a.cannotHaveSeen(x.decision, p.decision)
	})
}

// mayLoseThread reports whether a user's mark in the thread of a fact may have been removed.
func (r *run) mayLoseThread(a *authority, f fact, v verdict) bool {
	isAtRisk := v.because != nil && slices.Contains(v.because.marksAtRisk, f.name)
	mayBeErased := v.value != no && r.mayCrossErasure(f.name, v.because)
	hasLostMarks := isAtRisk || mayBeErased || slices.Contains(r.unprepared, f.name)
	return hasLostMarks || r.mayLack(r.posts[f.item].first()) || mayHaveLeft(a, f.room, f.name)
}

// mayHaveEnded reports whether a foothold may have ended together with something that it depends on.
func (r *run) mayHaveEnded(a *authority, f fact, setUp *decision) bool {
	isUnseen := func(x attempt) bool { return x.decision != setUp && !a.hasSeen(setUp, x.decision) }
	if slices.ContainsFunc(a.attempts[credentials(f.name)], isUnseen) {
		return true
	}
	if f.room != "" { // an invitation, which only one region stores
		return mayHaveLeft(a, f.room, f.name) || mayBeRevokedByExclusion(a, f) || r.mayHaveLostInvitation(setUp)
	}
	return slices.ContainsFunc(a.attempts[botOf(f.name)], isUnseen)
}

// mayHaveLostInvitation reports whether the region that stores an invitation may have lost its disks. The database has
// no copy of an invitation's secret.
func (r *run) mayHaveLostInvitation(setUp *decision) bool {
	isAnywhere := setUp.servedBy != r.firstHome(setUp.step.Actor) || len(r.declared(homeRegion, setUp.step.Actor)) > 0
	return slices.ContainsFunc(r.recoveries, func(step int) bool {
		return step > setUp.start && (isAnywhere || r.scenario.Steps[step].Args[0] == setUp.servedBy)
	})
}
