package cpu

import (
	"math"
	"runtime"
	"strings"
	"testing"
	"testing/fstest"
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
		to := Sample{at: from.at.Add(s), used: from.used + c.used, idle: from.idle + c.idle, processors: 4}
		require.InDelta(t, c.want, Load(from, to), 1e-9, name)
	}
}

func TestLoadWithoutTheMachinesIdleTime(t *testing.T) {
	from, to := Sample{at: time.Unix(100, 0)}, Sample{at: time.Unix(101, 0), used: time.Second, processors: 4}
	require.InDelta(t, 0.25, Load(from, to), 1e-9)
	require.Zero(t, Load(to, to))
}

func TestWaitingForADiskIsIdleTime(t *testing.T) {
	require.Equal(t, 45*time.Second, parseIdle(strings.NewReader("cpu  100 200 300 4000 500 0 7 8 0 0\ncpu0 1 2 3 4 5")))
	require.Zero(t, parseIdle(strings.NewReader("intr 1 2 3")))
}

func TestQuotaKeepsItsFraction(t *testing.T) {
	for name, c := range map[string]struct {
		group, file, limit string
		want               float64
	}{
		"in a container": {"0::/\n", "cpu.max", "50000 100000\n", 0.5},
		"in a service":   {"0::/parley.service\n", "parley.service/cpu.max", "150000 100000\n", 1.5},
		"in a slice":     {"0::/chat.slice/parley.service\n", "chat.slice/cpu.max", "50000 100000\n", 0.5},
		"no limit":       {"0::/\n", "cpu.max", "max 100000\n", math.Inf(1)},
		"no such file":   {"1:cpu:/\n", "other", "", math.Inf(1)},
	} {
		root := fstest.MapFS{
			"proc/self/cgroup":        {Data: []byte(c.group)},
			"sys/fs/cgroup/" + c.file: {Data: []byte(c.limit)},
		}
		require.InDelta(t, 1/c.want, 1/quota(root), 1e-9, name)
	}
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
