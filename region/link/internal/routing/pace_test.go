package routing

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

// startQuietWorld starts more regions than keep all links alert, and waits until the links are quiet.
func startQuietWorld(t *testing.T) *world {
	w := startWorld(t, us, eu, ap, "ap-east", "ap-northeast", "au-southeast")
	time.Sleep(roundTripSamples * searchPause) // virtual time
	require.True(t, w.router(us, eu).pace.IsQuiet())
	return w
}

func TestOldOffersOfQuietLinksDoNotHideADetour(t *testing.T) {
	for phase := range 4 { // of the pings and greetings
		clocktest.Bubble(t, func(t *testing.T) {
			w := startQuietWorld(t)
			time.Sleep(time.Duration(phase) * 1300 * time.Millisecond) // virtual time
			router, offers := w.router(us, eu), w.nodes[us].detoursTo(eu)
			require.Len(t, offers, maxRacingDetours+1)
			router.pace.Alert() // like the link between a region and its standby
			require.NoError(t, w.Cut(us, eu))
			for _, d := range offers[:maxRacingDetours] {
				require.NoError(t, w.Cut(d.via.to, eu))
			}
			time.Sleep(2 * time.Second) // virtual time
			w.within(8*time.Second, "the slowest detour, in the second search", func() bool {
				if router.Route().via == "" {
					require.Zero(t, time.Since(router.ReroutedAt()), "a standby has to wait")
				}
				return router.Route().via == offers[maxRacingDetours].via.to
			})
		})
	}
}

func TestASlowProbeMakesItsLinkAlert(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		w := startQuietWorld(t)
		require.NoError(t, w.SetDelay(us, eu, 250*time.Millisecond))
		pace := w.router(us, eu).pace
		w.within(quietProbeInterval+time.Second, "an alert link", func() bool { return !pace.IsQuiet() })
	})
}

func TestANodeWhoseLinksAllLookSlowWatchesOnlySome(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		w := startQuietWorld(t)
		for name := range w.nodes[us].all() {
			require.NoError(t, w.SetDelay(us, name, 400*time.Millisecond))
		}
		most := 0
		for range 2 * quietProbeInterval / time.Second {
			time.Sleep(time.Second) // virtual time
			alert := 0
			for _, r := range w.nodes[us].all() {
				if !r.pace.IsQuiet() {
					alert++
				}
			}
			most = max(most, alert)
		}
		require.Equal(t, maxAlertLinks, most)
	})
}
