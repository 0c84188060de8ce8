package e2e

import (
	"crypto/ed25519"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

func (d *testDevice) state() State { return must(d.Status(d.w.t.Context())).State }

func TestApprovedAndRecoveredDevicesReadTheWholeHistory(t *testing.T) {
	ctx, w := t.Context(), newWorld(t)
	phone := w.device("alice")
	require.Equal(t, NotSetUp, phone.state())
	require.Equal(t, CodeNotSetUp, codeOf(phone.Recover(ctx, "code")))
	laptop := w.user("alice")
	conv := laptop.direct("alice")
	first := laptop.say(conv, "first")

	require.Equal(t, Unapproved, phone.state())
	_, err := phone.SetUp(ctx)
	require.Equal(t, CodeAlreadySetUp, codeOf(err))
	code := must(phone.RequestApproval(ctx))
	require.Equal(t, code, must(phone.restart().RequestApproval(ctx)))
	require.Equal(t, must(phone.Status(ctx)), must(laptop.Devices(ctx))[1])
	phone.refuses(first, CodeNoDevice)
	require.NoError(t, laptop.Approve(ctx, strings.ReplaceAll(code, " ", "")))
	require.Equal(t, "first", phone.read(first).Event.Text)

	require.Equal(t, CodeNoSuchDevice, codeOf(phone.Revoke(ctx, phone.pair().id())))
	phone.revoke(laptop)
	second := phone.say(conv, "second")
	require.Equal(t, Revoked, laptop.state())
	laptop.refuses(second, CodeNotRecipient)
	_, _, err = laptop.Send(ctx, Draft{Conv: conv, Text: "no"})
	require.Equal(t, CodeNotReady, codeOf(err))

	require.Equal(t, CodeWrongRecoveryCode, codeOf(laptop.Recover(ctx, "")))
	require.NoError(t, laptop.Recover(ctx, laptop.code))
	require.Equal(t, "first", laptop.read(first).Event.Text)
	require.Equal(t, "second", laptop.read(second).Event.Text)
}

func TestDevicesFromBothSidesOfAPartitionReadEverything(t *testing.T) {
	w := newWorld(t)
	west := w.user("alice")
	conv, east := west.direct("alice"), west.sibling()
	east.region = newRegion().learn(w.home)
	devices := []*testDevice{west.sibling(), east.sibling()}
	events := []*event.Event{west.say(conv, "west"), east.say(conv, "east")}
	w.home.learn(east.region)
	for _, d := range devices {
		d.region = w.home
		must(d.sync(t.Context()))
	}
	for _, d := range devices {
		require.Equal(t, "west", d.read(events[0]).Event.Text)
		require.Equal(t, "east", d.read(events[1]).Event.Text)
	}
}

func TestResetKeyNeedsAcceptanceAndAdmission(t *testing.T) {
	w, alice, bob, mallory, conv := threeUsers(t)
	ctx, before, via := t.Context(), bob.say(conv, "before"), bob.membership(conv)
	alice.read(before)
	fresh := w.device("bob")
	must(fresh.Reset(ctx))
	require.Equal(t, Revoked, bob.state())
	require.Equal(t, MemberKeyChanged, alice.states(conv)["bob"])
	require.NoError(t, alice.AcceptKey(must(alice.Person(ctx, "bob"))))
	require.Equal(t, MemberPending, alice.states(conv)["bob"])
	require.NoError(t, alice.Admit(ctx, conv, "bob"))
	require.True(t, alice.read(before).FormerKey)

	// Whoever has the old key can't add readers anymore.
	w.list(conv, "mallory")
	w.home.inject(bob.addition(conv, via, mallory.pair().principal))
	after := alice.say(conv, "after")
	require.Equal(t, "after", fresh.read(after).Event.Text)
	require.False(t, bob.canDecrypt(after, w.home) || mallory.canDecrypt(after, w.home))
}

func TestMemberWhomTheServerRemovedMustBeAdmittedAgain(t *testing.T) {
	w, alice, bob, _, conv := threeUsers(t)
	require.NoError(t, bob.server.RemoveWith(t.Context(), wire.Remove{Conv: conv, Users: []string{"bob"}}))
	require.False(t, bob.canDecrypt(alice.say(conv, "perhaps the region is behind"), w.home))
	w.list(conv, "bob")
	require.Equal(t, MemberAdmitted, alice.states(conv)["bob"])

	w.wait(2 * replicationGrace)
	require.NoError(t, bob.server.RemoveWith(t.Context(), wire.Remove{Conv: conv, Users: []string{"bob"}}))
	alice.say(conv, "he has left")
	w.list(conv, "bob")
	bob.refuses(alice.say(conv, "he is back"), CodeNotRecipient)
	require.NoError(t, alice.Admit(t.Context(), conv, "bob"))
	bob.read(alice.say(conv, "welcome"))

	bob.refusal = &wire.Error{Code: wire.CodeForbidden}
	require.Error(t, bob.Remove(t.Context(), conv, "alice"))
	bob.refusal = nil
	require.Equal(t, MemberAdmitted, bob.states(conv)["alice"], "a refused removal signs nothing")
}

func TestUsersWithoutUsableKeysAreSkipped(t *testing.T) {
	w, alice, bob, _, conv := threeUsers(t)
	require.NoError(t, alice.Add(t.Context(), conv, "carol"))
	require.Equal(t, CodeNoKeys, codeOf(alice.Admit(t.Context(), conv, "carol")))
	_, _, err := alice.Send(t.Context(), Draft{Conv: alice.direct("carol"), Text: "hi"})
	require.ErrorContains(t, err, "carol can't receive encrypted messages yet.")

	const lowOrder = "age1qqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqq5cu47z"
	revoke := bob.sign(typeRevoke, record{Device: encode(make([]byte, ed25519.PublicKeySize))})
	w.home.inject(revoke, bob.sign(typeGeneration, record{N: 9, Recipient: lowOrder, After: []string{revoke.id}}))
	alice.say(conv, "hi")
	want := map[string]MemberState{"alice": MemberAdmitted, "bob": MemberNoGeneration, "carol": MemberNoKeys}
	require.Equal(t, want, alice.states(conv))
}

func TestFullSetDoesNotPreventARevoke(t *testing.T) {
	w, alice, bob, _, conv := threeUsers(t)
	stolen := bob.sibling()
	w.home.quota = 3 * wire.MaxRecords / 2
	for len(w.home.sets[setID{user: "bob"}]) < w.home.quota {
		w.home.inject(stolen.sign(typeReceipt, record{}))
	}
	bob.revoke(stolen)
	e := alice.sibling().say(conv, "secret")
	bob.read(e)
	require.False(t, stolen.canDecrypt(e, w.home))
}

func TestFailedSetUpLeavesNoKeyWhoseCodeNobodySaw(t *testing.T) {
	d := newWorld(t).device("alice")
	d.refusal = &wire.Error{Code: wire.CodeUnavailable}
	_, err := d.SetUp(t.Context())
	require.Error(t, err)
	d.refusal = nil
	require.Equal(t, NotSetUp, d.state())
}

func TestRetryHasTheSameCiphertext(t *testing.T) {
	_, alice, _, _, conv := threeUsers(t)
	draft := Draft{Conv: conv, Key: "k1", Text: "hi @bob"}
	first, _, err := alice.Seal(t.Context(), draft)
	require.NoError(t, err)
	want := wire.Send{Conv: conv, Key: "k1", Kind: "message", Data: first.Data, Mentions: []string{"bob"}}
	require.Equal(t, want, first)
	again, _, err := alice.restart().Seal(t.Context(), draft)
	require.NoError(t, err)
	require.Equal(t, first, again)
	draft.Text = "other"
	_, _, err = alice.Seal(t.Context(), draft)
	require.Equal(t, CodeConflict, codeOf(err))

	// Of two processes that seal at once, the first to finish wins.
	sealed := must(alice.store.sealOnce("race", func() (*sealedDraft, error) {
		must(alice.restart().store.sealOnce("race", func() (*sealedDraft, error) {
			return &sealedDraft{Draft: "first"}, nil
		}))
		return &sealedDraft{Draft: "second"}, nil
	}))
	require.Equal(t, "first", sealed.Draft)
	require.NoError(t, alice.store.open(time.Now().Add(2*outboxLife)))
	require.Empty(t, must(os.ReadDir(filepath.Join(alice.store.dir, outboxDir))))
}

func TestLongestTextFitsInAFullRoom(t *testing.T) {
	keys := newKeyPair(principal{"alice", encode(make([]byte, ed25519.PublicKeySize))})
	var recipients []string
	for range event.MaxEncryptedMembers {
		recipients = append(recipients, keys.recipient())
	}
	for _, char := range []string{"<", "\""} {
		c := &content{Text: strings.Repeat(char, event.MaxText)}
		require.LessOrEqual(t, len(c.seal(keys.signer, 1, recipients)), event.MaxData)
	}
	alice := newWorld(t).user("alice")
	_, _, err := alice.Seal(t.Context(), Draft{Conv: alice.direct("alice"), Data: make([]byte, event.MaxData)})
	require.Equal(t, CodeTooLarge, codeOf(err))
}

func TestPinnedEditKeepsFilesAndIsReportedAsShown(t *testing.T) {
	w, alice, bob, _, conv := threeUsers(t)
	file := must(alice.Upload(t.Context(), conv, File{Name: "plan.txt"}, strings.NewReader("plan")))
	e := alice.post(Draft{Conv: conv, Text: "draft", Files: []File{file}})
	edit := alice.post(alice.read(e).Edit("final"))
	m := must(bob.OpenSummary(t.Context(), altered(e, func(e *event.Event) { e.Data = edit.Data })))
	require.True(t, m.IsEdited)
	require.Equal(t, []File{file}, m.Files)
	require.NoError(t, bob.Report(t.Context(), m, event.ReasonSpam))
	require.Equal(t, []string{"final"}, w.reports)
	require.False(t, bob.read(e.Emptied()).IsEncrypted)
}

func TestDirectoryIsPrivateAndBelongsToOneUser(t *testing.T) {
	_, alice, _, _, conv := threeUsers(t)
	alice.store.isVolatile = false
	alice.read(alice.post(Draft{Conv: conv, Key: "k", Text: "secret words"}))
	require.NoError(t, filepath.WalkDir(alice.store.dir, func(path string, e fs.DirEntry, err error) error {
		if runtime.GOOS != "windows" {
			assert.Zero(t, must(e.Info()).Mode().Perm()&0o077, path)
		}
		if !e.IsDir() {
			assert.NotContains(t, string(must(os.ReadFile(path))), "secret words")
		}
		return err
	}))
	_, err := newDevice("bob", nil, Config{Dir: alice.store.dir})
	require.ErrorContains(t, err, "has the keys of alice")

	require.NoError(t, os.WriteFile(filepath.Join(alice.store.dir, keysFile), []byte("{"), 0o600))
	_, err = alice.Reset(t.Context())
	require.ErrorContains(t, err, "device.json is damaged")
	require.NoError(t, alice.Forget())
	require.Empty(t, must(os.ReadDir(alice.store.dir)))
}

func TestInboxReportsDroppedEvents(t *testing.T) {
	in, e := &Inbox{events: make(chan *event.Event, 1)}, &event.Event{Text: "plain"}
	in.Put(e)
	in.Put(e)
	d := newWorld(t).device("alice")
	_, err := d.Receive(t.Context(), in)
	require.ErrorIs(t, err, ErrOverflow)
	require.Equal(t, &Message{Event: e}, must(d.Receive(t.Context(), in)))
}

// BenchmarkMessage includes the checks of the records, against a server in memory.
func BenchmarkMessage(b *testing.B) {
	for _, members := range []int{2, event.MaxEncryptedMembers} {
		w := newWorld(b)
		var names []string
		var reader *testDevice // the last recipient is the slowest
		for i := range members - 1 {
			reader = w.user(fmt.Sprintf("user%02d", i))
			names = append(names, reader.user)
		}
		alice := w.user("alice")
		reader.isWatched = true
		draft := Draft{Conv: alice.room(names...), Text: strings.Repeat("x", 100)}
		e := alice.post(draft)
		reader.read(e)
		b.Run(fmt.Sprint("seal/", members), func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if _, _, err := alice.Seal(b.Context(), draft); err != nil {
					b.Fatal(err)
				}
			}
			b.ReportMetric(float64(len(e.Data)), "data-bytes")
		})
		b.Run(fmt.Sprint("open/", members), func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				reader.read(e)
			}
		})
	}
}

func TestUploadReportsProgressUpToTheSizeOfItsContent(t *testing.T) {
	_, alice, _, _, conv := threeUsers(t)
	var sent int64
	progress := func(n int64) { sent = n }
	must(alice.UploadWithProgress(t.Context(), conv, File{Name: "plan.txt"}, strings.NewReader("plan"), progress))
	require.EqualValues(t, len("plan"), sent)
}
