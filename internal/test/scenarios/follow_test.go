package scenarios

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/follow"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/internal/transfer/archive"
	"github.com/parley-chat/parley/internal/transfer/exporter"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// followDay is the length of a day in a world that withShortDays has configured.
const followDay = 2 * time.Second

// withShortDays returns a world whose regions are far enough apart for homes to follow users.
func withShortDays(cfg worldtest.Config, isOn bool) worldtest.Config {
	cfg.Delay, cfg.Shards = 20*time.Millisecond, 1
	cfg.Configure = func(c *config.Config) { c.Homes = config.Homes{FollowUsers: isOn, Period: 7 * followDay} }
	return cfg
}

func passDays(days int) { time.Sleep(time.Duration(days) * followDay) } // virtual time

// roam connects a user of aa through a site.
func (s *site) roam(name string) *worldtest.User {
	s.t.Helper()
	token := client.StaticToken(s.w.Token(name, "aa"))
	u := s.w.Connect(name, client.Config{URLs: s.nodes.URLs(), Token: token, MaxBackoff: time.Second})
	_, err := u.Connected(s.w.ctx)
	require.NoError(s.t, err)
	return u
}

func (s *site) roamer(user string) *logpb.Roamer {
	s.t.Helper()
	x, err := whenAvailable(s.w, func() (*logpb.Roamer, error) { return s.Moves.Roamer(s.w.ctx, user) })
	require.NoError(s.t, err)
	return x
}

func (s *site) roamers() admin.Roamers {
	s.t.Helper()
	all, err := s.nodes.Admin().Roamers(s.w.ctx)
	require.NoError(s.t, err)
	return all
}

func TestHomesFollowUsersWhoHaveSettledElsewhere(t *testing.T) {
	run(t, withShortDays(twoRegions, true), func(t *testing.T, w *world) {
		passDays(2)
		online, offline, local := w.bb.roam("online"), w.bb.roam("offline"), w.aa.roam("local")
		w.bb.roam("exempt")
		w.bb.roam("both")
		w.aa.roam("both")
		room := online.CreateRoom("tea", local)
		bot := w.bb.postJSON(w.Token("online", "aa"), "/v1/bots", map[string]any{"name": "ci"})["token"].(string)
		w.Connect("online:ci", client.Config{URLs: w.bb.nodes.URLs(), Token: client.StaticToken(bot)})
		w.bb.postJSON(w.Token("script", "aa"), "/v1/bots", map[string]any{"name": "ci"})
		require.NoError(t, w.bb.nodes.Admin().Exempt(w.ctx, "exempt", true))
		passDays(7)
		require.NotEmpty(t, w.aa.roamer("script").GetRoaming().GetVisits(), "HTTP requests count")
		require.Empty(t, w.aa.roamer("online:ci").GetRoaming().GetVisits(), "bots don't")
		require.NoError(t, w.aa.nodes.Admin().Exempt(w.ctx, "script:ci", true))
		offline.Close()
		w.Eventually("offline has moved", func() bool { return w.aa.roamer("offline").GetHome() == "bb" })
		require.Equal(t, "aa", w.aa.roamer("online").GetHome(), "a user who is online gets a day to go offline")
		w.Eventually("online has moved", func() bool { return w.bb.roamer("online").GetHome() == "bb" })
		online.Say(room, "hello")
		local.WaitFor(room, "hello")
		passDays(2)
		require.Equal(t, "bb", w.aa.roamer("online:ci").GetHome())
		require.Equal(t, []follow.Roamer{
			{User: "exempt", To: "bb", Days: 7, Stays: "exempt"},
			{User: "script", To: "bb", Days: 7, Stays: "bot script:ci is exempt"}, // its session lasts a minute
		}, w.aa.roamers().Users)
		require.Equal(t, "aa", w.aa.roamer("both").GetHome())
		require.Empty(t, w.aa.roamer("local").GetRoaming().GetVisits())
		audit, err := w.bb.nodes.Admin().Audit(w.ctx, admin.PageRequest{Query: "/users/follow"})
		require.NoError(t, err)
		require.Len(t, audit.Entries, 2)
		e := audit.Entries[0]
		require.Equal(t, `homes.follow_users {"user":"online","to":"bb"} ok`, e.Who+" "+e.Request+" "+e.Outcome)
	})
}

func TestOperatorMovesRoamersWhileTheSettingIsOff(t *testing.T) {
	run(t, withShortDays(twoRegions, false), func(t *testing.T, w *world) {
		passDays(2)
		w.bb.roam("ann")
		w.bb.roam("amy")
		w.bb.roam("abe").Close()
		api := w.aa.nodes.Admin()
		require.ErrorContains(t, api.Follow(w.ctx, follow.Roamer{User: "ann", To: "bb"}), "ann wouldn't move")
		passDays(10)
		require.Empty(t, w.aa.roamer("abe").GetRoaming().GetVisits(), "visits expire")
		all := w.aa.roamers()
		want := []follow.Roamer{{User: "amy", To: "bb", Days: 7}, {User: "ann", To: "bb", Days: 7}}
		require.Equal(t, admin.Roamers{Users: want}, all)
		require.NoError(t, api.Follow(w.ctx, all.Users[1]))
		require.Equal(t, "bb", w.bb.roamer("ann").GetHome())

		visits := w.bb.exportAccount("amy").Visits
		require.GreaterOrEqual(t, len(visits), 8)
		require.Equal(t, "bb", visits[0].Region)
		_, err := w.bb.nodes.Admin().Erase(w.ctx, admin.EraseRequest{User: "amy"})
		require.NoError(t, err)
		passDays(1)
		require.Empty(t, w.aa.roamer("amy").GetRoaming().GetVisits())
	})
}

// exportAccount returns account.json from the export of a user.
func (s *site) exportAccount(user string) (account archive.Account) {
	s.t.Helper()
	body, err := s.nodes.Admin().Export(s.w.ctx, exporter.Request{User: user})
	require.NoError(s.t, err)
	defer body.Close()
	data, err := io.ReadAll(body)
	require.NoError(s.t, err)
	files, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	require.NoError(s.t, err)
	file, err := files.Open("account.json")
	require.NoError(s.t, err)
	require.NoError(s.t, json.NewDecoder(file).Decode(&account))
	return account
}

func TestConnectionsThatTroubleHasDivertedNeverCount(t *testing.T) {
	emptyTo := func(w *world, to string) {
		_, err := w.cc.nodes.Admin().MoveCandidates(w.ctx, admin.RehomeRequest{From: "cc", To: to})
		require.NoError(w.t, err)
	}
	for name, c := range map[string]struct {
		begin, end func(*world)
		paused     string
	}{
		"outage":  {func(w *world) { w.cc.stop() }, func(w *world) { w.cc.start() }, "unreachable"},
		"removal": {func(w *world) { emptyTo(w, "aa") }, func(w *world) { emptyTo(w, "cc") }, "cc: it is being emptied"},
	} {
		t.Run(name, func(t *testing.T) {
			run(t, withShortDays(worldtest.Config{}, true), func(t *testing.T, w *world) {
				c.begin(w)
				passDays(4)
				w.bb.roam("ann")
				passDays(2)
				require.Contains(t, w.aa.roamers().Paused, c.paused)
				c.end(w)
				w.Eventually("all regions are healthy", func() bool { return w.aa.roamers().Paused == "" })
				passDays(1)
				w.bb.roam("amy")
				passDays(2)
				require.NotEmpty(t, w.aa.roamer("amy").GetRoaming().GetVisits())
				for _, v := range w.aa.roamer("ann").GetRoaming().GetVisits() {
					require.True(t, v.GetIsDiverted())
				}
			})
		})
	}
}

func TestExemptionOutlastsAMoveAndTheLossOfTheHome(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		w.aa.register("ann")
		require.ErrorContains(t, w.aa.nodes.Admin().Exempt(w.ctx, "nobody", true), "not registered")
		require.NoError(t, w.aa.nodes.Admin().Exempt(w.ctx, "ann", true))
		w.aa.rehome("ann", "bb")
		require.True(t, w.bb.roamer("ann").GetIsExempt())
		w.bb.destroy()
		w.bb.start()
		w.Eventually("bb has the exemption again", func() bool { return w.bb.roamer("ann").GetIsExempt() })
	})
}

func TestHomesDoNotFollowUsersWhileClientsCannotReachARegion(t *testing.T) {
	cfg := twoRegions
	cfg.Configure = func(c *config.Config) { c.Probes.Every, c.Homes.Period = 2*time.Second, 70*time.Second }
	run(t, cfg, func(t *testing.T, w *world) {
		w.Eventually("all regions are healthy", func() bool { return w.bb.roamers().Paused == "" })
		w.aa.nodes.Configure = func(c *config.Config) { // its links still work
			c.Edge.Advertise, c.Edge.Listen = "http://"+c.Edge.Listen, strings.TrimSuffix(c.Edge.Listen, "0")
		}
		w.aa.restart()
		time.Sleep(time.Minute) // virtual time
		w.Eventually("moves are paused", func() bool { return w.aa.roamers().Paused == "bb: its probes of aa fail" })
	})
}
