package status

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/internal/server/admin"
)

func TestPacketLossIsBlamedOnWhatItsPathsShare(t *testing.T) {
	s := &admin.Status{Name: "aa"}
	for _, step := range []struct{ from, to, where, what string }{
		{"n3", "n1", "n1", "between this node and n3 are lost, so messages are slow: check both nodes' network interfaces"},
		{"n2", "n3", "n3", "to or from this node"},
		{"n1", "n2", "aa", "between its nodes"},
	} {
		s.Nodes = append(s.Nodes, report.Node{Name: step.from, NodeLoss: []report.PacketLoss{{To: step.to, Percent: 9.7}}})
		var l problemList
		l.addNodeLoss(s)
		require.Len(t, l, 1)
		require.Equal(t, step.where, l.problems()[0].Where)
		require.Contains(t, l.problems()[0].What, "10% of the packets "+step.what)
	}
}

func TestLossyLinkNeedsBBRAndNotBandwidth(t *testing.T) {
	s := &admin.Status{Links: []admin.LinkStatus{
		{Region: "bb", Node: "bb-1", Congested: true, LossPercent: 2.1, LacksBBR: true},
		{Region: "cc"},
		{Region: "dd", Congested: true},
	}}
	s.Nodes = []report.Node{{Name: "aa-1", LinkLoss: []report.PacketLoss{{To: "bb", Percent: 1, LacksBBR: true}, {To: "cc", Percent: 5}}}}

	var l problemList
	l.addLinks(s)
	want := []string{"^bb .* loses up to 2%", "^bb BBR is unavailable on aa-1, bb-1,", "^cc .* loses up to 5% of the packets from aa-1:", "^dd .* add bandwidth"}
	require.Len(t, l, len(want))
	for i, p := range l.problems() {
		require.Regexp(t, want[i], p.Where+" "+p.What)
	}
}

func TestLinkIsNotBlamedForALossyNode(t *testing.T) {
	s := &admin.Status{Asked: "aa-1", Links: []admin.LinkStatus{{Region: "bb", Congested: true, LossPercent: 10}}}
	s.Nodes = []report.Node{{
		Name:     "aa-1",
		NodeLoss: []report.PacketLoss{{To: "aa-2", Percent: 10}, {To: "aa-3", Percent: 10}},
		LinkLoss: []report.PacketLoss{{To: "bb", Percent: 10}},
	}}

	var l problemList
	l.addLinks(s)
	require.Empty(t, l)
}

func TestOutgoingLossExplainsCongestionOnlyAtASenderWithoutBBR(t *testing.T) {
	for _, c := range []struct {
		sender                   string
		lacksBBR, needsBandwidth bool
	}{{"aa-1", true, false}, {"aa-1", false, true}, {"aa-2", true, true}} {
		s := &admin.Status{Asked: "aa-1", Links: []admin.LinkStatus{{Region: "bb", Congested: true}}}
		s.Nodes = []report.Node{{Name: c.sender, LinkLoss: []report.PacketLoss{{To: "bb", Percent: 2, LacksBBR: c.lacksBBR}}}}

		var l problemList
		l.addLinks(s)
		require.Equal(t, c.needsBandwidth, strings.Contains(fmt.Sprint(l.problems()), "add bandwidth"), "%+v", c)
	}
}
