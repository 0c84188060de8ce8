package scenarios

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// An app signs tokens for customer:17 and so on, and an ordinary user has the name customer.

// withFourShards has enough shards to keep a user, their name's prefix and their rooms apart.
var withFourShards = worldtest.Config{Regions: twoRegions.Regions, Shards: 4}

// ask sends a request with a token to the region's first node.
func (s *site) ask(token, method, path string, body map[string]any) (int, map[string]any) {
	s.t.Helper()
	if body == nil {
		body = map[string]any{}
	}
	return s.w.call(s.nodes.Nodes[0], method, path, http.Header{"Authorization": {"Bearer " + token}}, body)
}

// accepts reports whether a token is valid in the region.
func (s *site) accepts(token string) bool {
	s.t.Helper()
	status, answer := s.ask(token, http.MethodGet, "/v1/conversations", nil)
	require.Contains(s.t, []int{http.StatusOK, http.StatusUnauthorized}, status, answer)
	return status == http.StatusOK
}

// createBot creates a bot without limits, and returns its token.
func (s *site) createBot(creator, name string) string {
	s.t.Helper()
	return s.postJSON(s.w.Token(creator, s.Name()), "/v1/bots", map[string]any{"name": name})["token"].(string)
}

// membersOf returns the members of a room as a user sees them.
func (w *world) membersOf(u *worldtest.User, conv event.Conv) (users []string) {
	w.t.Helper()
	page, err := u.Members(w.ctx, wire.Members{Conv: conv, Limit: 100})
	require.NoError(w.t, err)
	for _, m := range page.Members {
		users = append(users, m.User)
	}
	return users
}

// replacedBots returns the names that parley admin bots --replaced lists.
func (s *site) replacedBots() (names []string) {
	s.t.Helper()
	page, err := s.nodes.Admin().ReplacedBots(s.w.ctx, admin.PageRequest{})
	require.NoError(s.t, err)
	for _, b := range page.Bots {
		names = append(names, b.User)
	}
	return names
}

// isPersonEverywhere reports whether all shards of all regions know that a user is a person.
func (w *world) isPersonEverywhere(user string) bool {
	for _, s := range w.sites {
		for _, sh := range s.Shards() {
			if a, err := sh.Account(w.ctx, user); err != nil || !state.IsPerson(a) {
				return false
			}
		}
	}
	return true
}

func TestNobodyCreatesABotUnderThePrefixOfPeople(t *testing.T) {
	run(t, withFourShards, func(t *testing.T, w *world) {
		w.aa.nodes.SignIn("customer")
		earlier := w.aa.createBot("customer", "ci")
		w.bb.nodes.SignIn("customer:17")
		w.waitUntilReplicated()

		status, answer := w.aa.ask(w.Token("customer", "aa"), http.MethodPost, "/v1/bots", map[string]any{"name": "19"})
		require.Equal(t, http.StatusForbidden, status)
		require.Contains(t, fmt.Sprint(answer), `usernames start with "customer:"`)
		home, err := w.aa.Homes.Home(w.ctx, "customer:19")
		require.NoError(t, err)
		require.Empty(t, home, "the name is still free")

		bot := &logpb.Bot{User: "customer:19", Hash: make([]byte, 32)}
		_, err = w.aa.UserShard("customer").Execute(w.ctx, &logpb.Command{PutBot: bot})
		requireRefused(t, coded.Forbidden, err)

		require.True(t, w.aa.accepts(earlier))
		require.True(t, w.bb.accepts(w.bb.createBot("customer:17", "ci")))
	})
}

func TestPersonEndsTheBotThatHasTheirName(t *testing.T) {
	run(t, withFourShards, func(t *testing.T, w *world) {
		customer, ann := w.aa.nodes.SignIn("customer"), w.aa.user("ann")
		token, other := w.aa.createBot("customer", "19"), w.aa.createBot("customer", "ci")
		bot := w.Connect("the bot", client.Config{URLs: w.aa.nodes.URLs(), Token: client.StaticToken(token)})
		_, err := bot.Connected(w.ctx)
		require.NoError(t, err)
		lobby := ann.CreateRoom("lobby", customer)
		require.NoError(t, ann.Add(w.ctx, lobby, "customer:19"))
		invitation, err := bot.Invite(w.ctx, wire.Invite{Conv: lobby, Uses: 1})
		require.NoError(t, err)
		change := &logpb.NotificationChange{User: "customer:19", Email: new("squatter@example.net")}
		_, err = w.aa.UserShard("customer:19").Execute(w.ctx, &logpb.Command{ChangeNotifications: change})
		require.NoError(t, err)
		w.waitUntilReplicated()

		person := w.bb.nodes.SignIn("customer:19")
		secret := ann.CreateRoom("secret", person)
		ann.Say(secret, "hello")
		person.WaitFor(secret, "hello")

		w.Eventually("the bot is disconnected", func() bool { return bot.Err() != nil })
		require.False(t, slices.ContainsFunc(bot.Received(), func(e *event.Event) bool { return e.Conv == secret }))
		for _, s := range w.sites {
			require.False(t, s.accepts(token), s.Name())
			require.True(t, s.accepts(other), s.Name())
			require.Equal(t, []string{"customer:19"}, s.replacedBots())
		}
		settings, err := w.aa.Accounts.Notifications(w.ctx, []string{"customer:19"})
		require.NoError(t, err)
		require.Empty(t, settings["customer:19"].GetEmail())
		_, err = w.aa.user("abe").Join(w.ctx, invitation.Token)
		require.Error(t, err)

		status, _ := w.aa.ask(w.Token("customer", "aa"), http.MethodDelete, "/v1/bots/19", nil)
		require.Equal(t, http.StatusNotFound, status)
		profiles, err := ann.Profiles(w.ctx, "customer:19", "customer:ci")
		require.NoError(t, err)
		require.Equal(t, []bool{false, true}, []bool{profiles[0].IsBot, profiles[1].IsBot})
		require.Equal(t, []string{"ann", "customer:19"}, w.membersOf(person, secret))
	})
}

func TestBotThatCrossesAPersonsFirstSignInEnds(t *testing.T) {
	run(t, withFourShards, func(t *testing.T, w *world) {
		w.aa.nodes.SignIn("customer")
		w.aa.createBot("customer", "19") // only a name that the region knows can be reused in a partition
		status, _ := w.aa.ask(w.Token("customer", "aa"), http.MethodDelete, "/v1/bots/19", nil)
		require.Less(t, status, 300)

		var token string
		w.whileCutOff(func() {
			require.NoError(t, w.bb.People.Admit(w.ctx, "customer:19"))
			token = w.aa.createBot("customer", "19")
			require.True(t, w.aa.accepts(token))
		})

		for _, s := range w.sites {
			require.False(t, s.accepts(token), s.Name())
		}
	})
}

func TestPeopleDoNotFollowTheUserWhoHasTheirPrefix(t *testing.T) {
	run(t, withFourShards, func(t *testing.T, w *world) {
		customer, ann := w.aa.nodes.SignIn("customer"), w.aa.user("ann")
		w.aa.createBot("customer", "ci")
		p17, p18 := w.aa.nodes.SignIn("customer:17"), w.bb.nodes.SignIn("customer:18")
		people := []string{"ann", "customer:17", "customer:18"}
		newRoom := func(owner *worldtest.User, name string) event.Conv {
			conv := owner.CreateRoom(name)
			require.NoError(t, owner.Add(w.ctx, conv, append(people, "customer", "customer:ci")...))
			return conv
		}

		left := newRoom(ann, "left")
		require.NoError(t, customer.Remove(w.ctx, left, "customer"))
		require.Equal(t, people, w.membersOf(ann, left), "only the bot leaves with its creator")
		require.NoError(t, p17.Add(w.ctx, left, "customer"), "unlike a bot, a person can add him back")

		banned := newRoom(ann, "banned")
		require.NoError(t, ann.Ban(w.ctx, banned, "customer"))
		require.Equal(t, people, w.membersOf(ann, banned))
		require.NoError(t, ann.Remove(w.ctx, banned, "customer:17"))
		require.NoError(t, ann.Add(w.ctx, banned, "customer:17"))

		news := newRoom(customer, "news")
		require.NoError(t, customer.Configure(w.ctx, wire.Configure{Conv: news, Announcement: new(true)}))
		_, err := p17.Send(w.ctx, wire.Send{Conv: news, Kind: event.KindMessage, Text: "as the owner's bot"})
		require.ErrorContains(t, err, "Only owners")

		direct, err := ann.Create(w.ctx, wire.Create{Kind: event.ConvDM, Members: []string{"customer"}})
		require.NoError(t, err)
		require.NoError(t, ann.Block(w.ctx, direct.ID))
		_, err = p17.Send(w.ctx, wire.Send{Conv: left, Kind: event.KindMessage, Text: "hi", Mentions: []string{"ann"}})
		require.NoError(t, err)
		activity, err := ann.Activity(w.ctx, wire.ListActivity{Limit: 10})
		require.NoError(t, err)
		require.Len(t, activity.Items, 1, "her block of customer doesn't silence him")

		_, err = w.aa.nodes.Admin().Erase(w.ctx, admin.EraseRequest{User: "customer"})
		require.NoError(t, err)
		w.waitUntilReplicated()
		p18.Say(left, "still here")
		p17.WaitFor(left, "still here")
		require.Equal(t, []string{"hi", "still here"}, ann.Messages(left))
		require.True(t, w.aa.accepts(w.Token("customer:17", "aa")))
		require.True(t, w.aa.accepts(w.Token("customer:20", "aa")), "nor is a new person refused")
	})
}

func TestDecisionsOfPeopleDoNotRestOnTheUserWhoHasTheirPrefix(t *testing.T) {
	run(t, withFourShards, func(t *testing.T, w *world) {
		customer, ann, ben := w.aa.nodes.SignIn("customer"), w.aa.user("ann"), w.bb.user("ben")
		p17, p18 := w.bb.nodes.SignIn("customer:17"), w.bb.nodes.SignIn("customer:18")
		bob := w.bb.user("bob")
		conv := ann.CreateRoom("tea", customer, ben, p17)

		w.whileCutOff(func() {
			require.NoError(t, ann.Ban(w.ctx, conv, "customer"))
			_, err := w.aa.nodes.Admin().Deactivate(w.ctx, "customer")
			require.NoError(t, err)
			require.NoError(t, ben.Add(w.ctx, conv, p18.Name))
			require.NoError(t, p17.Add(w.ctx, conv, bob.Name))
		})

		for _, u := range []*worldtest.User{ann, ben} {
			require.Equal(t, []string{"ann", "ben", "bob", "customer:17", "customer:18"}, w.membersOf(u, conv))
		}
	})
}

func TestPersonWithAColonHasThePowersOfAPerson(t *testing.T) {
	run(t, withFourShards, func(t *testing.T, w *world) {
		ann, operator := w.aa.user("ann"), w.aa.nodes.Admin()
		lobby, err := ann.Create(w.ctx, wire.Create{Kind: event.ConvRoom, Name: "lobby", Public: true})
		require.NoError(t, err)
		require.NoError(t, operator.SetDefaultRoom(w.ctx, lobby.ID.String(), true))

		p17 := w.aa.nodes.SignIn("customer:17")
		w.Eventually("he joins the default room", func() bool { return len(w.membersOf(ann, lobby.ID)) == 2 })
		welcome, err := p17.Connected(w.ctx)
		require.NoError(t, err)
		require.True(t, welcome.Calls)
		direct, err := ann.Create(w.ctx, wire.Create{Kind: event.ConvDM, Members: []string{p17.Name}})
		require.NoError(t, err)
		require.NoError(t, ann.Signal(w.ctx, wire.Signal{Conv: direct.ID, Payload: "ring"}))

		role := admin.SetRoleRequest{Room: lobby.ID.String(), User: p17.Name, Role: event.RoleOwner}
		require.NoError(t, operator.SetRole(w.ctx, role))
		_, err = operator.Promote(w.ctx, p17.Name)
		require.NoError(t, err)
		w.waitUntilReplicated()
		administrators, err := w.bb.nodes.Admin().Administrators(w.ctx)
		require.NoError(t, err)
		require.Equal(t, []string{p17.Name}, administrators.Users)

		token := w.aa.createBot(p17.Name, "ci")
		_, err = operator.Promote(w.ctx, "customer:17:ci")
		require.ErrorContains(t, err, "is a bot")
		require.NoError(t, ann.Add(w.ctx, lobby.ID, "customer:17:ci"))
		page, err := operator.Members(w.ctx, admin.MembersRequest{Room: lobby.ID.String()})
		require.NoError(t, err)
		require.Equal(t, []bool{false, true}, []bool{page.Members[1].IsBot, page.Members[2].IsBot})

		_, err = operator.Revoke(w.ctx, admin.RevokeRequest{User: p17.Name})
		require.NoError(t, err)
		w.Eventually("signing him out suspends his bot", func() bool { return !w.aa.accepts(token) })
	})
}

func TestPeopleNotifyAndAreNotifiedLikeAnybody(t *testing.T) {
	hook := newWebhook(t)
	run(t, worldtest.Config{Regions: []string{"aa"}, Configure: hook.configure}, func(t *testing.T, w *world) {
		w.aa.nodes.SignIn("customer")
		p17, p18 := w.aa.nodes.SignIn("customer:17"), w.aa.nodes.SignIn("customer:18")
		open := func(user string) event.Conv {
			direct, err := p18.Create(w.ctx, wire.Create{Kind: event.ConvDM, Members: []string{user}})
			require.NoError(t, err)
			return direct.ID
		}
		require.NoError(t, p18.Block(w.ctx, open("customer")))
		direct := open(p17.Name)
		p18.Close()

		p17.Say(direct, "hello")
		hook.waitFor(w, "hello")
	})
}

func TestEachPersonHasTheirOwnQuota(t *testing.T) {
	const size = 100 << 10
	cfg := worldtest.Config{Regions: []string{"aa"}, Configure: func(c *config.Config) {
		c.Files.FileBytes, c.Files.UserBytes = size, size
	}}
	run(t, cfg, func(t *testing.T, w *world) {
		upload := func(u *worldtest.User) error {
			_, err := u.Upload(w.ctx, event.File{Name: "a", Size: size}, strings.NewReader(strings.Repeat("x", size)))
			return err
		}
		for _, name := range []string{"customer", "customer:17", "customer:18"} {
			require.NoError(t, upload(w.aa.nodes.SignIn(name)), name)
		}

		token := client.StaticToken(w.aa.createBot("customer:17", "ci"))
		bot := w.Connect("the bot", client.Config{URLs: w.aa.nodes.URLs(), Token: token})
		require.ErrorContains(t, upload(bot), "enough storage", "a bot uses its creator's quota")

		_, err := w.aa.nodes.Admin().Erase(w.ctx, admin.EraseRequest{User: "customer:18"})
		require.NoError(t, err)
		users, err := w.aa.nodes.Admin().Users(w.ctx, admin.PageRequest{Query: "customer"})
		require.NoError(t, err)
		var used []int64
		for _, u := range users.Users {
			used = append(used, *u.StorageBytes)
		}
		require.Equal(t, []int64{size, size, 0}, used)
	})
}

func TestUpgradeRecordsEarlierPeople(t *testing.T) {
	run(t, withRecording("v9-people", withFourShards), func(t *testing.T, w *world) {
		people := []string{"customer:17", "customer:18", "customer:19"}
		for _, user := range people {
			w.Eventually(user+" is a person", func() bool { return w.isPersonEverywhere(user) })
		}

		bots := w.recorded().Tokens
		require.False(t, w.aa.accepts(bots["customer:19"]))
		require.True(t, w.aa.accepts(bots["customer:ci"]))
		require.Equal(t, []string{"customer:19"}, w.bb.replacedBots())

		conv := w.recordedRoom("tea").id
		require.NoError(t, w.aa.nodes.SignIn("customer").Remove(w.ctx, conv, "customer"))
		require.Equal(t, append([]string{"ann"}, people...), w.membersOf(w.aa.user("ann"), conv))

		time.Sleep(5 * time.Minute) // virtual time
		require.True(t, w.aa.accepts(w.aa.createBot("ann", "ci")), "neither pass takes ann:failed for a person")
	})
}
