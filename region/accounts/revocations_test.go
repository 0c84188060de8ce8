package accounts_test

import (
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestAOneTimeValueHasOneFirstUse(t *testing.T) {
	t.Parallel()
	var firsts atomic.Uint32
	a, expires := soloRegion(t).Accounts, time.Now().Add(time.Hour)
	var uses sync.WaitGroup
	for _, value := range []string{"a", "a", "a", "b", "b"} {
		uses.Go(func() {
			if isFirst, err := a.Spend(t.Context(), "ann", value, expires); assert.NoError(t, err) && isFirst {
				firsts.Add(1)
			}
		})
	}
	uses.Wait()
	assert.EqualValues(t, 2, firsts.Load())
}
