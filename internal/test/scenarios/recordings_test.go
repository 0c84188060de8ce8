package scenarios

import (
	"os"
	"path/filepath"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/event"
)

// survivors is a world for a recording in which aa was lost.
var survivors = worldtest.Config{Regions: []string{"bb", "cc"}}

// withRecording starts a world from the data of an earlier entry version, as an upgrade does: see testdata/README.md.
func withRecording(name string, cfg worldtest.Config) worldtest.Config {
	cfg.Recording = filepath.Join("testdata", name+".zip")
	return cfg
}

// recordedNames has the IDs and tokens in a recording, by the names in testdata/README.md.
type recordedNames struct {
	Rooms    map[string]event.Conv `json:"rooms"`
	Messages map[string]event.ID   `json:"messages"`
	Tokens   map[string]string     `json:"tokens"`
}

// recorded returns the IDs and tokens in the world's recording.
func (w *world) recorded() recordedNames {
	w.t.Helper()
	text, err := os.ReadFile(w.Recorded("names.json"))
	require.NoError(w.t, err)
	return decodeJSON[recordedNames](w.t, text)
}

// recordedRoom returns a room of the world's recording.
func (w *world) recordedRoom(name string) *room {
	w.t.Helper()
	rooms := w.recorded().Rooms
	require.Contains(w.t, rooms, name)
	return &room{id: rooms[name]}
}
