package admin

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/transport/wan"
)

func TestLocalURLReachesAnyListenAddress(t *testing.T) {
	for listen, want := range map[string]string{
		":9080":         "http://127.0.0.1:9080",
		"0.0.0.0:9080":  "http://127.0.0.1:9080",
		"10.1.0.1:9080": "http://10.1.0.1:9080",
		"[::1]:9080":    "http://[::1]:9080",
	} {
		require.Equal(t, want, LocalURL(listen))
	}
}

// A route that is missing from the list would compile, and fail only when an operator needs it.
func TestEveryRouteIsRegistered(t *testing.T) {
	sources, err := filepath.Glob("*.go")
	require.NoError(t, err)
	declaration := regexp.MustCompile(`= route\{\s*"(/[^"]+)"`)
	handler, declared := Handler(&Backend{WAN: &wan.WAN{}}, http.NotFoundHandler()), 0
	for _, source := range sources {
		text, err := os.ReadFile(source)
		require.NoError(t, err)
		for _, match := range declaration.FindAllStringSubmatch(string(text), -1) {
			declared++
			w := httptest.NewRecorder()
			handler.ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), http.MethodPost, match[1], http.NoBody))
			require.Equal(t, http.StatusUnsupportedMediaType, w.Code, "%s: add %s to routes", source, match[1])
		}
	}
	require.Equal(t, len(routes)+1, declared, "the routes and wanRoute")
}
