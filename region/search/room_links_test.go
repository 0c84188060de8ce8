package search

import (
	"testing"
	"time"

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

// An index of revision 3 has the addresses. It is corrected in place, so that it answers searches meanwhile.
func TestRoomAddressesLeaveAnEarlierIndex(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	room := w.room("a room", "ann")
	address := "https://chat.example.net/#conv=" + room.String()
	id := w.post(&event.Event{Conv: room, From: "ann", Text: "[#plans](" + address + ")"})
	w.waitForIndexes()
	e, err := w.region.ShardOf(room).Event(t.Context(), room, id)
	require.NoError(t, err)
	marker, x := w.mark(room), w.indexes.indexers[room.Shard(2)].index
	b, m := x.batch(), *x.meta.Load()
	m.Revision = 3
	require.NoError(t, b.put(e, documentOf(e, "#plans "+address)))
	require.NoError(t, b.commit(m))
	b.close()
	w.close()
	w.open()
	require.Eventually(t, func() bool { return len(w.find("ann", "conv")) == 0 }, time.Minute, time.Millisecond)
	require.Empty(t, w.find("ann", "has:link"))
	require.Len(t, w.find("ann", "plans"), 1)
	require.FileExists(t, marker)
}
