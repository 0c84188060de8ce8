package scenarios

import (
	"context"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/follow"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/event"
)

// daysToSettle is after how many days of a connection its user would move.
const daysToSettle = 10

// verdicts returns "moves", or why they stay, for each user of a site who has settled elsewhere.
func (s *site) verdicts() map[string]string {
	s.t.Helper()
	all := make(map[string]string)
	for _, r := range s.roamers().Users {
		all[r.User], _, _ = strings.Cut(r.Stays, ": ") // without a date
		if r.Stays == "" {
			all[r.User] = "moves"
		}
	}
	return all
}

// follow moves a user of a site as the job would.
func (s *site) follow(user, to string) {
	s.t.Helper()
	require.NoError(s.t, s.nodes.Admin().Follow(s.w.ctx, follow.Roamer{User: user, To: to}))
}

// travel closes the clients of some users, and connects them through a site until they have settled there.
func (s *site) travel(users ...*worldtest.User) {
	s.t.Helper()
	for _, u := range users {
		u.Close()
		u.Client = s.roam(u.Name).Client
	}
	passDays(daysToSettle)
}

// Everyone lives near bb, and opens the address of aa every day. Only ann's and cat's clients switch by themselves.
func TestConnectionThatIsSoonLeftForANearerRegionIsNoVisit(t *testing.T) {
	const day = 12 * time.Second // longer than a client takes to switch
	cfg := withShortDays(worldtest.Config{}, false)
	cfg.Configure = func(c *config.Config) { c.Homes.Period = 7 * day }
	run(t, cfg, func(t *testing.T, w *world) {
		dial := func(ctx context.Context, network, address string) (net.Conn, error) {
			conn, err := w.Dial(ctx, network, address)
			if err != nil || "http://"+address == w.bb.nodes.URL() {
				return conn, err
			}
			return slowConn{conn}, nil
		}
		open := func(user string) *worldtest.User {
			token := client.StaticToken(w.Token(user, w.homeOf(user).Name()))
			return w.Connect(user, client.Config{URLs: w.aa.nodes.URLs(), Token: token, Roam: true, Dial: dial})
		}
		time.Sleep(day + day/4) // virtual time
		w.bb.roam("amy")
		w.bb.roam("abe")
		stays := w.aa.roam("abe")
		_, err := stays.Ping(w.ctx, wire.Ping{RTT: map[string]float64{"aa": 90, "bb": 1}})
		require.NoError(t, err)
		for range 9 {
			tomorrow := time.Now().Add(day)
			w.aa.roam("amy").Close()
			clients := []*worldtest.User{open("ann"), open("cat")}
			_, err := clients[0].Download(w.ctx, event.Conv{1}, "picture") // opens a session for HTTP requests
			require.Error(t, err)
			for _, u := range clients {
				w.Eventually(u.Name+" is connected to bb", func() bool {
					welcome, err := u.Connected(w.ctx)
					return err == nil && welcome.Region == "bb"
				})
				u.Close()
			}
			time.Sleep(time.Until(tomorrow)) // virtual time
		}
		require.Equal(t, map[string]string{"ann": "moves"}, w.aa.verdicts())
		require.Equal(t, map[string]string{"cat": "moves"}, w.cc.verdicts())
	})
}

func TestConnectionCountsAgainAfterItsHomeHasRestarted(t *testing.T) {
	run(t, withShortDays(twoRegions, false), func(t *testing.T, w *world) {
		passDays(2)
		w.bb.roam("ann")
		passDays(2)
		w.aa.restart()
		passDays(daysToSettle)
		require.Equal(t, map[string]string{"ann": "moves"}, w.aa.verdicts())
	})
}

// ann has connected through bb before, as in the test above, but bb has since learned that cc is nearer to her network.
func TestMisroutedConnectionNeverCounts(t *testing.T) {
	run(t, withShortDays(worldtest.Config{}, false), func(t *testing.T, w *world) {
		passDays(2)
		ann := w.bb.roam("ann")
		passDays(2)
		ann.Close()
		for _, user := range []string{"amy", "abe", "ada"} {
			u := w.bb.roam(user)
			_, err := u.Ping(w.ctx, wire.Ping{RTT: map[string]float64{"aa": 90, "bb": 90, "cc": 1}})
			require.NoError(t, err)
			u.Close()
		}
		welcome, err := w.bb.roam("ann").Connected(w.ctx)
		require.NoError(t, err)
		require.NotNil(t, welcome.Better)
		passDays(daysToSettle)
		require.Empty(t, w.aa.verdicts())
	})
}

func TestHomeReturnsEarlyOnlyOnce(t *testing.T) {
	run(t, withShortDays(twoRegions, false), func(t *testing.T, w *world) {
		passDays(2)
		ann, amy := w.bb.roam("ann"), w.bb.roam("amy")
		passDays(daysToSettle)
		w.aa.follow("ann", "bb")
		w.aa.rehome("amy", "bb") // an operator's choice
		require.Equal(t, []string{"aa"}, w.bb.exportAccount("ann").FormerHomes)
		w.aa.travel(ann, amy)
		require.Equal(t, map[string]string{"ann": "moves", "amy": "moved recently"}, w.bb.verdicts())
		w.bb.follow("ann", "aa")
		w.bb.travel(ann)
		require.Equal(t, map[string]string{"ann": "moved recently"}, w.aa.verdicts())
	})
}

func TestHomeReturnsFromAZoneWithoutPinnedRooms(t *testing.T) {
	cfg := withShortDays(twoRegions, false)
	cfg.Zones = map[string][]string{"eu": {"bb"}}
	run(t, cfg, func(t *testing.T, w *world) {
		passDays(2)
		ann, amy, ben := w.bb.roam("ann"), w.bb.roam("amy"), w.bb.user("ben")
		passDays(daysToSettle)
		w.aa.follow("ann", "bb")
		w.aa.follow("amy", "bb")
		pinned := wire.Create{Kind: event.ConvRoom, Name: "tea", Zone: "eu", Members: []string{"amy"}}
		_, err := ben.Create(w.ctx, pinned)
		require.NoError(t, err)
		passDays(20) // the rest ends during the next trip
		w.aa.travel(ann, amy, ben)
		require.Equal(t, map[string]string{
			"ann": "moves",
			"amy": "in a room that is pinned elsewhere",
			"ben": "would leave zone eu",
		}, w.bb.verdicts())
		require.Error(t, w.bb.nodes.Admin().Follow(w.ctx, follow.Roamer{User: "amy", To: "aa"}))
		w.bb.follow("ann", "aa")
	})
}

func TestNobodyMovesToARegionThatLacksWhatTheirHomeHas(t *testing.T) {
	run(t, withShortDays(twoRegions, false), func(t *testing.T, w *world) {
		w.aa.nodes.Configure = func(c *config.Config) { c.Standby = "bb" }
		w.bb.nodes.Configure = func(c *config.Config) { c.Files.FileBytes = 0 }
		w.aa.restart()
		w.bb.restart()
		passDays(3)
		w.aa.travel(w.bb.user("ben"))
		w.bb.travel(w.aa.user("ann"))
		require.Equal(t, map[string]string{"ann": "bb has no file storage and no standby"}, w.aa.verdicts())
		require.Error(t, w.aa.nodes.Admin().Follow(w.ctx, follow.Roamer{User: "ann", To: "bb"}))
		require.Equal(t, map[string]string{"ben": "moves"}, w.bb.verdicts())
	})
}

func TestNodeWithoutAVoteKnowsOfItsRegionsBackups(t *testing.T) {
	cfg := withShortDays(twoRegions, false)
	shortenDays, backups := cfg.Configure, t.TempDir()
	cfg.Voters = 2
	cfg.Configure = func(c *config.Config) {
		shortenDays(c)
		c.Log.Voters = c.Log.Voters[:1]
		if c.Region == "aa" && c.Node == c.Log.Voters[0] {
			c.Backup.To = backups
		}
	}
	run(t, cfg, func(t *testing.T, w *world) {
		passDays(2)
		w.bb.travel(w.aa.user("ann"))
		v, err := w.aa.nodes.Nodes[1].Admin().Visits(w.ctx, "ann")
		require.NoError(t, err)
		require.Equal(t, "bb has no scheduled backups", v.Stays)
	})
}

func TestNobodyMovesToAClosedRegion(t *testing.T) {
	run(t, withShortDays(twoRegions, false), func(t *testing.T, w *world) {
		passDays(2)
		w.bb.travel(w.aa.user("ann"))
		for _, s := range w.sites { // either region can close it
			s.nodes.Configure = func(c *config.Config) { c.Homes.ClosedRegions = []string{"bb"} }
			s.restart()
			w.Eventually("bb is closed", func() bool { return w.aa.verdicts()["ann"] == "bb is closed to arrivals" })
			s.nodes.Configure = nil
			s.restart()
			w.Eventually("bb is open", func() bool { return w.aa.verdicts()["ann"] == "moves" })
		}
	})
}

func TestOperatorLearnsWhyAUserStays(t *testing.T) {
	run(t, withShortDays(twoRegions, false), func(t *testing.T, w *world) {
		passDays(2)
		w.bb.roam("ann")
		w.aa.roam("ann")
		passDays(2)
		api := w.bb.nodes.Admin() // not her home
		v, err := api.Visits(w.ctx, "ann")
		require.NoError(t, err)
		require.Equal(t, "aa", v.Home)
		require.Equal(t, "connected through several regions in the last period: aa, bb", v.Stays)
		require.Equal(t, "bb", v.Visits[0].Region)
		require.WithinDuration(t, time.Now(), v.Visits[0].Day, 2*followDay)
		_, err = api.Visits(w.ctx, "nobody")
		require.ErrorContains(t, err, "not registered")
	})
}
