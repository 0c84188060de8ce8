package simulation

import "slices"

// A verb declares the facts that it sets. Some facts also change as a side effect of other steps: a pin ends with its
// message, and a favorite with its user's erasure. Those cases are listed here once, instead of in each verb that can
// cause them.

// expect returns the value that a fact must have, or false if more than one value would be correct.
func (r *run) expect(a *authority, f fact) (verdict, bool) {
	if x := r.revocationOf(a, f); x != nil {
		return verdict{value: no, because: x, despite: concurrentRace}, true
	}
	v, isCertain := a.expect(f, omniscient)
	return v, isCertain && !r.mayHaveLapsed(a, f, v)
}

// mayHaveLapsed reports whether a side effect may have changed a fact since a verdict.
func (r *run) mayHaveLapsed(a *authority, f fact, v verdict) bool {
	isSet := v.value != no
	switch f.kind {
	case isPinned:
		return isSet && r.mayLack(r.posts[f.item])
	case isSaved, isFavorite, unreadFrom, hasRecord:
		return isSet && r.mayBeErased(f.name)
	case hasRead:
		if isSet {
			return !r.posts[f.item].isSafe() || r.mayBeErased(f.name)
		}
		return mayHaveJoinedAfter(a, f.name, r.posts[f.item])
	case follows:
		return r.mayLoseThread(a, f, v) || r.faults.hasSteppedClock // stamps decide between a reply and an unfollow
	case hasReadInThread:
		return r.mayLoseThread(a, f, v) || r.mayLack(r.posts[f.item])
	case isReported:
		isRepeated := len(r.setting(yes, f)) > 1 // a second report doesn't reopen one that was dismissed
		return isSet && (isRepeated || r.mayLack(r.posts[f.item]) || r.mayBeErased(f.name) || r.mayBeDeleted(f.room))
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

func (r *run) mayBeErased(user string) bool {
	return slices.ContainsFunc(r.erasures, func(d *decision) bool {
		return d.step.Args[0] == user && d.outcome != refused
	})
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
	hasLostMarks := isAtRisk || r.mayBeErased(f.name) || slices.Contains(r.unprepared, f.name)
	return hasLostMarks || r.mayLack(r.posts[f.item].first()) || mayHaveLeft(a, f.room, f.name)
}

// mayHaveEnded reports whether a foothold may have ended together with something that it depends on.
func (r *run) mayHaveEnded(a *authority, f fact, setUp *decision) bool {
	isUnseen := func(x attempt) bool { return x.decision != setUp && !a.hasSeen(setUp, x.decision) }
	if slices.ContainsFunc(a.attempts[credentials(f.name)], isUnseen) {
		return true
	}
	if f.room != "" { // an invitation, which only one region stores
		return mayHaveLeft(a, f.room, f.name) || r.hasRecovery(setUp.start, never)
	}
	return slices.ContainsFunc(a.attempts[botOf(f.name)], isUnseen)
}
