package routing

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/transport/wan"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

func TestDetourIsTakenOnlyWhenClearlyFaster(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		w := startWorld(t, us, eu, ap)
		keepsPath := func(roundTrip time.Duration, via string) {
			require.NoError(t, w.SetDelay(us, eu, roundTrip-35*time.Millisecond))
			time.Sleep(2 * minHold) // virtual time
			require.Equal(t, via, w.via(us, eu), "with a round trip of %s", roundTrip)
		}
		keepsPath(480*time.Millisecond, "")
		keepsPath(600*time.Millisecond, ap)
		keepsPath(480*time.Millisecond, ap)
		keepsPath(400*time.Millisecond, "")
		require.Len(t, w.begunDetours(), 2)
	})
}

// A third region often saves a little, and between af-south and au-southeast 28 %.
func TestHealthyLinksBetweenRealRegionsAreDirect(t *testing.T) {
	regions := []string{
		us, eu, ap, sa, "us-central", "us-west", "ca-central", "eu-central", "eu-north", "eu-south", "af-south",
		"me-south", "ap-southeast", "ap-east", "ap-northeast", "au-southeast",
	}
	table, err := wan.Load("true", regions)
	require.NoError(t, err)
	for _, from := range regions {
		for _, to := range regions {
			for _, via := range regions {
				direct, detour := 2*table.OneWay(from, to), 2*(table.OneWay(from, via)+table.OneWay(via, to))
				require.False(t, isClearlyFaster(detour, direct), "%s to %s via %s", from, to, via)
				require.True(t, isFastEnough(direct, detour), "%s to %s returns from %s", from, to, via)
			}
		}
	}
}

func TestDetourLastsLongerOnAFlappingLink(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		w := startWorld(t, us, eu, ap)
		for range 6 {
			require.NoError(t, w.Cut(us, eu))
			w.reaches(ap, 5*time.Second)
			time.Sleep(3 * time.Second) // virtual time
			w.ResetAll()
			time.Sleep(minHold + 7*time.Second) // virtual time
		}
		require.Len(t, w.begunDetours(), 4, "each side has returned once")
		w.reaches("", minHold)
	})
}

func TestDetourOfACongestedNodeOutlastsAShortSilence(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		w := startWorld(t, us, eu, ap, sa)
		congest := func() {
			w.router(us, ap).pace.NoteCongestion()
			w.router(eu, ap).pace.NoteCongestion()
		}
		congest()
		require.NoError(t, w.Cut(us, eu))
		w.reaches(sa, 5*time.Second) // the first detour doesn't wait
		w.settle()

		congest()
		require.NoError(t, w.Cut(sa, eu))
		time.Sleep(unsettledPatience - 2*time.Second) // virtual time
		require.Equal(t, sa, w.via(us, eu))
		w.reaches(ap, 8*time.Second)
	})
}

// A standby takes over only if its check began after ReroutedAt.
func TestSilenceOnADetourSaysNothingAboutTheRegion(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		w := startWorld(t, us, eu, ap)
		require.NoError(t, w.Cut(us, eu))
		w.reaches(ap, 5*time.Second)

		w.router(us, ap).pace.NoteCongestion()
		w.ResetAll()
		require.NoError(t, w.Cut(us, ap))
		time.Sleep(unsettledPatience - 2*time.Second) // virtual time
		require.Equal(t, ap, w.via(us, eu))
		require.Zero(t, time.Since(w.router(us, eu).ReroutedAt()), "the direct link remains to be tried")
		w.reaches("", 8*time.Second)
	})
}

func TestDetourIsNotTakenForFailedNodesOrRegions(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		w := newWorld(t, us, eu, ap)
		w.addresses[eu] = []string{eu + ":1", eu + ":2"}
		w.start(us, 0)
		w.start(ap, 0)
		w.start(eu, 0)
		second := w.start(eu, 1)
		w.settle()
		w.nodes[eu].stop()
		w.settle()
		require.NoError(t, w.call(us, eu, time.Second))
		second.stop()
		w.settle()
		require.True(t, w.router(us, eu).IsUnreachable())
		w.start(eu, 0)
		w.settle()
		require.NoError(t, w.Isolate(eu))
		w.settle()
		require.True(t, w.router(us, eu).IsUnreachable())
		w.ResetAll()
		w.settle()
		w.reaches("", time.Second)
		require.Empty(t, w.begunDetours())
	})
}

func TestDetoursPassOnlyThroughPermittedRegions(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		w := startWorld(t, us, eu, ap, sa)
		goesVia := func(via string) {
			t.Helper()
			w.settle()
			require.Equal(t, via, w.via(us, eu))
			require.Equal(t, via != "", w.call(us, eu, time.Second) == nil)
		}
		w.nodes[us].SetDetours(Detours{Via: []string{ap}})
		require.NoError(t, w.Cut(us, eu))
		goesVia(ap)
		w.nodes[us].SetDetours(Detours{Via: []string{sa}})
		goesVia(sa)
		w.nodes[sa].SetDetours(Detours{Via: []string{ap}}) // it refuses to carry them
		goesVia("")
		require.Empty(t, w.nodes[sa].service.Tunnels())
		w.nodes[us].SetDetours(Detours{})
		goesVia(ap)
		w.nodes[us].SetDetours(Detours{Disabled: true})
		goesVia("")
	})
}

// eu and sa have turned detours off. sa carries none, and eu can be the end of one.
func TestDetoursWorkAmongRegionsWithoutThem(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		w := newWorld(t, us, eu, ap, sa)
		w.start(us, 0)
		w.start(ap, 0)
		w.start(eu, 0).SetDetours(Detours{Disabled: true})
		w.start(sa, 0).SetDetours(Detours{Disabled: true})
		w.settle()
		require.Empty(t, w.begunDetours())
		require.NoError(t, w.Cut(us, eu))
		w.within(5*time.Second, "a detour", func() bool {
			return w.via(us, eu) == ap && w.call(us, eu, time.Second) == nil
		})
		w.ResetAll()
		w.reaches("", 2*minHold)
	})
}
