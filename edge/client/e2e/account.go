package e2e

import (
	"cmp"
	"maps"
	"slices"
)

// account is the evaluation of a user's set: their root keys, from the oldest to the current one.
type account []*root

// root is the evaluation of the records under one root key.
type root struct {
	*record
	isAccepted bool      // by this device
	records    []*record // sorted by ID, like all lists here

	requests map[string]*record // by device
	known    map[string]bool    // devices that were ever approved, even by a revoked one
	valid    map[string]bool    // devices with an approval that counts; they may be revoked
	revokes  []*record          // those that count
	// generations are those of known devices, the highest first. best is the one that senders use, or nil.
	generations []*record
	best        *record
}

// evaluateAccount evaluates the records of one user, which are sorted by ID.
func evaluateAccount(records []*record, accepted map[string]bool) (a account) {
	for _, r := range ofType(records, typeRoot) {
		if a.find(r.Root) == nil {
			own := filter(records, func(other *record) bool { return other.Root == r.Root })
			a = append(a, evaluateRoot(r, own, accepted[r.Root]))
		}
	}
	slices.SortFunc(a, func(x, y *root) int { return cmp.Or(cmp.Compare(x.N, y.N), cmp.Compare(x.Root, y.Root)) })
	return a
}

// find returns nil if the user has no such root key.
func (a account) find(key string) *root {
	for _, r := range a {
		if r.Root == key {
			return r
		}
	}
	return nil
}

// current returns nil if the user has no keys.
func (a account) current() *root {
	if len(a) == 0 {
		return nil
	}
	return a[len(a)-1]
}

func (a account) hasChanged() bool {
	return slices.ContainsFunc(a, func(r *root) bool { return !r.isAccepted })
}

func evaluateRoot(key *record, records []*record, isAccepted bool) *root {
	r := &root{record: key, isAccepted: isAccepted, records: records, requests: map[string]*record{}}
	for _, request := range ofType(records, typeRequest) {
		r.requests[request.By] = cmp.Or(r.requests[request.By], request)
	}
	// A revoke counts even if its signer is revoked, so more records never bring a device back.
	r.known = r.approved()
	isKnown := func(signed *record) bool { return r.known[signed.By] }
	r.revokes = filter(ofType(records, typeRevoke), isKnown)
	r.valid = r.approved()

	r.generations = filter(ofType(records, typeGeneration), isKnown)
	slices.SortFunc(r.generations, func(a, b *record) int { return cmp.Or(cmp.Compare(b.N, a.N), byID(b, a)) })
	revokes := idsOf(r.revokes)
	for _, g := range r.generations {
		if r.isActive(g.By) && containsAll(g.After, revokes) {
			r.best = g
			break
		}
	}
	return r
}

// approved returns the devices to which approvals lead from the root key, leaving out those that r.revokes don't keep.
func (r *root) approved() map[string]bool {
	devices := map[string]bool{}
	settle(ofType(r.records, typeApprove), func(approve *record) bool {
		ok := approve.By == r.Root || devices[approve.By] && r.keeps(approve)
		if ok {
			devices[approve.Device] = true
		}
		return ok
	})
	return devices
}

// keeps reports whether every revoke of a record's device lists the record.
func (r *root) keeps(signed *record) bool {
	return !slices.ContainsFunc(r.revokes, func(revoke *record) bool {
		return revoke.Device == signed.By && !slices.Contains(revoke.Keeps, signed.id)
	})
}

func (r *root) isRevoked(device string) bool {
	return slices.ContainsFunc(r.revokes, func(revoke *record) bool { return revoke.Device == device })
}

func (r *root) isActive(device string) bool { return r.valid[device] && !r.isRevoked(device) }

func (r *root) stateOf(device string) State {
	switch {
	case r.isRevoked(device):
		return Revoked
	case r.valid[device]:
		return Ready
	case r.requests[device] != nil:
		return Waiting
	}
	return Unapproved
}

// devices returns the devices in a state, sorted. It leaves out those whose request is missing.
func (r *root) devices(state State) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(r.requests)), func(d string) bool { return r.stateOf(d) != state })
}

// with returns the evaluation after some more records.
func (r *root) with(records ...*record) *root {
	return evaluateRoot(r.record, sortedSet(slices.Concat(r.records, records)), r.isAccepted)
}

// revocation returns the fields of a revoke, which keeps what the device is known to have signed.
func (r *root) revocation(device string) record {
	signed := filter(r.records, func(signed *record) bool { return signed.By == device })
	slices.SortFunc(signed, byTime)
	keeps := idsOf(ofType(signed, typeApprove))
	for _, receipt := range ofType(signed, typeReceipt) {
		keeps = append(keeps, receipt.IDs...)
	}
	keeps = slices.DeleteFunc(keeps, func(id string) bool { return len(id) != len(r.id) })
	return record{Device: device, Keeps: keeps[:min(len(keeps), maxKeeps)]}
}

func containsAll(list, wanted []string) bool {
	return !slices.ContainsFunc(wanted, func(s string) bool { return !slices.Contains(list, s) })
}
