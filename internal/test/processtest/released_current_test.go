package processtest

import (
	"fmt"
	"io"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// useCurrentState fills a room with events that later ones replace, so that the release indexes which still matter.
func (w *releasedWorld) useCurrentState() {
	room := w.create(wire.Create{Kind: event.ConvRoom, Name: "workshop", Members: []string{"ben"}})
	change := func(kind string, ref event.ID, text string) event.ID {
		sent, err := w.user("ada").Send(w.t.Context(), wire.Send{Conv: room, Kind: kind, Ref: ref, Text: text})
		require.NoError(w.t, err)
		return sent.ID
	}

	plan := w.tell("ada", "ben", wire.Send{Conv: room, Text: "first plan"})
	change(event.KindEdit, plan, "second plan")
	change(event.KindEdit, plan, "third plan")
	change(event.KindReaction, plan, "👍")
	change(event.KindDelete, change(event.KindReaction, plan, "👎"), "")
	change(event.KindDelete, w.tell("ada", "ben", wire.Send{Conv: room, Text: "wrong room"}), "")
	w.tell("ada", "ben", wire.Send{Conv: room, Text: "that is all"})
}

// describeCurrentState writes that room's page of messages in their current state, in two regions.
func (w *releasedWorld) describeCurrentState(text io.Writer) {
	q := wire.History{Conv: w.room("workshop"), Current: true, Limit: wire.MaxPage}
	for _, name := range []string{"ada", "ben"} {
		page, err := w.user(name).History(w.t.Context(), q)
		require.NoError(w.t, err)

		fmt.Fprintf(text, "workshop for %s: current %t\n", name, page.Current)
		for _, e := range page.Events {
			fmt.Fprintf(text, "  %s %s %q\n", e.ID(), e.Kind, e.Text)
		}
	}
}
