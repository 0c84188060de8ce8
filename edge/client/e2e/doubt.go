package e2e

import "slices"

// isGone reports whether the server has removed p's user, or another root key has replaced p's. Until somebody signs
// p's removal, the records still let it add readers.
func (v *view) isGone(p principal) bool { return !slices.Contains(v.listed, p.User) || v.isReplaced(p) }

func (v *view) isReplaced(p principal) bool {
	r := v.accounts[p.User].find(p.Root)
	return r != nil && r != v.accounts[p.User].current()
}

// isOwn reports whether p is this device's user, under their current root key.
func (v *view) isOwn(p principal) bool {
	return p.User == v.self && v.accounts[v.self].isLatest(p.Root)
}

// isSure reports whether p is a member who isn't in doubt. The device's own user never is.
func (v *view) isSure(p principal) bool {
	return v.isMember(p) && (v.room == nil || v.sure[p] != nil || p.User == v.self)
}

// weigh finds the members who aren't in doubt: those to whom additions lead without one by a suspect, from the create
// or from one by this user.
//
// A gone member is a suspect. So is a former member's replaced root key that this device once accepted, until someone
// who isn't in doubt has signed its removal. Otherwise a thief would add an accomplice, and sign that removal too.
func (v *view) weigh() {
	if v.room == nil {
		return
	}
	isSuspect := map[principal]bool{}
	for p := range v.room.ever {
		if v.isMember(p) {
			isSuspect[p] = v.isGone(p)
		} else {
			isSuspect[p] = v.isReplaced(p) && v.accounts[p.User].find(p.Root).isAccepted
		}
	}
	for isSettled := false; !isSettled; {
		reached := map[string]bool{}
		settle(v.room.additions, func(r *record) bool {
			reached[r.id] = r.Type == typeCreate || v.isOwn(r.principal) || reached[r.Via] && !isSuspect[r.principal]
			return reached[r.id]
		})
		v.sure = v.room.admittedBy(filter(v.room.additions, func(r *record) bool { return reached[r.id] }))
		for p := range v.sure {
			if isSuspect[p] {
				delete(v.sure, p)
			}
		}
		isSettled = true
		for _, r := range v.room.removals {
			isSuccessor := r.User == r.Member.User && v.accounts[r.User].isLatest(r.Root)
			isTrusted := v.sure[r.principal] != nil || v.isOwn(r.principal) || isSuccessor
			if isTrusted && isSuspect[r.Member] && !v.isMember(r.Member) {
				isSuspect[r.Member], isSettled = false, false
			}
		}
	}
}

// show returns what a user sees of a room.
func (v *view) show() (seen shown) {
	if v.room == nil {
		return seen
	}
	seen.additions = v.room.additions
	for _, user := range v.listed {
		// Any other root key may be made up, even the current one.
		if r := v.accounts[user].last(func(r *root) bool { return r.isPinned }); r != nil && v.isSure(r.principal) {
			seen.admitted = append(seen.admitted, r.principal)
		}
	}
	return seen
}
