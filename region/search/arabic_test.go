package search

import (
	"testing"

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
