package processtest

import (
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/internal/util/retry"
)

func TestOnlyNodeKeepsItsClientsWhileItsDiskHangs(t *testing.T) {
	slowtest.Mark(t, "check-disk")
	r := diskRegion{newPlacedRegion(t, 4)}
	r.mount(0)
	r.configureNode(0, build(t), "region: us-east\nnode: us-east-1\nlog: { shards: 4 }\ndata_dir: "+r.dataDir(0))
	r.start(0)
	c := r.gatherAt(0)
	requireSessions := func() {
		s, err := adminAt(r.admin(0)).Status(t.Context())
		require.NoError(t, err)
		require.Equal(t, len(c.people), s.Nodes[0].Sessions)
	}

	var talking sync.WaitGroup
	defer talking.Wait()
	r.whileFrozen(0, func() {
		talking.Go(func() { c.talk(c.times(2)) })
		r.logs[0].until(t, "keeping the clients", 1)
		retry.Sleep(t.Context(), 7*time.Second) // outlasts the checks of the leaders
		require.False(t, r.isReady(0))
		requireSessions() // the node would refuse a client that reconnects
	})
	talking.Wait()
	r.awaitGate(0)
	requireSessions()
	c.agree(t)
	require.NotContains(t, r.logs[0].String(), "sending clients to other nodes")
}
