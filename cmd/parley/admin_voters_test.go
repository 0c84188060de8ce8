package main

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/region/commitlog"
)

// servePool returns the URL of an admin API whose statuses have these pools in turn, and then the last one. The only
// shard is on the voter a.
func servePool(t *testing.T, pools ...[]report.PoolVoter) string {
	t.Helper()
	var asked atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var response any = admin.Voters{{Leader: "a", Voters: []commitlog.Voter{{Name: "a", Votes: true}}}}
		if r.Method == http.MethodPost && strings.HasSuffix(r.URL.Path, "/status") {
			pool := pools[min(int(asked.Add(1)), len(pools))-1]
			response = admin.Status{Region: report.Region{Placement: &report.Placement{Voters: pool}}}
		}
		w.Header().Set("Content-Type", "application/json")
		assert.NoError(t, json.NewEncoder(w).Encode(response))
	}))
	t.Cleanup(server.Close)
	return server.URL
}

func TestVotersWaitsOnlyForARemovalInAPlacedRegion(t *testing.T) {
	t.Parallel()
	active := []report.PoolVoter{{Name: "b", Shards: 2}}
	leaving := []report.PoolVoter{{Name: "b", Shards: 1, Leaving: true}}

	got := parley(t, "admin", "voters", "--admin", servePool(t, active), "--add", "b")
	require.Zero(t, got.Code, got.Errors)
	require.Regexp(t, `\nb +- +2 +0 +active\n`, got.Out)

	got = parley(t, "admin", "voters", "--admin", servePool(t, active, leaving), "--remove", "b", "--no-wait")
	require.Zero(t, got.Code, got.Errors)
	require.Contains(t, got.Out, "leaving")

	got = parley(t, "admin", "voters", "--admin", servePool(t, active, leaving, nil), "--remove", "b")
	require.Zero(t, got.Code, got.Errors)
	require.Equal(t, "shards left on b: 1 (none can move right now: see parley status)\n", got.Errors)
	require.NotContains(t, got.Out, "\nb ")

	got = parley(t, "admin", "voters", "--admin", servePool(t, active, leaving, active), "--remove", "b")
	require.NotZero(t, got.Code)
	require.Contains(t, got.Errors, "b is no longer leaving")
}
