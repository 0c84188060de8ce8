package setup

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// localRegion returns the argument for a region of nodes on this machine, whose ports start at first.
func localRegion(name string, first, nodes int) string {
	addresses := make([]string, nodes)
	for i := range addresses {
		addresses[i] = hostPort("127.0.0.1", first+i)
	}
	return name + "=" + strings.Join(addresses, ",")
}

func TestSizeAndFlagsChooseReplicasAndShards(t *testing.T) {
	for line, want := range map[string]string{ // of the first node
		localRegion("a", 8081, 6):                                    "6 voters, 3 replicas, 12 shards",
		localRegion("a", 8081, 4) + " --replicas=3":                  "4 voters, 3 replicas, 12 shards",
		localRegion("a", 8081, 5) + " --replicas=5 --shards=8":       "5 voters, 5 replicas, 8 shards",
		localRegion("a", 8081, 1) + " --shards=12":                   "1 voters, 0 replicas, 12 shards",
		localRegion("a", 8081, 1) + " " + localRegion("b", 8101, 13): "1 voters, 0 replicas, 24 shards",
	} {
		r := run(t, t.TempDir(), line)
		log := r.Nodes[0].Log
		require.Equal(t, want,
			fmt.Sprintf("%d voters, %d replicas, %d shards", len(log.Voters), log.Replicas, log.Shards))
		require.Empty(t, r.Promote)
		for _, n := range r.Nodes {
			require.Equal(t, log.Shards, n.Log.Shards)
			require.True(t, n.IsFirstVoter())
			require.Empty(t, n.NotCopied)
		}
	}
}

func TestPlacedRegionGrows(t *testing.T) {
	dir := t.TempDir()
	line := localRegion("a", 8081, 4) + " --replicas=3 --availability-zones=1,2,no"
	var zones []string
	for _, n := range run(t, dir, line).Nodes {
		zones = append(zones, n.AvailabilityZone)
	}
	require.Equal(t, []string{"1", "2", "no", "1"}, zones)
	run(t, dir, line)

	r := run(t, dir, "a=127.0.0.1:8085 --availability-zones=2")
	require.Equal(t, r.Nodes, r.Promote)
	require.Equal(t, "2", r.Nodes[0].AvailabilityZone)
	require.Equal(t, 3, r.Nodes[0].Log.Replicas)
	require.Empty(t, r.Nodes[0].NotCopied)

	r = run(t, dir, "a=127.0.0.1:8086 --role=edge")
	require.Empty(t, r.Promote)
	require.Empty(t, r.Nodes[0].AvailabilityZone, "the first node's zone is its own")

	log := run(t, dir, "b=127.0.0.1:8087").Nodes[0].Log
	require.Equal(t, 12, log.Shards)
	require.Zero(t, log.Replicas)

	_ = fail(t, dir, "c=127.0.0.1:8088 --shards=4", "a has 12")
	_ = fail(t, dir, "b=127.0.0.1:8088 --replicas=3", "b already exists")
	_ = fail(t, dir, "--replicas=3", "want a region's addresses")
}
