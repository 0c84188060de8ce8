package sloreport

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
)

func TestFullBudgetAgreesWithTheCauses(t *testing.T) {
	o, err := config.LoadObjectives("")
	require.NoError(t, err)
	for _, c := range []struct {
		onTime, late  int
		caption, hint string
	}{
		{5, 0, "No budget spent", ""},
		{5, 1, "Leaves out objectives with too few events to judge", "By share of the delays and failures"},
		{1_000_000, 1, "Less than 0.1% spent", "By share of the error budget spent"},
	} {
		from := morning.Add(-time.Minute)
		b := New(Config{Objectives: o, From: from, To: morning})
		b.AddHeartbeat("us-east", from)
		minute := cells(from, "us-east", "us-east", 0, slices.Repeat([]time.Duration{time.Second}, c.late)...)
		require.NoError(t, minute.Aggregates[0].Times.AddWithCount(.001, float64(c.onTime)))
		require.NoError(t, b.Add(minute.Aggregates))
		var html strings.Builder
		require.NoError(t, b.Report().HTML(&html))
		require.Contains(t, html.String(), c.caption)
		require.Contains(t, html.String(), c.hint)
	}
}
