package main

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/admin"
)

// adminWithLinks returns the URL of an admin listener that lists regions with their links. A region without links
// doesn't respond.
func adminWithLinks(t *testing.T, regions map[string][]admin.LinkStatus) string {
	var list admin.RegionList
	for name, links := range regions {
		summary := admin.RegionSummary{Region: name}
		if links != nil {
			summary.Status = &admin.Status{Name: name, Links: links}
		}
		list.Regions = append(list.Regions, summary)
	}
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		assert.NoError(t, json.NewEncoder(w).Encode(list))
	}))
	t.Cleanup(s.Close)
	return s.URL
}

func TestMeasuredObjectivesUseDirectRoundTrips(t *testing.T) {
	url := adminWithLinks(t, map[string][]admin.LinkStatus{
		"aa": {
			{Region: "bb", Via: "cc", RoundTripMS: 300, DirectRoundTripMS: 81},
			{Region: "cc", RoundTripMS: 9, DirectRoundTripMS: 0.4},
		},
		"bb": {{Region: "aa", RoundTripMS: 60}, {Region: "cc", RoundTripMS: 120}}, // an earlier version
		"cc": nil,
	})
	const want = "      aa: { bb: 41ms, cc: 1ms }\n      bb: { cc: 60ms }\n"

	got := parley(t, "slo", "objectives", "--measured", "--admin", url)
	require.Zero(t, got.Code, got.Errors)
	require.Contains(t, got.Out, "    one_way:\n"+want+"    # ")

	file := filepath.Join(t.TempDir(), "slo.yaml")
	require.NoError(t, os.WriteFile(file, append(config.SLO(), "# Ours\n"...), 0o600))
	require.Equal(t, exitUsage, parley(t, "slo", "objectives", "--update", file).Code)
	got = parley(t, "slo", "objectives", "--measured", "--update", file, "--admin", url)
	require.Zero(t, got.Code, got.Errors)
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	require.Contains(t, string(text), "      eu-west: { ap-south: 60ms }\n"+want)
	require.Contains(t, string(text), "# Ours\n")
}

func TestMeasuredObjectivesNameThePairsThatAreUnknown(t *testing.T) {
	url := adminWithLinks(t, map[string][]admin.LinkStatus{
		"aa": {{Region: "bb", Via: "cc", RoundTripMS: 300}, {Region: "cc", DirectRoundTripMS: 9}},
		"bb": nil,
	})

	got := parley(t, "slo", "objectives", "--measured", "--admin", url)
	require.Equal(t, exitFailed, got.Code)
	require.Empty(t, got.Out)
	require.Contains(t, got.Errors, "no direct round trip is known between aa and bb, bb and cc: ")
}
