package link

import (
	"io"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/transport/wan"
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
					limit += 2 * fasterInterval
				}
				t.Log("detour after", w.reaches(ap, limit))
				time.Sleep(2 * minHold) // virtual time
				s := w.nodes[us].Statuses(t.Context())[1]
				require.Equal(t, Status{Region: eu, Node: eu + ":1", URL: "https://eu-west.example.net", Via: ap, RoundTrip: 306 * time.Millisecond}, s)
				require.False(t, w.nodes[us].IsUnreachable(eu))
				require.Equal(t, distance, w.nodes[us].RoundTrips()[eu], "clients choose the nearest region by it")
				require.Equal(t, map[string]int{us: 1, eu: 1}, w.nodes[ap].service.Tunnels())

				w.ResetAll()
				returned := w.reaches("", minHold+10*time.Second)
				t.Log("direct after", returned)
				require.GreaterOrEqual(t, returned, minHold)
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
		require.LessOrEqual(t, time.Since(returnedAt), relaySpread)
		relay.Close()
		openRelay(70 * time.Millisecond).Close()
		w.within(routeDrainTime+minHold, "the tunnels end", func() bool { return len(w.nodes[ap].service.Tunnels()) == 0 })
	})
}

func TestDetourIsTakenOnlyWhenClearlyFaster(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		w := startDetourWorld(t, us, eu, ap)
		keepsPath := func(roundTrip time.Duration, via string) {
			require.NoError(t, w.SetDelay(us, eu, roundTrip-35*time.Millisecond))
			time.Sleep(2 * minHold) // virtual time
			require.Equal(t, via, w.nodes[us].Via(eu), "with a round trip of %s", roundTrip)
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
		us, eu, ap, sa, "us-central", "us-west", "ca-central", "eu-central", "eu-north", "eu-south", "af-south", "me-south",
		"ap-southeast", "ap-east", "ap-northeast", "au-southeast",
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
		w := startDetourWorld(t, us, eu, ap)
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
		w := startDetourWorld(t, us, eu, ap, sa)
		congest := func() {
			w.nodes[us].allPeers()[ap].conn.pace.NoteCongestion()
			w.nodes[eu].allPeers()[ap].conn.pace.NoteCongestion()
		}
		congest()
		require.NoError(t, w.Cut(us, eu))
		w.reaches(sa, 5*time.Second) // the first detour doesn't wait
		w.settle()

		congest()
		require.NoError(t, w.Cut(sa, eu))
		time.Sleep(unsettledPatience - 2*time.Second) // virtual time
		require.Equal(t, sa, w.nodes[us].Via(eu))
		w.reaches(ap, 8*time.Second)
	})
}

// A standby takes over only if its check began after ReroutedAt.
func TestSilenceOnADetourSaysNothingAboutTheRegion(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		w := startDetourWorld(t, us, eu, ap)
		require.NoError(t, w.Cut(us, eu))
		w.reaches(ap, 5*time.Second)

		w.nodes[us].allPeers()[ap].conn.pace.NoteCongestion()
		w.ResetAll()
		require.NoError(t, w.Cut(us, ap))
		time.Sleep(unsettledPatience - 2*time.Second) // virtual time
		require.Equal(t, ap, w.nodes[us].Via(eu))
		require.Zero(t, time.Since(w.nodes[us].Info(eu).ReroutedAt), "the direct link remains to be tried")
		w.reaches("", 8*time.Second)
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

func TestDetourIsNotTakenForFailedNodesOrRegions(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		w := newDetourWorld(t, us, eu, ap)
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
		require.True(t, w.nodes[us].IsUnreachable(eu))
		w.start(eu, 0)
		w.settle()
		require.NoError(t, w.Isolate(eu))
		w.settle()
		require.True(t, w.nodes[us].IsUnreachable(eu))
		w.ResetAll()
		w.settle()
		w.reaches("", time.Second)
		require.Empty(t, w.begunDetours())
	})
}

func TestDetoursPassOnlyThroughPermittedRegions(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		w := startDetourWorld(t, us, eu, ap, sa)
		goesVia := func(via string) {
			t.Helper()
			w.settle()
			require.Equal(t, via, w.nodes[us].Via(eu))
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

// eu and sa run a version without detours. sa carries none, and eu can be the end of one.
func TestDetoursWorkAmongReleasedRegions(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		w := newDetourWorld(t, us, eu, ap, sa)
		w.start(us, 0)
		w.start(ap, 0)
		w.start(eu, 0, asReleased).SetDetours(Detours{Disabled: true})
		w.start(sa, 0, asReleased).SetDetours(Detours{Disabled: true})
		w.settle()
		require.Empty(t, w.begunDetours())
		require.NoError(t, w.Cut(us, eu))
		w.within(5*time.Second, "a detour", func() bool { return w.nodes[us].Via(eu) == ap && w.call(us, eu, time.Second) == nil })
		w.ResetAll()
		w.reaches("", 2*minHold)
	})
}

// Both ends see each other's certificates, not that of the region between them.
func TestDetourKeepsTheChecksOfCertificates(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		w := newDetourWorld(t, us, eu, ap, sa)
		w.start(us, 0).SetDetours(Detours{Via: []string{ap}})
		w.start(ap, 0)
		w.start(sa, 0)
		w.start(eu, 0, func(from transport.Identity, _ string, first any) error {
			if q, ok := first.(*linkpb.HomeRequest); ok {
				return status.Error(codes.AlreadyExists, q.GetUser()+" comes from "+from.Region)
			}
			return nil
		})
		require.NoError(t, w.Cut(us, eu))
		w.settle()
		_, err := w.nodes[us].allPeers()[eu].client.Home(t.Context(), &linkpb.HomeRequest{User: "ann"})
		require.ErrorContains(t, err, "ann comes from "+us)

		mistaken := w.linksOf(ap)
		mistaken[eu] = w.addresses[sa]
		require.NoError(t, w.nodes[ap].SetAddresses(mistaken))
		path, err := detour{via: w.nodes[us].allPeers()[ap].conn}.newPath(eu, 1, w.nodes[us].allPeers()[eu].conn.pace)
		require.NoError(t, err)
		defer path.close()
		for _, addresses := range []*addressRotation{path.addresses, path.relayAddresses} {
			_, err = addresses.Dial(t.Context(), "")
			require.ErrorIs(t, err, transport.ErrIdentity)
		}
	})
}

func TestDetourTunnelsAreOnlyForLinkedRegionsAndBounded(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		w := startDetourWorld(t, us, eu, ap)
		for _, q := range [][2]string{{us, eu + ":1"}, {us, sa}, {us, ap}, {us, us}, {us, ""}, {sa, eu}, {"", eu}} {
			_, err := w.tunnel(&linkpb.TunnelRequest{Region: q[0], To: q[1]})
			require.Equal(t, codes.PermissionDenied, status.Code(err), "%q", q)
		}
		stream, err := linkpb.NewDetourClient(w.nodes[us].allPeers()[ap].conn).Tunnel(t.Context())
		require.NoError(t, err)
		_, err = stream.Recv()
		require.Equal(t, codes.DeadlineExceeded, status.Code(err), "without a first message")

		service := w.nodes[ap].service
		for range maxTunnels - 1 {
			require.True(t, service.tunnels.acquire(us))
		}
		last, err := w.tunnel(&linkpb.TunnelRequest{Region: us, To: eu, Skip: 1<<32 - 1})
		require.NoError(t, err)
		_, err = w.tunnel(&linkpb.TunnelRequest{Region: us, To: eu})
		require.Equal(t, codes.ResourceExhausted, status.Code(err))
		require.Len(t, w.nodes[eu].detoursTo(us), 1, "other regions have their own share")

		require.NoError(t, w.Cut(ap, eu))
		start := time.Now()
		_, err = io.ReadAll(last)
		require.NoError(t, err)
		require.InDelta(t, maxTunnelSilence, time.Since(start), float64(2*time.Second))
		require.Equal(t, maxTunnels-1, service.Tunnels()[us])
	})
}
