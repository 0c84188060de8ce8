package workers

import (
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

func TestWorkersRunEachTaskBesideThoseThatBlock(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		done, blocked := make(chan struct{}), make(chan struct{})
		w := New(done)
		ran := make(chan int, 4*maxIdle)
		for i := range 2 * maxIdle {
			w.Run(func() {
				<-blocked
				ran <- i
			})
		}
		for round := range 2 {
			w.Run(func() { ran <- round })
			synctest.Wait()
			require.Len(t, ran, round+1, "a task does not wait for others")
		}
		close(blocked)
		synctest.Wait()
		require.Len(t, ran, 2*maxIdle+2)
		require.EqualValues(t, maxIdle, w.idle.Load(), "the others have ended")
		close(done) // the bubble fails if a goroutine remains
	})
}
