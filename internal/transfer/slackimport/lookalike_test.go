package slackimport

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/event"
)

func TestImportedNamesAreVisibleAndDistinct(t *testing.T) {
	require.Empty(t, cleanName("\u3164 \u2800", event.MaxName))
	var r run
	r.target.PublicRooms = map[string]string{"other": "general"}
	require.True(t, r.isNameTaken("g\u0435neral", event.Conv{}))
	require.False(t, r.isNameTaken("generals", event.Conv{}))
}
