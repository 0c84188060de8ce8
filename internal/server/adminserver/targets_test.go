package adminserver

import (
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

func TestCrowdSharesOneReadOfTheTargets(t *testing.T) {
	for _, failure := range []error{nil, errors.New("no leader")} {
		clocktest.Bubble(t, func(t *testing.T) {
			var cache targetsCache
			var reads atomic.Int64
			ask := func() {
				_, err := cache.get(func() ([]byte, error) {
					reads.Add(1)
					time.Sleep(targetsTimeout) // virtual time
					return nil, failure
				})
				assert.Equal(t, failure, err)
			}

			var crowd sync.WaitGroup
			for range 1000 {
				crowd.Go(ask)
			}
			crowd.Wait()
			ask()
			require.EqualValues(t, 1, reads.Load())

			time.Sleep(targetsMaxAge) // virtual time
			ask()
			require.EqualValues(t, 2, reads.Load())
		})
	}
}
