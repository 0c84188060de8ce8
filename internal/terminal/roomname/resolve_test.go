package roomname

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// rooms lists rooms with these names, and the IDs 1, 2 and so on. Each page repeats the end of the previous one.
type rooms []string

func (r rooms) List(_ context.Context, q wire.List) (*wire.Conversations, error) {
	page := &wire.Conversations{}
	for i := max(int(q.After[0]), 1); i <= min(int(q.After[0])+1, len(r)); i++ {
		room := &wire.Conversation{ID: event.Conv{byte(i)}, Kind: event.ConvRoom, Name: r[i-1]}
		page.Conversations, page.More = append(page.Conversations, room), i < len(r)
	}
	return page, nil
}

func TestOnlyAUniqueNameIdentifiesARoom(t *testing.T) {
	own := rooms{"r37", "books", "r3", "Books", "Team lunch"}
	id := func(n byte) string { return event.Conv{n}.String() }
	for text, want := range map[string]string{"#r3": id(3), "#team  LUNCH": id(5), "r3": "r3"} {
		got, err := Resolve(t.Context(), own, text)
		require.NoError(t, err)
		require.Equal(t, want, got)
	}
	failures := map[string]string{"#r": "none of your rooms", "#books": id(2) + ", " + id(4), "#": "no name"}
	for text, want := range failures {
		_, err := Resolve(t.Context(), own, text)
		require.ErrorContains(t, err, want)
	}
}
