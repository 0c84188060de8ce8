package scenarios

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/client"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/commitlog"
)

// Each node stops in turn, so one of them is the leader. Messages on the other nodes don't wait for an election.
func TestStoppingNodeHandsOverItsShards(t *testing.T) {
	cfg := worldtest.Config{Regions: []string{"aa"}, Voters: 3, Shards: 1}
	worldtest.Run(t, cfg, func(t *testing.T, w *worldtest.World) {
		aa := w.Region("aa")
		room := aa.SignIn("ann").CreateRoom("tea")
		token := client.StaticToken(w.Token("ann", "aa"))

		for i, n := range aa.Nodes {
			other := aa.Nodes[(i+1)%len(aa.Nodes)]
			ann := w.Connect("ann", client.Config{URLs: []string{other.URL()}, Token: token})
			ann.Say(room, "with "+n.Name)

			n.Stop()
			stopped := time.Now()
			ann.Say(room, "without "+n.Name)
			require.Less(t, time.Since(stopped), commitlog.DefaultElectionTimeout/2, "the wait without %s", n.Name)

			n.Start()
			time.Sleep(30 * time.Second) // virtual time, in which the node catches up
		}
	})
}
