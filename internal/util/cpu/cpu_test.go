package cpu

import (
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestLoadCountsOnlyProcessorsThatTheProcessCouldUse(t *testing.T) {
	const s = time.Second
	for name, c := range map[string]struct {
		used, idle time.Duration // during one second, with four processors
		want       float64
	}{
		"idle machine":                      {0, 4 * s, 0},
		"one busy processor":                {s, 3 * s, 0.25},
		"busy neighbors":                    {s, s, 0.75},
		"busy neighbors on a large machine": {s, 13 * s, 0.25},
		"at its limit on a large machine":   {4 * s, 60 * s, 1},
		"above its limit":                   {5 * s, 59 * s, 1},
	} {
		from := Sample{at: time.Unix(100, 0), used: time.Hour, idle: time.Hour}
		to := Sample{at: from.at.Add(s), used: from.used + c.used, idle: from.idle + c.idle}
		require.InDelta(t, c.want, Load(from, to, 4), 1e-9, name)
	}
}

func TestLoadWithoutTheMachinesIdleTime(t *testing.T) {
	from, to := Sample{at: time.Unix(100, 0)}, Sample{at: time.Unix(101, 0), used: time.Second}
	require.InDelta(t, 0.25, Load(from, to, 4), 1e-9)
	require.Zero(t, Load(to, to, 4))
}

func TestWaitingForADiskIsIdleTime(t *testing.T) {
	require.Equal(t, 45*time.Second, parseIdle(strings.NewReader("cpu  100 200 300 4000 500 0 7 8 0 0\ncpu0 1 2 3 4 5")))
	require.Zero(t, parseIdle(strings.NewReader("intr 1 2 3")))
}

func TestReadReturnsTheCounters(t *testing.T) {
	s := Read()
	require.Positive(t, s.used)
	if runtime.GOOS == "linux" {
		require.Positive(t, s.idle)
	}
}

func BenchmarkRead(b *testing.B) {
	b.ReportAllocs()
	for b.Loop() {
		Read()
	}
}
