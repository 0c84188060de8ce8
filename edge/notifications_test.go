package edge

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/mailtest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/notify"
)

// startNotifying starts a node that sends push notifications.
func startNotifying(t *testing.T) (*node, *notify.Push) {
	t.Helper()
	key, err := notify.NewPushKey()
	require.NoError(t, err)
	push, err := notify.NewPush(key, "ops@example.net", nil)
	require.NoError(t, err)
	return start(t, func(cfg *Config) {
		cfg.Notifier = notify.New(notify.Config{Push: push, Logger: slog.New(slog.DiscardHandler)}, cfg.Region)
	}), push
}

func TestUsersSetHowTheyAreNotified(t *testing.T) {
	t.Parallel()
	n, push := startNotifying(t)
	bob, welcome := n.connect("bob")
	require.Equal(t, push.PublicKey(), welcome.PushKey)
	room := bob.room()

	subscription := wire.PushSubscription{Endpoint: "https://push.example.net/x", P256DH: push.PublicKey(), Auth: "BTBZMqHH6r4Tts7J_aSIgg"}
	bob.send(&wire.Push{ID: 10, Subscription: subscription})
	answer[*wire.OK](bob, 10)
	subscription.Endpoint = "https://127.0.0.1/x"
	bob.send(&wire.Push{ID: 11, Subscription: subscription})
	require.Contains(t, answer[*wire.Error](bob, 11).Message, "endpoint: want the https URL of a public push service")
	bob.send(&wire.Unpush{ID: 12, Endpoint: "https://push.example.net/x"})
	answer[*wire.OK](bob, 12)

	settings := func(id uint64) *wire.Notifications {
		f := answer[*wire.Notifications](bob, id)
		f.Changed = 0
		return f
	}
	bob.send(&wire.Notify{ID: 20})
	require.Equal(t, &wire.Notifications{Re: 20}, settings(20))
	bob.send(&wire.Notify{ID: 21, Conv: room, Level: wire.LevelAll})
	answer[*wire.Notifications](bob, 21)
	quiet := wire.QuietHours{From: "22:00", To: "07:30", Zone: "Europe/Berlin"}
	bob.send(&wire.Notify{ID: 22, Level: wire.LevelNone, Quiet: &quiet})
	require.Equal(t, &wire.Notifications{
		Re: 22, Level: wire.LevelNone, Convs: []wire.ConvLevel{{Conv: room, Level: wire.LevelAll}}, Quiet: &quiet,
	}, settings(22))
	for id, frame := range []string{`"level":"default"`, `"level":"","conv":"` + room.String() + `"`} {
		bob.write(fmt.Appendf(nil, `{"t":"notify","id":%d,%s}`, 30+id, frame))
		require.Empty(t, answer[*wire.Notifications](bob, uint64(30+id)).Level)
	}
	bob.send(&wire.Notify{ID: 32})
	require.Equal(t, &wire.Notifications{Re: 32, Quiet: &quiet}, settings(32))
	bob.write([]byte(`{"t":"notify","id":23,"quiet":null,"email":""}`))
	require.Equal(t, &wire.Notifications{Re: 23}, settings(23))
	quiet.Zone = "Mars/Base"
	bob.send(&wire.Notify{ID: 24, Quiet: &quiet})
	require.Contains(t, answer[*wire.Error](bob, 24).Message, "quiet: zone")
	bob.send(&wire.Notify{ID: 25, Conv: event.NewRoom(), Level: wire.LevelAll})
	require.Equal(t, wire.CodeNotFound, answer[*wire.Error](bob, 25).Code)
	bob.send(&wire.Notify{ID: 26, Email: new("bob@example.net")})
	require.Equal(t, wire.CodeUnsupported, answer[*wire.Error](bob, 26).Code, "without a mail server")
}

// Settings for conversations need no way to notify users.
func TestSettingsForConversationsReachAllClientsOfTheUser(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	bob, _ := n.connect("bob")
	ann, _ := n.connect("ann")
	room := ann.room(bob)
	phone, _ := n.connect("bob")
	bob.send(&wire.Notify{ID: 20, Conv: room, Favourite: new(true), MarkedUnread: new(true)})
	settings := answer[*wire.Notifications](bob, 20)
	require.Equal(t, []event.Conv{room}, settings.Favourites)
	require.Equal(t, []event.Conv{room}, settings.MarkedUnread)
	settings.Re = 0
	require.Equal(t, settings, next[*wire.Notifications](phone))
	phone.send(&wire.Notify{ID: 21, Conv: room, MarkedUnread: new(false)})
	later := answer[*wire.Notifications](phone, 21)
	require.Empty(t, later.MarkedUnread)
	require.Greater(t, later.Changed, settings.Changed)
	bob.write([]byte(`{"t":"notify","id":22,"favourite":true}`))
	require.Contains(t, answer[*wire.Error](bob, 22).Message, "conv: missing")
	bob.send(&wire.Notify{ID: 23, Email: new("bob@example.net")})
	require.Contains(t, answer[*wire.Error](bob, 23).Message, "an operator can set notifications")

	n.say(room, "ann", "one")
	_, welcome := n.connect("bob")
	require.Equal(t, &wire.Unread{Messages: 1}, welcome.Conversations[0].Unread)
}

func TestSavedMessageReachesAllClientsAndIsReadByMembersOnly(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	bob, _ := n.connect("bob")
	ann, _ := n.connect("ann")
	room := ann.room(bob)
	n.say(room, "ann", "one")
	n.say(room, "ann", "two")
	phone, _ := n.connect("bob")
	phone.send(&wire.History{ID: 20, Conv: room, Limit: 2})
	ref := answer[*wire.Page](phone, 20).Events[0].ID()
	bob, _ = n.connect("bob")

	bob.send(&wire.Notify{ID: 21, Conv: room, Ref: ref, Saved: new(true), MarkedUnread: new(true)})
	answer[*wire.Notifications](bob, 21)
	settings, want := next[*wire.Notifications](phone), []wire.Bookmark{{Conv: room, Ref: ref}}
	require.Equal(t, want, settings.Saved)
	require.Equal(t, want, settings.UnreadFrom)
	phone.send(&wire.History{ID: 22, Conv: room, Limit: 50, Message: ref})
	page := answer[*wire.Page](phone, 22)
	require.Len(t, page.Events, 1)
	require.Equal(t, "one", page.Events[0].Text)
	bob.send(&wire.Notify{ID: 23, Conv: room, Saved: new(true)})
	require.Contains(t, answer[*wire.Error](bob, 23).Message, "ref: missing")

	stranger, _ := n.connect("cem")
	stranger.send(&wire.History{ID: 24, Conv: room, Limit: 50, Message: ref})
	require.Equal(t, wire.CodeNotFound, answer[*wire.Error](stranger, 24).Code)
	stranger.send(&wire.Notify{ID: 25, Conv: room, Ref: ref, Saved: new(true)})
	require.Equal(t, wire.CodeNotFound, answer[*wire.Error](stranger, 25).Code)
	stranger.send(&wire.Notify{ID: 26, Conv: room, Ref: ref, Saved: new(false)})
	require.Empty(t, answer[*wire.Notifications](stranger, 26).Saved, "someone who has left can tidy up")
}

func TestAddressGetsDigestsOnlyWithTheCodeThatWasSentThere(t *testing.T) {
	t.Parallel()
	server := mailtest.New(t)
	n := start(t, func(cfg *Config) {
		cfg.Notifier = notify.New(notify.Config{Mail: &notify.Mail{URL: server.URL, From: "chat@example.net", Insecure: true}, Logger: slog.New(slog.DiscardHandler)}, cfg.Region)
	})
	bob, _ := n.connect("bob")
	id := uint64(10)
	refused := func(p *peer, f wire.Notify) string {
		id++
		f.ID = id
		p.send(&f)
		return answer[*wire.Error](p, id).Message
	}
	email := func(f wire.Notify) (address string, confirmed bool) {
		id++
		f.ID = id
		bob.send(&f)
		settings := answer[*wire.Notifications](bob, id)
		return *settings.Email, settings.EmailConfirmed
	}
	expect := func(wantAddress string, wantConfirmed bool, f wire.Notify) {
		t.Helper()
		address, confirmed := email(f)
		require.Equal(t, wantAddress, address)
		require.Equal(t, wantConfirmed, confirmed)
	}
	expect("", false, wire.Notify{})
	require.Equal(t, "We couldn't send email to this address. Check it and try again.", refused(bob, wire.Notify{Email: new("unknown@example.net")}))
	expect("bob@example.net", false, wire.Notify{Email: new("bob@example.net")})
	m := server.Next()
	require.Equal(t, "bob@example.net", m.To)
	code := strings.TrimPrefix(m.Subject, "Your verification code is ")
	require.Contains(t, m.Text, code)
	wrong := "000000"
	if code == wrong {
		wrong = "000001"
	}
	require.Equal(t, "This code is incorrect. Enter the code from the latest email.", refused(bob, wire.Notify{EmailCode: wrong}))
	expect("bob@example.net", false, wire.Notify{})
	expect("bob@example.net", true, wire.Notify{EmailCode: code})
	expect("bob@example.net", true, wire.Notify{EmailCode: code}) // the first answer was lost
	expect("bob@example.net", true, wire.Notify{Email: new("bob@example.net")})
	require.Zero(t, server.Received())
	expect("", false, wire.Notify{Email: new("")})
	for range 3 { // the first two were those above
		expect("bob+x@Example.net", false, wire.Notify{Email: new("bob+x@Example.net")})
	}
	require.Contains(t, refused(bob, wire.Notify{Email: new("bob@example.org")}), "5 codes were sent today")
	eve, _ := n.connect("eve")
	eve.send(&wire.Notify{ID: 1000, Email: new("bob@example.net")})
	answer[*wire.Notifications](eve, 1000)
	require.Contains(t, refused(eve, wire.Notify{Email: new("BOB@example.net")}), "5 codes were sent today", "to this address")
}

// Browsers without an open page would otherwise receive messages after their user has signed out everywhere.
func TestRevokedTokensEndTheirSubscriptions(t *testing.T) {
	t.Parallel()
	n, push := startNotifying(t)
	now := time.Now().Truncate(time.Second)
	subscribe := func(token, endpoint string) *peer {
		bob := n.signIn(token)
		next[*wire.Welcome](bob)
		bob.send(&wire.Push{ID: 2, Subscription: wire.PushSubscription{Endpoint: endpoint, P256DH: push.PublicKey(), Auth: "BTBZMqHH6r4Tts7J_aSIgg"}})
		answer[*wire.OK](bob, 2)
		return bob
	}
	subscribed := func() (endpoints []string) {
		all, err := n.server.region.Accounts.Notifications(t.Context(), []string{"bob"})
		require.NoError(t, err)
		for _, s := range all["bob"].GetSubscriptions() {
			endpoints = append(endpoints, s.GetEndpoint())
		}
		return endpoints
	}
	old := subscribe(issued(t, "bob", "", now.Add(-2*time.Second)), "https://push.example.net/old")
	subscribe(issued(t, "bob", "", now.Add(-time.Second)), "https://push.example.net/new")
	require.Len(t, subscribed(), 2)
	n.revoke(&logpb.Revocation{User: "bob", Upto: now.Add(-2 * time.Second).Unix()})
	require.Equal(t, wire.CloseRevoked, old.closed())
	require.Equal(t, []string{"https://push.example.net/new"}, subscribed())
}
