package sloreport

import (
	"bytes"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/slo"
)

var threeRegions = []string{"ap-south", "eu-west", "us-east"}

func faultAt(ago, lasted time.Duration, kind, region, peer, text string) slo.Incident {
	start := morning.Add(-ago)
	return slo.Incident{Start: start, End: start.Add(lasted), Kind: kind, Region: region, Peer: peer, Text: text}
}

// exampleReport is the report in the manual.
func exampleReport(t *testing.T) *Report {
	return simulate(t, threeRegions, 24*time.Hour,
		faultAt(9*time.Hour, 39*time.Second, slo.KindLinkDown, "eu-west", "us-east", "link us-east to eu-west down"),
		faultAt(17*time.Hour, 18*time.Minute, slo.KindLinkSlow, "ap-south", "eu-west", "link eu-west to ap-south slow"),
		faultAt(4*time.Hour, 40*time.Second, slo.KindOutage, "ap-south", "", "region ap-south down"),
		faultAt(20*time.Hour, 0, slo.KindElection, "us-east", "", "node us-east-2 elected leader of shard 0"),
	)
}

func htmlOf(t *testing.T, r *Report) string {
	t.Helper()
	var page strings.Builder
	require.NoError(t, r.HTML(&page))
	return page.String()
}

func requireInOrder(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		_, rest, found := strings.Cut(text, part)
		require.True(t, found, "%q is missing or out of order", part)
		text = rest
	}
}

func TestPageAndSummaryLeadWithTheResult(t *testing.T) {
	r := exampleReport(t)
	page := htmlOf(t, r)
	require.Contains(t, regexp.MustCompile(`</?span[^>]*>`).ReplaceAllString(page, ""), "<h1>"+r.Summary.Text+"</h1>")
	requireInOrder(t, page, "<h1>", "Availability", "p99 latency", "Error budget left", `id="causes"`,
		`id="regions"`, `id="timeline"`, `id="objectives"`, `id="probes"`, `id="waits"`, `id="traces"`, `id="traffic"`)
	links := regexp.MustCompile(`href="#([^"]+)"`).FindAllStringSubmatch(page, -1)
	require.NotEmpty(t, links)
	for _, link := range links {
		require.Contains(t, page, `id="`+link[1]+`"`, "a cause links to a waterfall that is not there")
	}
	var summary strings.Builder
	require.NoError(t, r.Markdown(&summary))
	requireInOrder(t, summary.String(), r.Summary.Text, "Availability", "### Causes", "parley slo trace ",
		"### Regions", "### Worst minutes", "### Objectives", "### Probes", "### Client waits", "### Traffic", "USD per month")

	const example = "../../../docs/operate/slo-report.html"
	if *update {
		require.NoError(t, os.WriteFile(example, []byte(page), 0o600))
	}
	want, err := os.ReadFile(example)
	require.NoError(t, err)
	require.True(t, bytes.Equal(want, []byte(page)), "%s has changed: run the test with -update", example)
}

func TestPageFitsAnyDeploymentAndPeriod(t *testing.T) {
	cut := faultAt(3*time.Minute, 39*time.Second, slo.KindLinkDown, "eu-west", "us-east", "link down")
	crowded := simulate(t, threeRegions[1:], 30*24*time.Hour, cut)
	for i := range 3000 {
		start := morning.Add(-time.Duration(i) * 7 * time.Minute)
		crowded.Incidents = append(crowded.Incidents,
			Incident{Start: start, End: &start, Region: "us-east", Text: fmt.Sprint(i)})
	}
	for name, r := range map[string]*Report{
		"empty":   make1(t, Config{}, record{}),
		"one":     simulate(t, threeRegions[:1], 5*time.Minute),
		"five":    simulate(t, manyRegions(maxFewRegions), 5*time.Minute, cut),
		"crowded": crowded,
	} {
		writable(t, r)
		page := htmlOf(t, r)
		require.NotRegexp(t, `NaN|Inf\b|ZgotmplZ|<nil>|(width|height)="-`, page, name)
		require.Less(t, len(page), 150_000, name)
		require.Equal(t, len(r.Regions), strings.Count(page, `aria-label="Incidents in `), name)
	}
}

func TestPolicyAllowsExactlyTheLivePagesStyleAndScript(t *testing.T) {
	var page strings.Builder
	live := Live{Periods: []string{"1h", "7d"}, Period: "7d", Refresh: time.Minute}
	require.NoError(t, simulate(t, threeRegions, time.Minute).LiveHTML(&page, live))
	inline := regexp.MustCompile(`(?s)<(style|script)[^>]*>(.*?)</`).FindAllStringSubmatch(page.String(), -1)
	require.Len(t, inline, 2)
	for _, element := range inline {
		require.Contains(t, ContentSecurityPolicy, element[1]+"-src "+hashSource(element[2]))
	}
	require.NotContains(t, page.String(), " style=")
	requireInOrder(t, page.String(), `data-refresh="60"`,
		`<a href="?since=1h">`, `<a href="?since=7d" aria-current="page">`)
}

func TestObjectivesWithTooFewEventsShowNoBudget(t *testing.T) {
	r := make1(t, Config{}, cells(morning.Add(-time.Minute), "us-east", "eu-west", 0, time.Millisecond))
	require.Equal(t, badge{Tone: "none", Text: "too few events"}, page{Report: r}.Matrix()[1][0].badge)
	require.Contains(t, htmlOf(t, r), `<span class="chip none">too few events</span>`)
}

func TestOnlyAPerfectRecordReads100Percent(t *testing.T) {
	for share, want := range map[float64]string{1: "100%", .9999999: "99.999%", .999: "99.9%", .99899: "99.89%"} {
		require.Equal(t, want, formatAvailability(share))
	}
}
