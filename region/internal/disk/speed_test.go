package disk

import (
	"log/slog"
	"slices"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

// speedAfter returns the speed of a disk after rounds with some waits, in milliseconds.
func speedAfter(waits ...[]int) Speed {
	d := &Disk{}
	for _, ms := range slices.Concat(waits...) {
		d.meter.endRound(round{began: time.Now().Add(-time.Second), waited: time.Duration(ms) * time.Millisecond})
	}
	return d.Speed()
}

func times(n int, waits ...int) []int { return slices.Repeat(waits, n) }

func TestOnlyRepeatedWaitsMakeADiskSlow(t *testing.T) {
	for name, test := range map[string]struct {
		speed  Speed
		isSlow bool
	}{
		"a hard disk":            {speedAfter(times(60, 25)), false},
		"one long stall":         {speedAfter(times(5, 0), times(1, 60_000)), false},
		"a slow start":           {speedAfter(times(3, 500)), false},
		"every write":            {speedAfter(times(30, 0), times(7, 500)), true},
		"a stall in every 10 s":  {speedAfter(times(3, 0, 0, 0, 0, 0, 0, 0, 2000)), true},
		"a little faster again":  {speedAfter(times(30, 500), times(30, 75)), true},
		"fast for half a minute": {speedAfter(times(30, 500), times(30, 0)), false},
	} {
		require.Equal(t, test.isSlow, test.speed.SlowFor > 0, name)
	}
}

func TestWorkNeverMovesBothWaysBetweenTwoDisks(t *testing.T) {
	var all []Speed
	for ms := 0; ms <= 1000; ms += 25 {
		all = append(all, speedAfter(times(30, ms)), speedAfter(times(30, 500), times(30, ms)))
	}
	for _, a := range all {
		require.True(t, a.MayYieldTo(a.Mean), "equal disks share the work")
		for _, b := range all {
			isReturned := b.MayYieldTo(a.Mean) || b.ShouldYieldTo(a.Mean)
			require.False(t, a.ShouldYieldTo(b.Mean) && isReturned, "%+v and %+v", a, b)
		}
	}
}

func TestOneUnfinishedWriteIsAHangAlthoughOthersFinish(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		d, err := Watch(Config{Dir: "/", FS: vfs.NewMem(), Logger: slog.New(slog.DiscardHandler)})
		require.NoError(t, err)
		defer func() { require.NoError(t, d.Close()) }()
		require.NoError(t, d.Measure(5*time.Second))

		start, stuck := time.Now(), d.BeginWrite()
		d.EndWrite(d.BeginWrite())
		<-d.Broken()
		require.InDelta(t, 5.6, time.Since(start).Seconds(), 0.6)
		require.EqualError(t, d.Err(), "the disk for / is not responding: a write has taken over 5s")
		require.GreaterOrEqual(t, d.Speed().HungFor, 5*time.Second)

		d.EndWrite(stuck)
		time.Sleep(time.Second) // virtual time
		require.NoError(t, d.Err())
		require.Zero(t, d.Speed().HungFor)
	})
}

func BenchmarkTrackWrite(b *testing.B) {
	b.ReportAllocs()
	d := &Disk{}
	for b.Loop() {
		d.EndWrite(d.BeginWrite())
	}
}
