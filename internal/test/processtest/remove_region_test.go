package processtest

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/region/event"
)

// A region is removed while it runs. Afterwards its loss costs nothing, and its invitation links work.
func TestRemoveRegionMovesEverything(t *testing.T) {
	t.Parallel()
	d := startDev(t, "--nodes", "1", "--wan", "2ms", "--shards", "2", "--data", t.TempDir())
	d.connect(2, "cyd").Close() // so that her home is ap-south
	ada, cyd := d.connect(0, "ada"), d.connect(0, "cyd")
	room, err := cyd.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: "plans"})
	require.NoError(t, err)
	cyd.say(room.ID, "before")
	file := cyd.upload("plan.txt", "north by northwest")
	_, err = cyd.Send(t.Context(), wire.Send{Conv: room.ID, Key: "file", Kind: event.KindMessage, Files: []string{file}})
	require.NoError(t, err)
	link, err := cyd.Invite(t.Context(), wire.Invite{Conv: room.ID})
	require.NoError(t, err)
	remove := func(at int, name string, flags ...string) result {
		return parley(t, append([]string{"admin", "remove-region", "--admin", d.Regions[at].Nodes[0].Admin, "--region", name, "--to", "us-east"}, flags...)...)
	}

	dry := remove(2, "ap-south", "--dry-run")
	require.Equal(t, "ap-south can be removed. Users who would move to us-east: 2\n", dry.Out, dry.Errors)
	refused := remove(0, "ap-south", "--lost")
	require.NotZero(t, refused.Code)
	require.Contains(t, refused.Errors, "ap-south is not lost")
	done := remove(2, "ap-south")
	require.Contains(t, done.Out, "users moved to us-east: 2\nNothing depends on ap-south anymore.", done.Errors)
	require.Contains(t, done.Errors, "] moving users\n")

	for _, other := range []string{"us-east", "eu-west"} {
		d.admin(admin.WANChange{From: "ap-south", To: other, Cut: true})
	}
	lost := remove(0, "ap-south", "--lost")
	require.Contains(t, lost.Out, "users moved to us-east: 0\nconversations with lost events: 0\nlost files: 0\n", lost.Errors)
	require.Contains(t, lost.Out, "No user's home was ap-south.")
	_, err = ada.Join(t.Context(), link.Token)
	require.NoError(t, err)
	ada.finds("before", "before")
	content, _ := ada.open(room.ID, file)
	require.Equal(t, "north by northwest", content)
	listed, err := cyd.Invitations(t.Context(), room.ID)
	require.NoError(t, err)
	require.Len(t, listed.Invitations, 1)
	require.Equal(t, link.Token, listed.Invitations[0].Token)
}
