package node

import (
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// getStream requests the stream of a conversation, as a page of another origin does when it reconnects.
func getStream(h http.Handler, accept string) *httptest.ResponseRecorder {
	r := httptest.NewRequest(http.MethodGet, "/v1/conversations/@bob/stream", nil)
	r.Header.Set("Accept", accept)
	r.Header.Set("Origin", "https://app.example.net")
	r.Header.Set("Last-Event-ID", "us-east.k3f9ab:17")
	w := httptest.NewRecorder()
	keepEventSources(h).ServeHTTP(w, r)
	return w
}

func TestStartingNodeTellsAnEventSourceToRetry(t *testing.T) {
	w := getStream(&lateHandler{}, "text/event-stream")
	require.Equal(t, http.StatusOK, w.Code)
	require.Equal(t, "text/event-stream", w.Header().Get("Content-Type"))
	require.Equal(t, "https://app.example.net", w.Header().Get("Access-Control-Allow-Origin"))
	require.Regexp(t, `^: 503 Service Unavailable\nretry: 1\d{3}\nid: us-east.k3f9ab:17\n\n$`, w.Body.String())
	require.Equal(t, http.StatusServiceUnavailable, getStream(&lateHandler{}, "*/*").Code)
}

func TestEventSourceGivesUpOnlyOnPermanentFailures(t *testing.T) {
	for status, isRetried := range map[int]bool{
		429: true, 500: true, 503: true, 200: false, 400: false, 401: false, 403: false, 404: false, 501: false,
	} {
		w := getStream(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Retry-After", "5")
			w.WriteHeader(status)
			_, _ = io.WriteString(w, "body")
			assert.NoError(t, http.NewResponseController(w).Flush())
		}), "text/event-stream")
		if isRetried {
			require.Equal(t, http.StatusOK, w.Code)
			require.Regexp(t, `\nretry: [5-9]\d{3}\n.*\n\n$`, w.Body.String())
		} else {
			require.Equal(t, status, w.Code)
			require.Equal(t, "body", w.Body.String())
		}
	}
}
