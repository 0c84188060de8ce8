package search

import (
	"encoding/json"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/event"
)

func TestArabicWordsMatchWithAndWithoutPrefixes(t *testing.T) {
	w := newWorld(t)
	room := w.room("a room", "ann")
	worlds := []string{"عالم", "العالم", "والعالم", "بالعالم", "كالعالم", "فالعالم", "للعالم", "وعالم"}
	ministers := []string{"وزير", "قال الوزير الجديد"}
	all := append(append([]string{"ولد", "والدة"}, worlds...), ministers...)
	for _, text := range all {
		w.post(&event.Event{Conv: room, From: "ann", Text: text})
	}
	for _, query := range worlds {
		require.ElementsMatch(t, worlds, w.find("ann", `"`+query+`"`), query)
	}
	for query, want := range map[string][]string{
		"وزير": ministers, "الوزير": ministers, "عال": worlds, `"وزير جديد"`: ministers[1:], `"وزير جديد" الو`: ministers[1:], `"جديد وزير"`: nil,
		`"لد"`: nil, // too short to have a prefix
	} {
		require.ElementsMatch(t, want, w.find("ann", query), query)
	}
	for _, text := range all { // a message stays among the results while its text is typed
		for end := range text + " " {
			if end > 0 {
				require.Contains(t, w.find("ann", text[:end]), text, text[:end])
			}
		}
	}
}

// Format 3 lacks the forms of Arabic words without their prefixes.
func TestIndexOfAnEarlierFormatIsBuiltAgain(t *testing.T) {
	w := newWorld(t)
	room := w.room("a room", "ann")
	w.post(&event.Event{Conv: room, From: "ann", Text: "العالم"})
	w.waitForIndexes()
	x := w.indexes.indexers[room.Shard(2)].index
	low, high := (&clause{text: "عالم"}).keys()
	require.NoError(t, x.db.DeleteRange(low, high, pebble.NoSync))
	m := *x.meta.Load()
	m.Format = 3
	value, err := json.Marshal(m)
	require.NoError(t, err)
	require.NoError(t, x.db.Set([]byte{tableMeta}, value, pebble.NoSync))
	w.close()
	w.open()
	w.post(&event.Event{Conv: room, From: "ann", Text: "later"}) // so that the earlier index does not count as current
	require.Equal(t, []string{"العالم"}, w.find("ann", `"عالم"`))
}
