package progress_test

import (
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/progress"
)

// gateway reads a whole request, and responds with a status.
type gateway struct{ status int }

func (g gateway) RoundTrip(r *http.Request) (*http.Response, error) {
	_, err := io.Copy(io.Discard, r.Body)
	return &http.Response{StatusCode: g.status, Body: http.NoBody}, err
}

func TestRetryOfUploadIsNoProgress(t *testing.T) {
	reports := 0
	ctx := progress.WithObserver(t.Context(), func() { reports++ })
	advances := func(path string, status int) bool {
		before := reports
		request, err := http.NewRequestWithContext(ctx, http.MethodPut, path, strings.NewReader("content"))
		require.NoError(t, err)
		response, err := progress.RoundTripper{Base: gateway{status}, Timeout: time.Hour}.RoundTrip(request)
		require.NoError(t, err)
		require.NoError(t, response.Body.Close())
		return reports > before
	}
	require.True(t, advances("/a", http.StatusBadGateway))
	require.False(t, advances("/a", http.StatusBadGateway), "a retry")
	require.True(t, advances("/b", http.StatusBadGateway), "another object")
	require.True(t, advances("/a", http.StatusOK), "a retry that succeeds")
	require.True(t, advances("/a", http.StatusBadGateway), "a new upload")
}
