package workload

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/tools/bench"
)

func TestCostLeavesOutWarmupIdleWorkAndRejectedMessages(t *testing.T) {
	at := func(second int64, n float64) counters {
		return counters{Cost: Cost{n, n, n, n, n, n, n}, at: time.Unix(second, 0), indexed: 60}
	}
	m := &meter{
		cfg:            &Config{Idle: 4 * time.Second, Rate: 16, Duration: 11 * time.Second, Search: true},
		idleFrom:       at(0, 100),
		idleTo:         at(4, 132),
		from:           at(7, 1000),
		to:             at(15, 1320),
		warmupMessages: 24,
	}

	u, err := m.report(&bench.Result{Sent: 176, Refused: 88})
	require.NoError(t, err)
	require.Equal(t, Cost{5, 5, 5, 5, 5, 5, 5}, u.PerMessage)
	require.Equal(t, Cost{4, 4, 4, 4, 4, 4, 4}, *u.WithoutIdle)
	require.Equal(t, 3.5, *u.IndexLagSeconds)
}
