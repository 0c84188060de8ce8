package sloreport

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/latency/latencypb"
	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/slo"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

func TestTracesShowOnlyWhatWasMeasured(t *testing.T) {
	delivered := []*logpb.NodeDelivery{{Node: "b-2", After: 50_000}}
	for name, test := range map[string]struct {
		from  string
		times *logpb.DeliveryTrace
		want  []Stage
	}{
		"within a region": {"b", &logpb.DeliveryTrace{Commit: 2000, Leader: "b-1"}, []Stage{
			{What: slo.Commit, Node: "b-1", DurationMS: 2},
			{What: slo.HandOver, Node: "b-2", StartMS: 2, DurationMS: 48},
		}},
		"after a long cut": {"a", &logpb.DeliveryTrace{Link: 40_000, Write: 1000, Source: "a-3"}, []Stage{
			{What: slo.Link, Node: "b-1", Source: "a-3", DurationMS: 40},
			{What: slo.Write, Node: "b-1", StartMS: 40, DurationMS: 1},
			{What: slo.HandOver, Node: "b-2", StartMS: 41, DurationMS: 9},
		}},
		"written by an earlier leader": {"a", &logpb.DeliveryTrace{Commit: 1000, Link: 40_000}, []Stage{
			{What: slo.Commit, DurationMS: 1},
			{What: slo.Link, StartMS: 1, DurationMS: 40},
			{What: slo.Delivery, Node: "b-2", StartMS: 41, DurationMS: 9},
		}},
		"with a clock that is behind": {"b", &logpb.DeliveryTrace{Commit: 51_000}, []Stage{
			{What: slo.Commit, DurationMS: 51},
			{What: slo.HandOver, Node: "b-2", StartMS: 50},
		}},
	} {
		x := &logpb.Exemplar{
			From: test.from, To: "b", Trace: test.times, Total: 50_000, Leader: "b-1", Nodes: delivered,
		}
		require.Equal(t, test.want, traceOf(x).Stages, name)
	}
}

// slowPart returns a minute of messages from us-east to eu-west, each of which is an exemplar.
func slowPart(minute time.Time, took ...time.Duration) *latencypb.RecordPart {
	minutes := slo.Pack(cells(minute, "us-east", "eu-west", 0, took...).Aggregates)
	for i, d := range took {
		minutes[0].Exemplars = append(minutes[0].Exemplars, &logpb.Exemplar{
			From: "us-east", To: "eu-west", Total: uint64(d.Microseconds()),
			Trace: &logpb.DeliveryTrace{AcceptedAt: minute.Add(time.Duration(i) * time.Second).UnixMicro()},
		})
	}
	return &latencypb.RecordPart{Region: "eu-west", Measured: &logpb.Measurements{Minutes: minutes}}
}

func TestReportHasTheTracesThatItRefersTo(t *testing.T) {
	o, err := config.LoadObjectives("")
	require.NoError(t, err)
	b := New(Config{Objectives: o, From: morning.Add(-time.Hour), To: morning})
	for i := range 61 { // the first is before the period
		start, slowest := morning.Add(time.Duration(i-61)*time.Minute), time.Duration(70-i)*time.Second
		require.NoError(t, b.AddPart(slowPart(start, time.Second, slowest, 2*time.Second)))
	}
	r := b.Report()
	require.Len(t, r.Traces, shownMinutes*linkedTraces)
	require.Equal(t, 69_000.0, r.Traces[0].TotalMS)
	byID := make(map[string]Trace)
	for _, trace := range r.Traces {
		byID[trace.ID] = trace
	}
	for _, m := range r.Worst {
		require.Len(t, m.Traces, linkedTraces)
		require.Equal(t, m.Start.Add(time.Second), byID[m.Traces[0]].Start)
		require.Equal(t, 2000.0, byID[m.Traces[1]].TotalMS)
	}
}

func TestCausesReferToTheTracesThatShowThem(t *testing.T) {
	o, err := config.LoadObjectives("")
	require.NoError(t, err)
	b := New(Config{Objectives: o, From: morning.Add(-time.Hour), To: morning})
	add := func(start time.Time, took time.Duration, commit, link uint64) []string {
		part := slowPart(start, took)
		x := part.GetMeasured().GetMinutes()[0].GetExemplars()[0]
		x.Trace.Commit, x.Trace.Link = commit, link
		require.NoError(t, b.AddPart(part))
		return []string{traceID(x)}
	}
	cut, restored := morning.Add(-30*time.Minute), morning.Add(-29*time.Minute)
	duringCut := add(cut, 39*time.Second, 1000, 38e6)
	slowCommit := add(morning.Add(-40*time.Minute), 80*time.Millisecond, 34_000, 36_000) // the link is as usual
	pairs, late := []Pair{{"us-east", "eu-west"}}, []Effect{{What: LateMessages}}
	incident := &Incident{Start: cut, End: &restored}
	r := &Report{Causes: []Cause{
		{Stage: slo.Link, Pairs: pairs, Effects: late},
		{Incident: incident, Pairs: []Pair{{"eu-west", "us-east"}}, Effects: late},
		{Incident: incident, Pairs: pairs, Effects: late},
		{Stage: slo.Commit, Pairs: pairs, Effects: late},
	}}
	b.addTraces(r)
	for i, want := range [][]string{{}, {}, duringCut, slowCommit} {
		require.Equal(t, want, r.Causes[i].Traces, i)
	}
	require.Len(t, r.Traces, 2)
}
