package drill

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const recordingsDir = "testdata/reports"

// The recordings are those of make check-reports.
func TestReportsMatchWhatClientsSawInRecordings(t *testing.T) {
	t.Parallel()
	for _, f := range faults {
		t.Run(f.name, func(t *testing.T) {
			assert.Empty(t, loadRecording(t, f.name).compare(t).mismatches())
		})
	}
}

func TestComparisonFindsWhatAReportGetsWrong(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		change func(*comparison)
		want   string
	}{
		"a count":            {func(c *comparison) { c.Clients.Late = c.claimed.Late * 1.06 }, "late"},
		"the kind":           {func(c *comparison) { c.Fault = "slow" }, "first cause"},
		"the place":          {func(c *comparison) { c.Regions = []string{"elsewhere"} }, "first cause"},
		"the time":           {func(c *comparison) { c.Start, c.End = c.To, c.To }, "first cause"},
		"no cause":           {func(c *comparison) { c.causes = nil }, "first cause"},
		"a harmless culprit": {func(c *comparison) { c.Clients, c.claimed = counts{}, counts{} }, "blame"},
	} {
		c := loadRecording(t, "isolate").compare(t)
		test.change(c)
		assert.Equal(t, []string{test.want}, slices.Collect(maps.Keys(c.mismatches())), name)
	}
}

func loadRecording(t *testing.T, fault string) *recording {
	text, err := os.ReadFile(filepath.Join(recordingsDir, fault+".json"))
	require.NoError(t, err, "record it with make check-reports FAULTS=%s SAVE=1", fault)
	rec := &recording{}
	require.NoError(t, json.Unmarshal(text, rec))
	rec.measurements, err = os.ReadFile(filepath.Join(recordingsDir, fault+".binpb"))
	require.NoError(t, err)
	return rec
}
