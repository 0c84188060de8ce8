package scenarios

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

func TestSavedDuplicateFollowsItsUserAndShowsTheOriginal(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		tea := w.open("ann", "ben")
		var original, duplicate event.ID
		w.whileCutOff(func() {
			original = w.aa.post(tea, "ann", "sent twice")
			w.bb.say(tea, "ben", "a round trip later")
			duplicate = w.bb.post(tea, "ann", "sent twice")
			f := wire.Notify{Conv: tea.id, Ref: duplicate, Saved: new(true), MarkedUnread: new(true)}
			_, err := w.bb.user("ben").Notify(w.ctx, f)
			require.NoError(t, err)
		})
		w.aa.waitFor(tea)
		w.bb.waitFor(tea)
		w.bb.rehome("ben", "aa")

		ben, want := w.aa.user("ben"), []wire.Bookmark{{Conv: tea.id, Ref: duplicate}}
		settings, err := ben.Notify(w.ctx, wire.Notify{})
		require.NoError(t, err)
		require.Equal(t, want, settings.Saved)
		require.Equal(t, want, settings.UnreadFrom)
		page, err := ben.History(w.ctx, wire.History{Conv: tea.id, Message: duplicate, Limit: 1})
		require.NoError(t, err)
		require.Len(t, page.Events, 1)
		require.Equal(t, original, page.Events[0].ID())
		require.Equal(t, "sent twice", page.Events[0].Text)
	})
}
