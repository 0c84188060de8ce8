package link

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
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
