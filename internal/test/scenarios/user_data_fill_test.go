package scenarios

import (
	"crypto/sha256"
	"encoding/base64"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/homes"
)

// This file has azalea use every feature that stores something about a user. If you add such a feature, add a step.

// The texts that the tests look for. Each occurs nowhere else.
const (
	azalea = "azalea" // signs in through a provider
	// azaleaBuiltIn is her second account, because a built-in account can't be bound to a provider.
	azaleaBuiltIn = azalea + ".built-in"

	herWords      = "quillwort"              // in all that she writes or sets, unless it may be kept
	herSecret     = herWords + "-nightshade" // in all that no export may have either
	herRoomName   = "greenhouse"
	herImportedID = "U0FERN"
	othersWords   = "bystander"
)

// withEarlyVersion returns a world for fillTables. In its recording, azalea has left a room at entry version 4, which
// alone writes some tables.
func withEarlyVersion(cfg worldtest.Config) worldtest.Config {
	cfg.Standbys = withStandby.Standbys
	return withRecording("v4-leave", cfg)
}

// fillTables has azalea use all features. She lives in aa, whose standby is bb.
func (w *world) fillTables() *traces {
	w.t.Helper()
	tr := newTraces(w)
	w.finalize()
	w.waitForStandbyOf(azalea)
	tr.setUpAccount()
	tr.setUpBuiltInAccount()

	r := tr.runRoom()
	tr.writeMessages(r)
	tr.getNotified(r)
	tr.moderate(r)
	tr.leaveOtherRooms()
	tr.useEncryption()

	w.waitUntilReplicated()
	tr.noteFilled()
	return tr
}

// inHerShard writes a command that no client sends directly.
func (tr *traces) inHerShard(command *logpb.Command) {
	tr.t.Helper()
	_, err := tr.aa.UserShard(azalea).Execute(tr.ctx, command)
	require.NoError(tr.t, err)
}

func (tr *traces) setUpAccount() {
	t, ctx, aa := tr.t, tr.ctx, tr.aa
	require.NoError(t, aa.Bindings.Bind(ctx, azalea, issuer, herWords))
	require.NoError(t, aa.Logins.MarkImported(ctx, azalea, herImportedID))
	require.NoError(t, aa.nodes.Admin().Exempt(ctx, azalea, true))
	aa.addAdministrator(azalea)

	profile := &logpb.Profile{
		User: azalea, Name: herWords, Words: []string{azalea, herWords},
		Picture: []byte(herWords), PictureType: "image/png",
	}
	status := &logpb.UserStatus{Text: herWords}
	change := &logpb.ProfileChange{Profile: profile, Status: status, TimeZone: new("Pacific/Chatham")}
	require.NoError(t, aa.Directory.ChangeProfile(ctx, change))
	tr.lookFor(words, change.GetTimeZone())

	require.NoError(t, aa.Accounts.RecordSeen(ctx, []accounts.Sighting{{User: azalea, Via: "cc"}}, 24*time.Hour))
	expires := time.Now().Add(time.Hour).UnixMilli()
	require.NoError(t, aa.Accounts.Revoke(ctx, &logpb.Revocation{User: azalea, Upto: 1, Expires: expires}))

	failed := &logpb.Newcomers{Users: []*logpb.Newcomer{{User: azalea, Home: "aa"}}, Failed: true}
	tr.inHerShard(&logpb.Command{Welcomed: failed})
	erasure := &logpb.Erasure{User: azalea, Ts: 1, Regions: []string{"dd"}} // of a region that is unknown
	tr.inHerShard(&logpb.Command{PutErasure: erasure})
	tr.inHerShard(&logpb.Command{PutErrand: &logpb.Errand{Command: &logpb.Command{PutErasure: erasure}}})
	taken := &logpb.Reservation{User: azalea, Claim: []byte{1}, Region: "aa"}
	_, err := aa.UserShard(azalea).Execute(ctx, &logpb.Command{ReserveName: taken, RequestId: []byte("retried")})
	requireRefused(t, coded.Conflict, err)
	tr.noteFilled()
}

func (tr *traces) setUpBuiltInAccount() {
	t, ctx, aa := tr.t, tr.ctx, tr.aa
	l := aa.signUp(azaleaBuiltIn, func() error {
		tr.noteFilled() // while the name is reserved
		return nil
	})
	require.NoError(t, aa.Logins.SetPassword(ctx, l, herSecret))
	passkey := accounts.Passkey{ID: []byte(herSecret), Name: herWords, Data: []byte(herSecret)}
	require.NoError(t, aa.Logins.AddPasskey(ctx, aa.login(azaleaBuiltIn), passkey))

	const address = herWords + "@example.net"
	link, err := aa.Logins.CreateLink(ctx, azaleaBuiltIn, accounts.ConfirmEmail, address)
	require.NoError(t, err)
	l, err = aa.Logins.ConfirmEmail(ctx, link.Secret)
	require.NoError(t, err)
	indexed := sha256.Sum256([]byte(state.EmailTerm(address)))
	tr.lookFor(words, string(indexed[:]))

	signIn := accounts.SignIn{Name: herWords, Address: "203.0.113.77", Expires: time.Now().Add(time.Hour)}
	_, err = aa.Logins.AddDevice(ctx, l, signIn)
	require.NoError(t, err)
	tr.lookFor(words, signIn.Address)

	require.NoError(t, aa.Moves.MoveUser(ctx, azaleaBuiltIn, "cc", func(homes.Stage) { tr.noteFilled() }))
}

// runRoom returns her public room, with ben and her bot.
func (tr *traces) runRoom() *room {
	t, ctx, aa := tr.t, tr.ctx, tr.aa
	her := aa.user(azalea)
	r := tr.publicRoom(azalea, herRoomName, "")
	tr.add(r, azalea, "ben")
	require.NoError(t, her.Add(ctx, r.id, "ben")) // a confirmation
	require.NoError(t, her.Rename(ctx, r.id, "the "+herRoomName))
	require.NoError(t, her.SetTopic(ctx, r.id, "first "+herWords))
	require.NoError(t, her.SetTopic(ctx, r.id, herWords))

	const bot = azalea + ":ci"
	aa.postJSON(tr.Token(azalea, "aa"), "/v1/bots", map[string]any{"name": "ci"})
	require.NoError(t, her.Add(ctx, r.id, bot))
	posted := &event.Event{Conv: r.id, From: bot, Key: "k", Kind: event.KindMessage, Text: herWords}
	aa.execute(r, &logpb.Command{PostEvent: logpb.FromEvent(posted)})

	aa.execute(r, &logpb.Command{Invitation: &logpb.InvitationChange{Invitation: &logpb.Invitation{
		Conv: r.id[:], Secret: herSecret, By: azalea, Uses: 1, Expires: time.Now().Add(time.Hour).UnixMilli(),
		Warrant: &logpb.Warrant{TokenId: "laptop", Issued: time.Now().Unix()},
	}}})
	asAdministrator := &logpb.Warrant{Basis: &logpb.Basis{User: azalea}}
	aa.execute(r, &logpb.Command{SetRetention: &logpb.Retention{Conv: r.id[:], Days: 30, Warrant: asAdministrator}})
	return r
}

func (tr *traces) writeMessages(r *room) {
	t, ctx, aa, bb := tr.t, tr.ctx, tr.aa, tr.bb
	her := aa.user(azalea)
	file, err := her.Upload(ctx, event.File{Name: herWords + ".txt", Size: 3}, strings.NewReader("abc"))
	require.NoError(t, err)
	first := wire.Send{Text: herWords, Data: []byte(herWords), Files: []string{file}}
	root := aa.send(r, azalea, first).ID
	key := event.HashKey(r.id, azalea, base64.RawURLEncoding.EncodeToString([]byte(event.KindMessage+first.Text)))
	tr.lookFor(state.Hashes, string(key[:]))

	aa.send(r, azalea, wire.Send{Kind: event.KindEdit, Text: "more " + herWords, Ref: root})
	plain := aa.say(r, azalea, "plain "+herWords)
	require.NoError(t, her.Pin(ctx, r.id, root))
	_, err = her.Notify(ctx, wire.Notify{Conv: r.id, Ref: root, Saved: new(true)})
	require.NoError(t, err)

	bb.waitFor(r)
	bb.send(r, "ben", wire.Send{Text: "plain " + herWords, Forward: wire.Original{Conv: r.id, Ref: plain}})
	theirs := bb.send(r, "ben", wire.Send{Text: othersWords, Mentions: []string{azalea}}).ID
	aa.waitFor(r)
	aa.send(r, azalea, wire.Send{Kind: event.KindReaction, Text: herWords, Ref: theirs})
	aa.send(r, azalea, wire.Send{Text: "a reply of " + herWords, Ref: theirs, InThread: true})
	aa.markRead(r, azalea, bb)
	bb.send(r, "ben", wire.Send{Text: "an unread reply of a " + othersWords, Ref: theirs, InThread: true})
	aa.waitFor(r)
}

func (tr *traces) getNotified(r *room) {
	subscription := &logpb.PushSubscription{
		Endpoint: "https://push.example.net/" + herSecret, Auth: herSecret, TokenId: "phone", Issued: time.Now().Unix(),
	}
	for _, x := range []*logpb.NotificationChange{
		{Subscribe: subscription},
		{Email: new(herWords + "@example.org"), NewCode: &logpb.EmailCode{Code: herSecret}, UnsubscribeKey: herSecret},
		{Conv: r.id[:], Level: state.NotifyAll, Favourite: new(true)},
	} {
		x.User = azalea
		require.NoError(tr.t, tr.aa.Accounts.ChangeNotifications(tr.ctx, x))
	}

	due := time.Now().Add(time.Hour).UnixMilli()
	notice := &logpb.Notice{User: azalea, Conv: r.id[:], Notified: logpb.FromCursor(r.head), Due: due}
	tr.aa.execute(r, &logpb.Command{Notices: &logpb.Notices{Put: []*logpb.Notice{notice}}})
	for range 2 { // the second request leaves a digest for later
		tr.inHerShard(&logpb.Command{Notices: &logpb.Notices{Add: []*logpb.Notice{{User: azalea, Due: due}}}})
	}

	subject := sha256.Sum256([]byte(azalea))
	tr.inHerShard(&logpb.Command{MailQuota: &logpb.MailQuota{Subject: subject[:], Limit: 1}})
	tr.lookFor(state.Hashes, string(subject[:]))
}

// moderate has her and ben report each other. She blocks amy, and abe blocks her.
func (tr *traces) moderate(r *room) {
	t, ctx, aa, bb := tr.t, tr.ctx, tr.aa, tr.bb
	hers, his := aa.say(r, azalea, "rude "+herWords), bb.say(r, "ben", "rude "+othersWords)
	aa.waitFor(r)
	bb.waitFor(r)
	require.NoError(t, aa.user(azalea).Report(ctx, r.id, his, event.ReasonHarassment))
	require.NoError(t, bb.user("ben").Report(ctx, r.id, hers, event.ReasonHarassment))

	for blocker, blocked := range map[string]string{azalea: "amy", "abe": azalea} {
		conv, _ := aa.directMessage(blocker, blocked)
		require.NoError(t, aa.user(blocker).Block(ctx, conv))
	}
}

// leaveOtherRooms has her write in a room from which she is banned, and in one of which cc has a former replica.
func (tr *traces) leaveOtherRooms() {
	t, ctx, aa, cc := tr.t, tr.ctx, tr.aa, tr.cc
	banned, former := tr.open("amy", azalea), tr.open("amy", azalea, "cid")
	for _, r := range []*room{banned, former} {
		require.NoError(t, aa.user("amy").Role(ctx, r.id, event.RoleOwner, azalea))
		require.NoError(t, aa.user(azalea).SetTopic(ctx, r.id, herWords))
		root := aa.say(r, azalea, herWords)
		aa.send(r, "amy", wire.Send{Text: othersWords, Ref: root, InThread: true})
	}

	require.NoError(t, aa.user("amy").Role(ctx, banned.id, event.RoleMember, azalea))
	require.NoError(t, aa.user("amy").Ban(ctx, banned.id, azalea))
	cc.waitFor(former)
	cc.remove(former, "cid", "cid")
}

// useEncryption has her store keys, and report a message that she has decrypted in a room that is then deleted.
func (tr *traces) useEncryption() {
	t, ctx, aa := tr.t, tr.ctx, tr.aa
	const rootKey, phone deviceKey = 0, 1
	her := aa.user(azalea)
	root, request := rootKey.signAs(azalea, "root", `"n":1`), phone.signAs(azalea, "request", `"name":%q`, herWords)
	require.NoError(t, her.AddRecords(ctx, wire.AddRecords{Records: []string{root, request}}))
	tr.lookFor(state.SigningRecords, root)
	tr.lookFor(words, request)

	create := wire.Create{Kind: event.ConvRoom, Key: "k", Name: "tea", Members: []string{"amy"}, Encrypted: true}
	created, err := her.Create(ctx, create)
	require.NoError(t, err)
	r := &room{id: created.ID}
	message := aa.send(r, "amy", wire.Send{Data: []byte(event.CiphertextPrefix + "x")}).ID
	require.NoError(t, her.ReportDecrypted(ctx, r.id, message, event.ReasonHarassment, herSecret))

	require.NoError(t, her.DeleteRoom(ctx, r.id))
	for _, s := range []*site{aa, tr.bb} {
		s.waitForSettings(r, (*logpb.RoomSettings).IsDeleted)
	}
}
