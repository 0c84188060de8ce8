package export

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

func TestTargetThatNeverCatchesUpHasASteadyLag(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		var r reader
		var goal checkpoint
		for second := range uint64(80) {
			time.Sleep(time.Second) // virtual time
			r.sentUpTo.Store(20 * second)
			goal = r.noteProgress(goal, checkpoint{20 * (second + 1), time.Now()})
		}
		require.Equal(t, time.Second, time.Since(r.caughtUpAt.Load()))
	})
}
