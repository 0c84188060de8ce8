package scenarios

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/internal/transport/wan"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

const (
	// narrow is the bandwidth at which every transfer between regions must still finish.
	narrow = 256 * wan.Kbit
	// longText is the size of a long message. Four of them take a second at that bandwidth.
	longText = 8000
)

// runDistant runs a test in regions that are 80 ms apart, and fails it if a standby ever takes over.
func runDistant(t *testing.T, cfg worldtest.Config, test func(*testing.T, *world)) {
	t.Helper()
	var failovers atomic.Int64
	cfg.Delay, cfg.Shards = 40*time.Millisecond, 4
	cfg.ObserveCommand = func(_ string, c *logpb.Command) {
		if c.GetFailover().GetActive() {
			failovers.Add(1)
		}
	}
	run(t, cfg, func(t *testing.T, w *world) {
		test(t, w)
		require.Zero(t, failovers.Load(), "failovers")
	})
}

// fill has ann write count messages of a size to each room, and returns their total size.
func (w *world) fill(count, size int, rooms ...*room) int {
	text := "tea" + strings.Repeat(".", size-3)
	for i := range count {
		for _, r := range rooms {
			e := &event.Event{Conv: r.id, From: "ann", Key: fmt.Sprint(i), Kind: event.KindMessage, Text: text}
			w.aa.execute(r, &logpb.Command{PostEvent: logpb.FromEvent(e)})
		}
	}
	return count * size * len(rooms)
}

func (w *world) openRooms(count int, users ...string) (rooms []*room) {
	for range count {
		rooms = append(rooms, w.open(users...))
	}
	return rooms
}

// requireEfficient limits the link between aa and bb, and runs a transfer from aa. Its payload must cross at 70% of
// the link's speed, with at most 20% more bytes.
func (w *world) requireEfficient(limit wan.Bandwidth, payload int, transfer func()) {
	w.t.Helper()
	require.NoError(w.t, w.WAN.SetBandwidth("aa", "bb", limit))
	start, before := time.Now(), w.WAN.SentBytes("aa", "bb")
	transfer()
	speed := float64(limit.TimeFor(payload)) / float64(time.Since(start))
	sent := float64(w.WAN.SentBytes("aa", "bb")-before) / float64(payload)
	w.t.Logf("%v: %.0f%% of the link's speed, and %.2f bytes sent for each byte", time.Since(start), 100*speed, sent)
	require.Greater(w.t, speed, 0.7)
	require.Less(w.t, sent, 1.2)
}

// cutDuring cuts the link between aa and bb while a backlog builds up.
func (w *world) cutDuring(buildUp func()) {
	w.Cut("aa", "bb")
	w.waitUntilUnreachable(w.bb, "aa")
	time.Sleep(10 * time.Second) // virtual time; aa gives up its end of the connection
	buildUp()
	w.Heal()
}

func TestABacklogCrossesANarrowLink(t *testing.T) {
	for size, limit := range map[int]wan.Bandwidth{1000: wan.Mbit, longText: 10 * wan.Mbit} {
		t.Run(fmt.Sprint(size, " bytes"), func(t *testing.T) {
			runDistant(t, twoRegions, func(t *testing.T, w *world) {
				rooms, payload := w.openRooms(8, "ann", "ben"), 0
				w.cutDuring(func() { payload = w.fill(300, size, rooms...) })
				w.requireEfficient(limit, payload, func() {
					time.Sleep(10 * time.Second) // virtual time
					link := w.bb.status().Links[0]
					require.Empty(t, link.Why)
					require.Equal(t, "aa-1", link.Node)
					require.InDelta(t, 1400, *link.LagRows, 600)
					require.NotContains(t, w.bb.statusTable()+w.aa.statusTable(), "NOT READY")
					w.bb.waitFor(rooms...)
				})
			})
		})
	}
}

// A connection notices congestion on a heartbeat's tick, so each case begins at another point between two ticks.
func TestStatusShowsNoDeadRegionAtTheStartOfABacklog(t *testing.T) {
	for _, pause := range []time.Duration{240 * time.Millisecond, 260 * time.Millisecond} {
		runDistant(t, twoRegions, func(t *testing.T, w *world) {
			tea := w.open("ann", "ben")
			time.Sleep(pause) // virtual time
			require.NoError(t, w.WAN.SetBandwidth("aa", "bb", narrow))
			w.fill(160, longText, tea)
			require.NotContains(t, w.bb.statusTable(), "NOT READY", "after a pause of %v", pause)
		})
	}
}

func TestStatusShowsACongestedLinkAsLagging(t *testing.T) {
	runDistant(t, twoRegions, func(t *testing.T, w *world) {
		tea := w.open("ann", "ben")
		require.NoError(t, w.WAN.SetBandwidth("aa", "bb", narrow))
		w.fill(160, longText, tea)
		for second := range 20 {
			require.NotContains(t, w.bb.statusTable(), "NOT READY", "after %d s", second)
			time.Sleep(time.Second) // virtual time
		}
		require.Contains(t, w.bb.statusTable(), "the link is congested")
		require.NotZero(t, *w.bb.status().Links[0].LagRows)

		w.Cut("aa", "bb")
		time.Sleep(6 * time.Second) // virtual time
		require.Contains(t, w.bb.statusTable(), "no node is responding")
	})
}

func TestABacklogDoesNotFlapBetweenNarrowPaths(t *testing.T) {
	cfg := worldtest.Config{Configure: func(c *config.Config) { c.Detours.Enabled = true }}
	runDistant(t, cfg, func(t *testing.T, w *world) {
		rooms := w.openRooms(8, "ann", "ben")
		for _, link := range [][2]string{{"aa", "bb"}, {"aa", "cc"}, {"bb", "cc"}} {
			require.NoError(t, w.WAN.SetBandwidth(link[0], link[1], wan.Mbit))
		}
		// Trying the detour once wastes what is in flight, which comes to about a tenth of this backlog.
		start, payload := time.Now(), w.fill(250, longText, rooms...)
		w.bb.waitFor(rooms...)
		require.Less(t, time.Since(start), wan.Mbit.TimeFor(payload)*10/7)
		require.Less(t, w.WAN.SentBytes("aa", "bb")+w.WAN.SentBytes("cc", "bb"), payload*12/10)
	})
}

func TestABacklogCrossesANarrowDetour(t *testing.T) {
	cfg := worldtest.Config{Configure: func(c *config.Config) { c.Detours.Enabled = true }}
	for _, end := range []string{"aa", "bb"} {
		runDistant(t, cfg, func(t *testing.T, w *world) {
			rooms := w.openRooms(4, "ann", "ben")
			w.Cut("aa", "bb")
			w.WaitLinked()
			require.NoError(t, w.WAN.SetBandwidth("cc", end, narrow))
			start, payload := time.Now(), w.fill(50, longText, rooms...)
			w.bb.waitFor(rooms...)
			require.Less(t, time.Since(start), narrow.TimeFor(payload)*10/7, "narrow between cc and %s", end)
		})
	}
}

func TestRegionsReconcileOverANarrowLink(t *testing.T) {
	runDistant(t, twoRegions, func(t *testing.T, w *world) {
		rooms, payload := w.openRooms(4, "ann", "ben"), 0
		w.cutDuring(func() {
			payload = w.fill(180, longText, rooms...)
			w.aa.compact()
		})
		w.requireEfficient(narrow, payload, func() {
			time.Sleep(narrow.TimeFor(payload)) // virtual time; longer than the world's patience
			w.bb.waitFor(rooms...)
		})
	})
}

func TestAUserMovesOverANarrowLink(t *testing.T) {
	runDistant(t, twoRegions, func(t *testing.T, w *world) {
		rooms := w.openRooms(4, "ann")
		w.requireEfficient(narrow, w.fill(180, longText, rooms...), func() {
			w.aa.rehome("ann", "bb")
			w.bb.waitForHistory(rooms...)
		})
	})
}

func TestAStandbyPreparesOverANarrowLinkWithoutTakingOver(t *testing.T) {
	runDistant(t, twoRegions, func(t *testing.T, w *world) {
		rooms := w.openRooms(4, "ann")
		payload := w.fill(180, longText, rooms...)
		w.requireEfficient(narrow, payload, func() {
			w.addStandby()
			time.Sleep(narrow.TimeFor(payload)) // virtual time; longer than the world's patience
			w.bb.waitForHistory(rooms...)
			w.waitUntilStandbyIsPrepared()
		})
	})
}

func TestAStandbyCountsSilenceFromTheLastByteOfACongestedLink(t *testing.T) {
	cfg := twoRegions
	cfg.Configure = func(c *config.Config) { c.StandbyAfter = 10 * time.Second }
	run(t, cfg, func(t *testing.T, w *world) {
		tea := w.open("ann")
		w.addStandby()
		w.waitUntilStandbyIsPrepared()
		require.NoError(t, w.WAN.SetBandwidth("aa", "bb", narrow))
		w.fill(240, longText, tea)
		time.Sleep(28 * time.Second) // virtual time
		w.Cut("aa", "bb")
		time.Sleep(9 * time.Second) // virtual time
		require.Empty(t, w.bb.Failovers.Lost())
		time.Sleep(4 * time.Second) // virtual time
		require.Equal(t, "bb", w.bb.Failovers.Lost()["aa"])
	})
}

// A page takes 8 s by itself, and four times as long beside a backlog.
func TestRemoteHistoryAndSearchCrossANarrowLink(t *testing.T) {
	runDistant(t, withPartialReplicas(twoRegions), func(t *testing.T, w *world) {
		old, busy := w.open("ann"), w.openRooms(12, "ann", "bea")
		w.fill(50, longText, old)
		w.add(old, "ann", "ben")
		ben := w.bb.user("ben")
		require.NoError(t, w.WAN.SetBandwidth("aa", "bb", narrow))
		w.fill(40, longText, busy...)

		start := time.Now()
		page, err := ben.History(w.ctx, wire.History{Conv: old.id, Limit: wire.MaxPage})
		require.NoError(t, err)
		require.Greater(t, len(page.Events), 20)
		t.Log("history took", time.Since(start))

		start = time.Now()
		found, err := ben.Search(w.ctx, wire.Search{Query: "tea", Limit: 50})
		require.NoError(t, err)
		require.False(t, found.Incomplete)
		require.Greater(t, len(found.Results), 20)
		t.Log("search took", time.Since(start))
	})
}

// Cid's home asks bb, which asks aa. The link that cc can see is idle meanwhile.
func TestForwardedHistoryAndSearchCrossANarrowLink(t *testing.T) {
	runDistant(t, withPartialReplicas(worldtest.Config{}), func(t *testing.T, w *world) {
		old := w.open("ann")
		w.fill(6, longText, old)
		w.add(old, "ann", "ben")
		cid := w.cc.user("cid")
		w.Cut("aa", "cc") // or aa would become the history region of cc
		w.add(old, "ben", "cid")
		w.Eventually("the indexes are up to date", func() bool {
			found, err := cid.Search(w.ctx, wire.Search{Query: "tea"})
			return err == nil && !found.Incomplete && len(found.Results) == 6
		})
		require.NoError(t, w.WAN.SetBandwidth("aa", "bb", 24*wan.Kbit))

		found, err := cid.Search(w.ctx, wire.Search{Query: "tea"})
		require.NoError(t, err)
		require.False(t, found.Incomplete)
		require.Len(t, found.Results, 6)

		page, err := cid.History(w.ctx, wire.History{Conv: old.id})
		require.NoError(t, err)
		require.Greater(t, len(page.Events), 6)

		time.AfterFunc(5*time.Second, func() { w.Cut("aa", "bb") })
		start := time.Now()
		found, err = cid.Search(w.ctx, wire.Search{Query: "tea"})
		require.NoError(t, err)
		require.True(t, found.Incomplete)
		require.Less(t, time.Since(start), 10*time.Second)
	})
}

// Ben's home reads the page from aa, and Ann's request is relayed there.
func TestAnHTTPRequestWaitsForAPageOnANarrowLink(t *testing.T) {
	runDistant(t, withPartialReplicas(twoRegions), func(t *testing.T, w *world) {
		old := w.open("ann")
		w.fill(50, longText, old)
		w.add(old, "ann", "ben")
		require.NoError(t, w.WAN.SetBandwidth("aa", "bb", 24*wan.Kbit))
		url := fmt.Sprintf("%s/v1/conversations/%s/messages", w.bb.nodes.URL(), old.id)
		for _, user := range []string{"ben", "ann"} {
			request, err := http.NewRequestWithContext(w.ctx, http.MethodGet, url, nil)
			require.NoError(t, err)
			request.Header.Set("Authorization", "Bearer "+w.Token(user, w.homeOf(user).Name()))
			start := time.Now()
			response, err := w.HTTP.Do(request)
			require.NoError(t, err)
			size, err := io.Copy(io.Discard, response.Body)
			require.NoError(t, errors.Join(err, response.Body.Close()))
			require.Equal(t, http.StatusOK, response.StatusCode, user)
			require.Greater(t, size, int64(20*longText))
			require.Greater(t, time.Since(start), 75*time.Second)
		}
	})
}

func TestARelayedSessionLastsOnANarrowLink(t *testing.T) {
	runDistant(t, twoRegions, func(t *testing.T, w *world) {
		tea := w.open("ann", "abe")
		token := client.StaticToken(w.Token("abe", "aa"))
		abe := w.Connect("abe", client.Config{URLs: w.bb.nodes.URLs(), Token: token})
		_, err := abe.Connected(w.ctx)
		require.NoError(t, err)
		w.requireEfficient(narrow, 2*240*longText, func() {
			w.fill(240, longText, tea)
			abe.Say(tea.id, "still here")
			abe.WaitFor(tea.id, "still here")
			require.Len(t, abe.Messages(tea.id), 241)
		})
	})
}

func TestARelayedSessionThatOnlyAnswersPingsStaysConnected(t *testing.T) {
	runDistant(t, twoRegions, func(t *testing.T, w *world) {
		var losses atomic.Int32
		abe := w.Connect("abe", client.Config{
			URLs:  w.bb.nodes.URLs(),
			Token: client.StaticToken(w.Token("abe", "aa")),
			Handlers: client.Handlers{State: func(s client.State) {
				if s.Err != nil {
					losses.Add(1)
				}
			}},
		})
		_, err := abe.Connected(w.ctx)
		require.NoError(t, err)
		time.Sleep(2 * time.Minute) // virtual time; four heartbeats
		require.Zero(t, losses.Load())
	})
}

func TestARelayedWelcomeCrossesANarrowLink(t *testing.T) {
	runDistant(t, twoRegions, func(t *testing.T, w *world) {
		w.fill(1, longText, w.openRooms(30, "ann")...)
		w.WaitLinked()
		require.NoError(t, w.WAN.SetBandwidth("aa", "bb", 16*wan.Kbit))
		start := time.Now()
		w.bb.user("ann")
		require.Greater(t, time.Since(start), 2*time.Minute)
	})
}

func TestARelayedWelcomeOnAnEventStreamLastsWhileItsBytesArrive(t *testing.T) {
	runDistant(t, twoRegions, func(t *testing.T, w *world) {
		w.fill(1, longText, w.openRooms(10, "ann")...)
		w.WaitLinked()
		require.NoError(t, w.WAN.SetBandwidth("aa", "bb", 16*wan.Kbit))
		start, token := time.Now(), w.Token("ann", "aa")
		proxy := &accessLink{world: w.World, kbits: 100_000, blocksSockets: true}
		cfg := client.Config{URLs: w.bb.nodes.URLs(), Token: client.StaticToken(token), Dial: proxy.dial}
		ann := w.Connect("ann", cfg)
		ctx, cancel := context.WithTimeout(w.ctx, time.Minute)
		defer cancel()
		_, err := ann.Connected(ctx)
		require.NoError(t, err)
		require.Greater(t, time.Since(start), 35*time.Second, "longer than the timeouts of client and node")
		_, err = ann.Ping(w.ctx, wire.Ping{})
		require.NoError(t, err)
		ann.Close()

		hello := strings.NewReader(`{"progress":true}`)
		request, err := http.NewRequestWithContext(w.ctx, http.MethodPost, w.bb.nodes.URL()+"/v1/stream", hello)
		require.NoError(t, err)
		request.Header.Set("Authorization", "Bearer "+token)
		response, err := w.HTTP.Do(request)
		require.NoError(t, err)
		w.Cut("aa", "bb")
		start = time.Now()
		body, err := io.ReadAll(response.Body)
		require.NoError(t, errors.Join(err, response.Body.Close()))
		want := `^(data: {"t":"progress"}\n\n)+data: {"t":"error","re":1,"code":"unavailable".*}\n\n$`
		require.Regexp(t, want, string(body))
		require.Less(t, time.Since(start), 30*time.Second)
	})
}

func TestALinkThatDropsLargePacketsGetsADetour(t *testing.T) {
	cfg := worldtest.Config{Standbys: withStandby.Standbys, Configure: func(c *config.Config) {
		c.Detours.Enabled, c.StandbyAfter = true, config.Defaults().StandbyAfter
	}}
	runDistant(t, cfg, func(t *testing.T, w *world) {
		tea, links := w.open("ann", "ben"), w.bb.nodes.Node().Links()
		w.waitUntilStandbyIsPrepared()
		require.NoError(t, w.WAN.DropPacketsOver("aa", "bb", 1420))
		start := time.Now()
		w.fill(1, 2000, tea)
		w.bb.waitFor(tea)
		require.Less(t, time.Since(start), 5*time.Second)
		for range 60 {
			require.Equal(t, "cc", links.Via("aa"), "small probes don't end the detour")
			time.Sleep(time.Second) // virtual time
		}
		require.Contains(t, w.bb.statusTable(), "drops large packets: check the MTU")

		w.Heal()
		w.Eventually("the detour ends", func() bool { return links.Via("aa") == "" })
		require.NotContains(t, w.bb.statusTable(), "MTU")
	})
}

func TestALinkThatDropsLargePacketsIsNamedWithoutADetour(t *testing.T) {
	runDistant(t, twoRegions, func(t *testing.T, w *world) {
		tea := w.open("ann", "ben")
		for range 20 {
			w.Cut("aa", "bb")
			time.Sleep(2500 * time.Millisecond) // virtual time
			w.Heal()
			time.Sleep(1300 * time.Millisecond) // virtual time
			require.False(t, w.bb.status().Links[0].DropsLargePackets, "a flapping link drops small packets too")
		}
		require.NoError(t, w.WAN.DropPacketsOver("aa", "bb", 1420))
		w.fill(1, 2000, tea)
		w.Eventually("the status names the cause", func() bool { return w.bb.status().Links[0].DropsLargePackets })
	})
}
