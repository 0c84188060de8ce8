package e2e

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// The file has the directory of alice's device as a release wrote it, after both she and bob had reset their keys.
func TestReleasedDirectoryStillOpensAndReads(t *testing.T) {
	var released struct {
		Files  map[string]string
		Events []json.RawMessage
	}
	require.NoError(t, json.Unmarshal(must(os.ReadFile("testdata/released_device.json")), &released))
	ctx, dir, w := t.Context(), t.TempDir(), newWorld(t)
	for name, text := range released.Files {
		require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700))
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	w.wait(outboxLife)
	alice := w.deviceIn("alice", dir)
	require.Equal(t, Ready, alice.state())
	bob := must(alice.Person(ctx, "bob"))
	require.False(t, bob.KeyChanged)
	for i, want := range []struct{ text, warning string }{
		{"before the resets", WarningFormerKey},
		{"after the resets", ""},
	} {
		e := must(wire.DecodeServer(released.Events[i])).(*wire.Event).Event
		alice.refuses(altered(e, func(e *event.Event) { e.Seq, e.Stamp.TS = 99, w.clock }), CodeReplay)
		m := alice.read(e)
		require.Equal(t, want.text, m.Event.Text)
		require.Equal(t, want.warning, m.Warning)
	}
	e := alice.say(alice.direct("bob"), "today")
	require.Equal(t, "today", alice.sibling().read(e).Event.Text)

	w.home.inject(must(alice.local(setID{user: "bob"})).records...)
	_, records := w.impostor("bob", 3)
	w.home.inject(records...)
	require.True(t, must(alice.Person(ctx, "bob")).KeyChanged)
}

func TestResetElsewhereNeedsAnAnswerAndLosesNoHistory(t *testing.T) {
	ctx, w := t.Context(), newWorld(t)
	laptop := w.user("alice")
	e := laptop.say(laptop.direct("alice"), "history")
	phone := w.device("alice")
	must(phone.Reset(ctx))
	require.Equal(t, DeviceInfo{State: Revoked, KeyChanged: true}, must(laptop.Status(ctx)))
	_, err := laptop.RequestApproval(ctx)
	require.Equal(t, CodeKeyChanged, codeOf(err))

	me := must(laptop.Person(ctx, "alice"))
	require.Equal(t, must(phone.Person(ctx, "alice")).Fingerprint, me.Fingerprint)
	require.NoError(t, laptop.AcceptKey(me))
	require.NoError(t, phone.Approve(ctx, must(laptop.RequestApproval(ctx))))
	require.Equal(t, phone.pair().id(), must(laptop.Status(ctx)).ApprovedBy)
	must(laptop.restart().sync(ctx))
	require.Equal(t, "history", phone.read(e).Event.Text)

	tablet := w.device("alice")
	require.Equal(t, CodeFormerRecoveryCode, codeOf(tablet.Recover(ctx, laptop.code)))
	require.Equal(t, "history", tablet.read(e).Event.Text)
}

func TestLongHistoryIsSpreadOverGenerations(t *testing.T) {
	w := newWorld(t)
	laptop := w.user("alice")
	conv := laptop.direct("alice")
	var secrets []string
	for range 2*maxWrapped + 1 {
		id := newIdentity()
		secrets = append(secrets, id.String())
		w.home.inject(laptop.sign(typeGeneration, record{Recipient: recipientOf(id)}))
	}
	secrets = append(secrets, newIdentity().String()) // of no generation
	for part := range slices.Chunk(secrets, maxWrapped) {
		wrapped := encrypt(marshal(wrapping{Identities: part}), laptop.pair().recipient())
		w.home.inject(laptop.sign(typeGeneration, record{Recipient: recipientOf(newIdentity()), Wrapped: wrapped}))
	}
	must(laptop.Reset(t.Context()))
	phone := laptop.sibling()
	phone.read(laptop.say(conv, "hi"))
	generations := phone.own().generations
	require.Len(t, generations, 4, "one for the reset, two for the rest of the history, and one for the phone")
	const first, shared = 1, 1
	reached := keyring(nil).unwrap(generations, phone.pair().identity)
	require.Len(t, reached, first+2*maxWrapped+1+len(generations)-shared)
}

func TestHighestGenerationNumberStopsNobody(t *testing.T) {
	for _, n := range []int64{event.MaxSeq - 2, event.MaxSeq} {
		w := newWorld(t)
		laptop := w.user("alice")
		conv, stolen := laptop.direct("alice"), laptop.sibling()
		w.home.inject(stolen.sign(typeGeneration, record{N: n, Recipient: stolen.pair().recipient()}))
		phone := laptop.sibling()
		count := len(laptop.own().generations)
		must(laptop.restart().sync(t.Context()))
		require.Len(t, laptop.own().generations, count, "healing comes to an end")
		phone.revoke(stolen)
		require.Less(t, laptop.own().best.N, int64(maxOrdinary))
		laptop.sibling().read(phone.say(conv, "hi"))
	}
}

func TestRevokeThatFoundNoRoomArrivesAfterSigningOutEverywhere(t *testing.T) {
	w, alice, bob, _, conv := threeUsers(t)
	stolen := bob.sibling()
	w.home.quota, w.home.spent["bob"] = 1, fakeReserve
	require.Equal(t, CodeSetFull, codeOf(bob.Revoke(t.Context(), stolen.pair().id())))
	w.home.signOutEverywhere("bob")
	require.Equal(t, Ready, bob.restart().state())
	require.False(t, stolen.canDecrypt(alice.say(conv, "secret"), w.home))
}

func TestLeavingKeepsWhomTheUserHasAddedSinceTheListWasShown(t *testing.T) {
	_, alice, bob, _, conv := threeUsers(t)
	bob.states(conv)
	require.NoError(t, bob.Add(t.Context(), conv, "mallory"))
	require.NoError(t, bob.Leave(t.Context(), conv))
	want := []Member{{"alice", MemberAdmitted, "alice"}, {"mallory", MemberAdmitted, "bob"}}
	require.Equal(t, want, must(alice.Members(t.Context(), conv)))
}

func TestEditOfARevokedDeviceOutdatesNoOther(t *testing.T) {
	w, alice, bob, _, conv := threeUsers(t)
	stolen := alice.sibling()
	m := alice.read(alice.say(conv, "draft"))
	w.wait(outboxLife)
	forged := stolen.post(m.Edit("forged"))
	w.wait(-outboxLife)
	bob.read(forged)
	alice.revoke(stolen)
	require.Equal(t, "final", bob.read(alice.post(m.Edit("final"))).Event.Text)
}
