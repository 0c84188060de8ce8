package drill

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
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

func TestHeadlineIsNeverMuchBetterThanWhatClientsSaw(t *testing.T) {
	t.Parallel()
	for _, f := range faults {
		t.Run(f.name, func(t *testing.T) {
			rec := loadRecording(t, f.name)
			r, seen := rec.report(t), rec.Clients
			s, leavesOut := r.Summary, strings.Join(r.Summary.LeavesOut, "; ")
			if want := seen.leastP99MS(len(r.Regions)); f.name == "loss" {
				assert.Contains(t, leavesOut, "retransmissions")
			} else {
				assert.GreaterOrEqual(t, *s.P99WithWaitsMS, want-max(tolerance*want, p99Resolution))
			}
			if seen.CatchUps >= seen.Deliveries/100 {
				assert.Contains(t, leavesOut, "late after a reconnect")
			}
			for _, d := range r.Deliveries {
				if seen.DownSeconds > 0 && d.From == rec.Regions[0] {
					assert.GreaterOrEqual(t, *d.P99WithWaitsMS, .9*1000*seen.DownSeconds, d.Pair)
				}
			}
			if seen.Late+seen.Waits+seen.CatchUps < seen.Deliveries/100 { // a healthy run
				assert.Equal(t, s.P99MS, s.P99WithWaitsMS)
				assert.Empty(t, leavesOut)
				assert.NotContains(t, s.Text, "wait")
			}
		})
	}
}

// leastP99MS returns a lower bound of the clients' p99 from the time of sending.
func (c counts) leastP99MS(regions int) float64 {
	waited := c.Waits * float64(regions) / c.Deliveries
	switch {
	case c.DownSeconds > 0: // users send at a steady rate, so their waits are spread evenly over the outage
		return max(c.P99MS, 1000*c.DownSeconds*(1-.01/waited))
	case waited > .01:
		return max(c.P99MS, float64(longWait.Milliseconds()))
	}
	return c.P99MS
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
