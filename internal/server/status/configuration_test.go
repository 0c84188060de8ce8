package status

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/internal/server/admin"
)

func TestSettingsAreComparedWithinTheirScope(t *testing.T) {
	for name, c := range map[string]struct {
		key    string
		values [4]string // of two voters, an edge node and another region; "" for unknown
		want   []Problem
	}{
		"regions may differ":  {"search", [4]string{"true", "true", "true", "false"}, nil},
		"edge nodes need not": {"backup.to", [4]string{"set", "set", "not set", ""}, nil},
		"an earlier version":  {"zones", [4]string{"[eu: [aa]]", "", "", ""}, nil},
		"a later version":     {"novelty", [4]string{"1", "2", "", ""}, nil},
		"not the standby":     {"files.to", [4]string{"set", "set", "set", "not set"}, nil},
		"the minority": {"search", [4]string{"false", "true", "true", ""}, []Problem{
			{"aa-1", "search is false, but true on aa-2, aa-3: configure all of the region's nodes alike"},
		}},
		"a whole region": {"zones", [4]string{"not set", "not set", "not set", "[eu: [aa]]"}, []Problem{
			{"aa", "zones is not set, but [eu: [aa]] on bb: configure all nodes in all regions alike"},
		}},
	} {
		settings := func(i int) map[string]string { return map[string]string{c.key: c.values[i]} }
		s := &admin.Status{Name: "aa", Asked: "aa-1", Links: []admin.LinkStatus{{Region: "bb", Settings: settings(3)}}}
		s.Nodes = []report.Node{
			{Name: "aa-1", Role: "voter", Ready: true, Settings: settings(0)},
			{Name: "aa-2", Role: "voter", Ready: true, Settings: settings(1)},
			{Name: "aa-3", Role: "edge", Ready: true, Settings: settings(2)},
		}

		s.Differences = s.CompareSettings()

		require.Equal(t, c.want, Problems(s), name)
		require.NoError(t, CheckGate(s), name)
	}
}
