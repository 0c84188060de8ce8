package clock

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

func TestTicksOfDifferentLoopsCoincide(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		require.Equal(t, 80*time.Millisecond, UntilTick(80*time.Millisecond), "before the start of the process")
		defer func(at time.Time) { started = at }(started)
		started = time.Now().Round(0)
		time.Sleep(130 * time.Millisecond) // virtual time
		fast, slow := Tick(50*time.Millisecond), Tick(75*time.Millisecond)
		require.Equal(t, <-fast, <-slow)
		require.Equal(t, started.Add(150*time.Millisecond), time.Now().Round(0))
		time.Sleep(50*time.Millisecond - time.Microsecond) // virtual time
		require.Equal(t, 50*time.Millisecond+time.Microsecond, UntilTick(50*time.Millisecond), "the timer was early")
	})
}
