package sloreport

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/slo"
)

// reportWithoutApSouth returns the report after ap-south has died, and us-east has turned its users away.
func reportWithoutApSouth(t *testing.T, regions []string) *Report {
	t.Helper()
	o, err := config.LoadObjectives("")
	require.NoError(t, err)
	b, s := New(Config{Objectives: o, From: morning.Add(-time.Hour), To: morning}), newScene()
	b.AddRegion("ap-south", "no answer")
	for _, region := range regions[1:] {
		b.AddHeartbeat(region, morning.Add(-time.Hour))
		b.AddIncident(slo.Incident{Start: sceneTime(0), Kind: slo.KindLinkDown, Region: region, Peer: "ap-south"})
		s.deliver(Pair{region, region}, 100, 0, time.Millisecond, "")
	}
	for second := range 300 {
		s.AddFailure(sceneTime(10+second), "us-east", "us-east", slo.Connect)
	}
	require.NoError(t, b.Add(s.Drain()))
	return b.Report()
}

func TestDeliveriesToALostRegionHaveNoData(t *testing.T) {
	r := reportWithoutApSouth(t, threeRegions)
	require.NotContains(t, markdownOf(t, r), "no data for ap-south", "parley probe would not help")
	require.Contains(t, markdownOf(t, r), "| from ap-south | –, no data | –, no messages | –, no messages |")
	for _, regions := range [][]string{threeRegions, manyRegions(6)} {
		require.Contains(t, htmlOf(t, reportWithoutApSouth(t, regions)), `title="us-east → ap-south: no data"`)
	}
}

func TestRegionThatTurnsAwayALostRegionsUsersIsNotBlamed(t *testing.T) {
	for _, regions := range [][]string{{"ap-south", "us-east"}, threeRegions, manyRegions(6)} {
		r := reportWithoutApSouth(t, regions)
		require.Equal(t, "Connection success rate in us-east", r.Summary.Objective, "JSON keeps its meaning")
		require.Equal(t, "Connection success rate, caused by ap-south", page{Report: r}.KeyNumbers()[2].Subject)
		require.NotContains(t, r.Summary.Text, "us-east")
		require.Contains(t, r.Summary.Text, "region ap-south unreachable")
		requireInOrder(t, markdownOf(t, r), "60 of 60 requests | | region ap-south unreachable",
			"| in us-east, caused by ap-south |", "The cause was in ap-south.")
		var text strings.Builder
		require.NoError(t, r.JSON(&text))
		require.Equal(t, 2, strings.Count(text.String(), `"caused_by": "ap-south"`), "in the objective and the summary")
	}
}

func TestRegionIsBlamedForFailuresThatMostlyHaveNoCauseElsewhere(t *testing.T) {
	s := newScene()
	for second := range 300 {
		s.AddFailure(sceneTime(second), "us-east", "us-east", slo.Connect)
	}
	r := s.report(t, incidentIn("ap-south", slo.KindOutage, "region ap-south down", 0, 60))
	require.Equal(t, "Connection success rate in us-east", page{Report: r}.KeyNumbers()[2].Subject)
}

func TestKeyNumbersClaimNothingAboutAMissingRegion(t *testing.T) {
	r := &Report{
		Missing: []Missing{{"ap-south", "no answer"}},
		Summary: Summary{Availability: new(1.0), BudgetLeft: new(1.0)},
	}
	for _, n := range (page{Report: r}).KeyNumbers() {
		require.Contains(t, n.Caption, " in the regions that responded")
	}
	require.NotContains(t, htmlOf(t, r), "Send a few messages")
}
