package link

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

// startManyRegions starts more regions than keep all links alert, and waits until the links are quiet.
func startManyRegions(t *testing.T) *detourWorld {
	w := startDetourWorld(t, us, eu, ap, "ap-east", "ap-northeast", "au-southeast")
	time.Sleep(roundTripSamples * searchPause) // virtual time
	require.True(t, w.nodes[us].allPeers()[eu].conn.pace.IsQuiet())
	return w
}

// idleBytes returns the traffic on the connection from us to eu in five minutes.
func (w *detourWorld) idleBytes() uint64 {
	meter := w.nodes[us].allPeers()[eu].conn.meter
	before := meter.sent.Load() + meter.received.Load()
	time.Sleep(5 * time.Minute) // virtual time
	return meter.sent.Load() + meter.received.Load() - before
}

func TestAQuietLinkSendsLittleAndStaysUp(t *testing.T) {
	var alert uint64
	clocktest.Bubble(t, func(t *testing.T) { alert = startDetourWorld(t, us, eu, ap).idleBytes() })
	clocktest.Bubble(t, func(t *testing.T) {
		w := startManyRegions(t)
		addresses := w.nodes[us].allPeers()[eu].conn.direct.addresses
		require.Less(t, w.idleBytes(), alert/2)
		addresses.mu.Lock()
		defer addresses.mu.Unlock()
		require.Greater(t, time.Since(addresses.connectedAt), 5*time.Minute)
		require.Empty(t, w.begunDetours())
	})
}

func TestAQuietLinkTakesADetourWithinEightSeconds(t *testing.T) {
	for phase := range 4 { // of the pings and greetings
		clocktest.Bubble(t, func(t *testing.T) {
			w := startManyRegions(t)
			time.Sleep(time.Duration(phase) * 1300 * time.Millisecond) // virtual time
			require.NoError(t, w.Cut(us, eu))
			t.Log(w.within(8*time.Second, "a detour", func() bool { return w.nodes[us].Via(eu) != "" }))

			time.Sleep(2 * quietAfter) // virtual time
			require.NoError(t, w.call(us, eu, time.Second))
			require.False(t, w.nodes[us].allPeers()[eu].conn.pace.IsQuiet(), "a detour is watched closely")
			w.ResetAll()
			w.reaches("", minHold+10*time.Second)
			w.within(2*quietAfter+routeDrainTime, "a quiet link", w.nodes[us].allPeers()[eu].conn.pace.IsQuiet)
		})
	}
}

func TestARelayedFrameMakesItsLinkAlert(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		w := startManyRegions(t)
		relay, err := w.nodes[us].Relay(t.Context(), eu, EntryPoint{}, []byte("hello"))
		require.NoError(t, err)
		defer relay.Close()
		time.Sleep(2 * quietAfter) // virtual time
		require.NoError(t, relay.Send([]byte("ping")))
		for range 2 {
			_, err = relay.Receive()
			require.NoError(t, err)
		}
		time.Sleep(2 * time.Second) // virtual time
		require.NoError(t, w.Cut(us, eu))
		w.within(5*time.Second, "a detour", func() bool { return w.nodes[us].Via(eu) != "" })
	})
}

func TestOldOffersOfQuietLinksDoNotHideADetour(t *testing.T) {
	for phase := range 4 { // of the pings and greetings
		clocktest.Bubble(t, func(t *testing.T) {
			w := startManyRegions(t)
			time.Sleep(time.Duration(phase) * 1300 * time.Millisecond) // virtual time
			router, offers := w.nodes[us].allPeers()[eu].conn, w.nodes[us].detoursTo(eu)
			require.Len(t, offers, maxRacingDetours+1)
			router.pace.Alert() // like the link between a region and its standby
			require.NoError(t, w.Cut(us, eu))
			for _, d := range offers[:maxRacingDetours] {
				require.NoError(t, w.Cut(d.via.to, eu))
			}
			time.Sleep(2 * time.Second) // virtual time
			w.within(8*time.Second, "the slowest detour, in the second search", func() bool {
				if router.route().via == "" {
					require.Zero(t, time.Since(router.reroutedAt()), "a standby has to wait")
				}
				return router.route().via == offers[maxRacingDetours].via.to
			})
		})
	}
}

func TestASlowProbeMakesItsLinkAlert(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		w := startManyRegions(t)
		require.NoError(t, w.SetDelay(us, eu, 250*time.Millisecond))
		pace := w.nodes[us].allPeers()[eu].conn.pace
		w.within(quietProbeInterval+time.Second, "an alert link", func() bool { return !pace.IsQuiet() })
	})
}

func TestANodeWhoseLinksAllLookSlowWatchesOnlySome(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		w := startManyRegions(t)
		for name := range w.nodes[us].allPeers() {
			require.NoError(t, w.SetDelay(us, name, 400*time.Millisecond))
		}
		most := 0
		for range 2 * quietProbeInterval / time.Second {
			time.Sleep(time.Second) // virtual time
			alert := 0
			for _, p := range w.nodes[us].allPeers() {
				if !p.conn.pace.IsQuiet() {
					alert++
				}
			}
			most = max(most, alert)
		}
		require.Equal(t, maxAlertLinks, most)
	})
}

func TestMoreBrokenLinksThanAreWatchedAllTakeDetours(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		cut := []string{eu, ap, "ap-east", "ap-northeast", "au-southeast"}
		w := startDetourWorld(t, append([]string{us, "us-west"}, cut...)...)
		time.Sleep(quietAfter) // virtual time
		for _, name := range cut {
			require.NoError(t, w.Cut(us, name))
		}
		w.within(20*time.Second, "all detours", func() bool {
			return !slices.ContainsFunc(cut, func(name string) bool { return w.nodes[us].Via(name) != "us-west" })
		})
		for range 60 {
			time.Sleep(time.Second) // virtual time
			for _, name := range cut {
				require.NoError(t, w.call(us, name, time.Second))
			}
		}
		w.ResetAll()
		w.within(minHold+2*quietProbeInterval, "the direct links", func() bool {
			return !slices.ContainsFunc(cut, func(name string) bool { return w.nodes[us].Via(name) != "" })
		})
	})
}
