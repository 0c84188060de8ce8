package e2e

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// The scenarios state what they expect. Nothing in the vectors is the output of an evaluation. Those in the file stay,
// because they stand for what released clients have written: delete one to have it made again.
func TestUpdateVectors(t *testing.T) {
	if !*update {
		t.Skip("run with -update to write the vectors")
	}
	v := loadVectors(t)
	if v.Digits == nil {
		v.addCodes()
	}
	v.Users = merged(v.Users, slices.Concat(userScenarios(t), receiptScenarios(t), gapScenarios(t), signOutScenarios(t)),
		func(c userVector) string { return c.Name })
	v.Rooms = merged(v.Rooms, roomScenarios(t), func(c roomVector) string { return c.Name })
	if v.Messages.Cases == nil {
		v.Messages = messageScenarios(t)
	}
	if v.Warnings.Cases == nil {
		v.Warnings = warningScenarios(t)
	}
	require.NoError(t, os.WriteFile(vectorsFile, append(must(json.MarshalIndent(v, "", " ")), '\n'), 0o644))
}

// merged appends the scenarios whose names are new.
func merged[T any](stored, scenarios []T, name func(T) string) []T {
	names := listOf(stored, name)
	return append(stored, slices.DeleteFunc(scenarios, func(c T) bool { return slices.Contains(names, name(c)) })...)
}

func (v *vectors) addCodes() {
	rootKeys, key, code := newRoot("alice", 1, 1)
	other, _, otherCode := newRoot("Bob", 1, 1)
	stolen := other.record(typeRoot, 1, record{N: 1, Recovery: key.Recovery, Vault: key.Vault})
	sloppy := strings.NewReplacer("-", " ", "0", "o", "1", "l").Replace(strings.ToLower(code))
	s, plain := rootKeys.secrets(), []byte("The quick brown fox\x00\xff")
	v.Digits = []digitsVector{{key.principal, other.id(), verificationCode(key.principal, other.id())}}
	v.Safety = []safetyVector{
		{[2]principal{key.principal, other.principal}, safetyNumber(key.principal, other.principal)},
	}
	v.Vaults = []vaultVector{
		{key.jws, code, s.Seed, s.Identity},
		{key.jws, sloppy, s.Seed, s.Identity},
		{Record: key.jws, Code: otherCode},
		{Record: stolen.jws, Code: code},
	}
	v.Files = []fileVector{{s.Identity, encrypt(plain, rootKeys.recipient()), plain}}
}

func (d *testDevice) generation() string { return d.own().best.Recipient }

func (d *testDevice) sign(typ string, r record) *record { return d.pair().record(typ, d.ts(), r) }

func deviceIDs(devices ...*testDevice) list {
	return listOf(devices, func(d *testDevice) string { return d.pair().id() })
}

func userScenarios(t *testing.T) (all []userVector) {
	var w *world
	var laptop, phone *testDevice
	var g1, g2 string
	start := func() {
		w = newWorld(t)
		laptop = w.user("alice")
		g1 = laptop.generation()
		phone = laptop.sibling()
		g2 = laptop.generation()
	}
	expect := func(name string, want userResult, unwrap ...unwrapVector) {
		want.Root = laptop.pair().Root
		want.Waiting, want.Revoked = sorted(want.Waiting...), sorted(want.Revoked...)
		want.Active = sorted(want.Active...)
		records := w.home.sets[setID{user: "alice"}]
		all = append(all, userVector{name, "alice", records, want, append([]unwrapVector{}, unwrap...)})
	}
	opens := func(keys *keyPair, generations ...string) unwrapVector {
		recipients := slices.Compact(sorted(generations...))
		return unwrapVector{keys.identity.String(), recipients, recipients}
	}

	start()
	waiting := w.device("alice")
	must(waiting.RequestApproval(t.Context()))
	expect("an approved device and the recovery code read all generations",
		userResult{Active: deviceIDs(laptop, phone), Waiting: deviceIDs(waiting), Generation: g2},
		opens(phone.pair(), g1, g2), opens(must(openVault(laptop.own().record, laptop.code)), g1, g2),
		opens(waiting.pair()))

	approve := laptop.sign(typeApprove, record{Device: waiting.pair().id()}).jws
	stranger, _ := w.impostor("mallory", 9)
	w.home.add(setID{user: "alice"},
		approve[:strings.LastIndex(approve, ".")]+"."+encode(make([]byte, 64)),
		encode([]byte(`{"alg":"none"}`))+"."+strings.Split(approve, ".")[1]+".",
		"junk",
		laptop.sign("endorse", record{Device: waiting.pair().id()}).jws,
		waiting.sign(typeApprove, record{Device: waiting.pair().id()}).jws,
		waiting.sign(typeRevoke, record{Device: laptop.pair().id()}).jws,
		waiting.sign(typeGeneration, record{N: 9, Recipient: waiting.pair().recipient()}).jws,
		laptop.sign(typeRoot, record{N: 9, Recovery: waiting.pair().recipient()}).jws,
		signer{principal{"mallory", stranger.id()}, stranger.key}.record(
			typeRoot, 1, record{N: 9, Recovery: stranger.recipient()}).jws)
	expect("forged, unknown, unauthorized and foreign records count for nothing",
		userResult{Active: deviceIDs(laptop, phone), Waiting: deviceIDs(waiting), Generation: g2})

	start()
	tablet := phone.sibling()
	g3 := phone.generation()
	laptop.revoke(phone)
	g4 := laptop.generation()
	thief := w.device("alice")
	must(thief.RequestApproval(t.Context()))
	revokes := idsOf(laptop.own().revokes)
	w.home.inject(
		phone.sign(typeApprove, record{Device: thief.pair().id()}),
		laptop.sign(typeApprove, record{Device: phone.pair().id()}),
		phone.sign(typeGeneration, record{N: 9, Recipient: phone.pair().recipient(), After: revokes}),
		thief.sign(typeGeneration, record{N: 9, Recipient: thief.pair().recipient(), After: revokes}))
	expect("a revoke keeps earlier approvals, ends later ones, and is final",
		userResult{
			Active: deviceIDs(laptop, tablet), Waiting: deviceIDs(thief), Revoked: deviceIDs(phone), Generation: g4,
		},
		opens(tablet.pair(), g1, g2, g3, g4), opens(phone.pair(), g1, g2, g3))

	start()
	w.home.inject(laptop.sign(typeRevoke, record{Device: phone.pair().id()}))
	expect("no generation excludes the revoked device",
		userResult{Active: deviceIDs(laptop), Revoked: deviceIDs(phone)})
	w.home.inject(phone.sign(typeRevoke, record{Device: laptop.pair().id()}))
	expect("two devices revoke each other", userResult{Revoked: deviceIDs(laptop, phone)})

	start()
	laptop.revoke(phone)
	best, revoke := laptop.own().best, laptop.own().revokes[0]
	w.home.withhold(revoke)
	w.home.inject(phone.sign(typeGeneration, record{N: 1, Recipient: best.Recipient, Wrapped: best.Wrapped}))
	expect("the generation after a withheld revoke isn't passed on, even from a copy",
		userResult{Active: deviceIDs(laptop, phone), Generation: best.Recipient},
		unwrapVector{laptop.pair().identity.String(), sorted(g1, best.Recipient), sorted(g1)})

	start()
	must(laptop.Reset(t.Context()))
	expect("a reset carries over what the device could read",
		userResult{Active: deviceIDs(laptop), Generation: laptop.generation()},
		opens(laptop.pair(), g1, g2, laptop.generation()), opens(phone.pair()))
	return all
}

func (w *world) sets(conv event.Conv) setsVector {
	v := setsVector{Conv: conv.String(), Users: map[string][]string{}, Records: w.home.sets[setID{conv: conv}]}
	for id, records := range w.home.sets {
		if id.user != "" {
			v.Users[id.user] = records
		}
	}
	return v
}

// addition returns an add that d signs, whether or not it may.
func (d *testDevice) addition(conv event.Conv, via string, member principal) *record {
	return d.sign(typeAdd, record{Conv: conv.String(), Via: via, Members: []principal{member}})
}

// membership returns the ID of the record that makes d a member.
func (d *testDevice) membership(conv event.Conv) string {
	return must(d.load(d.w.t.Context(), always, conv)).room.members[d.pair().principal].id
}

func roomScenarios(t *testing.T) (all []roomVector) {
	var w *world
	var alice, bob, carol, dave *testDevice
	var conv event.Conv
	var create string
	start := func(zone string) {
		w = newWorld(t)
		alice, bob, carol, dave = w.user("alice"), w.user("bob"), w.user("carol"), w.user("dave")
		conv = must(alice.CreateRoom(t.Context(), wire.Create{Members: []string{"bob"}, Zone: zone})).ID
		create = bob.membership(conv)
	}
	expect := func(name string, members []*testDevice, former ...*testDevice) {
		v := roomVector{Name: name, setsVector: w.sets(conv)}
		nameOfDevice := func(d *testDevice) string { return nameOf(d.pair().principal) }
		v.Want.Members, v.Want.Ever = listOf(members, nameOfDevice), listOf(append(former, members...), nameOfDevice)
		all = append(all, v)
	}

	start("eu")
	elsewhere := alice.room("bob")
	w.home.add(setID{conv: conv},
		dave.addition(conv, create, dave.pair().principal).jws,
		dave.sign(typeRemove, record{Conv: conv.String(), Member: bob.pair().principal}).jws,
		alice.sign(typeCreate, record{Nonce: "second", Zone: "eu", Members: []principal{dave.pair().principal}}).jws,
		alice.addition(elsewhere, create, dave.pair().principal).jws)
	expect("outsiders, a second create and another room's records change nothing", []*testDevice{alice, bob})

	start("")
	require.NoError(t, bob.Add(t.Context(), conv, "carol"))
	require.NoError(t, alice.Remove(t.Context(), conv, "bob"))
	w.home.inject(bob.addition(conv, create, dave.pair().principal))
	expect("a removal keeps the additions that it lists", []*testDevice{alice, carol}, bob, dave)
	w.home.inject(alice.addition(conv, create, bob.pair().principal))
	expect("a removal wins over an addition that doesn't name it", []*testDevice{alice, carol}, bob, dave)
	require.NoError(t, carol.Add(t.Context(), conv, "bob"))
	require.NoError(t, alice.Leave(t.Context(), conv))
	expect("a member returns, and the creator leaves", []*testDevice{bob, carol}, alice, dave)

	start("")
	phone := bob.sibling()
	require.NoError(t, phone.Add(t.Context(), conv, "carol"))
	bob.revoke(phone)
	w.home.inject(phone.addition(conv, create, dave.pair().principal))
	expect("a revoke keeps the additions that have a receipt", []*testDevice{alice, bob, carol}, dave)

	start("")
	phone = bob.sibling()
	browser := phone.sibling()
	require.NoError(t, browser.Add(t.Context(), conv, "carol"))
	require.NoError(t, browser.Retire(t.Context()))
	bob.revoke(phone)
	w.home.inject(browser.addition(conv, create, dave.pair().principal))
	expect("a revoke covers the additions of the devices in also", []*testDevice{alice, bob, carol}, dave)

	start("")
	fake, records := w.impostor("bob", 2)
	w.home.inject(records...)
	add := record{Conv: conv.String(), Via: create, Members: []principal{fake.principal}}
	w.home.inject(fake.record(typeAdd, bob.ts(), add))
	expect("a made-up root key is no member", []*testDevice{alice, bob})
	return all
}

func messageScenarios(t *testing.T) (v messageVectors) {
	ctx, w := t.Context(), newWorld(t)
	alice, bob, carol, dave, erin := w.user("alice"), w.user("bob"), w.user("carol"), w.user("dave"), w.user("erin")
	conv, elsewhere := alice.room("carol", "erin"), alice.room("bob")
	add := func(c messageVector, e *event.Event) {
		c.Event = wire.AppendServer(nil, &wire.Event{Event: e})
		v.Cases = append(v.Cases, c)
	}
	accept := func(name string, e *event.Event, text string) {
		add(messageVector{Name: name, Want: messageResult{Text: text, Kind: e.Kind, Ref: e.Ref.String()}}, e)
	}
	refuse := func(name string, e *event.Event, reason string) { add(messageVector{Name: name, Reason: reason}, e) }
	signal := func(name, from string, d *testDevice, conv event.Conv, payload, reason string) {
		v.Signals = append(v.Signals, signalVector{name, from, must(d.SignSignal(ctx, conv, "v=0")), payload, reason})
	}

	refuse("before the reader joined", alice.say(conv, "early"), CodeNotRecipient)
	require.NoError(t, alice.Add(ctx, conv, "bob"))
	const text = "<b>Grüße</b> & \"你好\" \u2028 🎉"
	hello := alice.say(conv, text)
	opened, original := alice.read(hello), target{"alice", hello.Key}
	reply, edit := carol.post(opened.Reply("yes")), alice.post(opened.Edit("edited"))
	accept("a message", hello, text)
	accept("a reply", reply, "yes")
	accept("a reaction", carol.post(opened.React("👍")), "👍")
	accept("an edit", edit, "edited")
	pinned := altered(hello, func(e *event.Event) { e.Data = edit.Data })
	add(messageVector{Name: "a pin with its edit", Summary: true, Want: messageResult{Text: "edited", Kind: "edit"}},
		pinned)
	refuse("an edit as a message in the timeline", pinned, CodeMismatch)
	add(messageVector{Name: "a pin with another message's edit", Summary: true, Reason: CodeMismatch},
		altered(pinned, func(e *event.Event) { e.Key = "other" }))
	moved := altered(reply, func(e *event.Event) { e.Ref.Origin = "eu-west.b2" })
	add(messageVector{
		Name: "a reply that moved to the remaining copy", Referenced: original,
		Want: messageResult{Text: "yes", Kind: event.KindMessage, Ref: moved.Ref.String()},
	}, moved)
	add(messageVector{
		Name: "a reply that moved to an unknown event",
		Want: messageResult{Text: "yes", Kind: event.KindMessage, Ref: reply.Ref.String()},
	}, moved)
	add(messageVector{Name: "a reply to another message", Referenced: target{"alice", "other"}, Reason: CodeMismatch},
		reply)
	refuse("a reply without its ref", altered(reply, func(e *event.Event) { e.Ref = event.ID{} }), CodeMismatch)
	refuse("an added ref", altered(hello, func(e *event.Event) { e.Ref = reply.ID() }), CodeMismatch)
	refuse("another sender", altered(hello, func(e *event.Event) { e.From = "carol" }), CodeMismatch)
	refuse("another key", altered(hello, func(e *event.Event) { e.Key = "other" }), CodeMismatch)
	refuse("another kind", altered(reply, func(e *event.Event) { e.Kind = event.KindReaction }), CodeMismatch)
	refuse("another room", altered(alice.say(elsewhere, "no"), func(e *event.Event) { e.Conv = conv }), CodeMismatch)
	refuse("an edit of another user's message", carol.post(opened.Edit("mine")), CodeMismatch)
	refuse("plain text", altered(hello, func(e *event.Event) { e.Text, e.Data = "hi", nil }), CodePlainText)
	refuse("text beside data", altered(hello, func(e *event.Event) { e.Text = "hi" }), CodePlainText)
	refuse("a flipped bit", altered(hello, func(e *event.Event) { e.Data[len(e.Data)-1] ^= 1 }), CodeMalformed)
	refuse("a signal as a message", altered(hello, func(e *event.Event) {
		e.Data = encrypt([]byte(must(alice.SignSignal(ctx, conv, "v=0"))), bob.generation())
	}), CodeMalformed)
	refuse("an unapproved device", w.forge(newKeyPair(alice.pair().principal), conv, "no", bob), CodeUnknownDevice)
	unpublished, _ := w.impostor("alice", 2)
	refuse("an unknown root key", w.forge(unpublished, conv, "no", bob), CodeUnknownDevice)
	refuse("an outsider", w.forge(dave.pair(), conv, "no", bob), CodeNotMember)
	signal("a member", "alice", alice, conv, "v=0", "")
	signal("another sender", "bob", alice, conv, "", CodeMismatch)
	signal("another room", "alice", alice, elsewhere, "", CodeMismatch)
	signal("an outsider", "dave", dave, conv, "", CodeNotMember)

	phone := alice.sibling()
	accept("a device that was revoked later", phone.say(conv, "before"), "before")
	signal("a revoked device", "alice", phone, conv, "", CodeRevokedDevice)
	alice.revoke(phone)
	add(messageVector{
		Name: "a revoked device", Reason: CodeRevokedDevice,
		Want: messageResult{Text: "after", Kind: event.KindMessage, Warning: WarningRevokedDevice},
	}, w.forge(phone.pair(), conv, "after", bob))

	add(messageVector{
		Name: "a root key that was reset later",
		Want: messageResult{Text: "old", Kind: event.KindMessage, FormerKey: true, Warning: WarningFormerKey},
	}, erin.say(conv, "old"))
	old := erin.pair()
	must(erin.Reset(ctx))
	add(messageVector{
		Name: "a root key after its reset",
		Want: messageResult{Text: "no", Kind: event.KindMessage, FormerKey: true, Warning: WarningFormerKey},
	}, w.forge(old, conv, "no", bob))
	frank := w.user("frank")
	fake, records := w.impostor("frank", 2)
	w.home.inject(records...)
	refuse("a root key that isn't accepted", w.forge(fake, conv, "no", bob), CodeKeyChanged)
	signal("a former member", "carol", carol, conv, "", CodeNotMember)
	require.NoError(t, carol.Leave(ctx, conv))

	v.setsVector, v.Accepted = w.sets(conv), map[string][]string{"erin": {old.Root}}
	for _, d := range []*testDevice{alice, bob, carol, dave, erin, frank} {
		v.Accepted[d.user] = append(v.Accepted[d.user], d.pair().Root)
	}
	v.Reader.principal, v.Reader.Identity = bob.pair().principal, bob.pair().identity.String()
	return v
}
