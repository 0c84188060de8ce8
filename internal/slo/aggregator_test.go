package slo

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// What several have counted adds up to what one would have.
func TestSumMatchesOneAggregator(t *testing.T) {
	start := time.Date(2026, 12, 1, 10, 20, 59, 0, time.UTC)
	one, other, sum := NewAggregator(), NewAggregator(), NewSum()
	for i := 1; i <= 100; i++ {
		elapsed := time.Duration(i) * time.Millisecond
		[]*Aggregator{one, other}[i%2].Add(start, "eu-west", "us-east", elapsed,
			Timing{What: Delivery, Time: elapsed}, Timing{What: Link, Time: elapsed / 2})
	}
	other.AddFailure(start, "eu-west", "us-east", Delivery)
	other.AddFailure(start.Add(time.Second), "us-east", "us-east", Send)
	for _, c := range []*Aggregator{one, other} {
		for _, m := range Pack(c.Drain()) {
			require.NoError(t, sum.Add(m))
		}
		require.Empty(t, c.Drain())
	}
	cells := sum.Aggregates()
	require.Len(t, cells, 3)
	delivery, link, send := cells[0], cells[1], cells[2]
	require.Equal(t, start.Truncate(time.Minute), delivery.Minute)
	require.Equal(t, []string{Delivery, "eu-west", "us-east"}, []string{delivery.What, delivery.From, delivery.To})
	require.Equal(t, uint64(1), delivery.Bad)
	require.Equal(t, 100*time.Millisecond, delivery.Skew)
	require.InDelta(t, 100, delivery.Times.GetCount(), 0)
	half, err := delivery.Times.GetValueAtQuantile(.5)
	require.NoError(t, err)
	require.InEpsilon(t, .0505, half, 2*Accuracy)
	require.Equal(t, Link, link.What)
	require.Equal(t, Send, send.What)
	require.Equal(t, start.Add(time.Second), send.Minute)
	require.NoError(t, delivery.Times.MergeWith(NewTimes()), "all have the same buckets")
}

// BenchmarkPack tells how large a busy aggregate is: 600 events of a minute that took some 40 ms, as between two regions.
func BenchmarkPack(b *testing.B) {
	c := NewAggregator()
	for i := range 600 {
		c.Add(time.Unix(0, 0), "eu-west", "us-east", 40*time.Millisecond,
			Timing{What: Delivery, Time: 40*time.Millisecond + time.Duration(i*i)*50*time.Nanosecond})
	}
	cells := c.Drain()
	size := 0
	for b.Loop() {
		size = Pack(cells)[0].SizeVT()
	}
	b.ReportMetric(float64(size), "bytes")
}
