package link

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/link/linkpb"
)

func TestRelayTellsItsHomeWhichLinkToChargeForLoss(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		hops := make(chan string, 10)
		w := newDetourWorld(t, us, eu, ap)
		w.start(us, 0)
		w.start(ap, 0)
		w.start(eu, 0, func(_ transport.Identity, _ string, first any) error {
			if frames, ok := first.(*linkpb.RelayedFrames); ok {
				hops <- frames.GetEntryPoint().GetNextHop()
			}
			return nil
		})
		w.settle()
		nextHop := func() string {
			r, err := w.nodes[us].Relay(t.Context(), eu, EntryPoint{}, []byte("hello"))
			require.NoError(t, err)
			defer r.Close()
			return <-hops
		}

		require.Equal(t, us, nextHop())
		require.NoError(t, w.Cut(us, eu))
		w.reaches(ap, 5*time.Second)
		require.Equal(t, ap, nextHop())
	})
}
