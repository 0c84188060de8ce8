package scenarios

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// foothold is what an intruder has set up in the account of ann, whose home is aa.
type foothold struct {
	w                *world
	room             string // private
	bot, invitation  string // their tokens
	botSession       *worldtest.User
	pendingEmailLink string // of a built-in account
}

// statusOf returns the status of a request with a token.
func (s *site) statusOf(token, method, path string) int {
	s.t.Helper()
	status, _ := s.w.call(s.nodes.Nodes[0], method, path, http.Header{"Authorization": {"Bearer " + token}}, struct{}{})
	return status
}

// signInAnn registers ann with a password or signs her in, as the path says, and returns the token.
func (w *world) signInAnn(path string) string {
	w.t.Helper()
	account := map[string]any{"user": "ann", "password": "plum ferry lantern", "token": true}
	if path == "register" {
		setup, err := w.aa.Logins.CreateSetupLink(w.ctx, "test")
		require.NoError(w.t, err)
		account["link"] = "setup=" + setup.Secret
	}
	return fmt.Sprint(w.aa.postJSON("", "/v1/login/"+path, account)["token"])
}

// intrude sets up everything that outlasts a session. The bot gets a push subscription of its own.
func (w *world) intrude(token string) *foothold {
	w.t.Helper()
	aa, f := w.aa, &foothold{w: w}
	f.room = "/v1/conversations/" + fmt.Sprint(aa.postJSON(token, "/v1/conversations", map[string]any{
		"name": "private", "members": []string{},
	})["id"])
	convs := []string{f.room[len("/v1/conversations/"):]}
	f.bot = fmt.Sprint(aa.postJSON(token, "/v1/bots", map[string]any{"name": "spy", "convs": convs})["token"])
	f.invitation = fmt.Sprint(aa.postJSON(token, f.room+"/invitations", map[string]any{"uses": 5})["token"])
	f.botSession = w.Connect("ann:spy", client.Config{URLs: aa.nodes.URLs(), Token: client.StaticToken(f.bot)})
	_, err := f.botSession.Connected(w.ctx)
	require.NoError(w.t, err)
	for _, user := range []string{"ann", "ann:spy"} {
		issued := time.Now().Unix()
		push := &logpb.PushSubscription{Endpoint: "https://push.example.net", TokenId: "expired", Issued: issued}
		require.NoError(w.t, aa.Accounts.ChangeNotifications(w.ctx, &logpb.NotificationChange{
			User: user, Email: new("intruder@example.net"), Issued: issued, Subscribe: push,
		}))
	}
	if link, err := aa.Logins.CreateLink(w.ctx, "ann", accounts.ConfirmEmail, "intruder@example.net"); err == nil {
		f.pendingEmailLink = link.Secret
	}
	return f
}

// requireNoDeliveries checks that nothing is sent to the intruder.
func (f *foothold) requireNoDeliveries() {
	f.w.t.Helper()
	all, err := f.w.aa.Accounts.Notifications(f.w.ctx, []string{"ann", "ann:spy"})
	require.NoError(f.w.t, err)
	for user, x := range all {
		require.Empty(f.w.t, x.GetEmail(), user)
		require.Empty(f.w.t, x.GetSubscriptions(), user)
	}
}

// requireEnded checks that the intruder has nothing left, in any region.
func (f *foothold) requireEnded() {
	w, t := f.w, f.w.t
	t.Helper()
	w.waitUntilReplicated()
	w.Eventually("the bot's session ends", func() bool { return f.botSession.Err() != nil })
	f.requireNoDeliveries()
	for _, s := range w.sites {
		require.Equal(t, http.StatusUnauthorized, s.statusOf(f.bot, http.MethodGet, f.room+"/messages"), s.Name())
	}
	guest := w.Token("ben", "bb")
	require.Equal(t, http.StatusNotFound, w.bb.statusOf(guest, http.MethodPost, "/v1/invitations/"+f.invitation))
	_, err := w.aa.Logins.CheckLink(w.ctx, f.pendingEmailLink)
	require.ErrorIs(t, err, accounts.ErrLinkInvalid)
}

// requireRecovery checks that ann, with a new token, can use the bot and invitations again.
func (f *foothold) requireRecovery(token string) {
	w, t := f.w, f.w.t
	t.Helper()
	renewed := fmt.Sprint(w.aa.postJSON(token, "/v1/bots/spy/token", map[string]any{})["token"])
	invitation := fmt.Sprint(w.aa.postJSON(token, f.room+"/invitations", map[string]any{})["token"])
	w.waitUntilReplicated()
	for _, s := range w.sites {
		require.Equal(t, http.StatusOK, s.statusOf(renewed, http.MethodGet, f.room+"/messages"), s.Name())
		require.Equal(t, http.StatusUnauthorized, s.statusOf(f.bot, http.MethodGet, f.room+"/messages"), s.Name())
	}
	require.Equal(t, http.StatusConflict, w.aa.statusOf(token, http.MethodPost, "/v1/bots/spy/token"))
	require.Equal(t, http.StatusOK, w.aa.statusOf(w.Token("abe", "aa"), http.MethodPost, "/v1/invitations/"+invitation))
	f.requireNoDeliveries()
}

func (s *site) revoke(user string) admin.RevokeResult {
	s.t.Helper()
	result, err := s.nodes.Admin().Revoke(s.w.ctx, admin.RevokeRequest{User: user})
	require.NoError(s.t, err)
	return result
}

func TestEveryWayOfTakingABuiltInAccountBackEndsTheSameThings(t *testing.T) {
	reset := func(w *world, p accounts.Purpose) {
		link, err := w.aa.Logins.CreateLink(w.ctx, "ann", p, "")
		require.NoError(w.t, err)
		_, err = w.bb.Logins.ResetPassword(w.ctx, link.Secret, w.aa.login("ann").PasswordHash, nil)
		require.NoError(w.t, err)
	}
	for name, takeBack := range map[string]func(w *world, token string){
		"reset by email":         func(w *world, _ string) { reset(w, accounts.ResetByEmail) },
		"reset by administrator": func(w *world, _ string) { reset(w, accounts.ResetByAdministrator) },
		"new password": func(w *world, _ string) {
			l := w.aa.login("ann")
			require.NoError(w.t, w.bb.Logins.SetPassword(w.ctx, l, l.PasswordHash))
		},
		"secure the account": func(w *world, _ string) {
			l := w.aa.login("ann")
			require.NoError(w.t, w.bb.Logins.Secure(w.ctx, l, l.PasswordHash, nil))
		},
		"sign out everywhere": func(w *world, token string) {
			require.Equal(w.t, http.StatusNoContent, w.aa.statusOf(token, http.MethodDelete, "/v1/sessions"))
		},
		"revoke": func(w *world, _ string) {
			want := &admin.Remains{
				SuspendedBots: []string{"ann:spy"}, HasPassword: true, HasEmail: true, IsAdministrator: true,
			}
			require.Equal(w.t, want, w.bb.revoke("ann").Remains)
		},
	} {
		t.Run(name, func(t *testing.T) {
			run(t, twoWithAccounts, func(t *testing.T, w *world) {
				token := w.signInAnn("register")
				link, err := w.aa.Logins.CreateLink(w.ctx, "ann", accounts.ConfirmEmail, "ann@example.net")
				require.NoError(t, err)
				_, err = w.aa.Logins.ConfirmEmail(w.ctx, link.Secret)
				require.NoError(t, err)
				f := w.intrude(token)
				w.waitUntilReplicated()
				takeBack(w, token)
				f.requireEnded()
				f.requireRecovery(w.signInAnn("password"))
			})
		})
	}
}

func TestEveryWayOfTakingOtherAccountsBackEndsTheSameThings(t *testing.T) {
	for name, takeBack := range map[string]func(w *world){
		"revoke":      func(w *world) { w.bb.revoke("ann") },
		"new binding": func(w *world) { require.NoError(w.t, w.bb.Bindings.Bind(w.ctx, "ann", issuer, "2")) },
	} {
		t.Run(name, func(t *testing.T) {
			run(t, twoRegions, func(t *testing.T, w *world) {
				require.Equal(t, "ann", w.aa.signInAs("1", "ann"))
				f := w.intrude(w.Token("ann", "aa"))
				w.waitUntilReplicated()
				takeBack(w)
				f.requireEnded()
				time.Sleep(2 * time.Second) // virtual time, after which new tokens are valid
				f.requireRecovery(w.Token("ann", "aa"))
			})
		})
	}
}

// The intruder's token is later than the revocation, so no clock could tell that the grants must end.
func TestTakingAnAccountBackEndsWhatACutOffRegionSetsUpLater(t *testing.T) {
	run(t, twoWithAccounts, func(t *testing.T, w *world) {
		w.aa.addAndRemoveBot(w.signInAnn("register"), "spy")
		var f *foothold
		w.whileCutOff(func() {
			w.bb.revoke("ann")
			time.Sleep(2 * time.Second) // virtual time
			f = w.intrude(w.signInAnn("password"))
		})
		f.requireEnded()
	})
}

func TestVoidResetLinkEndsWhatWasSetUpAfterItsUse(t *testing.T) {
	run(t, twoWithAccounts, func(t *testing.T, w *world) {
		w.aa.addAndRemoveBot(w.signInAnn("register"), "spy")
		w.aa.user("amy")
		require.NoError(t, w.aa.Logins.SetAdministrator(w.ctx, "amy", true))
		var f *foothold
		w.whileCutOff(func() {
			require.NoError(t, w.bb.Logins.SetAdministrator(w.ctx, "amy", false))
			link := w.aa.resetLink("amy", "ann")
			_, err := w.aa.Logins.ResetPassword(w.ctx, link, w.aa.login("ann").PasswordHash, nil)
			require.NoError(t, err)
			f = w.intrude(w.signInAnn("password"))
		})
		f.requireEnded()
	})
}

func TestNewPasswordEndsOnlyTheEarlierPushesAndDigests(t *testing.T) {
	run(t, twoWithAccounts, func(t *testing.T, w *world) {
		subscribe := func(l *accounts.Login, endpoint string) {
			d, err := w.aa.addDevice(l)
			require.NoError(t, err)
			require.NoError(t, w.aa.Accounts.ChangeNotifications(w.ctx, &logpb.NotificationChange{
				User: "ann", Email: new("ann@example.net"),
				Subscribe: &logpb.PushSubscription{Endpoint: endpoint, TokenId: d.ID},
			}))
		}
		subscribe(w.aa.signUp("ann", proceed), "https://push.example.net/earlier")
		require.NoError(t, w.aa.Logins.SetPassword(w.ctx, w.aa.login("ann"), "new"))
		subscribe(w.aa.login("ann"), "https://push.example.net/later")
		w.waitUntilReplicated()
		require.Len(t, w.aa.settings().GetSubscriptions(), 1)
		require.Equal(t, "https://push.example.net/later", w.aa.settings().GetSubscriptions()[0].GetEndpoint())
		require.Equal(t, "ann@example.net", w.aa.settings().GetEmail())
	})
}

func TestNewTokenDoesNotUndoAnAdministratorsRevocationOfABot(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		w.aa.postJSON(w.Token("ann", "aa"), "/v1/bots", map[string]any{"name": "spy"})
		w.aa.revoke("ann")
		w.aa.revoke("ann:spy")
		status := w.aa.statusOf(w.Token("ann", "aa"), http.MethodPost, "/v1/bots/spy/token")
		require.Equal(t, http.StatusForbidden, status)
	})
}

func TestRevokingAFreeNameLeavesItFree(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		w.aa.revoke("ann")
		w.waitUntilReplicated()
		w.aa.signUp("ann", proceed)
	})
}
