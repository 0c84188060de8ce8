package link

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

func TestReconciledEventsAreMeasured(t *testing.T) {
	t.Parallel()
	w := newTestRegions(t, "aa", "bb")
	r := w.open("ann", "ben")
	w.talk([]*room{r}, "ann", "ben")
	w.waitForMessages([]*room{r})
	w.stop("bb")
	id := w.sites["aa"].say(r.id, "ann", "late")
	w.sites["aa"].forget()
	w.start("bb")
	w.requireMeasured("bb", r.id, id)
}

// requireMeasured waits until a region has an event, and requires that its row has the times of a delivery.
func (w *testRegions) requireMeasured(region string, conv event.Conv, id event.ID) {
	t := w.t
	feed, err := w.sites[region].ShardOf(conv).Feed(t.Context(), 0, "")
	require.NoError(t, err)
	defer feed.Close()
	for {
		batch, err := feed.Next(t.Context())
		require.NoError(t, err)
		for _, row := range batch.Rows {
			if added, ok := row.Change.(*state.EventAdded); ok && added.Event.Conv == conv && added.Event.ID() == id {
				require.NotZero(t, added.Trace.GetLink())
				require.WithinDuration(t, time.UnixMilli(added.Event.Stamp.TS),
					time.UnixMicro(added.Trace.GetAcceptedAt()), time.Minute)
				return
			}
		}
	}
}
