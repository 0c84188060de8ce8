package node

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestMetricsListenerPassesOnOnlyReadinessProbes(t *testing.T) {
	unready := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		http.Error(w, r.URL.Path, http.StatusServiceUnavailable)
	})
	serve := withReadiness(http.HandlerFunc(serveLivez), unready)
	for target, isProbe := range map[string]bool{"/readyz": true, "/livez?ready": true, "/livez": false, "/v1/ws": false} {
		response := httptest.NewRecorder()
		serve.ServeHTTP(response, httptest.NewRequest(http.MethodGet, target, nil))
		require.Equal(t, isProbe, response.Body.String() == "/readyz\n", target)
	}
}
