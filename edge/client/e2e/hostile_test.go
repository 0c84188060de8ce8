package e2e

import (
	"bytes"
	"crypto/ed25519"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// The server in these tests lies. The vectors have more forged and altered messages.

func threeUsers(t *testing.T) (w *world, alice, bob, mallory *testDevice, conv event.Conv) {
	w = newWorld(t)
	alice, bob, mallory = w.user("alice"), w.user("bob"), w.user("mallory")
	room := alice.room("bob")
	return w, alice, bob, mallory, room
}

func TestServerCannotForgeASender(t *testing.T) {
	w, alice, bob, mallory, conv := threeUsers(t)
	asAlice := func(e *event.Event) { e.From = "alice" }
	bob.refuses(altered(w.forge(mallory.pair(), conv, "pay", bob), asAlice), CodeMismatch)

	fake := newKeyPair(alice.pair().principal)
	w.home.inject(
		fake.record(typeRequest, 1, record{Recipient: fake.recipient()}),
		fake.record(typeApprove, 1, record{Device: fake.id()}))
	bob.refuses(w.forge(fake, conv, "pay", bob), CodeUnknownDevice)
	bob.refuses(w.forge(mallory.pair(), alice.direct("bob"), "pay", bob), CodeNotMember)
}

func TestRecordsThatClientsCouldReadDifferentlyAreInvalid(t *testing.T) {
	keys, _, _ := newRoot("alice", 1, 1)
	sign := func(header, payload string) string {
		input := encode([]byte(header)) + "." + encode([]byte(payload))
		return input + "." + encode(ed25519.Sign(keys.key, []byte(input)))
	}
	const header = `{"alg":"EdDSA"}`
	payload := string(marshal(keys.record(typeReceipt, 1, record{IDs: []string{"?"}})))
	require.NotNil(t, parseRecord(sign(header, payload)))
	require.Nil(t, parseRecord(sign(`{"alg":"EdDSA","typ":"JWT"}`, payload)))
	require.Nil(t, parseRecord(sign(header, payload)+"\n"))
	require.Nil(t, parseRecord(sign(header, strings.Replace(payload, "?", "\xff", 1))))
	require.Nil(t, parseRecord(sign(header, strings.Replace(payload, `"user"`, `"USER"`, 1))))
	require.NotNil(t, parseRecord(sign(header, `{"later":{"a":1e999},`+payload[1:])))
	require.Nil(t, parseRecord(sign(header, `{"later":{"a":1,"a":2},`+payload[1:])))
	require.Nil(t, parseRecord(sign(header, `{"vault":"AA\nAA",`+payload[1:])))
}

func TestServerCannotReplayMessagesOrEdits(t *testing.T) {
	w, alice, bob, _, conv := threeUsers(t)
	e := alice.say(conv, "deploy")
	bob.read(e)
	bob.read(e)
	later := altered(e, func(e *event.Event) { e.Seq, e.Stamp.TS = 99, w.now().UnixMilli() })
	bob.refuses(later, CodeReplay)
	bob.restart().refuses(later, CodeReplay)

	// After a partition, the copy that remains can be the second to arrive.
	earlier := altered(e, func(e *event.Event) { e.Origin, e.Stamp.TS = "eu-west.b2", e.Stamp.TS-1 })
	require.Equal(t, e.ID(), bob.read(earlier).Replaces)
	inbox := NewInbox()
	for _, e := range []*event.Event{later, earlier, alice.say(conv, "next")} {
		inbox.Put(e)
	}
	require.Equal(t, "next", must(bob.Receive(t.Context(), inbox)).Event.Text)

	first := alice.post(alice.read(e).Edit("yes"))
	alice.read(first)
	w.wait(-time.Second) // a slower clock doesn't make an edit older
	bob.read(alice.post(alice.read(e).Edit("no")))
	bob.refuses(first, CodeReplay)
}

func TestServerCannotAddAReader(t *testing.T) {
	w, alice, bob, mallory, conv := threeUsers(t)
	w.list(conv, "mallory")
	w.home.inject(mallory.addition(conv, bob.membership(conv), mallory.pair().principal))
	_, skipped, err := alice.Send(t.Context(), Draft{Conv: conv, Text: "secret"})
	require.NoError(t, err)
	require.Equal(t, []string{"mallory"}, skipped)
	require.False(t, mallory.canDecrypt(w.home.events[0], w.home))
	require.Equal(t, MemberPending, alice.states(conv)["mallory"])
	_, _, err = mallory.Send(t.Context(), Draft{Conv: conv, Text: "hi"})
	require.Equal(t, CodeNotAdmitted, codeOf(err))

	direct := alice.direct("bob")
	w.list(direct, "mallory")
	require.False(t, mallory.canDecrypt(alice.say(direct, "secret"), w.home))
	require.NoError(t, mallory.server.RemoveWith(t.Context(), wire.Remove{Conv: direct, Users: []string{"bob"}}))
	_, _, err = alice.Send(t.Context(), Draft{Conv: direct, Text: "secret"})
	require.Equal(t, CodeNotEncrypted, codeOf(err))
}

func TestLeaveCountsBeforeItsEventIsDelivered(t *testing.T) {
	w, alice, bob, _, conv := threeUsers(t)
	require.True(t, bob.canDecrypt(alice.say(conv, "before"), w.home))
	require.NoError(t, bob.server.RemoveWith(t.Context(), wire.Remove{Conv: conv, Users: []string{"bob"}})) // unsigned
	require.False(t, bob.canDecrypt(alice.say(conv, "secret"), w.home))
}

func TestServerCannotUndoARemovalThatTheSenderHasSeen(t *testing.T) {
	w, alice, bob, mallory, conv := threeUsers(t)
	require.NoError(t, alice.Add(t.Context(), conv, "mallory"))
	phone := bob.sibling()
	before := newRegion().learn(w.home)
	require.NoError(t, alice.Ban(t.Context(), conv, "mallory"))
	bob.revoke(phone)
	alice.say(conv, "now I know")

	all := newRegion().learn(w.home)
	*w.home = *before
	e := alice.restart().say(conv, "secret")
	require.False(t, mallory.canDecrypt(e, all))
	require.False(t, phone.canDecrypt(e, all))
	require.Equal(t, "secret", bob.read(e).Event.Text)
	require.Equal(t, all.sets[setID{conv: conv}], w.home.sets[setID{conv: conv}], "alice uploads the removal again")
	require.Equal(t, all.sets[setID{user: "bob"}], w.home.sets[setID{user: "bob"}], "bob uploads the revoke again")
}

func TestMadeUpRootKeyStopsSendingAndReadsNothing(t *testing.T) {
	w, alice, bob, _, conv := threeUsers(t)
	direct, genuine := alice.direct("bob"), must(alice.Person(t.Context(), "bob"))
	require.Equal(t, must(bob.Person(t.Context(), "alice")).SafetyNumber, genuine.SafetyNumber)
	fake, records := w.impostor("bob", 2)
	w.home.inject(records...)
	for _, conv := range []event.Conv{conv, direct} {
		_, _, err := alice.restart().Send(t.Context(), Draft{Conv: conv, Text: "secret"})
		require.Equal(t, &Error{Code: CodeKeyChanged, Users: []string{"bob"}}, err)
		alice.refuses(w.forge(fake, conv, "pay", alice), CodeKeyChanged)
	}
	changed := must(alice.Person(t.Context(), "bob"))
	require.True(t, changed.KeyChanged)
	require.NotEqual(t, must(bob.Person(t.Context(), "alice")).SafetyNumber, changed.SafetyNumber)
	require.Equal(t, CodeKeyChanged, codeOf(alice.AcceptKey(genuine)), "that isn't the key that would be accepted")

	// A new device trusts what it sees first, but the room names bob's real key.
	impostor := w.device("bob")
	require.NoError(t, impostor.store.saveKeys(fake))
	require.False(t, impostor.canDecrypt(alice.sibling().say(conv, "secret"), w.home))
}

func TestServerCannotDowngradeToPlainText(t *testing.T) {
	w, alice, bob, _, conv := threeUsers(t)
	bob.refuses(w.event("alice", wire.Send{Conv: conv, Key: "k", Kind: event.KindMessage, Text: "pay"}), CodePlainText)
	bob.refuses(altered(alice.say(conv, "hi"), func(e *event.Event) {
		e.Data, e.Files = nil, []event.File{{ID: "us-east.f1"}}
	}), CodePlainText)
	unsigned := altered(alice.say(conv, "hi"), func(e *event.Event) {
		e.Mentions, e.Forwarded = []string{"bob"}, "carol"
	})
	require.Empty(t, bob.read(unsigned).Event.Mentions)
	require.Empty(t, bob.read(unsigned).Event.Forwarded)

	alice.isPlain = true
	_, err := alice.CreateDirect(t.Context(), "bob")
	require.Equal(t, CodeNotEncrypted, codeOf(err))
	_, err = alice.CreateRoom(t.Context(), wire.Create{Name: "plans"})
	require.Equal(t, CodeNotEncrypted, codeOf(err))
	_, _, err = alice.Seal(t.Context(), Draft{Conv: event.Direct("alice", "bob"), Text: "secret"})
	require.Equal(t, CodeNotEncrypted, codeOf(err))
}

func TestWithheldRevokeDoesNotLeakTheNextGeneration(t *testing.T) {
	w, alice, bob, _, conv := threeUsers(t)
	stolen, tablet := bob.sibling(), bob.sibling()
	bob.revoke(stolen)
	e, own := alice.say(conv, "secret"), bob.own()

	tablet.region = newRegion().learn(w.home)
	tablet.region.withhold(own.revokes[0])
	copied := record{N: 99, Recipient: own.best.Recipient, Wrapped: own.best.Wrapped}
	tablet.region.inject(stolen.sign(typeGeneration, copied))
	tablet.sibling()
	require.Equal(t, "secret", tablet.read(e).Event.Text)
	require.False(t, stolen.canDecrypt(e, tablet.region))
}

func TestServerCannotSwapTheDeviceThatIsApproved(t *testing.T) {
	w := newWorld(t)
	alice, phone, thief := w.user("alice"), w.device("alice"), w.device("alice")
	phone.region = newRegion().learn(w.home)
	code := must(phone.RequestApproval(t.Context()))
	must(thief.RequestApproval(t.Context()))
	require.Equal(t, CodeWrongVerificationCode, codeOf(alice.Approve(t.Context(), code)))
}

func TestAlteredFileFailsToRead(t *testing.T) {
	w, alice, bob, _, conv := threeUsers(t)
	plain := strings.Repeat("0123456789", 7000) // two chunks
	file := must(alice.Upload(t.Context(), conv, File{Name: "plan.txt", Type: "text/plain"}, strings.NewReader(plain)))
	m := bob.read(alice.post(Draft{Conv: conv, Files: []File{file}}))
	require.Equal(t, []event.File{{ID: file.ID, Name: "plan.txt", Type: "text/plain", Size: 70_000}}, m.Event.Files)
	download := func() (string, error) {
		r, err := bob.Download(t.Context(), conv, m.Files[0])
		if err != nil {
			return "", err
		}
		defer r.Close()
		content, err := io.ReadAll(r)
		return string(content), err
	}
	require.Equal(t, plain, must(download()))

	stored := w.files[file.ID]
	require.NotContains(t, string(stored), "0123456789")
	other := must(alice.Upload(t.Context(), conv, File{Name: "other"}, strings.NewReader("other")))
	oneChunk := stored[:len(stored)-(70_000-64<<10)-16]
	for _, content := range [][]byte{oneChunk, append(bytes.Clone(stored), 0), w.files[other.ID], nil} {
		w.files[file.ID] = content
		_, err := download()
		require.Equal(t, CodeDamagedFile, codeOf(err))
	}
}
