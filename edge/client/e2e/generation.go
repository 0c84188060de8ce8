package e2e

import (
	"encoding/json"
	"slices"

	"filippo.io/age"

	"github.com/parley-chat/parley/region/event"
)

const (
	// maxWrapped bounds the earlier identities in a generation, so that it always fits in a record.
	maxWrapped = 200
	// maxOrdinary is a number that generations reach only if a stolen device has skipped ahead.
	maxOrdinary = 1 << 32
)

// wrapping is the plain text of a generation's wrapped keys. It repeats After, or a revoked device could copy the
// ciphertext into a record of its own, and have it rewrapped by a device that hasn't heard of the revoke.
type wrapping struct {
	After      []string `json:"after,omitempty"`
	Identities []string `json:"identities"` // the generation's own, then earlier ones
}

// keyring has identities of a user's generations, roughly the newest first.
type keyring []identity

// find returns nil if the keyring lacks the identity of a recipient.
func (k keyring) find(recipient string) identity {
	for _, id := range k {
		if id.Recipient().String() == recipient {
			return id
		}
	}
	return nil
}

// without returns the identities that other lacks.
func (k keyring) without(other keyring) keyring {
	has := map[string]bool{}
	for _, id := range other {
		has[id.Recipient().String()] = true
	}
	return slices.DeleteFunc(slices.Clone(k), func(id identity) bool { return has[id.Recipient().String()] })
}

// unwrap returns k with all identities that it leads to. Each identity opens its own generation, which has earlier
// ones. The openers, which are those of a device or the recovery code, are tried on the other generations.
func (k keyring) unwrap(generations []*record, openers ...identity) keyring {
	found := map[string]identity{}
	for _, id := range k {
		found[id.Recipient().String()] = id
	}
	wasTried := map[*record]bool{}
	settle(generations, func(g *record) bool {
		var with []identity
		if own := found[g.Recipient]; own != nil {
			with = append(with, own)
		}
		if !wasTried[g] {
			with = append(with, openers...)
		}
		wasTried[g] = true
		var w wrapping
		plain, err := decrypt(g.Wrapped, with...)
		if err != nil || json.Unmarshal(plain, &w) != nil || !slices.Equal(w.After, g.After) {
			return false
		}
		for _, secret := range w.Identities {
			if id, err := age.ParseX25519Identity(secret); err == nil && found[id.Recipient().String()] == nil {
				found[id.Recipient().String()] = id
				k = append(k, id)
			}
		}
		return true
	})
	return k
}

// shareable returns the generations whose identities may be passed on. One that names an unknown revoke may not: the
// server could be withholding that revoke, so that the revoked device gets the identity.
func (r *root) shareable() []*record {
	revokes := idsOf(r.revokes)
	return filter(r.generations, func(g *record) bool { return containsAll(revokes, g.After) })
}

// generations returns those that pick selects under each root key, the latest root key's first.
func (a account) generations(pick func(*root) []*record) (all []*record) {
	for _, r := range slices.Backward(a) {
		all = append(all, pick(r)...)
	}
	return all
}

// openers returns the identities that the device has had under any root key, and some more.
func (a account) openers(more ...identity) keyring {
	all := keyring(more)
	for _, r := range a {
		all = slices.Concat(all, r.identities.without(all))
	}
	return all
}

// readable returns the identities with which a device reads.
func (a account) readable(openers ...identity) keyring {
	all := a.generations(func(r *root) []*record { return r.generations })
	return keyring(nil).unwrap(all, a.openers(openers...)...)
}

// entered returns a root key, and the others under which the device has had an identity. Only their generations are
// passed on: anyone can add a root key with generations for the device, as many as would never fit in the set.
func (a account) entered(key string) account {
	return slices.DeleteFunc(slices.Clone(a), func(r *root) bool { return r.Root != key && len(r.identities) == 0 })
}

// held returns the identities that a device may pass on under the current root key. Unless that is confirmed, it may
// be a thief's, and gets nothing from the others.
func (a account) held(openers ...identity) keyring {
	from := account{a.current()}
	if a.current().isConfirmed {
		from = a.entered(a.current().Root)
	}
	return a.recorded(keyring(nil).unwrap(from.generations((*root).shareable), from.openers(openers...)...))
}

// recorded returns the identities that belong to a generation. A stolen device can wrap any number of others.
func (a account) recorded(k keyring) keyring {
	recipients := map[string]bool{}
	for _, r := range a {
		for _, g := range r.generations {
			recipients[g.Recipient] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(k), func(id identity) bool { return !recipients[id.Recipient().String()] })
}

// heal returns new generations, unless the best one gives every active device all that is held. This one rule covers
// approvals, revokes, and forks after a partition.
func (r *root) heal(device signer, ts int64, held keyring) []*record {
	shareable := r.shareable()
	if r.best != nil && !slices.Contains(shareable, r.best) {
		return nil // this device is behind
	}
	// The new generation wraps the highest one, and whatever that doesn't lead to.
	var base *record
	earlier := held
	if i := slices.IndexFunc(shareable, func(g *record) bool { return held.find(g.Recipient) != nil }); i >= 0 {
		base = shareable[i]
		if r.best != nil && held.find(r.best.Recipient) != nil {
			base = r.best
		}
		link := keyring{held.find(base.Recipient)}
		earlier = slices.Concat(link, held.without(link.unwrap(shareable)))
	}
	active := r.devices(Ready)
	isForAll := func(g *record) bool {
		return r.isUsable(g) && containsAll(g.For, active) && held.find(g.Recipient) != nil
	}
	switch {
	case base != nil && base == r.best && len(earlier) == 1 && isForAll(base):
		return nil
	case r.best != nil && r.best.N == event.MaxSeq && slices.ContainsFunc(shareable, isForAll):
		return nil // no generation is sure to beat the best one, so trying would never end
	}
	return r.wrap(device, ts, earlier)
}

// lastNumber returns the number that a new generation must exceed. Leaving out the absurd ones that senders don't use
// lets the numbers recover once their signer is revoked.
func (r *root) lastNumber() (n int64) {
	for _, g := range r.generations {
		if g == r.best || g.N < maxOrdinary && r.isActive(g.By) {
			n = max(n, g.N)
		}
	}
	return n
}

// wrap returns as many generations as it takes to give the active devices the earlier identities. Each one leads to
// the one before it.
func (r *root) wrap(device signer, ts int64, earlier keyring) (generations []*record) {
	g := record{N: r.lastNumber(), After: idsOf(r.revokes), For: r.devices(Ready)}
	recipients := []string{r.Recovery}
	for _, d := range g.For {
		recipients = append(recipients, r.requests[d].Recipient)
	}
	for {
		own, count := newIdentity(), min(len(earlier), maxWrapped)
		w := wrapping{After: g.After, Identities: []string{own.String()}}
		for _, id := range earlier[:count] {
			w.Identities = append(w.Identities, id.String())
		}
		g.N, g.Recipient = min(g.N+1, event.MaxSeq), own.Recipient().String()
		g.Wrapped = encrypt(marshal(w), append([]string{g.Recipient}, recipients...)...)
		generations = append(generations, device.record(typeGeneration, ts, g))
		if count == len(earlier) {
			return generations
		}
		earlier = append(keyring{own}, earlier[count:]...)
	}
}
