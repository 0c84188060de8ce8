package sendhook

import (
	"context"
	"net/http"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestHookIsFailingFromRepeatedFailuresUntilAVerdict(t *testing.T) {
	var status atomic.Int32
	hook := newHook(t, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Location", "/%zz"+r.RequestURI) // net/http quotes an invalid one in its error
		w.WriteHeader(int(status.Load()))
	})
	problemAfter := func(ctx context.Context, code int32) string {
		status.Store(code)
		_, _ = hook.Ask(ctx, question())
		return hook.Problem()
	}
	disconnected, cancel := context.WithCancel(t.Context())
	cancel()

	require.Empty(t, problemAfter(t.Context(), 502))
	require.Empty(t, problemAfter(t.Context(), 502))
	require.Empty(t, problemAfter(disconnected, 502))
	require.Equal(t, "messages cannot be sent (status 502: want 200 or 204)", problemAfter(t.Context(), 502))
	require.Equal(t, "messages cannot be sent (the node's log has the cause)", problemAfter(t.Context(), 302))
	require.Empty(t, problemAfter(t.Context(), 204))
	require.Empty(t, problemAfter(t.Context(), 502))
}
