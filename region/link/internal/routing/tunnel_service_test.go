package routing

import (
	"io"
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/link/linkpb"
)

// Both ends see each other's certificates, not that of the region between them.
func TestDetourKeepsTheChecksOfCertificates(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		w := newWorld(t, us, eu, ap, sa)
		w.start(us, 0).SetDetours(Detours{Via: []string{ap}})
		w.start(ap, 0)
		w.start(sa, 0)
		w.start(eu, 0, func(from transport.Identity, _ string, first any) error {
			if q, ok := first.(*linkpb.HeardRequest); ok {
				return status.Error(codes.AlreadyExists, q.GetLost()+" comes from "+from.Region)
			}
			return nil
		})
		require.NoError(t, w.Cut(us, eu))
		w.settle()
		_, err := linkpb.NewRegionClient(w.router(us, eu)).Heard(t.Context(), &linkpb.HeardRequest{Lost: "ann"})
		require.ErrorContains(t, err, "ann comes from "+us)

		mistaken := w.linksOf(ap)
		mistaken[eu] = w.addresses[sa]
		_, err = w.nodes[ap].SetAddresses(mistaken)
		require.NoError(t, err)
		path, err := detour{via: w.router(us, ap)}.newPath(eu, 1, w.router(us, eu).pace)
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
		w := startWorld(t, us, eu, ap)
		for _, q := range [][2]string{{us, eu + ":1"}, {us, sa}, {us, ap}, {us, us}, {us, ""}, {sa, eu}, {"", eu}} {
			_, err := w.tunnel(&linkpb.TunnelRequest{Region: q[0], To: q[1]})
			require.Equal(t, codes.PermissionDenied, status.Code(err), "%q", q)
		}
		stream, err := linkpb.NewDetourClient(w.router(us, ap)).Tunnel(t.Context())
		require.NoError(t, err)
		_, err = stream.Recv()
		require.Equal(t, codes.DeadlineExceeded, status.Code(err), "without a first message")

		service := w.nodes[ap].service
		for range maxTunnels - 1 {
			require.True(t, service.acquire(us))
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

// tunnel asks ap for a tunnel on behalf of us.
func (w *world) tunnel(q *linkpb.TunnelRequest) (net.Conn, error) {
	conn, err := dialTunnel(w.t.Context(), w.router(us, ap).direct.conn, q, "test")
	if err == nil {
		w.t.Cleanup(func() { _ = conn.Close() })
	}
	return conn, err
}
