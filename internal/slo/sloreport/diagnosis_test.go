package sloreport

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/slo"
)

// second returns a time in the 70 seconds before morning.
func second(n int) time.Time { return morning.Add(time.Duration(n-70) * time.Second) }

// observed returns a record of a node such as a1, which is in region a. subject is a node, or the peer of a link.
// An end of 70 means that the incident still lasts.
func observed(observer, kind, subject string, start, end int) slo.Incident {
	i := slo.Incident{
		Start: second(start), End: second(end), Region: observer[:1], Kind: kind,
		Observer: observer, IsOngoing: end == 70,
	}
	if i.Node = subject; len(subject) == 1 {
		i.Node, i.Peer = "", subject
	}
	i.Text = i.Describe()
	return i
}

// reportOfRecords reports on regions a, b and c, which began to record at second 0 unless they are missing.
func reportOfRecords(o *config.Objectives, records []slo.Incident, missing ...string) *Report {
	b := New(Config{Objectives: o, From: morning.Add(-time.Hour), To: morning})
	for _, region := range []string{"a", "b", "c"} {
		if slices.Contains(missing, region) {
			b.AddRegion(region, "no response")
		} else {
			b.AddRegion(region, "")
			b.AddHeartbeat(region, second(0))
		}
	}
	for _, i := range records {
		b.AddIncident(i)
	}
	b.Report() // the second report must be the same
	return b.Report()
}

func TestRecordsOfAFaultBecomeOneIncident(t *testing.T) {
	const down, cutOff, link = slo.KindNodeDown, slo.KindNodeCutOff, slo.KindLinkDown
	o, err := config.LoadObjectives("")
	require.NoError(t, err)
	crashed := observed("a2", down, "a1", 10, 20)
	crashed.IsOngoing = true
	for _, test := range []struct {
		name        string
		records     []slo.Incident
		missing     []string
		want        []string
		downSeconds uint64 // of region a
	}{{
		name: "a killed node",
		records: []slo.Incident{
			observed("a2", down, "a1", 10, 20), observed("a3", down, "a1", 11, 21), observed("b1", link, "a", 10, 15),
		},
		want: []string{"node a1 down 10-21"},
	}, {
		name:    "an observer that crashed",
		records: []slo.Incident{crashed},
		want:    []string{"node a1 down 10-20"},
	}, {
		name:    "a link that fails while a node is down",
		records: []slo.Incident{observed("a2", down, "a1", 0, 70), observed("b1", link, "a", 30, 40)},
		want:    []string{"link a to b down 30-40", "node a1 down 0-"},
	}, {
		name: "a hung node",
		records: []slo.Incident{
			observed("a2", down, "a1", 10, 22), observed("a1", slo.KindNodeHung, "a1", 10, 20),
			observed("a1", down, "a2", 19, 22),
		},
		want: []string{"node a1 unresponsive 10-20"},
	}, {
		name: "two faults of a node in a row",
		records: []slo.Incident{
			observed("a2", down, "a1", 10, 22), observed("a1", slo.KindNodeHung, "a1", 10, 20),
			observed("a2", down, "a1", 25, 37), observed("a1", cutOff, "a1", 25, 36),
		},
		want: []string{"node a1 cut off from its region 25-36", "node a1 unresponsive 10-20"},
	}, {
		name: "a node that loses packets",
		records: []slo.Incident{
			observed("a1", slo.KindPacketLoss, "a3", 10, 20), observed("a3", slo.KindPacketLoss, "a2", 12, 22),
			observed("a3", slo.KindLinkLossy, "b", 11, 21), observed("a2", slo.KindPacketLoss, "a1", 40, 50),
		},
		want: []string{"packet loss between nodes a1 and a2 40-50", "node a3 losing packets 10-22"},
	}, {
		name: "other faults while a node loses packets",
		records: []slo.Incident{
			observed("a1", slo.KindPacketLoss, "a3", 1, 60), observed("a3", slo.KindPacketLoss, "a2", 1, 60),
			observed("a1", slo.KindPacketLoss, "a2", 20, 25), observed("a1", slo.KindLinkLossy, "b", 11, 21),
			observed("a1", link, "c", 30, 50),
		},
		want: []string{"link c to a down 30-50", "link a to b losing packets 11-21", "node a3 losing packets 1-60"},
	}, {
		name: "lossy links to a region in which a node loses packets",
		records: []slo.Incident{
			observed("a1", slo.KindPacketLoss, "a3", 1, 60), observed("a2", slo.KindPacketLoss, "a3", 1, 60),
			observed("b1", slo.KindLinkLossy, "a", 3, 15), observed("b1", slo.KindLinkLossy, "a", 40, 50),
			observed("c1", slo.KindLinkLossy, "a", 40, 50), observed("a3", slo.KindLinkLossy, "c", 45, 55),
		},
		want: []string{"link b to a losing packets 40-50", "node a3 losing packets 1-60"},
	}, {
		name: "lossy links from a region in which two nodes lose packets",
		records: []slo.Incident{
			observed("a1", slo.KindPacketLoss, "a2", 1, 60),
			observed("a2", slo.KindLinkLossy, "b", 40, 50), observed("a3", slo.KindLinkLossy, "c", 40, 50),
		},
		want: []string{"link a to c losing packets 40-50", "packet loss between nodes a1 and a2 1-60"},
	}, {
		name: "a region that loses packets",
		records: []slo.Incident{
			observed("a1", slo.KindPacketLoss, "a2", 10, 20), observed("a2", slo.KindPacketLoss, "a3", 10, 20),
			observed("a3", slo.KindPacketLoss, "a1", 10, 20),
		},
		want: []string{"packet loss in a 10-20"},
	}, {
		name: "a link that loses packets",
		records: []slo.Incident{
			observed("a1", slo.KindLinkLossy, "b", 10, 30), observed("b1", slo.KindLinkSlow, "a", 12, 25),
			observed("c1", slo.KindLinkSlow, "a", 12, 25),
		},
		want: []string{"link a to c slow 12-25", "link a to b losing packets 10-30"},
	}, {
		name: "a failing disk",
		records: []slo.Incident{
			observed("a1", slo.KindDisk, "a1", 10, 22), observed("a1", slo.KindNoLeader, "", 11, 21),
		},
		want: []string{"disk of node a1 failing 10-22"},
	}, {
		name: "a node that is cut off",
		records: []slo.Incident{
			observed("a2", down, "a1", 10, 22), observed("a1", down, "a2", 10, 20), observed("a1", down, "a3", 10, 23),
			observed("a1", cutOff, "a1", 10, 20), observed("a1", slo.KindPacketLoss, "", 18, 24),
		},
		want: []string{"node a1 cut off from its region 10-20"},
	}, {
		name:    "two nodes that miss each other",
		records: []slo.Incident{observed("a2", down, "a1", 10, 22), observed("a1", down, "a2", 11, 20)},
		want:    []string{"node a1 cut off from node a2 10-22"},
	}, {
		name: "a lost majority",
		records: []slo.Incident{
			observed("a1", down, "a2", 11, 21), observed("a1", cutOff, "a1", 11, 21),
			observed("a2", slo.KindOutage, "", 10, 22),
		},
		want:        []string{"node a2 down 11-21", "region a without a majority 10-22"},
		downSeconds: 12,
	}, {
		name: "a region that was down",
		records: []slo.Incident{
			observed("a1", slo.KindOutage, "", 10, 50),
			observed("b1", link, "a", 9, 53), observed("c1", link, "a", 10, 52),
		},
		want:        []string{"region a down 10-50"},
		downSeconds: 40,
	}, {
		name:        "a region that is still down",
		records:     []slo.Incident{observed("b1", link, "a", 29, 70), observed("c1", link, "a", 30, 70)},
		missing:     []string{"a"},
		want:        []string{"region a unreachable from all other regions 30-"},
		downSeconds: 40,
	}, {
		name:    "a region that another one reaches",
		records: []slo.Incident{observed("b1", link, "a", 30, 70)},
		missing: []string{"a"},
		want:    []string{"link a to b down 30-"},
	}, {
		name:    "a report from an isolated region",
		records: []slo.Incident{observed("b1", link, "a", 30, 70), observed("b1", link, "c", 31, 70)},
		missing: []string{"a", "c"},
		want:    []string{"link c to b down 31-", "link a to b down 30-"},
	}, {
		name: "a recovery from an older backup",
		records: []slo.Incident{
			observed("a1", slo.KindRecovery, "", 1, 60),
			observed("b1", link, "a", 40, 62), observed("c1", link, "a", 40, 61),
		},
		want:        []string{"region a down 40-60", "commit log of a recovered 1-60"},
		downSeconds: 20,
	}, {
		name:    "a released binary",
		records: []slo.Incident{{Start: second(5), End: second(9), Region: "b", Kind: link, Text: "a is unreachable"}},
		want:    []string{"link a to b down 5-9"},
	}} {
		t.Run(test.name, func(t *testing.T) {
			r := reportOfRecords(o, test.records, test.missing...)
			var got []string
			for _, i := range r.Incidents {
				text := fmt.Sprintf("%s %.0f-", i.Text, i.Start.Sub(second(0)).Seconds())
				if i.End != nil {
					text += fmt.Sprintf("%.0f", i.End.Sub(second(0)).Seconds())
				}
				got = append(got, text)
			}
			require.Equal(t, test.want, got)
			require.Equal(t, test.downSeconds, r.Availability[0].DownSeconds)
		})
	}
}

func TestOutageSpendsBudgetWithAFileWithoutAvailability(t *testing.T) {
	o, err := config.LoadObjectives("")
	require.NoError(t, err)
	o.List = slices.DeleteFunc(o.List, func(o config.Objective) bool { return o.Measure != config.Connecting })
	require.True(t, reportOfRecords(o, nil).Met, "idle regions, and the time before they existed")

	r := reportOfRecords(o, []slo.Incident{observed("a1", slo.KindOutage, "", 10, 50)})
	require.False(t, r.Met)
	got := find(t, r, "availability", Pair{"a", "a"})
	require.Equal(t, Spent, got.State)
	require.Equal(t, []uint64{70, 40}, []uint64{got.Events, got.Bad})
	require.InDelta(t, 30./70, *r.Availability[0].Share, 1e-9)
	require.Regexp(t, `^Availability of a: down for 40.s, or 57.*% of the time`, r.Notes()[0].Text)
}

func TestRegionWithoutHeartbeatsHasNoAvailability(t *testing.T) {
	r := make1(t, Config{}, cells(second(0), "us-east", "us-east", 0, time.Millisecond))
	require.Equal(t, []RegionAvailability{{Region: "us-east"}}, r.Availability)
	require.Equal(t, NoData, find(t, r, "availability", Pair{"us-east", "us-east"}).State)
}
