package main

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/server/admin"
)

// serveVerdict returns the URL of an admin API that has this verdict on any region, and allows no other request.
func serveVerdict(t *testing.T, verdict admin.DrainVerdict) string {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		assert.True(t, r.Method == http.MethodOptions || strings.HasSuffix(r.URL.Path, "/drain/check"), r.URL.Path)
		w.Header().Set("Content-Type", "application/json")
		assert.NoError(t, json.NewEncoder(w).Encode(verdict))
	}))
	t.Cleanup(server.Close)
	return server.URL
}

func TestDrainFailsIfStoppingTheRegionWouldBeNoticed(t *testing.T) {
	t.Parallel()
	dryRun := []string{"admin", "drain", "--region", "ap", "--dry-run", "--admin"}

	got := parley(t, append(dryRun, serveVerdict(t, admin.DrainVerdict{Warnings: []string{"sa has no standby"}}))...)
	require.Zero(t, got.Code, got.Errors)
	require.Equal(t, "Warning: sa has no standby.\nAfter a drain, ap could be stopped without anyone noticing.\n",
		got.Out)

	noticed := serveVerdict(t, admin.DrainVerdict{Obstacles: []string{"first"}, Pending: []string{"second"}})
	got = parley(t, append(dryRun, noticed)...)
	require.Equal(t, 1, got.Code)
	require.Equal(t, "What stands in the way of stopping ap:\n  - first\n  - second\n", got.Out)

	got = parley(t, append(dryRun, noticed, "--json")...)
	require.Equal(t, 1, got.Code)
	require.JSONEq(t, `{"clients": 0, "obstacles": ["first"], "pending": ["second"]}`, got.Out)

	got = parley(t, append(dryRun, noticed, "--undo")...)
	require.NotZero(t, got.Code)
	require.Contains(t, got.Errors, "--undo: want it without --dry-run")
}
