package scenarios

import (
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// twoWithAccounts is twoRegions with built-in accounts.
var twoWithAccounts = worldtest.Config{Regions: twoRegions.Regions, Configure: func(c *config.Config) {
	c.Auth.Accounts.Enabled, c.Auth.Accounts.PasskeyDomain = true, "localhost"
	c.Edge.Advertise = "http://127.0.0.1:8080"
}}

// postJSON sends a request that must succeed, and returns the JSON of the response.
func (s *site) postJSON(token, path string, body map[string]any) map[string]any {
	s.t.Helper()
	header := http.Header{}
	if token != "" {
		header.Set("Authorization", "Bearer "+token)
	}
	status, answer := s.w.call(s.nodes.Nodes[0], http.MethodPost, path, header, body)
	require.Less(s.t, status, 300, "%s: %v", path, answer)
	return answer
}

// waitUntilReplicated waits until each region has read what the others have written so far.
func (w *world) waitUntilReplicated() {
	w.t.Helper()
	for _, from := range w.sites {
		for i, sh := range from.Shards() {
			x := &logpb.Revocation{TokenId: fmt.Sprint("marker", from.Name(), time.Now().UnixNano())}
			_, err := sh.Execute(w.ctx, &logpb.Command{RevokeTokens: x})
			require.NoError(w.t, err)
			for _, to := range w.sites {
				w.Eventually(to.Name()+" has read "+from.Name(), func() bool {
					found, err := to.Shards()[i].Revocation(w.ctx, x)
					return err == nil && found != nil
				})
			}
		}
	}
}

// whileCutOff runs a function while aa is cut off, and waits until the regions have settled what happened.
func (w *world) whileCutOff(do func()) {
	w.t.Helper()
	w.waitUntilReplicated()
	w.Isolate("aa")
	do()
	w.Heal()
	w.waitUntilReplicated()
	w.waitUntilReplicated() // what they have undone
}

// withAdministrator runs a test for each way in which bb can end the role of ann, whose home is aa.
func withAdministrator(t *testing.T, test func(t *testing.T, w *world, withdraw func())) {
	for name, withdraw := range map[string]func(*world) error{
		"demoted":     func(w *world) error { return w.bb.Logins.SetAdministrator(w.ctx, "ann", false) },
		"deactivated": func(w *world) error { return w.bb.Accounts.Deactivate(w.ctx, "ann", time.Now()) },
	} {
		t.Run(name, func(t *testing.T) {
			run(t, twoRegions, func(t *testing.T, w *world) {
				w.aa.user("ann")
				require.NoError(t, w.aa.Logins.SetAdministrator(w.ctx, "ann", true))
				test(t, w, func() { require.NoError(t, withdraw(w)) })
			})
		})
	}
}

// resetLink returns the secret of a link from an administrator, or from an operator if by is "".
func (s *site) resetLink(by, user string) string {
	s.t.Helper()
	link, err := s.Logins.CreateLink(shard.AsAdministrator(s.w.ctx, by), user, accounts.ResetByAdministrator, "")
	require.NoError(s.t, err)
	return link.Secret
}

func TestResetLinksOfAWithdrawnAdministratorAreVoid(t *testing.T) {
	withAdministrator(t, func(t *testing.T, w *world, withdraw func()) {
		aa, ctx := w.aa, w.ctx
		for _, user := range []string{"abe", "ada", "amy", "art"} {
			aa.signUp(user, proceed)
		}
		reset := func(secret, hash string) *accounts.Login {
			l, err := aa.Logins.ResetPassword(ctx, secret, hash, nil)
			require.NoError(t, err)
			return l
		}
		known := aa.resetLink("ann", "abe")
		reset(aa.resetLink("ann", "art"), "kept")
		var unused string
		var intruder accounts.Device
		w.whileCutOff(func() {
			withdraw()
			reset(known, "taken")
			unused = aa.resetLink("ann", "ada")
			require.NoError(t, aa.Logins.SetPassword(ctx, reset(aa.resetLink("ann", "amy"), "taken"), "again"))
			var err error
			intruder, err = aa.addDevice(aa.login("amy"))
			require.NoError(t, err)
		})

		_, err := aa.Logins.CheckLink(ctx, unused)
		require.ErrorIs(t, err, accounts.ErrLinkInvalid)
		for _, s := range w.sites {
			require.Empty(t, s.login("abe").PasswordHash, "the link is older than the partition, but its use is not")
			require.Empty(t, s.login("amy").PasswordHash)
			require.True(t, s.isRevoked("amy", intruder))
			require.Equal(t, "old", s.login("ada").PasswordHash)
			require.Equal(t, "kept", s.login("art").PasswordHash)
		}
		require.Equal(t, "new", reset(aa.resetLink("", "amy"), "new").PasswordHash)
	})
}

func TestRetentionPeriodsOfAWithdrawnAdministratorAreVoid(t *testing.T) {
	withAdministrator(t, func(t *testing.T, w *world, withdraw func()) {
		token, tea, plain := w.Token("ann", "aa"), w.open("ann", "ben").id.String(), w.open("ann", "ben").id.String()
		set := func(room string, days int) {
			body := map[string]any{"room": room, "days": days, "confirm": true}
			w.aa.postJSON(token, "/v1/admin/retention/set", body)
		}
		set("", 365)
		set(tea, 30)
		w.whileCutOff(func() {
			withdraw()
			byOperator := admin.SetRetentionRequest{Room: tea, Days: 90, Confirm: true}
			_, err := w.bb.nodes.Admin().SetRetention(w.ctx, byOperator)
			require.NoError(t, err)
			for _, room := range []string{"", "", tea, plain} {
				set(room, 1)
			}
		})
		for _, s := range w.sites {
			list, err := s.nodes.Admin().Retention(w.ctx, admin.RetentionRequest{})
			require.NoError(t, err)
			require.EqualValues(t, 365, list.Installation.Days)
			require.Len(t, list.Rooms, 1)
			require.EqualValues(t, 90, list.Rooms[0].Days)
			w.Eventually("the other shard follows", func() bool {
				found, err := s.Shards()[1].Retention(w.ctx, &logpb.RetentionQuery{})
				return err == nil && found.GetInstallation().GetDays() == 365
			})
		}
	})
}

func TestReactivationRevivesNoLinkFromBehindAPartition(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		w.aa.signUp("ann", proceed)
		var secret string
		w.whileCutOff(func() {
			require.NoError(t, w.bb.Accounts.Deactivate(w.ctx, "ann", time.Now()))
			time.Sleep(time.Second) // virtual time
			secret = w.aa.resetLink("", "ann")
		})
		_, err := w.aa.Accounts.Reactivate(w.ctx, "ann", time.Now())
		require.NoError(t, err)
		_, err = w.aa.Logins.CheckLink(w.ctx, secret)
		require.ErrorIs(t, err, accounts.ErrLinkInvalid)
		_, err = w.aa.Logins.CheckLink(w.ctx, w.aa.resetLink("", "ann"))
		require.NoError(t, err)
	})
}

// botsOf returns the names of a user's bots that have not ended.
func (s *site) botsOf(user string) (names []string) {
	s.t.Helper()
	bots, err := s.Accounts.Bots(s.w.ctx, user)
	require.NoError(s.t, err)
	for _, b := range slices.DeleteFunc(bots, (*logpb.Bot).GetRemoved) {
		names = append(names, b.GetUser())
	}
	return names
}

// addAndRemoveBot lets a cut-off region create a bot with a name. A new name would need all regions.
func (s *site) addAndRemoveBot(token, name string) {
	s.t.Helper()
	s.postJSON(token, "/v1/bots", map[string]any{"name": name})
	header := http.Header{"Authorization": {"Bearer " + token}}
	status, answer := s.w.call(s.nodes.Nodes[0], http.MethodDelete, "/v1/bots/"+name, header, struct{}{})
	require.Less(s.t, status, 300, answer)
}

func TestBotsAndInvitationsOfARevokedTokenAreVoid(t *testing.T) {
	for name, req := range map[string]admin.RevokeRequest{"user": {User: "ann"}, "token": {TokenID: "lost"}} {
		t.Run(name, func(t *testing.T) {
			run(t, twoRegions, func(t *testing.T, w *world) {
				tea := w.open("ann", "ben")
				token, err := auth.IssueWithID(w.Key, "lost", "ann", "aa", time.Now().Add(time.Hour))
				require.NoError(t, err)
				grant := func(name string) (bot, invitation string) {
					path := "/v1/conversations/" + tea.id.String() + "/invitations"
					return fmt.Sprint(w.aa.postJSON(token, "/v1/bots", map[string]any{"name": name})["token"]),
						fmt.Sprint(w.aa.postJSON(token, path, map[string]any{"uses": 1})["token"])
				}
				_, known := grant("known")
				w.aa.addAndRemoveBot(token, "void")
				var bot, invitation string
				var session *worldtest.User
				w.whileCutOff(func() {
					_, err := w.bb.nodes.Admin().Revoke(w.ctx, req)
					require.NoError(t, err)
					bot, invitation = grant("void")
					cfg := client.Config{URLs: w.aa.nodes.URLs(), Token: client.StaticToken(bot)}
					session = w.Connect("ann:void", cfg)
					_, err = session.Connected(w.ctx)
					require.NoError(t, err)
				})
				for _, s := range w.sites {
					require.Equal(t, []string{"ann:known"}, s.botsOf("ann"))
				}
				w.Eventually("the bot's session ends", func() bool { return session.Err() != nil })
				_, err = w.aa.user("abe").Join(w.ctx, invitation)
				require.Error(t, err)
				_, err = w.aa.user("abe").Join(w.ctx, known)
				if req.User != "" { // that ends all of her invitations
					require.Error(t, err)
					return
				}
				require.NoError(t, err)
				w.aa.waitForRole(tea, "abe", event.RoleMember)
			})
		})
	}
}

// undone returns the entries of the audit log that say what was undone.
func (s *site) undone() (entries []string) {
	s.t.Helper()
	page, err := s.nodes.Admin().Audit(s.w.ctx, admin.PageRequest{Query: "/undo"})
	require.NoError(s.t, err)
	for _, e := range page.Entries {
		entries = append(entries, fmt.Sprint(e.Role, " ", e.Who, "@", e.Region, " ", e.Request))
	}
	return entries
}

// bb is cut off when it demotes ann and revokes one of her tokens, which starts no generation. Only warrants end her grants.
func TestVoidGrantsEndAndAreAuditedOnce(t *testing.T) {
	recoverFrom := func(w *world, backup string) {
		w.aa.destroy()
		w.aa.restore(backup)
	}
	for name, interrupt := range map[string]func(*world){
		"move": func(w *world) {
			var moves errgroup.Group // they switch the homes, and then wait for bb
			for _, user := range []string{"ann", "amy"} {
				moves.Go(func() error { return w.aa.tryRehome(user, "cc") })
				w.cc.waitForSignIn(user, "", "cc")
			}
			require.NoError(w.t, w.cc.Logins.SetPassword(w.ctx, w.cc.login("amy"), "again"))
			w.Heal()
			require.NoError(w.t, moves.Wait())
		},
		"recovery before the heal": func(w *world) { recoverFrom(w, w.aa.nodes.Backup()) },
		"recovery after the heal": func(w *world) {
			backup := w.aa.nodes.Backup()
			w.Heal()
			w.waitUntilReplicated()
			recoverFrom(w, backup)
		},
	} {
		t.Run(name, func(t *testing.T) {
			cfg := worldtest.Config{Zones: map[string][]string{"inner": {"aa", "cc"}}}
			run(t, cfg, func(t *testing.T, w *world) { testVoidGrants(t, w, interrupt) })
		})
	}
}

func testVoidGrants(t *testing.T, w *world, interrupt func(*world)) {
	type object = map[string]any
	aa, tea := w.aa, w.open("ann", "ben").id.String()
	aa.signUp("amy", proceed)
	require.NoError(t, aa.Logins.SetAdministrator(w.ctx, "ann", true))
	token, err := auth.IssueWithID(w.Key, "lost", "ann", "aa", time.Now().Add(time.Hour))
	require.NoError(t, err)
	pinned := aa.postJSON(token, "/v1/conversations", object{"name": "x", "members": []string{}, "zone": "inner"})["id"]
	invite := func(room any) string {
		made := aa.postJSON(token, fmt.Sprint("/v1/conversations/", room, "/invitations"), object{})
		return fmt.Sprint("/v1/invitations/", made["token"])
	}
	known := invite(tea)
	aa.addAndRemoveBot(token, "void")
	w.waitUntilReplicated()

	w.Isolate("bb")
	require.NoError(t, w.bb.Logins.SetAdministrator(w.ctx, "ann", false))
	_, err = w.bb.nodes.Admin().Revoke(w.ctx, admin.RevokeRequest{TokenID: "lost"})
	require.NoError(t, err)
	aa.postJSON(token, "/v1/bots", object{"name": "void"})
	void := []string{invite(tea), invite(pinned)}
	for _, room := range []any{tea, pinned} {
		aa.postJSON(token, "/v1/admin/retention/set", object{"room": room, "days": 1, "confirm": true})
	}
	_, err = aa.Logins.ResetPassword(w.ctx, aa.resetLink("ann", "amy"), "taken", nil)
	require.NoError(t, err)
	interrupt(w)
	w.Heal()
	w.waitUntilReplicated()
	w.waitUntilReplicated() // what they have undone

	for _, s := range w.sites {
		require.Empty(t, s.botsOf("ann"), s.Name())
		require.Empty(t, s.login("amy").PasswordHash, s.Name())
		policies, err := s.nodes.Admin().Retention(w.ctx, admin.RetentionRequest{})
		require.NoError(t, err)
		for _, room := range policies.Rooms {
			require.Zero(t, room.Days, s.Name())
		}
		require.ElementsMatch(t, []string{
			`user ann@aa {"action":"/bots","user":"ann:void"}`,
			`user ann@aa {"action":"/invitations","room":"` + tea + `"}`,
			`user ann@aa {"action":"/invitations","pinned":true}`,
			`administrator ann@aa {"action":"/retention/set","room":"` + tea + `"}`,
			`administrator ann@aa {"action":"/retention/set","pinned":true}`,
			`administrator ann@aa {"action":"/reset-link","user":"amy"}`,
		}, s.undone(), s.Name())
	}
	guest := w.Token("cid", "cc")
	for _, path := range void {
		require.Equal(t, http.StatusNotFound, w.cc.statusOf(guest, http.MethodPost, path))
	}
	require.Equal(t, http.StatusOK, w.cc.statusOf(guest, http.MethodPost, known))
}

func TestAuditLogIsListedWhileAnotherShardIsLost(t *testing.T) {
	run(t, worldtest.Config{Regions: []string{"aa"}}, func(t *testing.T, w *world) {
		w.aa.revoke("ann")
		w.aa.SetShardLost(1, true)
		page, err := w.aa.nodes.Admin().Audit(w.ctx, admin.PageRequest{})
		require.NoError(t, err)
		require.Len(t, page.Entries, 1)
		require.Equal(t, []string{"aa"}, page.Unreachable)
	})
}

// The second device signs in behind the partition, so no revocation from bb covers its token.
func TestBotsOfSignedOutDevicesAreVoid(t *testing.T) {
	run(t, twoWithAccounts, func(t *testing.T, w *world) {
		setup, err := w.aa.Logins.CreateSetupLink(w.ctx, "test")
		require.NoError(t, err)
		account := map[string]any{"user": "ann", "password": "plum ferry lantern", "token": true}
		account["link"] = "setup=" + setup.Secret
		addBot := func(signIn, name string) (token string) {
			token = fmt.Sprint(w.aa.postJSON("", signIn, account)["token"])
			w.aa.postJSON(token, "/v1/bots", map[string]any{"name": name})
			return token
		}
		w.aa.addAndRemoveBot(addBot("/v1/login/register", "known"), "void")
		w.whileCutOff(func() {
			_, err := w.bb.nodes.Admin().Revoke(w.ctx, admin.RevokeRequest{User: "ann"})
			require.NoError(t, err)
			time.Sleep(2 * time.Second) // virtual time
			addBot("/v1/login/password", "void")
		})
		for _, s := range w.sites {
			require.Equal(t, []string{"ann:known"}, s.botsOf("ann"))
		}
	})
}

// ann deletes her bots while a void removal keeps them out of the room.
func TestUndoGivesADeletedBotNoRoom(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		type object = map[string]any
		aa, tea, token := w.aa, w.open("ann", "amy", "ben"), w.Token("ann", "aa")
		require.NoError(t, aa.user("ann").Role(w.ctx, tea.id, event.RoleOwner, "amy"))
		aa.postJSON(token, "/v1/bots", object{"name": "scoped", "convs": []string{tea.id.String()}})
		aa.postJSON(token, "/v1/bots", object{"name": "free"})
		require.NoError(t, aa.user("ann").Add(w.ctx, tea.id, "ann:free"))
		w.whileCutOff(func() {
			require.NoError(t, w.bb.Accounts.Deactivate(w.ctx, "amy", time.Now()))
			for _, name := range []string{"scoped", "free"} {
				require.NoError(t, aa.user("amy").Remove(w.ctx, tea.id, "ann:"+name))
				require.Less(t, aa.statusOf(token, http.MethodDelete, "/v1/bots/"+name), 300)
			}
		})
		aa.postJSON(token, "/v1/bots", object{"name": "free"}) // no list had the room when it was deleted
		for _, bot := range []string{"ann:scoped", "ann:free"} {
			view, err := aa.ShardOf(tea.id).View(w.ctx, tea.id, bot)
			require.NoError(t, err)
			assert.Nil(t, view, bot)
		}
	})
}
