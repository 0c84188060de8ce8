package node

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/transport"
)

// A node that waits for others after its start exports that it is not ready, and when its certificates expire.
func TestMetricsOfANodeThatStarts(t *testing.T) {
	m := newMetrics("us-east", "us-east-1", func() map[string]transport.Validity {
		return map[string]transport.Validity{"peer": {Start: time.Unix(1700000000, 0), End: time.Unix(1800000000, 0)}}
	})
	starting := &lateHandler{metrics: m.handler()}
	ask := func(path string) *httptest.ResponseRecorder {
		w := httptest.NewRecorder()
		starting.ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), http.MethodGet, path, http.NoBody))
		return w
	}
	told := ask("/metrics").Body.String()
	require.Contains(t, told, `parley_ready{node="us-east-1",region="us-east"} 0`)
	require.Contains(t, told, `parley_certificate_expiry_timestamp_seconds{certificate="peer",node="us-east-1",region="us-east"} 1.8e+09`)
	require.Contains(t, told, `parley_certificate_start_timestamp_seconds{certificate="peer",node="us-east-1",region="us-east"} 1.7e+09`)
	require.Equal(t, http.StatusServiceUnavailable, ask("/status").Code)
	m.unregisterNotReady()
	require.NotContains(t, ask("/metrics").Body.String(), "parley_ready")

	scraped := httptest.NewServer(m.listenerHandler())
	defer scraped.Close()
	response, err := http.Get(scraped.URL)
	require.NoError(t, err)
	text, err := io.ReadAll(response.Body)
	require.NoError(t, errors.Join(err, response.Body.Close()))
	require.Equal(t, http.StatusNotFound, response.StatusCode)
	require.Equal(t, "no such path: want /metrics or /livez\n", string(text))
	_, err = (&admin.Client{URL: scraped.URL}).Status(t.Context())
	require.EqualError(t, err, "this is the metrics.listen port: use the admin.listen port, 9080 by default")
}
