package search

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/event"
)

func TestRoomLinkIsFoundOnlyByTheRoomsName(t *testing.T) {
	const address = "https://chat.example.net/#conv=0b0e7a52-5c1d-4f0e-9a55-3d2f6c1b8e47"
	const text = "see [#Général (old)](" + address + ") today"
	isFound := func(text, search string) bool {
		q, err := parse(search)
		require.NoError(t, err)
		return q.matches(documentOf(&event.Event{}, text))
	}
	for search, want := range map[string]bool{
		"general": true, `"old today"`: true, "conv": false, "example": false, "has:link": false,
	} {
		require.Equal(t, want, isFound(text, search), search)
	}
	require.True(t, isFound("see "+address, "conv has:link"), "readers see this address")
	end := len([]rune(text))
	require.Equal(t, []Span{{end - len("today"), end}}, Spans(text, "today conv"))
}
