package scenarios

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/event"
)

// Each voter is the last one in turn, because the leader has to stop just as a follower does.
func TestRegionWithoutAMajorityNeitherWritesNorReads(t *testing.T) {
	cfg := worldtest.Config{Regions: []string{"aa"}, Voters: 3, Shards: 1}
	worldtest.Run(t, cfg, func(t *testing.T, w *worldtest.World) {
		aa := w.Region("aa")
		ann := aa.SignIn("ann")
		room := ann.CreateRoom("tea")
		forAMinute := func() context.Context {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			t.Cleanup(cancel)
			return ctx
		}

		for i, last := range aa.Nodes {
			for _, n := range slices.Concat(aa.Nodes[:i], aa.Nodes[i+1:]) {
				n.Crash()
			}
			_, err := ann.Send(forAMinute(), wire.Send{Conv: room, Kind: event.KindMessage, Text: "alone"})
			require.Error(t, err, "%s acknowledges a message by itself", last.Name)
			_, err = ann.ReadAll(forAMinute(), room)
			require.Error(t, err, "%s serves history by itself", last.Name)

			aa.Start()
			ann.Say(room, "back")
		}
	})
}
