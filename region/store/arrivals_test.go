package store

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestAWriterThatNeverCatchesUpHasASteadyLag(t *testing.T) {
	t.Parallel()
	var a arrivals
	a.observe(0, 20, time.Unix(0, 0))
	for second := uint64(1); second < 80; second++ {
		require.Equal(t, time.Second, a.observe(20*(second-1), 20*(second+1), time.Unix(int64(second), 0)))
	}
	require.Zero(t, a.observe(1600, 1600, time.Unix(80, 0)))
	require.Zero(t, a.observe(1600, 1601, time.Unix(5000, 0)), "a quiet time is no lag")
}

func TestLagFallsWhileALongBacklogIsWritten(t *testing.T) {
	t.Parallel()
	const day = 86400 // seconds, with a row in each
	var a arrivals
	for row := range int64(day + 1) {
		a.observe(0, uint64(row), time.Unix(row, 0))
	}
	require.Less(t, len(a.seen), 1000)

	for written := uint64(0); written < day; written += 3600 {
		require.InDelta(t, day-written, a.observe(written, day, time.Unix(day, 0)).Seconds(), day/arrivalPrecision)
	}
}
