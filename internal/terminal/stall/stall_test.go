package stall

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

// busyClient makes progress until a time.
type busyClient struct{ until time.Time }

func (c busyClient) LastProgress() time.Time { return time.Now().Add(min(time.Until(c.until), 0)) }

func TestTimeoutCountsFromTheLastProgress(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		for _, busy := range []time.Duration{-time.Hour, 100 * time.Second} {
			start := time.Now()
			ctx, cancel := WithTimeout(t.Context(), busyClient{start.Add(busy)}, time.Minute)
			<-ctx.Done()
			cancel()
			require.Equal(t, max(busy, 0)+time.Minute, time.Since(start))
			require.ErrorIs(t, ctx.Err(), context.DeadlineExceeded)
		}
	})
}
