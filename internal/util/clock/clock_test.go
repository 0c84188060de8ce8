package clock_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

func TestAStepOfTheWallClockChangesNoDuration(t *testing.T) {
	for _, step := range []time.Duration{time.Hour, -time.Hour, 365 * 24 * time.Hour, time.Millisecond + 1} {
		clocktest.Bubble(t, func(t *testing.T) {
			var c clock.Settable
			var last clock.AtomicTime
			before := c.Now()
			last.Store(before)
			time.Sleep(3 * time.Second) // virtual time
			c.Step(step)
			now := c.Now()
			require.Equal(t, 3*time.Second+step, now.Round(0).Sub(before.Round(0)), "the time of day was set")
			require.Equal(t, 3*time.Second, now.Sub(last.Load()))
			require.Equal(t, 3*time.Second, now.Sub(before))
		})
	}
}

func TestSkippedTimeIsNoJump(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		var c clock.Settable
		before := c.Now()
		c.Skip(time.Hour)
		require.Equal(t, time.Hour, c.Now().Sub(before))
		require.Zero(t, clock.SetBetween(before, c.Now()))
	})
}
