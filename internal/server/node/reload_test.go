package node

import (
	"io"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/status"
)

// startNode starts a node, and closes it when the test ends.
func startNode(t *testing.T, c *config.Config) *Node {
	t.Helper()
	opts := quiet
	opts.Dev.SegmentBytes = 256 << 10
	n, err := New(t.Context(), c, opts)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, n.Close()) })
	require.NoError(t, n.Start(t.Context()))
	return n
}

// warnings returns the problems in a node's status, none of which may fail the gate.
func warnings(t *testing.T, n *Node) (all string) {
	t.Helper()
	s, err := (&admin.Client{URL: "http://" + n.listeners.Admin.Addr().String()}).Status(t.Context())
	require.NoError(t, err)
	require.NoError(t, status.CheckGate(&s))
	for _, p := range status.Problems(&s) {
		all += p.What + "\n"
	}
	return all
}

func TestStatusListsAReloadedSettingUntilItIsChangedBack(t *testing.T) {
	t.Parallel()
	c := testConfig(t)
	n, next := startNode(t, c), *c
	r := &reloader{
		node:      n,
		load:      func() (*config.Config, error) { return new(next), nil },
		log:       newLogger(c, ServeOptions{Stderr: io.Discard}),
		inUse:     *c,
		isStarted: true,
	}

	next.Search = !c.Search
	next.Limits.SendBurst++ // needs no restart
	for range 2 {
		r.reload()
		require.Contains(t, warnings(t, n), "needs a restart to apply changes to search: run")
	}

	next.Search = c.Search
	r.reload()
	require.NotContains(t, warnings(t, n), "needs a restart")
}
