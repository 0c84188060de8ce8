package sloreport

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/slo"
)

func TestLossyLinkAccountsForAStallButNotForALongCut(t *testing.T) {
	onLink := func(kind string, start, end int) *fault {
		return &fault{Incident: Incident{Kind: kind, Region: "a", Peer: "b", Start: second(start)}, end: second(end)}
	}
	loss := onLink(slo.KindLinkLossy, 0, 100)
	require.True(t, loss.leadsTo(onLink(slo.KindLinkDown, 50, 55)))
	require.False(t, loss.leadsTo(onLink(slo.KindLinkDown, 90, 700)))
}

// A link is lossy for 20 s of every minute, for 30 days.
func BenchmarkMonthOfIntermittentLoss(b *testing.B) {
	const minutes = 30 * 24 * 60
	for b.Loop() {
		builder := New(Config{Objectives: &config.Objectives{}, From: morning.Add(-minutes * time.Minute), To: morning})
		for n := range minutes {
			builder.AddIncident(observed("a1", slo.KindLinkLossy, "b", -60*n, -60*n+20))
		}
		require.NotEmpty(b, builder.Report().Incidents)
	}
}
