package link

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region/link/linkpb"
)

// The node still answers other regions, so that neither a heartbeat nor a detour makes them leave it.
func TestLinkLeavesANodeThatIsCutOffFromItsLeaders(t *testing.T) {
	t.Parallel()
	clocktest.Bubble(t, func(t *testing.T) {
		w := newDetourWorld(t, us, eu)
		w.addresses[eu] = []string{eu + ":1", eu + ":2"}
		first := w.start(eu, 0)
		w.start(eu, 1)
		p, err := w.start(us, 0).peer(eu)
		require.NoError(t, err)
		w.settle()
		answers := func(node string) bool {
			reply, err := p.greet(t.Context())
			return err == nil && reply.GetNode() == node
		}
		require.True(t, answers(eu+":1"))

		first.isCutOff.Store(true)
		w.within(greetInterval+time.Second, "the other node answers", func() bool { return answers(eu + ":2") })
		w.settle()
		require.True(t, answers(eu+":2"), "the link stays there")
	})
}

func TestLinkLeavesARolledBackNodeThatOutlivesTheRecovery(t *testing.T) {
	t.Parallel()
	clocktest.Bubble(t, func(t *testing.T) {
		w := newDetourWorld(t, us, eu)
		w.addresses[eu] = []string{eu + ":1", eu + ":2"}
		w.start(eu, 0, func(_ transport.Identity, method string, _ any) error {
			if method == linkpb.Region_Greet_FullMethodName {
				return status.Error(codes.DataLoss, "rolled back")
			}
			return nil
		})
		links := w.start(us, 0)
		w.settle()
		require.True(t, links.IsUnreachable(eu))

		// The link waits up to 2.6 s before each greeting. The first may find the connection too new to replace, the
		// second replaces it, and the third reaches the recovered node.
		w.start(eu, 1)
		w.within(10*time.Second, "the region is up again", func() bool { return !links.IsUnreachable(eu) })
		w.settle()
		require.False(t, links.IsUnreachable(eu), "the link stays with the recovered node")
	})
}
