package node

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestUnspecifiedHostIsReplacedByAnAdvertisedOne(t *testing.T) {
	for _, c := range []struct{ listener, peer, want string }{
		{"10.1.0.1:9081", "10.2.0.1:7946", "10.1.0.1:9081"},
		{"0.0.0.0:9081", "node1.example.net:7946", "node1.example.net:9081"},
		{"[::]:9081", "[fd00::1]:7946", "[fd00::1]:9081"},
		{"[::]:9081", "[::]:7946", "us.example.net:9081"},
	} {
		require.Equal(t, c.want, scrapeAddress(c.listener, c.peer, "https://us.example.net:8443"))
	}
}

func TestBothListenersServeTargetsOnceTheNodeHasStarted(t *testing.T) {
	t.Parallel()
	n, err := New(t.Context(), testConfig(t), quiet)
	require.NoError(t, err)
	defer func() { require.NoError(t, n.Close()) }()
	get := func(t require.TestingT, l net.Listener, path string) (*http.Response, string) {
		response, err := http.Get("http://" + l.Addr().String() + path)
		require.NoError(t, err)
		defer response.Body.Close()
		body, err := io.ReadAll(response.Body)
		require.NoError(t, err)
		return response, string(body)
	}

	listeners := []net.Listener{n.listeners.Admin, n.listeners.Metrics}
	for _, l := range listeners {
		response, body := get(t, l, "/targets")
		require.Equal(t, http.StatusServiceUnavailable, response.StatusCode)
		require.Contains(t, body, "the node is starting")
	}

	require.NoError(t, n.Start(t.Context()))
	const labels = `{"__meta_parley_region": "us-east", "__meta_parley_node": "one"}`
	want := fmt.Sprintf(`[{"targets": [%q], "labels": %s}]`, n.listeners.Metrics.Addr(), labels)
	for _, l := range listeners {
		require.EventuallyWithT(t, func(c *assert.CollectT) {
			response, body := get(c, l, "/targets")
			require.Equal(c, "application/json", response.Header.Get("Content-Type"))
			require.JSONEq(c, want, body)
		}, time.Minute, 20*time.Millisecond)
	}

	response, _ := get(t, n.listeners.Metrics, "/debug/pprof/")
	require.Equal(t, http.StatusNotFound, response.StatusCode, "the rest of the admin API stays on its port")
}
