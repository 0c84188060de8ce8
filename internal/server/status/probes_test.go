package status

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/internal/server/admin"
)

func TestFailingProbesAreListedUnlessTheLinkIsDown(t *testing.T) {
	s := &admin.Status{Name: "aa", Asked: "aa-1", Links: []admin.LinkStatus{{Region: "bb"}}}
	s.Nodes = []report.Node{{Name: "aa-1", Ready: true, FailingProbes: map[string]string{"bb": "connection refused"}}}

	all := Problems(s)
	require.Len(t, all, 1)
	require.Equal(t, "bb", all[0].Where)
	require.Regexp(t, "^probes are failing.*connection refused", all[0].What)
	require.NoError(t, CheckGate(s))

	s.Links[0].Why = "no response"
	require.Equal(t, []Problem{{"bb", "no response"}}, Problems(s))
}
