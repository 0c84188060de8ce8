package scenarios

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/purgetest"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/event"
)

// The follower keeps its entries too, because it may lead by the time that the voter returns.
func TestPurgeKeepsTheEntriesThatAnAbsentVoterNeeds(t *testing.T) {
	cfg := worldtest.Config{Regions: []string{"aa"}, Voters: 3, Shards: 1}
	worldtest.Run(t, cfg, func(t *testing.T, w *worldtest.World) {
		aa := w.Region("aa")
		aa.Nodes[2].Stop()
		ann := aa.SignIn("ann")
		room := ann.CreateRoom("tea")
		_, err := ann.Send(t.Context(), wire.Send{Conv: room, Kind: event.KindDelete, Ref: ann.Say(room, "zzsecret")})
		require.NoError(t, err)
		hasEntry := func(n *worldtest.Node) bool {
			return len(purgetest.Find(t, filepath.Join(aa.Dir(), n.Name, "shard-0", "raft"), "zzsecret")) > 0
		}

		time.Sleep(150 * time.Second) // virtual time
		require.True(t, hasEntry(aa.Nodes[0]))
		require.True(t, hasEntry(aa.Nodes[1]))

		aa.Start()
		w.Eventually("the voter gets entries instead of a snapshot", func() bool { return hasEntry(aa.Nodes[2]) })
		for _, n := range aa.Nodes {
			w.Eventually(n.Name+" has purged", func() bool { return !hasEntry(n) })
		}
	})
}
