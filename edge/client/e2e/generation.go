package e2e

import (
	"encoding/json"
	"slices"

	"filippo.io/age"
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
	return slices.DeleteFunc(slices.Clone(k), func(id identity) bool {
		return other.find(id.Recipient().String()) != nil
	})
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

// held returns the identities that the openers may pass on.
func (r *root) held(openers ...identity) keyring {
	return keyring(nil).unwrap(r.shareable(), openers...)
}

// heal returns a new generation, unless the best one gives every active device all that is held. This one rule covers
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
	g := record{N: 1, After: idsOf(r.revokes), For: r.devices(Ready)}
	if base != nil && base == r.best && len(earlier) == 1 && containsAll(base.For, g.For) {
		return nil
	}
	if i := slices.IndexFunc(r.generations, func(g *record) bool { return r.isActive(g.By) }); i >= 0 {
		g.N = r.generations[i].N + 1
	}
	own := newIdentity()
	g.Recipient = own.Recipient().String()
	w := wrapping{After: g.After, Identities: []string{own.String()}}
	for _, id := range earlier {
		w.Identities = append(w.Identities, id.String())
	}
	recipients := []string{g.Recipient, r.Recovery}
	for _, d := range g.For {
		recipients = append(recipients, r.requests[d].Recipient)
	}
	g.Wrapped = encrypt(marshal(w), recipients...)
	return []*record{device.record(typeGeneration, ts, g)}
}
