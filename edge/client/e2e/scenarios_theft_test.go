package e2e

import (
	"testing"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// The vectors in this file have records whose lists, numbers and times a thief has chosen.

// vector expects d's root key to be the current one.
func (d *testDevice) vector(name string, active, waiting, revoked list, generation string) userVector {
	want := userResult{d.pair().Root, sorted(active...), sorted(waiting...), sorted(revoked...), generation}
	return userVector{name, d.user, d.region.sets[setID{user: d.user}], want, []unwrapVector{}}
}

func receiptScenarios(t *testing.T) (all []userVector) {
	for _, c := range []struct {
		name       string
		receipts   int64
		hasReceipt bool
		areKept    [2]bool // the first and the second approval in keeps
	}{
		{"a revoke without receipts keeps all of its approvals", 0, false, [2]bool{true, true}},
		{"an ID from a receipt keeps no approval, even if the receipt is withheld", 1, false, [2]bool{true, false}},
		{"a revoke by an older client keeps no approval that a receipt names", 0, true, [2]bool{true, false}},
		{"a revoke with more receipts than IDs keeps no approval", 3, false, [2]bool{false, false}},
	} {
		w := newWorld(t)
		laptop := w.user("alice")
		phone := laptop.sibling()
		active, waiting, keeps := deviceIDs(laptop), list{}, []string{}
		for _, isKept := range c.areKept {
			d := w.device("alice")
			must(d.RequestApproval(t.Context()))
			approve := phone.sign(typeApprove, record{Device: d.pair().id()})
			w.home.inject(approve)
			if keeps = append(keeps, approve.id); isKept {
				active = append(active, approve.Device)
			} else {
				waiting = append(waiting, approve.Device)
			}
		}
		if c.hasReceipt {
			w.home.inject(phone.sign(typeReceipt, record{IDs: keeps[1:]}))
		}
		w.home.inject(laptop.sign(typeRevoke, record{Device: phone.pair().id(), Keeps: keeps, Receipts: c.receipts}))
		all = append(all, laptop.vector(c.name, active, waiting, deviceIDs(phone), ""))
	}
	return all
}

func signOutScenarios(t *testing.T) (all []userVector) {
	w := newWorld(t)
	laptop := w.user("alice")
	first, phone := laptop.generation(), laptop.sibling()
	browser := phone.sibling()
	tablet := browser.sibling()
	w.home.inject(browser.sign(typeRetire, record{}))
	everyone := deviceIDs(laptop, phone, browser, tablet)
	shared := laptop.vector("devices share a generation, and one that retires stays active", everyone, nil, nil, first)
	shared.Unwrap = []unwrapVector{{tablet.pair().identity.String(), list{first}, list{first}}}

	w.home.inject(phone.sign(typeRevoke, record{Device: tablet.pair().id(), Also: []string{laptop.pair().Root}}))
	all = append(all, shared, laptop.vector("a revoke with the root key in also is invalid", everyone, nil, nil, first))

	laptop.revoke(phone)
	late := w.device("alice")
	must(late.RequestApproval(t.Context()))
	w.home.inject(browser.sign(typeApprove, record{Device: late.pair().id()}))
	return append(all, laptop.vector("a revoke applies to the devices in also, and keeps their approvals",
		deviceIDs(laptop, tablet), deviceIDs(late), deviceIDs(phone, browser), laptop.generation()))
}

// plant gives alice a root key without devices.
func (w *world) plant(fields record) string {
	_, key, _ := newRootAt(fields, "alice", 1)
	w.home.inject(key)
	return key.Root
}

func gapScenarios(t *testing.T) (all []userVector) {
	var w *world
	expect := func(name, root string) {
		want := userResult{Root: root, Active: list{}, Waiting: list{}, Revoked: list{}}
		all = append(all, userVector{name, "alice", w.home.sets[setID{user: "alice"}], want, []unwrapVector{}})
	}
	w = newWorld(t)
	first := w.plant(record{N: 1})
	w.plant(record{N: 3})
	w.plant(record{N: event.MaxSeq})
	expect("root keys after a gap don't count", first)
	second := w.plant(record{N: 2, After: []string{first}, Strict: true})
	expect("a strict root key keeps a planted one from counting", second)
	third := w.plant(record{N: 3, After: []string{second}})
	expect("a root key follows a strict one that it names", third)
	expect("a root key of an older client follows one that isn't strict", w.plant(record{N: 4}))

	w = newWorld(t)
	w.plant(record{N: maxFirstRoot})
	expect("a set may lack the earliest root keys", w.plant(record{N: maxFirstRoot + 1}))
	expect("a lower root key starts the count again", w.plant(record{N: 1}))

	w = newWorld(t)
	expect("the higher key wins among root keys with the lowest number",
		max(w.plant(record{N: 1, Strict: true}), w.plant(record{N: 1})))
	return all
}

func warningScenarios(t *testing.T) (v messageVectors) {
	w := newWorld(t)
	alice, bob := w.user("alice"), w.user("bob")
	direct := event.EncryptedDirect("alice", "bob")
	add := func(name string, keys *keyPair, warning, reason string) {
		isFormer := warning == WarningFormerKey || warning == WarningUnverifiedKey
		v.Cases = append(v.Cases, messageVector{
			Name:   name,
			Event:  wire.AppendServer(nil, &wire.Event{Event: w.forge(keys, direct, "hi", bob)}),
			Want:   messageResult{Text: "hi", Kind: event.KindMessage, FormerKey: isFormer, Warning: warning},
			Reason: reason,
		})
	}
	former := alice.pair()
	must(alice.Reset(t.Context()))
	add("a root key that was accepted before the current one", former, WarningFormerKey, "")
	for name, n := range map[string]int64{"an earlier root key": 0, "a root key after a gap": 9} {
		fake, records := w.impostor("alice", n)
		w.home.inject(records...)
		add(name+" that was never accepted", fake, WarningUnverifiedKey, CodeKeyChanged)
	}

	stolen, victim := alice.sibling(), alice.sibling()
	alice.revoke(stolen)
	accomplice := newKeyPair(alice.pair().principal)
	w.home.inject(
		stolen.pair().record(typeRevoke, 1, record{Device: victim.pair().id()}),
		stolen.sign(typeApprove, record{Device: accomplice.id()}))
	add("an active device", alice.pair(), "", "")
	add("a device that only a revoked device has revoked", victim.pair(), WarningRevokedDevice, "")
	add("a device that an active device has revoked", stolen.pair(), WarningRevokedDevice, CodeRevokedDevice)
	add("a device whose approval an active device hasn't kept", accomplice, WarningRevokedDevice, CodeUnknownDevice)
	sign := func(name string, keys *keyPair, payload, reason string) {
		signed := keys.sign(typeSignal, 1, &signal{Conv: direct.String(), Payload: "v=0"})
		v.Signals = append(v.Signals, signalVector{name, "alice", signed, payload, reason})
	}
	sign("an active device", alice.pair(), "v=0", "")
	sign("a device that only a revoked device has revoked", victim.pair(), "", CodeRevokedDevice)

	v.setsVector = w.sets(direct)
	v.Records = []string{}
	v.Accepted = map[string][]string{"alice": {former.Root, alice.pair().Root}, "bob": {bob.pair().Root}}
	v.Reader.principal, v.Reader.Identity = bob.pair().principal, bob.pair().identity.String()
	return v
}
