package sloreport

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/slo"
)

// reportOnWaits returns the report on 1,000 fast messages in us-east, and on waits of 40 s: their numbers by kind.
func reportOnWaits(t *testing.T, waits map[string]int) *Report {
	t.Helper()
	objectives, err := config.LoadObjectives("")
	require.NoError(t, err)
	all := slo.NewAggregator()
	add := func(what string, n int, took time.Duration) {
		for range n {
			all.Add(morning, "us-east", "us-east", 0, slo.Timing{What: what, Time: took})
		}
	}
	add(slo.Delivery, 1000, time.Millisecond)
	for what, n := range waits {
		add(what, n, 40*time.Second)
	}
	b := New(Config{Objectives: objectives, From: morning, To: morning.Add(time.Hour)})
	require.NoError(t, b.Add(all.Drain()))
	return b.Report()
}

func TestReportShowsTheLongestWaitAndNamesTheNode(t *testing.T) {
	w := reportOnWaits(t, map[string]int{
		slo.Wait: 30, slo.ReportedWait("us-east-2"): 28, slo.ReportedWait("us-east-1"): 3, slo.ReportedWait(""): 1,
	}).Waits[0]
	require.Equal(t,
		"In us-east, 32 messages waited up to 40\u00a0s to be acknowledged, mostly from clients of node us-east-2.",
		w.Text)
	require.Equal(t, []uint64{32, 30, 28, 3}, []uint64{w.Reported, w.Counted, w.Nodes[0].Reported, w.Nodes[1].Reported})
	require.InEpsilon(t, 40_000, *w.LongestMS, slo.Accuracy)
}

func TestReportShowsWhatClientsCaughtUpOn(t *testing.T) {
	require.Empty(t, reportOnWaits(t, nil).CatchUps)
	r := reportOnWaits(t, map[string]int{slo.CatchUp: 183})
	require.Len(t, r.CatchUps, 1)
	require.Equal(t,
		"In us-east, clients that had lost their connection received 183 messages up to 40\u00a0s late.",
		r.CatchUps[0].Text)
	require.EqualValues(t, 1000, r.Summary.Messages, "they are no deliveries")
}
