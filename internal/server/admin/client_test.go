package admin

import (
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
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

func TestClientBypassesProxiesAndNamesOtherServers(t *testing.T) {
	proxy := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("used the proxy") }))
	defer proxy.Close()
	t.Setenv("HTTP_PROXY", proxy.URL)
	t.Setenv("NO_PROXY", "example.net")
	for want, respond := range map[string]http.HandlerFunc{
		"URL responded with 403 Forbidden: denied": func(w http.ResponseWriter, _ *http.Request) {
			http.Error(w, "denied", http.StatusForbidden)
		},
		"URL responded with 200 OK: check that --admin": func(w http.ResponseWriter, _ *http.Request) {
			_, _ = w.Write([]byte("<html>Sign in</html>"))
		},
		"URL responded with 307 Temporary Redirect": func(w http.ResponseWriter, r *http.Request) {
			http.Redirect(w, r, proxy.URL, http.StatusTemporaryRedirect)
		},
		"URL responded with a 2xx status, but not": func(w http.ResponseWriter, _ *http.Request) {
			_, _ = w.Write([]byte("ok"))
		},
		"shard: want 0": func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set(NodeHeader, "1")
			http.Error(w, "shard: want 0", http.StatusBadRequest)
		},
	} {
		server := httptest.NewServer(respond)
		defer server.Close()
		url := strings.Replace(server.URL, "127.0.0.1", "0.0.0.0", 1) // net/http exempts loopback from proxies
		_, err := (&Client{URL: url}).Status(t.Context())
		require.Error(t, err)
		require.Regexp(t, "^"+regexp.QuoteMeta(strings.Replace(want, "URL", url, 1)), err.Error())
	}
}
