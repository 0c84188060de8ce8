package retry

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

func TestDelaysDoubleUpToTheLimit(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		delays := New(100*time.Millisecond, time.Second)
		for range 2 {
			for _, want := range []float64{0.1, 0.2, 0.4, 0.8, 1, 1} {
				start := time.Now()
				require.True(t, delays.Wait(t.Context()))
				require.InEpsilon(t, want, time.Since(start).Seconds(), 0.31)
			}
			delays.Reset()
		}
	})
}

func TestSleepEndsWithItsContext(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		start := time.Now()
		require.False(t, Sleep(ctx, time.Hour))
		require.Equal(t, time.Second, time.Since(start))
	})
}
