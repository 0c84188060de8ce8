package processtest

import (
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/region/event"
)

func TestNewUserJoinsADefaultRoomWhoseDeletionRemovesItsFiles(t *testing.T) {
	slowtest.Mark(t, "check-files")
	dir := t.TempDir()
	d := startDev(t, "--regions", "us-east,eu-west", "--nodes", "1", "--wan", "2ms", "--shards", "1", "--data", dir)
	defaultRooms := func(args ...string) result {
		return parley(t, append([]string{"admin", "default-rooms", "--admin", d.Regions[1].Nodes[0].Admin}, args...)...)
	}
	ann := d.connect(0, "ann")
	room, err := ann.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: "General", Public: true})
	require.NoError(t, err)
	until(t, func() string { return defaultRooms("--add", "General").Errors }) // the link may not be up yet
	require.Contains(t, defaultRooms("--add", "Gen").Errors, `no public room is named "Gen"`)
	require.Contains(t, defaultRooms().Out, room.ID.String())

	eve := d.connect(1, "eve")
	eve.waitFor(room.ID, 1)
	file, _ := eve.sendFile(room.ID, "hello")
	waitMatches(t, 2, dir, "*", "files", "*", file+".json")
	require.Zero(t, defaultRooms("--remove", room.ID.String()).Code)
	require.Equal(t, "there are no default rooms\n", defaultRooms().Out)

	token, err := auth.Issue(auth.Key{Secret: d.secret}, "ann", "", time.Now().Add(time.Hour))
	require.NoError(t, err)
	_, found := d.api(0, token, "GET", "rooms?query=general&limit=5", "")
	require.Len(t, found["rooms"], 1)
	status, problem := d.api(0, token, "DELETE", "conversations/"+room.ID.String(), "")
	require.Equal(t, http.StatusNoContent, status, problem)
	waitMatches(t, 0, dir, "*", "files", "*", file+"*")
}
