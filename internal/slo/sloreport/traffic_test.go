package sloreport

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/latency/latencypb"
	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

func TestTrafficIsProjectedFromTheTimeThatWasMeasured(t *testing.T) {
	o, err := config.LoadObjectives("")
	require.NoError(t, err)
	b := New(Config{Objectives: o, From: morning.Add(-24 * time.Hour), To: morning})
	add := func(region, from, to string, ago time.Duration, bytes uint64) {
		start := morning.Add(-ago).Unix()
		require.NoError(t, b.AddPart(&latencypb.RecordPart{Region: region, Measured: &logpb.Measurements{
			Minutes: []*logpb.Minute{{
				Minute:  start / 60,
				Traffic: []*logpb.Traffic{{From: from, To: to, Bytes: bytes, Start: start, End: start + 60}},
			}},
		}}))
	}
	add("us-east", "us-east", "eu-west", time.Hour, 1e9)
	add("eu-west", "us-east", "eu-west", time.Minute, 2e9)
	add("eu-west", "us-east", "eu-west", 25*time.Hour, 9e9) // before the period
	add("us-east", "ap-south", "us-east", time.Minute, 1000)
	want := []Traffic{
		{Pair: Pair{"ap-south", "us-east"}, Bytes: 1000, Hours: .017, MonthlyBytes: 43_200_000, Partial: true},
		{Pair: Pair{"us-east", "eu-west"}, Bytes: 3e9, Hours: 1, MonthlyBytes: 2160e9},
	}
	r := b.Report()
	require.Equal(t, want, r.Traffic)
	require.Nil(t, r.Cost)

	price, monthly := .02, 43.2
	o.Prices = config.Prices{Currency: "EUR", List: []config.Price{{From: "us-east", PerGB: price}}}
	want[1].PricePerGB, want[1].MonthlyCost = &price, &monthly
	r = b.Report()
	require.Equal(t, want, r.Traffic)
	require.Equal(t, &Cost{Monthly: monthly, Currency: "EUR", Partial: true}, r.Cost)
}

func TestBytesHaveThreeDigits(t *testing.T) {
	for n, want := range map[uint64]string{
		0: "0\u00a0B", 999: "999\u00a0B", 999_600: "1\u00a0MB", 2164e9: "2.16\u00a0TB",
	} {
		require.Equal(t, want, formatBytes(n))
	}
}
