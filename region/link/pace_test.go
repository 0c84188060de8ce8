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
	time.Sleep(14 * time.Second) // virtual time, for the seven probes that measure a link
	require.True(t, w.nodes[us].allPeers()[eu].conn.Pace().IsQuiet())
	return w
}

// idleBytes returns the traffic on the connection from us to eu in five minutes.
func (w *detourWorld) idleBytes() uint64 {
	w.nodes[us].TakeTraffic()
	time.Sleep(5 * time.Minute) // virtual time

	var sum uint64
	for _, traffic := range w.nodes[us].TakeTraffic() {
		if traffic.GetFrom() == eu || traffic.GetTo() == eu {
			sum += traffic.GetBytes()
		}
	}
	return sum
}

func TestAQuietLinkSendsLittleAndStaysUp(t *testing.T) {
	var alert uint64
	clocktest.Bubble(t, func(t *testing.T) { alert = startDetourWorld(t, us, eu, ap).idleBytes() })
	clocktest.Bubble(t, func(t *testing.T) {
		w := startManyRegions(t)
		dials := w.countDials(us, eu+":1")
		require.Positive(t, dials)
		require.Less(t, w.idleBytes(), alert/2)
		require.Equal(t, dials, w.countDials(us, eu+":1"), "the connection lasts")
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

			time.Sleep(2 * alertTime) // virtual time
			require.NoError(t, w.call(us, eu, time.Second))
			require.False(t, w.nodes[us].allPeers()[eu].conn.Pace().IsQuiet(), "a detour is watched closely")
			w.ResetAll()
			w.reaches("", holdTime+10*time.Second)
			w.within(2*alertTime+drainTime, "a quiet link", w.nodes[us].allPeers()[eu].conn.Pace().IsQuiet)
		})
	}
}

func TestARelayedFrameMakesItsLinkAlert(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		w := startManyRegions(t)
		relay, err := w.nodes[us].Relay(t.Context(), eu, EntryPoint{}, []byte("hello"))
		require.NoError(t, err)
		defer relay.Close()
		time.Sleep(2 * alertTime) // virtual time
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

func TestMoreBrokenLinksThanAreWatchedAllTakeDetours(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		cut := []string{eu, ap, "ap-east", "ap-northeast", "au-southeast"}
		w := startDetourWorld(t, append([]string{us, "us-west"}, cut...)...)
		time.Sleep(alertTime) // virtual time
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
		w.within(holdTime+2*quietProbing, "the direct links", func() bool {
			return !slices.ContainsFunc(cut, func(name string) bool { return w.nodes[us].Via(name) != "" })
		})
	})
}
