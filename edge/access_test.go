package edge

import (
	"fmt"
	"log/slog"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/mailtest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/notify"
)

// status returns the status of the answer to a request.
func (u *apiUser) status(method, path, body string) int {
	u.t.Helper()
	status, _, _ := u.call(method, path, body)
	return status
}

// roles returns the members of a room with their roles.
func (u *apiUser) roles(conv string) map[string]any {
	u.t.Helper()
	roles := make(map[string]any)
	for _, m := range u.must("GET", "/v1/conversations/"+conv+"/members", "")["members"].([]any) {
		roles[m.(map[string]any)["user"].(string)] = m.(map[string]any)["role"]
	}
	return roles
}

// signedIn returns the client of a user who has signed in once.
func (n *node) signedIn(name string) *apiUser {
	u := n.apiUser(name)
	u.must("GET", "/v1/conversations", "")
	return u
}

// deactivate deactivates a user as of two seconds ago, so that a test need not wait for new tokens to be valid.
func (n *node) deactivate(user string) {
	n.t.Helper()
	require.NoError(n.t, n.server.region.Accounts.Deactivate(n.t.Context(), user, time.Now().Add(-2*time.Second)))
}

func (n *node) reactivate(user string) {
	n.t.Helper()
	wasDeactivated, err := n.server.region.Accounts.Reactivate(n.t.Context(), user, time.Now())
	require.NoError(n.t, err)
	require.True(n.t, wasDeactivated)
}

func TestDeactivatedUserIsLockedOutUntilReactivated(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	ann, ben, cid := n.signedIn("ann"), n.signedIn("ben"), n.signedIn("cid")
	room := ann.must("POST", "/v1/conversations", `{"members":["ben"]}`)["id"].(string)
	bot := ann.bot(`{"name":"ci","convs":["` + room + `"]}`)
	invitation := ann.must("POST", "/v1/conversations/"+room+"/invitations", `{}`)["token"].(string)
	old := issued(t, "ann", "", time.Now().Add(-time.Minute))
	sessions := []*peer{n.signIn(old), n.signIn(ann.token), n.signIn(bot.token)}
	for _, p := range sessions {
		next[*wire.Welcome](p)
	}

	n.deactivate("ann")
	for _, p := range sessions {
		require.Equal(t, wire.CloseRevoked, p.closed())
	}
	require.Contains(t, next[*wire.Error](n.signIn(token(t, "ann"))).Message, "your account is deactivated")
	require.Equal(t, map[string]any{"ann": "member", "ben": "owner"}, ben.roles(room))

	n.reactivate("ann")
	require.Len(t, next[*wire.Welcome](n.signIn(token(t, "ann"))).Conversations, 1)
	for _, ended := range []string{old, bot.token} {
		require.Equal(t, wire.CodeUnauthenticated, next[*wire.Error](n.signIn(ended)).Code)
	}
	require.Equal(t, http.StatusNotFound, cid.status("POST", "/v1/invitations/"+invitation, ""))
	ben.bot(`{"name":"ci","adopt":"ann:ci","convs":["` + room + `"]}`)
	ann.token = issued(t, "ann", "new", time.Now())
	require.Empty(t, ann.must("GET", "/v1/bots", "")["bots"])
	ann.bot(`{"name":"ci"}`).must("GET", "/v1/conversations", "")
}

func TestDeactivatedUserCannotUseSingleSignOn(t *testing.T) {
	b, provider := startWithIssuer(t, false, "alice")
	for _, when := range []string{"before her first sign-in", "once her account is bound"} {
		b.deactivate("alice")
		_, session := b.request(http.MethodGet, "/v1/session", "")
		require.NotContains(t, session, "alice", when)
		status, page := b.signInAt(provider, "alice")
		require.Equal(t, http.StatusForbidden, status, when)
		require.Contains(t, page, "Your account is deactivated.", when)

		b.reactivate("alice")
		b.signInAt(provider, "alice")
		_, session = b.request(http.MethodGet, "/v1/session", "")
		require.Contains(t, session, `"user":"alice"`, when)
	}
}

func TestOwnerAdoptsTheWebhookOfARemovedMember(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	ann, ben, cid := n.signedIn("ann"), n.signedIn("ben"), n.signedIn("cid")
	room := ann.must("POST", "/v1/conversations", `{"members":["ben","cid"]}`)["id"].(string)
	other := ann.must("POST", "/v1/conversations", `{"members":[]}`)["id"].(string)
	path := "/v1/conversations/" + room
	ann.must("PATCH", path+"/members/ben", `{"role":"owner"}`)
	hook, reader := ben.bot(`{"name":"ci","access":"write","convs":["`+room+`"]}`), ben.bot(`{"name":"reader"}`)
	hook.must("PATCH", "/v1/profile", `{"name":"Builds"}`)
	ben.must("POST", path+"/members", `{"users":["ben:reader"]}`)
	adopt := func(bot, conv string) string { return fmt.Sprintf(`{"name":"ci","adopt":%q,"convs":[%q]}`, bot, conv) }
	require.Equal(t, http.StatusConflict, ann.status("POST", "/v1/bots", adopt("ben:ci", room)), "its creator is in the room")

	ann.must("DELETE", path+"/members/ben", "")
	require.Equal(t, http.StatusNotFound, reader.status("GET", path+"/messages", ""))
	require.Equal(t, http.StatusNotFound, reader.status("POST", path+"/members", `{"users":["ben"]}`))
	require.Equal(t, http.StatusForbidden, cid.status("POST", "/v1/bots", adopt("ben:ci", room)))
	for body, want := range map[string]int{
		adopt("ben:ci", other):           http.StatusNotFound,
		adopt("ben:unknown", room):       http.StatusNotFound,
		adopt("ben", room):               http.StatusBadRequest,
		adopt("a b", room):               http.StatusBadRequest,
		`{"name":"ci","adopt":"ben:ci"}`: http.StatusBadRequest,
	} {
		require.Equal(t, want, ann.status("POST", "/v1/bots", body), body)
	}

	adopted := ann.bot(adopt("ben:ci", room))
	adopted.must("POST", path+"/messages", `{"text":"green"}`)
	require.Equal(t, http.StatusForbidden, adopted.status("GET", path+"/messages", ""), "it may only write, as before")
	require.Equal(t, http.StatusNotFound, hook.status("POST", "/v1/hooks/"+room+"/"+hook.token, `{"text":"red"}`))
	require.Equal(t, map[string]any{"ann": "owner", "ann:ci": "member", "cid": "member"}, ann.roles(room))
	profile, err := n.server.region.Directory.Profile(t.Context(), "ann:ci")
	require.NoError(t, err)
	require.Equal(t, "Builds", profile.GetName())
}

func TestBotRefusedAtTheLimitIsInNoRoom(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	ann := n.signedIn("ann")
	room := ann.must("POST", "/v1/conversations", `{"members":[]}`)["id"].(string)
	for i := range 100 {
		bot := &logpb.Bot{User: fmt.Sprint("ann:", i), Hash: make([]byte, 32)}
		_, err := n.server.region.UserShard("ann").Execute(t.Context(), &logpb.Command{PutBot: bot})
		require.NoError(t, err)
	}
	require.Equal(t, http.StatusConflict, ann.status("POST", "/v1/bots", `{"name":"more","convs":["`+room+`"]}`))
	require.Equal(t, map[string]any{"ann": "owner"}, ann.roles(room))
	home, err := n.server.region.Homes.Home(t.Context(), "ann:more")
	require.NoError(t, err)
	require.Empty(t, home, "nor is it a user")
}

func TestSignOutEndsThePushesAndDigestsOfItsTokens(t *testing.T) {
	t.Parallel()
	key, err := notify.NewPushKey()
	require.NoError(t, err)
	push, err := notify.NewPush(key, "ops@example.net", nil)
	require.NoError(t, err)
	mail := &notify.Mail{URL: mailtest.New(t).URL, From: "chat@example.net", Insecure: true}
	n := start(t, func(cfg *Config) { // the notifier does not run, so nothing is pushed
		cfg.Notifier = notify.New(notify.Config{Push: push, Mail: mail, Logger: slog.New(slog.DiscardHandler)}, cfg.Region)
	})
	ann, at := n.apiUser("ann"), time.Now().Add(-time.Minute)
	devices := []string{"d0", "d1", "d2", "d3", "d4", "d5", "d6"} // their IDs belong to both shards
	for _, device := range devices {
		ann.token = issued(t, "ann", device, at)
		ann.must("POST", "/v1/notifications/subscriptions", fmt.Sprintf(
			`{"subscription":{"endpoint":"https://push.example.net/%s","keys":{"p256dh":%q,"auth":"BTBZMqHH6r4Tts7J_aSIgg"}}}`,
			device, push.PublicKey()))
	}
	ann.must("PATCH", "/v1/notifications", `{"email":"ann@example.net"}`)
	settings := func() *logpb.NotificationSettings {
		all, err := n.server.region.Accounts.Notifications(t.Context(), []string{"ann"})
		require.NoError(t, err)
		return all["ann"]
	}
	for i, device := range devices[:6] {
		if ann.token = issued(t, "ann", device, at); i < 3 {
			ann.must("DELETE", "/v1/session", "")
		} else {
			n.revoke(&logpb.Revocation{TokenId: device})
		}
		require.Len(t, settings().GetSubscriptions(), len(devices)-i-1)
		require.Equal(t, "https://push.example.net/"+devices[i+1], settings().GetSubscriptions()[0].GetEndpoint())
	}
	require.Equal(t, "ann@example.net", settings().GetEmail())
	n.revoke(&logpb.Revocation{User: "ann", Upto: at.Unix() - 1}) // whatever the issuer's clock says
	require.Empty(t, settings().GetEmail())
}

func TestListDoesNotShowAFormerMemberWhetherARoomIsActive(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	ann, ben := n.signedIn("ann"), n.signedIn("ben")
	left := ann.must("POST", "/v1/conversations", `{"members":["ben"]}`)["id"].(string)
	ann.must("DELETE", "/v1/conversations/"+left+"/members/ben", "")
	ben.must("POST", "/v1/conversations", `{"members":[]}`)
	list := func() any { return ben.must("GET", "/v1/conversations?after="+left, "")["conversations"] }
	quiet := list()
	require.Len(t, quiet, 1, "the list begins again")
	ann.must("POST", "/v1/conversations/"+left+"/messages", `{"text":"he is gone"}`)
	require.Equal(t, quiet, list())
}
