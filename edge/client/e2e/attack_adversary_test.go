package e2e

import (
	"encoding/json"
	"fmt"
	"slices"

	"filippo.io/age"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// adversary makes keys and signs records without following any rule. It sees all that the server stores.
type adversary struct {
	*stage
	keys      []*keyPair // those of devices, and root keys with their recovery identities
	published []identity // those of its own generations
	forgeries int
}

func (a *adversary) sign(keys *keyPair, typ string, r record) *record {
	return keys.record(typ, a.now().UnixMilli(), r)
}

// upload stores records, as the server can, or anyone with a token for their set.
func (a *adversary) upload(records ...*record) {
	for _, r := range records {
		a.home.inject(r)
		a.note(r.jws)
	}
}

// fill uploads junk to a user's set with their token, until the server takes no more.
func (a *adversary) fill(user string) {
	link := a.connect(user)
	for _, replace := range []bool{false, true} {
		for range a.home.quota + fakeReserve {
			f := wire.AddRecords{Records: []string{fmt.Sprint("junk.junk.", a.now().UnixMilli())}, Replace: replace}
			if link.AddRecords(a.t.Context(), f) != nil {
				break
			}
		}
	}
}

// newDevice returns the keys of a device, and its request.
func (a *adversary) newDevice(owner principal) (*keyPair, *record) {
	device := newKeyPair(owner)
	a.keys = append(a.keys, device)
	return device, a.sign(device, typeRequest, record{Recipient: device.recipient()})
}

// newApprovedDevice returns a device whose request is uploaded, and its approval, which isn't.
func (a *adversary) newApprovedDevice(by *keyPair) (*keyPair, *record) {
	device, request := a.newDevice(by.principal)
	a.upload(request)
	return device, a.sign(by, typeApprove, record{Device: device.id()})
}

// steal returns the keys of a device that its owner has approved.
func (a *adversary) steal(owner *actor) *keyPair {
	device, request := a.newDevice(owner.principal())
	a.upload(request)
	require.NoError(a.t, owner.Approve(a.t.Context(), verificationCode(device.principal, device.id())))
	return device
}

// stealCode returns the root key that a user's recovery code opens.
func (a *adversary) stealCode(owner *actor) *keyPair {
	keys := must(openVault(a.latest(typeRoot, owner.link.as), owner.code))
	a.keys = append(a.keys, keys)
	return keys
}

// madeUpRoot is a root key with one device.
type madeUpRoot struct {
	key, device *keyPair
	records     []*record // the first is the root record
}

func (a *adversary) newRoot(user string, ts int64, fields record) madeUpRoot {
	key := newKeyPair(principal{User: user})
	key.Root = key.id()
	a.keys = append(a.keys, key)
	device, request := a.newDevice(key.principal)
	fields.Recovery = key.recipient()
	return madeUpRoot{key, device, []*record{
		key.record(typeRoot, ts, fields),
		request,
		a.sign(key, typeApprove, record{Device: device.id()}),
		a.sign(device, typeGeneration, record{N: 1, Recipient: a.newRecipient(), For: []string{device.id()}}),
	}}
}

// plantRoot uploads a root key for a user.
func (a *adversary) plantRoot(user string, n int64) madeUpRoot {
	r := a.newRoot(user, a.now().UnixMilli(), record{N: n})
	a.upload(r.records...)
	return r
}

// newAccount returns the device of a new user, whom the adversary controls.
func (a *adversary) newAccount(user string) *keyPair { return a.plantRoot(user, 1).device }

// signRootAgain returns a root record that replaces the key's others, because its ID is lower. It gives up if that
// takes too long.
func (a *adversary) signRootAgain(key *keyPair, fields record) *record {
	others := filter(a.ledger, func(r *record) bool { return r.Type == typeRoot && r.Root == key.Root })
	fields.Recovery = key.recipient()
	fields.header = header{Type: typeRoot, principal: key.principal, By: key.id()}
	for ; fields.TS < 100_000; fields.TS++ {
		id := hash(marshal(&fields))
		if !slices.ContainsFunc(others, func(r *record) bool { return r.id < id }) {
			break
		}
	}
	return key.record(typeRoot, fields.TS, fields)
}

func (a *adversary) newRecipient() string {
	id := newIdentity()
	a.published = append(a.published, id)
	return id.Recipient().String()
}

// addition returns an addition to the room, by way of the latest one of its signer, and after all removals.
func (a *adversary) addition(by *keyPair, members ...principal) *record {
	r := record{Conv: a.room.String(), Members: members, After: idsOf(ofType(a.ledger, typeRemove))}
	for _, via := range a.ledger {
		if slices.Contains(via.Members, by.principal) {
			r.Via = via.id
		}
	}
	return a.sign(by, typeAdd, r)
}

func (a *adversary) removal(by *keyPair, member principal, keeps ...*record) *record {
	return a.sign(by, typeRemove, record{Conv: a.room.String(), Member: member, Keeps: idsOf(keeps)})
}

// forge returns a message that is signed and stamped at a time, and that all honest users can decrypt.
func (a *adversary) forge(keys *keyPair, conv event.Conv, ts int64) *event.Event {
	var recipients []string
	for _, g := range ofType(a.ledger, typeGeneration) {
		if !a.holds(g.By) {
			recipients = append(recipients, g.Recipient)
		}
	}
	a.forgeries++
	c := &content{Conv: conv.String(), Key: fmt.Sprint("forged", a.forgeries), Kind: event.KindMessage, Text: "forged"}
	e := a.event(keys.User, wire.Send{Conv: conv, Key: c.Key, Kind: c.Kind, Data: c.seal(keys.signer, ts, recipients)})
	e.Stamp.TS = ts
	return e
}

func (a *adversary) holds(key string) bool {
	return slices.ContainsFunc(a.keys, func(k *keyPair) bool { return k.id() == key })
}

// identities returns all identities that the adversary's keys lead to, through any generation that was ever uploaded.
func (a *adversary) identities() []identity {
	var openers []identity
	for _, k := range a.keys {
		openers = append(openers, k.identity)
	}
	found := map[string]identity{}
	open := func(g *record, with ...identity) bool {
		var w struct{ Identities []string }
		plain, err := decrypt(g.Wrapped, with...)
		if err != nil || json.Unmarshal(plain, &w) != nil {
			return false
		}
		for _, secret := range w.Identities {
			id := must(age.ParseX25519Identity(secret))
			found[id.Recipient().String()] = id
		}
		return true
	}
	closed := filter(a.ledger, func(g *record) bool {
		return g.Type == typeGeneration && !a.holds(g.By) && !open(g, openers...)
	})
	settle(closed, func(g *record) bool { return found[g.Recipient] != nil && open(g, found[g.Recipient]) })
	all := slices.Concat(openers, a.published)
	for _, id := range found {
		all = append(all, id)
	}
	return all
}

func decrypts(e *event.Event, identities []identity) bool {
	_, err := decrypt(e.Data, identities...)
	return err == nil
}

func (a *adversary) cannotRead(e *event.Event) {
	a.t.Helper()
	require.False(a.t, decrypts(e, a.identities()), "the adversary decrypts the message")
}
