package e2e

import (
	"cmp"
	"slices"
)

// room is the evaluation of a room's set. It depends only on records, so all devices that have the same ones agree.
type room struct {
	ever      map[principal]bool    // whom additions lead to from the creator, if removals are ignored
	removals  []*record             // those that count
	additions []*record             // the create and the adds that count, sorted by ID
	members   map[principal]*record // with the first addition that no removal ends
}

// evaluateRoom evaluates the records of one room, which are sorted by ID. accounts has those of their signers.
func evaluateRoom(records []*record, accounts map[string]account) *room {
	rootOf := func(r *record) *root { return accounts[r.User].find(r.Root) }
	records = filter(records, func(r *record) bool { return rootOf(r) != nil && rootOf(r).known[r.By] })
	m := &room{ever: map[principal]bool{}, members: map[principal]*record{}}
	for _, addition := range followAdditions(records, func(_, _ *record) bool { return true }) {
		for _, p := range addition.added() {
			m.ever[p] = true
		}
	}
	// A removal counts even if its signer is removed, so more records never undo it.
	m.removals = filter(records, func(r *record) bool { return r.Type == typeRemove && m.ever[r.principal] })
	m.additions = followAdditions(records, func(add, via *record) bool {
		isDropped := func(removal *record) bool {
			return removal.ends(via, add.principal) && !slices.Contains(removal.Keeps, add.id)
		}
		return rootOf(add).valid[add.By] && rootOf(add).keeps(add) && !slices.ContainsFunc(m.removals, isDropped)
	})
	for _, addition := range m.additions {
		for _, p := range addition.added() {
			if !slices.ContainsFunc(m.removals, func(removal *record) bool { return removal.ends(addition, p) }) {
				m.members[p] = cmp.Or(m.members[p], addition)
			}
		}
	}
	return m
}

// followAdditions returns the create, and the adds that it leads to by steps for which counts is true.
func followAdditions(records []*record, counts func(add, via *record) bool) []*record {
	reached := map[string]*record{}
	settle(records, func(r *record) bool {
		via := reached[r.Via]
		ok := r.Type == typeCreate ||
			r.Type == typeAdd && via != nil && slices.Contains(via.added(), r.principal) && counts(r, via)
		if ok {
			reached[r.id] = r
		}
		return ok
	})
	return filter(records, func(r *record) bool { return reached[r.id] != nil })
}

// added returns whom a create or an add names.
func (r *record) added() []principal {
	if r.Type == typeCreate && !slices.Contains(r.Members, r.principal) {
		return append(slices.Clip(r.Members), r.principal)
	}
	return r.Members
}

// ends reports whether the removal r ends the membership that an addition gives p.
func (r *record) ends(addition *record, p principal) bool {
	return r.Member == p && !slices.Contains(addition.After, r.id)
}

// addition returns the fields of an add by a member.
func (m *room) addition(conv string, by principal, members []principal) record {
	earlier := filter(m.removals, func(r *record) bool { return slices.Contains(members, r.Member) })
	return record{Conv: conv, Via: m.members[by].id, Members: members, After: idsOf(earlier)}
}

// shown is what a user has seen of a room.
type shown struct {
	additions []*record   // those that counted
	admitted  []principal // the members who were listed, under the root keys that were accepted last
}

// vouchedFor returns the adds that counted for the user and still do, and that lead to a member whom the user has seen.
func (m *room) vouchedFor(seen shown) []*record {
	counted := idsOf(seen.additions)
	adds := filter(m.additions, func(r *record) bool { return r.Type == typeAdd && slices.Contains(counted, r.id) })
	isAdmitted := func(p principal) bool { return slices.Contains(seen.admitted, p) }
	needed := map[string]bool{}
	settle(adds, func(r *record) bool {
		ok := needed[r.id] || slices.ContainsFunc(r.Members, isAdmitted)
		if ok {
			needed[r.id], needed[r.Via] = true, true
		}
		return ok
	})
	return filter(adds, func(r *record) bool { return needed[r.id] })
}

// removalsOf returns the fields of the removes that take some members out. Each keeps those of its member's additions
// that the user vouches for. Whoever else such an addition names is removed too. That includes former members, because
// their first removal may be their own, and keep anything.
func (m *room) removalsOf(conv string, gone []principal, seen shown) (removals []record) {
	stays := func(p principal) bool { return m.members[p] != nil && slices.Contains(seen.admitted, p) }
	vouched := m.vouchedFor(seen)
	traverse(gone, func(p principal) (named []principal) {
		keeps := filter(vouched, func(r *record) bool { return r.principal == p })
		slices.SortFunc(keeps, byTime)
		keeps = keeps[:min(len(keeps), maxKeeps)]
		removals = append(removals, record{Conv: conv, Member: p, Keeps: idsOf(keeps)})
		for _, addition := range keeps {
			named = append(named, addition.Members...)
		}
		return slices.DeleteFunc(named, stays)
	})
	return removals
}
