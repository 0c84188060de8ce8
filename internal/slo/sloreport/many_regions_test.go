package sloreport

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/slo"
)

// manyRegions returns up to 32 names, beginning with threeRegions.
func manyRegions(n int) []string {
	names := slices.Concat(threeRegions, strings.Fields("af-south ap-east ap-northeast ap-southeast au-southeast "+
		"ca-central eu-central eu-north eu-south me-south sa-east us-central us-west"))
	for _, name := range slices.Clone(names) {
		names = append(names, name+"-b")
	}
	return names[:n]
}

func TestReportOnManyRegionsListsTheWorstPairsFirst(t *testing.T) {
	t.Parallel()
	r := simulate(t, manyRegions(32), 2*time.Minute,
		faultAt(2*time.Minute, 39*time.Second, slo.KindLinkDown, "eu-west", "us-east", "link us-east to eu-west down"),
		faultAt(2*time.Minute, time.Second, slo.KindLinkSlow, "ap-south", "eu-west", "link eu-west to ap-south slow"),
		faultAt(time.Minute, 20*time.Second, slo.KindOutage, "us-west", "", "region us-west down"),
	)
	writable(t, r)
	var summary strings.Builder
	require.NoError(t, r.Markdown(&summary))
	const golden = "testdata/many_regions.md"
	if *update {
		require.NoError(t, os.WriteFile(golden, []byte(summary.String()), 0o600))
	}
	want, err := os.ReadFile(golden)
	require.NoError(t, err)
	require.Equal(t, string(want), summary.String(), "run the test with -update")

	page := htmlOf(t, r)
	require.NotRegexp(t, `NaN|Inf\b|ZgotmplZ|<nil>| style=`, page)
	require.Less(t, len(page), 250_000)
	requireInOrder(t, page, `id="worst-pairs"`, "us-east → eu-west", `id="regions"`,
		`<th scope="row"><i>from </i>us-east</th>`, `<td class="bad" title="us-east → eu-west: `,
		"<span>✕</span>39s</b>", "over budget</i>",
		`"Incidents in 29 other regions`, `id="probes"`, "us-west", "24 more")
	require.Equal(t, 32*32, strings.Count(page, `<b aria-hidden="true">`), "the heat map has every pair")
}

func TestManyMissingRegionsShareABanner(t *testing.T) {
	r := &Report{}
	for _, name := range []string{"a", "b", "c", "d"} {
		r.Missing = append(r.Missing, Missing{name, "timeout"})
	}
	require.Equal(t, []Note{
		{true, "4 regions (a, b, c, d) did not respond, so data for deliveries to them is missing: timeout."},
	}, r.Notes())
	require.Equal(t, 1, strings.Count(htmlOf(t, r), "did not respond,</b>"))
}

func TestNotesOnBurningBudgetsAreBounded(t *testing.T) {
	r := &Report{}
	for i := range 100 {
		r.Objectives = append(r.Objectives, Result{
			Pair: Pair{"a", fmt.Sprint(i)}, State: Met, Hours: 720, BudgetLeft: .1,
			Burn: []Burn{{Hours: 1, Rate: 5}}, coversWindow: true,
		})
	}
	notes := r.Notes()
	require.Len(t, notes, maxSeparateRows+1)
	require.Equal(t, "94 more budgets will run out within a week.", notes[maxSeparateRows].Text)
}

func TestHeatMapValuesFitTheirCells(t *testing.T) {
	texts := map[float64]string{0: "–", .2: "1", 999: "999", 999.6: "1s", 39_000: "39s", 3_600_000: "60m"}
	for ms, want := range texts {
		require.Equal(t, want, matrixCell{p99MS: ms}.Short())
	}
}

func TestLeadOfManyRegionsExplainsTheMissedObjective(t *testing.T) {
	t.Parallel()
	r := simulate(t, manyRegions(8), 3*time.Hour,
		faultAt(time.Hour, 3*time.Minute, slo.KindLinkSlow, "ap-south", "eu-west", "link eu-west to ap-south slow"),
		faultAt(2*time.Hour, 8*time.Second, slo.KindOutage, "us-east", "", "region us-east down"),
	)
	require.Equal(t, slo.KindOutage, r.Causes[0].Incident.Kind, "it spent the most, and yet missed no objective")
	require.Equal(t, "1 of 152 objectives is not met. Most over budget: Cross-region p99 latency eu-west → ap-south. "+
		"Main cause: link eu-west to ap-south slow for 3\u00a0min at 06:00.", r.Summary.Text)
}

func TestHeadlinesCauseIsListed(t *testing.T) {
	for _, others := range []int{maxFewRegions + 1, maxCauses} {
		s := newScene()
		s.deliver(eastToWest, 5, 0, 100*time.Millisecond, slo.Link)
		for _, region := range manyRegions(others) { // each spends more in all, but a smaller share of its own budget
			s.deliver(Pair{region, region}, 50, 0, 100*time.Millisecond, slo.Commit)
			s.deliver(Pair{region, region}, 50, 0, time.Millisecond, "")
		}
		s.deliver(Pair{"eu-west", "us-east"}, 1000, 0, time.Millisecond, "")
		r := s.report(t)
		const title = "slow replication from us-east to eu-west"
		require.Contains(t, r.Summary.Text, "Main cause: "+title)
		require.True(t, slices.ContainsFunc(r.Causes, func(c Cause) bool { return c.Title == title }), "in JSON")
		require.LessOrEqual(t, len(r.Causes), maxCauses)
		requireInOrder(t, markdownOf(t, r), "### Causes", "\n5. ", "S"+title[1:], "### Worst pairs")
		requireInOrder(t, htmlOf(t, r), `id="causes"`, "S"+title[1:], `id="worst-pairs"`)
	}
}
