package screen

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestARefusedWatchIsRepeatedAfterItsDelay(t *testing.T) {
	perform(t, Config{}, func(t *testing.T, p *play) {
		watchedAfter := func(delay time.Duration) []string {
			time.Sleep(delay) // virtual time
			synctest.Wait()
			p.fake.mu.Lock()
			defer p.fake.mu.Unlock()
			return p.watched
		}

		p.busyWatches = 3
		p.join(dm)
		require.Empty(t, watchedAfter(14*time.Second))
		require.Contains(t, watchedAfter(2*time.Second), "bob")
	})
}
