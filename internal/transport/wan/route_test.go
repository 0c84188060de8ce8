package wan

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

// Where timers are late, they are set earlier, by half a millisecond at most; where they are not any
// more, arrivals are exact again.
func TestLateTimersAreSetEarlier(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		r := newRoute(40*time.Millisecond, 0)
		arrival := func() time.Duration {
			start := time.Now()
			require.NoError(t, r.waitArrival(t.Context(), start))
			return time.Since(start)
		}
		require.Equal(t, 40*time.Millisecond, arrival())
		for range 100 {
			r.recordLateness(time.Second)
		}
		require.Equal(t, 39500*time.Microsecond, arrival())
		for range 200 {
			arrival()
		}
		require.InDelta(t, 40*time.Millisecond, arrival(), float64(time.Microsecond))
	})
}
