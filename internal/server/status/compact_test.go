package status

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/internal/server/admin"
)

var update = flag.Bool("update", false, "write the golden files again")

// healthyAmong returns the status of one of many regions, which has three nodes and four shards.
func healthyAmong(regions, own int) *admin.Status {
	name := func(i int) string { return fmt.Sprintf("region-%02d", i) }
	s := &admin.Status{Name: name(own), Asked: "node-1"}
	var voters []report.Voter
	for _, node := range []string{"node-1", "node-2", "node-3"} {
		s.Nodes = append(s.Nodes, report.Node{Name: node, Role: "voter", Ready: true})
		voters = append(voters, report.Voter{Name: node, Behind: new(uint64(0))})
	}
	for i := range 4 {
		s.Shards = append(s.Shards, report.Shard{Number: i, Leader: "node-1", Voters: voters})
	}
	for i := range regions {
		if i != own {
			s.Links = append(s.Links, admin.LinkStatus{
				Region: name(i), Node: name(i) + "-1", RoundTripMS: float64(10 * i), LagRows: new(uint64(i % 5)),
			})
		}
	}
	return s
}

func loseLinks(links []admin.LinkStatus) {
	for i, l := range links {
		links[i] = admin.LinkStatus{Region: l.Region, Why: "no node is responding"}
	}
}

func TestStatusOfManyRegionsFitsATerminalAndLeadsWithEachCauseOnce(t *testing.T) {
	var all strings.Builder
	for _, test := range []struct {
		name  string
		fault func(*admin.Status)
	}{
		{"healthy", func(*admin.Status) {}},
		{"a lost region, a cut link and one that is behind", func(s *admin.Status) {
			loseLinks(s.Links[20:21])
			s.Links[9].Via, s.Links[3].LagRows = "region-02", new(uint64(52_000))
		}},
		{"five lost regions", func(s *admin.Status) { loseLinks(s.Links[10:15]) }},
		{"isolated", func(s *admin.Status) { loseLinks(s.Links) }},
		{"no majority", func(s *admin.Status) {
			for i := 1; i < 3; i++ {
				s.Nodes[i].Ready, s.Nodes[i].Why, s.Shards[0].Voters[i].Behind = false, "it is stopped", nil
			}
			for i := range s.Shards {
				s.Shards[i].Leader = ""
			}
			for i := range s.Links {
				s.Links[i].LagRows, s.Links[i].Why = nil, "the local commit log has no leader"
			}
		}},
		{"database down", func(s *admin.Status) {
			for i, rows := range []uint64{100, 200, 300, 400} {
				s.Shards[i].Backlog = &report.Backlog{
					Rows: rows, Bytes: 1 << 20, Seconds: float64(90 + i), Why: "refused",
				}
			}
		}},
	} {
		s := healthyAmong(32, 0)
		test.fault(s)
		var text strings.Builder
		require.NoError(t, Print(&text, s))
		require.LessOrEqual(t, strings.Count(text.String(), "\n"), 26, test.name)
		fmt.Fprintf(&all, "=== %s\n%s\n", test.name, &text)
	}
	const golden = "testdata/many_regions.txt"
	if *update {
		require.NoError(t, os.WriteFile(golden, []byte(all.String()), 0o600))
	}
	want, err := os.ReadFile(golden)
	require.NoError(t, err)
	require.Equal(t, string(want), all.String(), "run the test with -update")
}

func TestStatusListsEveryLinkOfFewRegionsOrOnRequest(t *testing.T) {
	few, many := healthyAmong(maxFewRegions, 0), healthyAmong(32, 0)
	loseLinks(few.Links)
	loseLinks(many.Links)
	var fewText, manyText strings.Builder
	require.NoError(t, Print(&fewText, few))
	require.NoError(t, PrintAll(&manyText, many))
	for text, links := range map[string]int{fewText.String(): maxFewRegions - 1, manyText.String(): 31} {
		tables, problems, _ := strings.Cut(text, "ATTENTION")
		require.Equal(t, links, strings.Count(tables, "NOT READY"))
		require.Equal(t, links, strings.Count(problems, "no node is responding"))
	}
}

func TestListOfManyRegionsNamesALostRegionOnce(t *testing.T) {
	regions := []admin.RegionSummary{{Region: "region-00", Error: "timeout"}}
	for i := 1; i < 16; i++ {
		s := healthyAmong(16, i)
		loseLinks(s.Links[:1])
		regions = append(regions, admin.RegionSummary{Region: s.Name, Status: s})
	}
	require.Equal(t, []Problem{
		{"region-00", "no response: timeout"},
		{"15 regions", "region-00: no node is responding (all but region-00)"},
	}, RegionProblems(regions))
}
