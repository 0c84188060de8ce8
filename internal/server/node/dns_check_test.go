package node

import (
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestUnusableCertificateFailsOnlyTheDNSCheck(t *testing.T) {
	t.Parallel()
	const passes, fails = http.StatusOK, http.StatusServiceUnavailable
	both := []string{regionName, sharedName}
	for name, x := range map[string]struct {
		startDay       int
		names          []string
		region, shared int // the DNS check's status under each name
	}{
		"valid":                      {-1, both, passes, passes},
		"expired":                    {-100, both, fails, fails},
		"not yet valid":              {1, both, fails, fails},
		"without the shared name":    {-1, []string{regionName}, passes, fails},
		"expired, behind a balancer": {-100, []string{"one"}, passes, passes},
	} {
		t.Run(name, func(t *testing.T) {
			c := edgeTLSConfig(t)
			writeEdgeCertificate(t, c, x.startDay, x.names...)
			n := startNode(t, c)
			require.Eventually(t, func() bool { return n.edge.Ready() == nil }, time.Minute, 10*time.Millisecond)

			require.Equal(t, x.region, getByName(t, n, regionName, "/readyz?dns"))
			require.Equal(t, x.region, getByName(t, n, "stranger.example.com", "/readyz?dns"))
			require.Equal(t, x.shared, getByName(t, n, sharedName, "/readyz?dns"))
			require.Equal(t, passes, getByName(t, n, sharedName, "/readyz"))
			require.Equal(t, passes, getByName(t, n, sharedName, "/livez"))
			warnings(t, n) // the gate stays open
		})
	}
}
