package edge

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"
)

// A page that may connect can also find out when to return from another region.
func TestAllowedOriginsCanReadReadiness(t *testing.T) {
	t.Parallel()
	const app = "https://app.example.net"
	n := start(t, func(c *Config) { c.Rules.Origins = []string{app} })
	for origin, want := range map[string]string{app: app, "https://other.example.net": ""} {
		q, err := http.NewRequestWithContext(t.Context(), http.MethodGet, n.http.URL+"/readyz", nil)
		require.NoError(t, err)
		q.Header.Set("Origin", origin)
		r, err := n.http.Client().Do(q)
		require.NoError(t, err)
		require.NoError(t, r.Body.Close())
		require.Equal(t, want, r.Header.Get("Access-Control-Allow-Origin"))
	}
}
