package probe

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestProbeDoesNotBlameARegionForAnotherOneThatIsCutOff(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	cancel() // the wait for the other region has taken all the time
	arrival := make(chan time.Time, 1)
	for range 50 {
		arrival <- time.Now()
		_, hasArrived := waitArrival(ctx, arrival)
		require.True(t, hasArrived)
	}
}
