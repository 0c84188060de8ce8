package sloreport

import (
	"testing"

	"github.com/stretchr/testify/require"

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
