package scenarios

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/worldtest"
)

// drain runs parley admin drain in this region.
func (s *site) drain(region string, dnsWait time.Duration) admin.DrainVerdict {
	s.t.Helper()
	s.w.waitUntilListed(region)
	operator := s.nodes.Admin()
	request := admin.DrainRequest{Region: region, Reason: "new disks", DNSWaitSeconds: dnsWait.Seconds()}
	require.NoError(s.t, operator.Drain(s.w.ctx, request))

	verdict, err := operator.AwaitDrain(s.w.ctx, region, time.Minute, func(string) {})
	require.NoError(s.t, err)
	return verdict
}

func (s *site) undoDrain(region string) {
	s.t.Helper()
	require.NoError(s.t, s.nodes.Admin().Drain(s.w.ctx, admin.DrainRequest{Region: region, Undo: true}))
}

// checkDrain runs parley admin drain --dry-run in this region, and returns the verdict as one text.
func (s *site) checkDrain(region string) string {
	s.t.Helper()
	verdict, err := s.nodes.Admin().CheckDrain(s.w.ctx, region, time.Minute)
	require.NoError(s.t, err)
	return strings.Join(slices.Concat(verdict.Obstacles, verdict.Pending), "; ")
}

// passes reports whether the region passes a health check.
func (s *site) passes(path string) bool {
	s.t.Helper()
	request, err := http.NewRequestWithContext(s.w.ctx, http.MethodGet, s.nodes.URL()+path, nil)
	require.NoError(s.t, err)
	response, err := s.w.HTTP.Do(request)
	require.NoError(s.t, err)
	require.NoError(s.t, response.Body.Close())
	return response.StatusCode == http.StatusOK
}

func (s *site) waitUntilInDNS(want bool) {
	s.t.Helper()
	s.w.Eventually(fmt.Sprint(s.Name(), " passes the DNS check: ", want), func() bool {
		return s.passes("/readyz?dns") == want
	})
}

// offered returns the regions in /v1/locate.
func (s *site) offered() (names []string) {
	s.t.Helper()
	_, response := s.api(http.MethodGet, "/v1/locate", "", "")
	regions, _ := response["regions"].([]any)
	for _, r := range regions {
		place, _ := r.(map[string]any)
		names = append(names, fmt.Sprint(place["name"]))
	}
	return names
}

// watchedClient is a client that records when it gets a goaway.
type watchedClient struct {
	*worldtest.User

	mu      sync.Mutex
	goaways []time.Time
}

// watchGoaways connects a user to this region. With canRoam, the client may use other regions too.
func (s *site) watchGoaways(user string, canRoam bool) *watchedClient {
	s.t.Helper()
	c := &watchedClient{}
	notice := func(f wire.ServerFrame) {
		c.mu.Lock()
		defer c.mu.Unlock()
		if _, isGoaway := f.(*wire.Goaway); isGoaway {
			c.goaways = append(c.goaways, time.Now())
		}
	}

	c.User = s.w.Connect(user, client.Config{
		URLs:     s.nodes.URLs(),
		Token:    client.StaticToken(s.w.Token(user, s.w.homeOf(user).Name())),
		Roam:     canRoam,
		Handlers: client.Handlers{Notice: notice},
	})
	_, err := c.Connected(s.w.ctx)
	require.NoError(s.t, err)
	return c
}

func (c *watchedClient) sentAwayAt() []time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.goaways)
}

// waitForSession waits until a client is connected to a region, and served by another.
func (w *world) waitForSession(c *watchedClient, entry, home string) {
	w.t.Helper()
	w.WaitUntil(c.Name+" is served by "+home+" through "+entry, func(ctx context.Context) error {
		welcome, err := c.Connected(ctx)
		if err == nil && (welcome.Region != entry || welcome.Home != home) {
			err = fmt.Errorf("it is served by %s through %s", welcome.Home, welcome.Region)
		}
		return err
	})
}

// signInWithoutHome returns the home of a new user whose token names none.
func (s *site) signInWithoutHome(user string) string {
	s.t.Helper()
	u := s.w.Connect(user, client.Config{URLs: s.nodes.URLs(), Token: client.StaticToken(s.w.Token(user, ""))})
	defer u.Close()
	_, err := u.Connected(s.w.ctx)
	require.NoError(s.t, err)

	home, err := s.Homes.Home(s.w.ctx, user)
	require.NoError(s.t, err)
	return home
}

func TestDrainedRegionStopsAndReturnsUnnoticed(t *testing.T) {
	run(t, withStandby, func(t *testing.T, w *world) {
		aa, bb, cc := w.aa, w.bb, w.cc
		ann, cid := aa.watchGoaways("ann", true), aa.watchGoaways("cid", true)
		room := ann.CreateRoom("tea", cid.User)
		ann.Say(room, "before")

		began := time.Now()
		verdict := cc.drain("aa", 20*time.Second)
		require.Equal(t, admin.DrainVerdict{}, verdict)
		for _, c := range []*watchedClient{ann, cid} {
			require.Len(t, c.sentAwayAt(), 1, c.Name)
			require.GreaterOrEqual(t, c.sentAwayAt()[0].Sub(began), 19*time.Second, "DNS had time to follow")
		}
		require.True(t, aa.passes("/readyz"))
		require.False(t, aa.passes("/readyz?dns"))
		require.True(t, bb.passes("/readyz?dns"))
		require.Equal(t, []string{"bb", "cc"}, aa.offered())
		require.Equal(t, []string{"bb", "cc"}, cc.offered())

		aa.nodes.Stop()
		ann.Say(room, "meanwhile")
		cid.WaitFor(room, "meanwhile")
		bb.restart()
		bb.waitForProblem("aa drained by loopback at " + began.UTC().Format(time.DateOnly))
		bb.waitForProblem("UTC: new disks.")

		aa.start()
		w.waitUntilServedBy("ann", "bb")
		require.False(t, aa.passes("/readyz?dns"), "a restart doesn't end the drain")

		bb.undoDrain("aa")
		aa.waitUntilInDNS(true)
		w.waitForSession(ann, "aa", "aa")
		require.Equal(t, []string{"before", "meanwhile"}, ann.Messages(room))
		for _, s := range w.sites {
			s.waitForProblem("")
		}
	})
}

func TestDrainCountsTheClientsThatComeBack(t *testing.T) {
	run(t, withStandby, func(t *testing.T, w *world) {
		stuck := w.aa.watchGoaways("cid", false)
		verdict := w.aa.drain("aa", 0)
		require.Equal(t, []string{"clients that still depend on it: 1"}, verdict.Obstacles)
		require.Len(t, stuck.sentAwayAt(), 1, "it isn't sent away again")

		ctx, stop := context.WithCancel(w.ctx)
		var visitors sync.WaitGroup
		visitors.Go(func() {
			for ctx.Err() == nil {
				u, _ := client.New(client.Config{
					URLs: w.aa.nodes.URLs(), Token: client.StaticToken(w.Token("ben", "bb")), Dial: w.Dial,
				})
				_, _ = u.Connected(ctx)
				u.Close()
				time.Sleep(time.Second) // virtual time
			}
		})
		verdict = w.aa.drain("aa", 0)
		stop()
		visitors.Wait()
		require.Contains(t, fmt.Sprint(verdict.Warnings), "clients keep arriving")
	})
}

func TestDrainSendsClientsAwayAtTheConfiguredPace(t *testing.T) {
	cfg := withStandby
	cfg.Configure = func(c *config.Config) { c.Limits.ReconnectsPerSecond = 2 }
	run(t, cfg, func(t *testing.T, w *world) {
		var clients []*watchedClient
		for i := range 5 {
			clients = append(clients, w.aa.watchGoaways(fmt.Sprint("ann", i), true), w.aa.watchGoaways(fmt.Sprint("cid", i), true))
		}
		w.waitUntilStandbyIsPrepared()
		require.Zero(t, w.aa.drain("aa", 0).Clients)

		var times []time.Time
		for _, c := range clients {
			times = append(times, c.sentAwayAt()...)
		}
		slices.SortFunc(times, time.Time.Compare)
		require.Len(t, times, len(clients))
		for i := 1; i < len(times); i++ {
			require.GreaterOrEqual(t, times[i].Sub(times[i-1]), 390*time.Millisecond)
		}
	})
}

func TestDrainedRegionServesItsUsersWhileItsStandbyCannot(t *testing.T) {
	for fault, cause := range map[string]func(*world){
		"is stopped":  func(w *world) { w.bb.stop() },
		"is isolated": func(w *world) { w.Isolate("bb") },
		"is drained":  func(w *world) { w.cc.drain("bb", 0) },
	} {
		t.Run(fault, func(t *testing.T) {
			run(t, withStandby, func(t *testing.T, w *world) {
				direct, relayed := w.aa.watchGoaways("ann", false), w.cc.watchGoaways("ann", false)
				room := direct.CreateRoom("notes")
				w.cc.drain("aa", 0)
				w.waitForSession(relayed, "cc", "bb")
				direct.Say(room, "through the standby")
				w.WaitLinked()

				cause(w)
				w.waitForSession(direct, "aa", "aa")
				w.waitForSession(relayed, "cc", "aa")
				relayed.Say(room, "at home")
				require.Equal(t, []string{"through the standby", "at home"}, direct.Messages(room))
				require.Contains(t, w.cc.checkDrain("aa"), "its standby, bb, is")
			})
		})
	}
}

func TestDrainedRegionsStayInDNSIfNoOtherCanTakeTheirClients(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		aa, bb := w.aa, w.bb
		ann := aa.watchGoaways("ann", true)
		require.Contains(t, aa.drain("aa", 0).Obstacles, "it has no standby, so its users would be offline")
		require.Empty(t, ann.sentAwayAt(), "no other region could serve her")

		bb.stop()
		aa.waitUntilInDNS(true)
		aa.waitForProblem("It stays in DNS")
		bb.start()
		aa.waitUntilInDNS(false)

		require.Contains(t, aa.drain("bb", 0).Obstacles, "no other region can take its clients, so it stays in DNS")
		for _, s := range w.sites {
			s.waitUntilInDNS(true)
			require.Equal(t, []string{"aa", "bb"}, s.offered())
			require.Equal(t, s.Name(), s.signInWithoutHome("new-"+s.Name()))
		}
	})
}

func TestDrainedRegionGetsNoNewHomes(t *testing.T) {
	run(t, worldtest.Config{Standbys: map[string]string{"aa": "cc"}}, func(t *testing.T, w *world) {
		aa, bb := w.aa, w.bb
		bb.user("ben")
		bb.drain("aa", 0)

		require.Equal(t, "cc", aa.signInWithoutHome("zoe"))
		require.ErrorContains(t, bb.tryRehome("ben", "aa"), "aa is drained")
		_, err := bb.removeRegion(admin.RemovalRequest{Region: "bb", To: "aa", Dry: true})
		require.ErrorContains(t, err, "aa is drained")

		ann := aa.watchGoaways("ann", false) // her app has chosen her home
		w.waitForSession(ann, "aa", "cc")
		bb.undoDrain("aa")
		w.waitForSession(ann, "aa", "aa")
		require.Equal(t, "aa", aa.signInWithoutHome("zed"))
	})
}

func TestVisitsDuringADrainMoveNoHomes(t *testing.T) {
	run(t, withShortDays(worldtest.Config{}, true), func(t *testing.T, w *world) {
		w.aa.register("ann")
		w.aa.drain("aa", 0)
		w.bb.roam("ann")
		passDays(10)
		require.Contains(t, w.aa.roamers().Paused, "drained")

		w.aa.undoDrain("aa")
		passDays(10)
		w.waitUntilServedBy("ann", "aa")
	})
}

func TestDrainNamesWhatWouldBeNoticed(t *testing.T) {
	t.Run("pinned rooms", func(t *testing.T) {
		cfg := zoneHeldBy("aa", "bb")
		cfg.Standbys = map[string]string{"aa": "cc"}
		run(t, cfg, func(t *testing.T, w *world) {
			w.pin("ann")
			w.Eventually("cc is the standby", func() bool { return w.aa.Failovers.StandbyDecision() != nil })
			require.Contains(t, w.bb.checkDrain("aa"), "users who lack a pinned room while cc serves them")
		})
	})

	t.Run("sign-up", func(t *testing.T) {
		run(t, byMajority, func(t *testing.T, w *world) {
			w.waitForAgreement("aa", "bb", "cc")
			require.NotContains(t, w.aa.checkDrain("aa"), "registration")

			w.cc.stop()
			time.Sleep(10 * time.Second) // virtual time
			verdict := w.aa.checkDrain("aa")
			require.Contains(t, verdict, "a registration needs 2 regions, and 1 would be left")
			require.Contains(t, verdict, "cc may lack its latest messages")
		})
	})

	t.Run("the regions that it stands by for", func(t *testing.T) {
		run(t, worldtest.Config{Standbys: map[string]string{"aa": "bb", "bb": "cc"}}, func(t *testing.T, w *world) {
			w.aa.user("ann")
			w.waitUntilStandbyIsPrepared()
			verdict := w.cc.drain("bb", 0)
			require.Equal(t, admin.DrainVerdict{Warnings: []string{"aa has no standby while bb is stopped"}}, verdict)

			w.aa.stop()
			w.waitUntilServedBy("ann", "bb")
			require.Contains(t, w.cc.checkDrain("bb"), "it is serving the users of aa as their standby")
		})
	})

	t.Run("history and files", func(t *testing.T) {
		run(t, worldtest.Config{}, func(t *testing.T, w *world) {
			notes := w.open("ann")
			w.aa.say(notes, "ann", "a note")
			w.aa.sendFile(notes, "ann", "content")
			w.aa.closeClients()
			w.bb.nodes.Nodes[0].SetFreeReserves(1)
			w.addStandby()
			w.waitForStandbyOf("ann")
			w.Eventually("the history is missing", func() bool {
				return strings.Contains(w.aa.checkDrain("aa"), "conversations whose history bb")
			})

			w.bb.nodes.Nodes[0].SetFreeReserves(50)
			require.Equal(t, admin.DrainVerdict{}, w.aa.drain("aa", 0))
			w.aa.stop()
			require.Contains(t, w.bb.user("ann").Messages(notes.id), "a note")
		})
	})
}

func TestDrainDoesNotPassToANewRegionWithTheName(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		w.bb.drain("aa", 0)
		_, err := w.aa.removeRegion(admin.RemovalRequest{Region: "aa", To: "bb"})
		require.NoError(t, err)

		w.aa.destroy()
		w.aa.start()
		w.waitUntilListed("aa")
		w.aa.waitUntilInDNS(true)
		w.Eventually("bb knows", func() bool { return len(w.bb.status().Drains) == 0 })
	})
}

func TestDrainRefusesBadRequests(t *testing.T) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		w.waitUntilListed("aa")
		for want, request := range map[string]admin.DrainRequest{
			`region: "zz": want one of bb, cc, aa`: {Region: "zz"},
			"reason: want one line":                {Region: "aa", Reason: "a\x1b[2Jb"},
			"at most 200 characters":               {Region: "aa", Reason: strings.Repeat("é", 201)},
			"dns_wait_seconds: -1":                 {Region: "aa", DNSWaitSeconds: -1},
		} {
			require.ErrorContains(t, w.aa.nodes.Admin().Drain(w.ctx, request), want)
		}
	})
}
