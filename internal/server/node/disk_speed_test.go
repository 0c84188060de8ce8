package node

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

func TestADiskIsSlowWhileItsLatestWritesAre(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		var d diskSpeed
		write := func(n int, elapsed time.Duration) {
			for range n {
				d.observe(elapsed)
			}
		}
		write(96, time.Millisecond)
		write(4, time.Second)
		require.Zero(t, d.slowPercent(), "too few to tell")
		write(100, time.Second)
		require.Equal(t, 52, d.slowPercent())
		time.Sleep(speedPeriod) // virtual time
		require.Equal(t, 52, d.slowPercent())
		write(200, time.Millisecond)
		require.Equal(t, 26, d.slowPercent())
		time.Sleep(speedPeriod) // virtual time
		require.Zero(t, d.slowPercent())
	})
}
