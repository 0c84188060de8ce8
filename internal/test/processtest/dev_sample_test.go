package processtest

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

func TestDevStartsWithOneSampleRoomAcrossItsRegions(t *testing.T) {
	t.Parallel()
	d := startDev(t, "--nodes", "1", "--wan", "false", "--data", t.TempDir(), "--sample")
	for run := range 2 {
		if run > 0 {
			d.end(os.Interrupt)
			d.start()
		}
		alice := d.connect(0, "alice")
		list, err := alice.List(t.Context(), wire.List{})
		require.NoError(t, err)
		require.Len(t, list.Conversations, 1)
		room := list.Conversations[0]
		require.Equal(t, 1, room.Unread.Mentions)
		page, err := alice.History(t.Context(), wire.History{Conv: room.ID, Limit: 50})
		require.NoError(t, err)
		var spoke []string
		for _, e := range page.Events {
			if region, _, _ := strings.Cut(e.Origin, "."); e.Kind == event.KindMessage {
				spoke = append(spoke, e.From+" in "+region)
			}
		}
		require.Equal(t, []string{"alice in us-east", "bob in eu-west", "carol in ap-south"}, spoke[:3])
		require.Contains(t, page.Events[len(page.Events)-1].Text, d.process.Args[0]+" admin wan --reset")
		alice.Close()
	}
}

func TestDevGivesScriptsNoSampleRoom(t *testing.T) {
	t.Parallel()
	alice := startDev(t, "--nodes", "1", "--regions", "us-east").connect(0, "alice")
	list, err := alice.List(t.Context(), wire.List{})
	require.NoError(t, err)
	require.Empty(t, list.Conversations)
}
