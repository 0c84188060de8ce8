package latency

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
)

func TestTrafficSharesTheRecordOfTheMinuteThatItCovers(t *testing.T) {
	const minute = 30_000_000
	start := time.Unix(minute*60+6, 0)
	record := trafficCounts{since: start, take: func() []*logpb.Traffic { return []*logpb.Traffic{{Bytes: 7}} }}
	m := &logpb.Measurements{Minutes: []*logpb.Minute{{Minute: minute}}}
	record.addTo(m, start.Add(time.Minute))
	record.addTo(m, start.Add(2*time.Minute))
	at := start.Unix()
	require.Equal(t, []*logpb.Minute{
		{Minute: minute, Traffic: []*logpb.Traffic{{Bytes: 7, Start: at, End: at + 60}}},
		{Minute: minute + 1, Traffic: []*logpb.Traffic{{Bytes: 7, Start: at + 60, End: at + 120}}},
	}, m.GetMinutes())
}
