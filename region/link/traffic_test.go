package link

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/link/linkpb"
)

func TestEachByteCountsOnceOnTheLegsThatCarryIt(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		const size = 200_000 // probes and framing add a few percent
		w := startDetourWorld(t, us, eu, ap)
		// take returns the traffic of all regions since its last call, in multiples of size.
		take := func() map[[2]string]uint64 {
			sums := make(map[[2]string]uint64)
			for _, n := range w.nodes {
				for _, c := range n.TakeTraffic() {
					sums[[2]string{c.GetFrom(), c.GetTo()}] += c.GetBytes()
				}
			}
			for pair, n := range sums {
				if sums[pair] = n / size; n < size {
					delete(sums, pair)
				}
			}
			return sums
		}
		echo := func() {
			r, err := w.nodes[us].Relay(t.Context(), eu, EntryPoint{}, []byte("hello"))
			require.NoError(t, err)
			defer r.Close()
			_, err = r.Receive()
			require.NoError(t, err)
			require.NoError(t, r.Send(make([]byte, size)))
			_, err = r.Receive()
			require.NoError(t, err)
		}

		echo()
		require.Equal(t, map[[2]string]uint64{{us, eu}: 1, {eu, us}: 1}, take())

		conn, err := w.nodes[eu].Conn(us) // a large request with a small response shows the direction
		require.NoError(t, err)
		large := &linkpb.ProbeRequest{Region: strings.Repeat("x", size)}
		_, err = linkpb.NewDetourClient(conn).Probe(t.Context(), large)
		require.NoError(t, err)
		require.Equal(t, map[[2]string]uint64{{eu, us}: 1}, take())

		require.NoError(t, w.Cut(us, eu))
		w.reaches(ap, 5*time.Second)
		echo()
		require.Equal(t, map[[2]string]uint64{{us, ap}: 1, {ap, eu}: 1, {eu, ap}: 1, {ap, us}: 1}, take())
	})
}
