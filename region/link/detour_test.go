package link

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/link/linkpb"
	"github.com/parley-chat/parley/region/shard"
)

func TestDetourIsTakenWithinFiveSecondsAndLeftAgain(t *testing.T) {
	for name, fault := range map[string]func(w *detourWorld) error{
		"silent cut":  func(w *detourWorld) error { return w.Cut(us, eu) },
		"one-way cut": func(w *detourWorld) error { return w.CutOneWay(us, eu) },
		"long delay":  func(w *detourWorld) error { return w.SetDelay(eu, us, 2*time.Second) },
	} {
		t.Run(name, func(t *testing.T) {
			clocktest.Bubble(t, func(t *testing.T) {
				w := startDetourWorld(t, us, eu, ap)
				distance := w.nodes[us].RoundTrips()[eu]
				require.NoError(t, fault(w))
				limit := 5 * time.Second
				if name == "long delay" { // only a cut has that limit; a link that still answers is searched less often
					limit += 2 * searchTime
				}
				t.Log("detour after", w.reaches(ap, limit))
				time.Sleep(2 * holdTime) // virtual time
				s := w.nodes[us].Statuses(t.Context())[1]
				require.Equal(t, Status{
					Region: eu, Node: eu + ":1", URL: "https://eu-west.example.net",
					Via: ap, RoundTrip: 306 * time.Millisecond,
				}, s)
				require.False(t, w.nodes[us].IsUnreachable(eu))
				require.Equal(t, distance, w.nodes[us].RoundTrips()[eu], "clients choose the nearest region by it")
				require.Equal(t, map[string]int{us: 1, eu: 1}, w.nodes[ap].service.Tunnels())

				w.ResetAll()
				returned := w.reaches("", holdTime+10*time.Second)
				t.Log("direct after", returned)
				require.GreaterOrEqual(t, returned, holdTime)
				require.Len(t, w.begunDetours(), 2)
			})
		})
	}
}

// A relay, a stream like that of presence, and a call are in progress when the direct link is back.
func TestStreamsAndRelaysFollowThePath(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		w := startDetourWorld(t, us, eu, ap)
		openRelay := func(roundTrip time.Duration) *Relay {
			r, err := w.nodes[us].Relay(t.Context(), eu, EntryPoint{}, []byte("hello"))
			require.NoError(t, err)
			_, err = r.Receive()
			require.NoError(t, err)
			start := time.Now()
			require.NoError(t, r.Send([]byte("ping")))
			frames, err := r.Receive()
			require.NoError(t, err)
			require.Equal(t, "ping", string(frames[0]))
			require.Equal(t, roundTrip, time.Since(start))
			return r
		}
		first := openRelay(70 * time.Millisecond)
		defer first.Close()
		require.NoError(t, w.Cut(us, eu))
		w.within(5*time.Second, "a client that connects meanwhile waits for the detour", func() bool {
			r, err := w.nodes[us].Relay(t.Context(), eu, EntryPoint{}, []byte("hello"))
			if err == nil {
				r.Close()
			}
			return err == nil
		})
		relay := openRelay(306 * time.Millisecond)
		conn, err := w.nodes[us].Conn(eu)
		require.NoError(t, err)
		stream, err := linkpb.NewRegionClient(conn).Travel(t.Context())
		require.NoError(t, err)

		w.ResetAll()
		for w.nodes[us].Via(eu) != "" {
			require.NoError(t, w.call(us, eu, time.Second), "a call ends on the path on which it began")
		}
		returnedAt := time.Now()
		_, err = stream.Recv()
		require.ErrorIs(t, err, shard.ErrUnavailable)
		_, err = relay.Receive()
		require.ErrorIs(t, err, ErrRerouted)
		require.LessOrEqual(t, time.Since(returnedAt), spreadTime)
		relay.Close()
		openRelay(70 * time.Millisecond).Close()
		w.within(drainTime+holdTime, "the tunnels end", func() bool { return len(w.nodes[ap].service.Tunnels()) == 0 })
	})
}

// The fastest detour is through sa. Then it fails too, and finally no region reaches both ends.
func TestDetourIsReplacedWhenBrokenAndHasOneHop(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		w := startDetourWorld(t, us, eu, ap, sa)
		require.NoError(t, w.Cut(us, eu))
		w.reaches(sa, 5*time.Second)
		require.NoError(t, w.Cut(sa, eu))
		w.reaches(ap, 6*time.Second)
		require.NoError(t, w.Cut(us, ap))
		time.Sleep(15 * time.Second) // virtual time
		require.Equal(t, ap, w.nodes[sa].Via(eu))
		require.Empty(t, w.nodes[us].Via(eu))
		require.ErrorIs(t, w.call(us, eu, time.Second), shard.ErrUnavailable)
		require.True(t, w.nodes[us].IsUnreachable(eu))
	})
}
