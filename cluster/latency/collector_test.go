package latency

import (
	"slices"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/cluster/latency/latencypb"
	"github.com/parley-chat/parley/internal/slo"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// testCollector is a collector whose clock the test sets.
type testCollector struct {
	*collector
	t     *testing.T
	now   time.Time
	there []gossip.Node
}

func newTestCollector(t *testing.T, nodes ...string) *testCollector {
	d := &testCollector{t: t, now: time.Unix(1_800_000_000, 0)}
	d.collector = &collector{recorder: newTally(t)}
	d.collector.recorder.cfg.Now = func() time.Time { return d.now }
	for _, name := range nodes {
		d.there = append(d.there, gossip.Node{Name: name})
	}
	d.start(100)
	return d
}

// say adds an event that took 40 ms to arrive, and returns when it was accepted.
func (d *testCollector) say() (began int64) {
	began = d.now.UnixMicro()
	d.now = d.now.Add(40 * time.Millisecond)
	d.addRows([]*state.Row{{Change: &state.EventAdded{Event: &event.Event{Origin: "eu-west.1"}, Trace: &logpb.DeliveryTrace{AcceptedAt: began, Commit: 1000, Link: 38_000, Write: 1000}}}})
	return began
}

// tell reports when the clients of a node received the rows after a given one. It returns the row after which the
// next report starts.
func (d *testCollector) tell(node string, after uint64, when ...int64) uint64 {
	q := &latencypb.TellRequest{Node: node, First: 1, After: after}
	before := int64(0)
	for _, at := range when {
		q.Delivered, before = append(q.Delivered, at-before), at
	}
	reply, ok := d.addReport(q)
	require.True(d.t, ok)
	return reply.GetAfter()
}

// counted returns the measured delivery times in milliseconds, and the number of failures.
func (d *testCollector) counted() (times []int, bad int) {
	d.countReported(d.there)
	for _, c := range d.aggregator.Drain() {
		if c.What == slo.Delivery {
			bad += int(c.Bad)
			c.Times.ForEach(func(value, count float64) bool {
				for range int(count) {
					times = append(times, int(1000*value+.5))
				}
				return false
			})
		}
	}
	return times, bad
}

func TestEventCountsOnceAllNodesHaveReported(t *testing.T) {
	t.Run("the latest node counts, and each event once", func(t *testing.T) {
		d := newTestCollector(t, "a", "b")
		began := d.say()
		require.Equal(t, uint64(101), d.tell("a", 100, began+50_000))
		times, bad := d.counted()
		require.Empty(t, times, "b has yet to tell")
		require.Zero(t, bad)
		require.Equal(t, uint64(101), d.tell("b", 100, began+60_000))
		times, bad = d.counted()
		require.Equal(t, []int{60}, times)
		require.Zero(t, bad)
		require.Equal(t, uint64(101), d.tell("b", 100, began+70_000), "told twice")
		times, bad = d.counted()
		require.Empty(t, times)
		require.Zero(t, bad)
	})
	t.Run("what a node tells late has its real delay, once", func(t *testing.T) {
		d := newTestCollector(t, "a", "b")
		began := d.say()
		d.tell("a", 100, began+50_000)
		d.tell("b", 100)
		d.now = d.now.Add(MaxDelivery)
		times, bad := d.counted()
		require.Empty(t, times)
		require.Zero(t, bad)
		require.Equal(t, uint64(1), d.observed(), "alerts do not wait")
		d.counted()
		d.tell("b", 100, began+15_000_000)
		times, bad = d.counted()
		require.InEpsilonSlice(t, []int{15_000}, times, slo.Accuracy)
		require.Zero(t, bad)
		require.Equal(t, uint64(1), d.observed())
	})
	t.Run("what a node never tells counts with the time waited, once", func(t *testing.T) {
		d := newTestCollector(t, "a")
		d.say()
		d.tell("a", 100)
		d.now = d.now.Add(maxReportWait)
		times, _ := d.counted()
		require.InEpsilonSlice(t, []int{60_040}, times, slo.Accuracy)
		d.tell("a", 100, d.now.UnixMicro())
		times, _ = d.counted()
		require.Empty(t, times)
		require.Equal(t, uint64(1), d.observed())
	})
	t.Run("nobody waits for a node that is gone", func(t *testing.T) {
		d := newTestCollector(t, "a", "b")
		d.tell("b", 100)
		began := d.say()
		d.tell("a", 100, began+50_000)
		d.there = d.there[:1]
		times, _ := d.counted()
		require.Equal(t, []int{50}, times)
	})
	t.Run("an event without clients is delivered when it is written", func(t *testing.T) {
		d := newTestCollector(t, "a", "b")
		d.say()
		d.tell("a", 100, 0)
		d.tell("b", 100, 0)
		times, bad := d.counted()
		require.Equal(t, []int{40}, times)
		require.Zero(t, bad)
	})
	t.Run("what comes after a cut has its real delay", func(t *testing.T) {
		d := newTestCollector(t, "a")
		began := d.say()
		d.tell("a", 100, began+39_000_000)
		times, bad := d.counted()
		require.InEpsilonSlice(t, []int{39_000}, times, slo.Accuracy)
		require.Zero(t, bad)
	})
	t.Run("whoever leads next asks from where it was written", func(t *testing.T) {
		d := newTestCollector(t, "a")
		require.Equal(t, uint64(100), d.tell("a", 500, 1), "as it told the one before")
		began := d.say()
		require.Equal(t, uint64(101), d.tell("a", 100, began+45_000, began+50_000), "one that this node has not read yet")
		times, _ := d.counted()
		require.Equal(t, []int{45}, times)
		m := d.takeMeasurements()
		require.Equal(t, []uint64{100, 101}, []uint64{m.GetAfter(), m.GetUpto()})
	})
}

// observed returns how many events from eu-west the metrics have counted.
func (d *testCollector) observed() uint64 {
	registry := prometheus.NewRegistry()
	registry.MustRegister(d.recorder.metrics.deliveries["eu-west"])
	families, err := registry.Gather()
	require.NoError(d.t, err)
	return families[0].GetMetric()[0].GetHistogram().GetSampleCount()
}

func TestLateEventsKeepTheirSecondAndStage(t *testing.T) {
	for name, test := range map[string]struct {
		trace *logpb.DeliveryTrace
		stage string
	}{
		"the distance is no delay":  {&logpb.DeliveryTrace{Commit: 41_000, Link: 93_000, Write: 1000}, slo.Commit},
		"a cut":                     {&logpb.DeliveryTrace{Commit: 1000, Link: 39e6, Write: 1000}, slo.Link},
		"the sender read from disk": {&logpb.DeliveryTrace{Link: 3600e6, Write: 1000}, slo.Link},
		"a new leader read it":      {&logpb.DeliveryTrace{Commit: 1000, Link: 39e6}, slo.Link},
	} {
		t.Run(name, func(t *testing.T) {
			d := newTestCollector(t, "a")
			d.recorder.cfg.Bounds = func(string) []float64 { return []float64{.512, .128} }
			d.start(100)
			trace := test.trace
			trace.AcceptedAt = d.now.Add(7 * time.Second).UnixMicro()
			d.addRows([]*state.Row{{Change: &state.EventAdded{Event: &event.Event{Origin: "eu-west.1"}, Trace: trace}}})
			d.tell("a", 100, noClient)
			d.countReported(d.there)
			all, err := slo.Unpack(d.takeMeasurements().GetMinutes()[0])
			require.NoError(t, err)
			i := slices.IndexFunc(all, func(a slo.Aggregate) bool { return a.What == slo.Delivery })
			took := duration(micros(trace.GetCommit() + trace.GetLink() + trace.GetWrite()))
			require.Equal(t, []slo.Burst{{First: 7, Last: 7, Count: 1, Longest: took, Stage: test.stage}}, all[i].Bursts)
		})
	}
}

func TestDeliveryTimesWaitForTheLastClient(t *testing.T) {
	at := time.Unix(0, 0)
	d := &DeliveryTimes{now: func() time.Time {
		at = at.Add(time.Microsecond)
		return at
	}}
	first, from, times := d.timesAfter(5, 10, nil)
	require.Equal(t, []uint64{0, 5}, []uint64{first, from})
	require.Empty(t, times)
	d.RowsRead(10)
	d.AddPending(12)
	d.AddPending(13)
	d.RowsRead(14)
	require.True(t, d.HasPending())
	d.Delivered(13, 0) // 1
	_, from, times = d.timesAfter(5, 10, nil)
	require.Equal(t, uint64(10), from, "it knows of nothing before")
	require.Equal(t, []int64{noClient}, times, "12 is waited for")
	d.Delivered(12, 0) // 2
	require.False(t, d.HasPending())
	_, _, times = d.timesAfter(10, 3, nil)
	require.Equal(t, []int64{noClient, 2, 1}, times)
	d.forget(12)
	first, from, times = d.timesAfter(10, 9, nil)
	require.Equal(t, []uint64{13, 12}, []uint64{first, from})
	require.Equal(t, []int64{1, noClient}, times)
}
