package latency

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// takeExemplars counts the rows, and returns the exemplars of each minute.
func (d *testCollector) takeExemplars() (minutes [][]*logpb.Exemplar) {
	d.countReported(d.there)
	for _, m := range d.takeMeasurements().GetMinutes() {
		minutes = append(minutes, m.GetExemplars())
	}
	return minutes
}

func TestTheSlowestDeliveriesOfEachMinuteAreKept(t *testing.T) {
	d := newTestCollector(t, "a")
	var times []int64
	for _, minute := range [][]int64{{50, 90, 60, 300, 70, 80}, {45}} {
		for _, ms := range minute {
			times = append(times, d.say()+1000*ms)
		}
		d.now = d.now.Add(time.Minute)
	}
	d.tell("a", 100, times...)
	var got [][]uint64
	for i, minute := range d.takeExemplars() {
		got = append(got, nil)
		for _, x := range minute {
			got[i] = append(got[i], x.GetTotal()/1000)
		}
	}
	require.Equal(t, [][]uint64{{300, 90, 80}, {45}}, got)
	require.Empty(t, d.takeExemplars(), "each is written once")
}

func TestExemplarHasTheLastNodesAndNothingOfTheMessage(t *testing.T) {
	d := newTestCollector(t, "a", "b", "c", "d", "idle")
	began := d.now.UnixMicro()
	row := &state.Row{Change: &state.EventAdded{
		Event: &event.Event{Origin: "eu-west.1", From: "alice", Text: "secret", Conv: event.Conv{1}},
		Trace: &logpb.DeliveryTrace{
			AcceptedAt: began, Commit: 1000, Link: 38_000, Write: 2000,
			AcceptedBy: "eu-west-3", Leader: "eu-west-1", Source: "eu-west-2", Via: "ap-south",
		},
	}}
	d.addRows([]*state.Row{row, row}) // accepted together
	for node, ms := range map[string]int64{"a": 43, "b": 90, "c": 42, "d": 50} {
		d.tell(node, 100, began+1000*ms, began+1000*ms)
	}
	d.tell("idle", 100, noClient, noClient)
	require.EqualExportedValues(t, [][]*logpb.Exemplar{{{
		From: "eu-west", To: "us-east", Total: 90_000, Leader: "us-east-1", Trace: row.Change.(*state.EventAdded).Trace,
		Nodes: []*logpb.NodeDelivery{
			{Node: "b", After: 90_000}, {Node: "d", After: 50_000}, {Node: "a", After: 43_000},
		},
	}}}, d.takeExemplars())
}

func TestExemplarNamesTheNodeThatHasNotDelivered(t *testing.T) {
	d := newTestCollector(t, "a", "b")
	d.tell("a", 100, d.say()+50_000)
	d.tell("b", 100)
	d.now = d.now.Add(time.Hour)
	x := d.takeExemplars()[0][0]
	require.True(t, x.GetUnfinished())
	require.Equal(t, []string{"b"}, x.GetWaitingNodes())
	require.Len(t, x.GetNodes(), 1)
	require.GreaterOrEqual(t, x.GetTotal(), uint64(time.Hour.Microseconds()))
}

func TestExemplarsOfABacklogAreBounded(t *testing.T) {
	d := newTestCollector(t, "a")
	var times []int64
	for range 2 * maxExemplarKeys {
		times = append(times, d.say()+50_000)
		d.now = d.now.Add(time.Minute)
	}
	d.tell("a", 100, times...)
	require.Len(t, slices.Concat(d.takeExemplars()...), maxExemplarKeys)
}
