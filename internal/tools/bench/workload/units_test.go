package workload

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/tools/bench"
)

func TestUnitCostIsTheDifferenceToTheNextQuieterPhase(t *testing.T) {
	during := func(seconds, count, millisPerSecond float64) sample {
		work := Cost{NodeCPUMillis: seconds * millisPerSecond, EdgeCPUMillis: seconds * millisPerSecond / 4}
		return sample{work: work, seconds: seconds, count: count}
	}

	u := unitCostsOf(map[bench.Phase]sample{
		bench.Sending:      during(10, 1000, 550),
		bench.Reconnecting: during(20, 500, 650),
		bench.Silent:       during(30, 6000, 150),
	}, during(40, 0, 100))

	require.InDelta(t, 4, u.Message.NodeCPUMillis, 1e-9)
	require.InDelta(t, 20, u.Reconnect.NodeCPUMillis, 1e-9)
	require.InDelta(t, 1.25, u.Connection.NodeCPUMillis, 1e-9, "only on edge nodes")
	require.InDelta(t, 0.1, u.BaseCores, 1e-9)

	for i, want := range []float64{25.25, 18, 7.25} { // the user's total, on voters, and on edge nodes
		require.InDelta(t, want, u.Figures()[i].Value, 1e-9)
	}
}
