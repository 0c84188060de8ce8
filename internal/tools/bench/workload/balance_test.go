package workload

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/report"
)

func TestRegionIsBalancedOnceEachShardHasItsPreferredLeader(t *testing.T) {
	t.Parallel()
	voters := []report.Voter{{Name: "a"}, {Name: "b"}, {Name: "c"}}
	ledBy := func(leaders ...string) (shards []report.Shard) {
		for number, leader := range leaders {
			shards = append(shards, report.Shard{Number: number, Leader: leader, Voters: voters})
		}
		return shards
	}
	require.NoError(t, checkBalance(ledBy("a", "b", "c", "a")))
	require.ErrorContains(t, checkBalance(ledBy("a", "a", "a", "a")), "shard 1")
	require.ErrorContains(t, checkBalance(ledBy("a", "b", "c", "b")), "shard 3", "even, but about to change")
	require.ErrorContains(t, checkBalance(ledBy("a", "b", "", "a")), "shard 2")
	require.Error(t, checkBalance([]report.Shard{{}}))
	require.Error(t, checkBalance(nil))
}
