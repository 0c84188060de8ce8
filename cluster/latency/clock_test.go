package latency

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock"
)

func TestEventsAreWaitedForAsLongWhenTheWallClockIsSet(t *testing.T) {
	for name, step := range map[string]time.Duration{"forward": time.Hour, "back": -time.Hour} {
		t.Run(name, func(t *testing.T) {
			var clock clock.Settable
			d := newTestCollector(t, "a", "b")
			d.collector.recorder.cfg.Now = clock.Now
			d.start(100)
			d.say()
			clock.Step(step)
			next := d.collector.recorder.nextWrite()
			times, _ := d.counted()
			require.Empty(t, times, "b may still tell")
			d.collector.recorder.cfg.Now = func() time.Time { return clock.Now().Add(2 * time.Minute) }
			times, _ = d.counted()
			require.InEpsilonSlice(t, []int{120_000}, times, .5, "b is not waited for any more")

			clock.Step(-2 * step)
			require.False(t, clock.Now().Add(2*time.Minute).Before(next), "what was counted is written within two minutes")
		})
	}
}
