package workload

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestMissingMetricIsAnErrorIfItIsNeeded(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		for _, name := range []string{entriesMetric, framesMetric, bytesMetric} {
			fmt.Fprintf(w, "# TYPE %[1]s counter\n%[1]s 7\n", name)
		}
	}))
	defer node.Close()
	nodes := &localNodes{admins: []string{node.URL}}

	c, err := nodes.readCounters(t.Context(), false)
	require.NoError(t, err)
	require.Equal(t, Cost{RaftEntries: 7, ClientFrames: 7, ClientBytes: 7}, c.Cost)

	_, err = nodes.readCounters(t.Context(), true)
	require.ErrorContains(t, err, indexedMetric+" is missing")
}
