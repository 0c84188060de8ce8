package scenarios

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/worldtest"
)

// A region that has just returned moves leaders to balance them, which ends the streams of other regions.
func TestLinkFollowsANewLeaderAtOnceAfterAnOutage(t *testing.T) {
	cfg := worldtest.Config{Regions: []string{"aa", "bb"}, VotersIn: map[string]int{"aa": 3}, Shards: 1}
	worldtest.Run(t, cfg, func(t *testing.T, w *worldtest.World) {
		aa := w.Region("aa")
		ann, ben := aa.SignIn("ann"), w.Region("bb").SignIn("ben")
		room := ann.CreateRoom("tea", ben)

		w.Cut("aa", "bb")
		time.Sleep(time.Minute) // virtual time, in which the link's delays reach their limit
		w.Heal()
		ann.Say(room, "after the outage")
		ben.WaitFor(room, "after the outage")

		moveLeader(t, aa)
		ann.Say(room, "from the next leader")
		sent := time.Now()
		ben.WaitFor(room, "from the next leader")
		require.Less(t, time.Since(sent), 500*time.Millisecond)
	})
}

// moveLeader hands a region's only shard to its next voter.
func moveLeader(t *testing.T, r *worldtest.Region) {
	t.Helper()
	for i, n := range r.Nodes {
		if leader, err := n.Running().Cluster().LocalShards()[0].Leader(); err == nil {
			require.NoError(t, leader.TransferTo(r.Nodes[(i+1)%len(r.Nodes)].Name))
			return
		}
	}
	t.Fatal("the shard has no leader")
}
