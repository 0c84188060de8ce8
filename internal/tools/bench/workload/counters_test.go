package workload

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/programtest"
	"github.com/parley-chat/parley/internal/tools/pgserver"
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

func TestCountersIncludeTheCPUTimeOfTheDatabase(t *testing.T) {
	programtest.Need(t, "initdb")
	database, err := pgserver.New(t.Context())
	require.NoError(t, err)
	defer func() { require.NoError(t, database.Remove()) }()
	nodes := &localNodes{database: database}
	before, err := nodes.readCounters(t.Context(), false)
	require.NoError(t, err)

	// CPU time advances in ticks of 10 ms, and each reading costs the database a connection.
	for range 1000 {
		after, err := nodes.readCounters(t.Context(), false)
		require.NoError(t, err)
		if after.DatabaseCPUMillis > before.DatabaseCPUMillis {
			return
		}
	}
	t.Fatal("the CPU time has not advanced")
}
