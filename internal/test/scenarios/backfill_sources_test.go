package scenarios

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
)

// withStandbyThatLacksARoom runs a test when bb has become the standby of aa, but has no space to copy a room of ann.
// cc has all of that room, and cid owns it.
func withStandbyThatLacksARoom(t *testing.T, test func(t *testing.T, w *world, tea *room, byAnn []event.ID)) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		tea := w.open("cid", "ann")
		byAnn := w.writeOld(tea, "ann", 3, 0)
		w.cc.waitFor(tea)
		w.bb.nodes.Nodes[0].SetFreeReserves(2.5)
		w.addStandby()
		w.waitUntilStandbyIsPrepared()
		w.bb.waitFor(tea)
		test(t, w, tea, byAnn)
	})
}

// setHistoryRegion gives the region another one's snapshot again. Each replica sends one, and the last to arrive counts.
func (s *site) setHistoryRegion(r *room, from *site) {
	s.t.Helper()
	s.w.WaitLinked()
	snapshot, err := from.ShardOf(r.id).ConversationSnapshot(s.w.ctx, r.id)
	require.NoError(s.t, err)
	at, err := s.ShardOf(r.id).LinkPosition(s.w.ctx, from.Name())
	require.NoError(s.t, err)

	_, err = s.ShardOf(r.id).Replicate(s.w.ctx, &logpb.ReplicationBatch{
		Origin:         at.GetOrigin(),
		Shard:          uint32(r.id.Shard(len(s.Shards()))),
		Items:          []*logpb.ReplicationItem{{Snapshot: snapshot}},
		Reconciliation: &logpb.Reconciliation{KeepsPosition: true},
	})
	require.NoError(s.t, err)
	require.Equal(s.t, from.Name(), s.view(r.id).HistoryRegion)
}

func TestHomeShowsWhatItsStandbyLacks(t *testing.T) {
	withStandbyThatLacksARoom(t, func(t *testing.T, w *world, tea *room, _ []event.ID) {
		w.bb.waitForBackfillProblem("more free disk space")
		require.Regexp(t, `STANDBY +USERS +HISTORY\nbb +1 of 1 +lacks 4 events in 1 conversation`, w.aa.statusTable())
		require.Regexp(t, "this standby lacks 4 events.*more free disk space", w.aa.problems())

		w.bb.nodes.Nodes[0].SetTightDisk(false)
		w.bb.waitForHistory(tea)
		require.Equal(t, &history.Lack{}, w.aa.status().StandbyLacks)
		require.Regexp(t, `bb +1 of 1 +complete`, w.aa.statusTable())
	})
}

func TestStandbyCopiesFromAnotherReplicaWhileEditsWait(t *testing.T) {
	withStandbyThatLacksARoom(t, func(t *testing.T, w *world, tea *room, byAnn []event.ID) {
		w.bb.setHistoryRegion(tea, w.aa)
		w.aa.stop()
		w.waitUntilServedBy("ann", "bb")
		w.cc.execute(tea, &logpb.Command{PostEvent: logpb.FromEvent(&event.Event{
			Conv: tea.id, From: "cid", Key: "moderated", Kind: event.KindDelete, Ref: byAnn[2],
		})})

		deletion := &event.Event{Conv: tea.id, From: "ann", Key: "early", Kind: event.KindDelete, Ref: byAnn[1]}
		_, err := w.bb.ShardOf(tea.id).Execute(w.ctx, &logpb.Command{PostEvent: logpb.FromEvent(deletion)})
		requireRefused(t, coded.NotBackfilled, err)

		ann := w.bb.user("ann")
		edited := make(chan error)
		go func() {
			_, err := ann.Send(w.ctx, wire.Send{Conv: tea.id, Kind: event.KindEdit, Ref: byAnn[0], Text: "edited"})
			edited <- err
		}()
		time.Sleep(5 * time.Second) // virtual time

		w.bb.nodes.Nodes[0].SetTightDisk(false)
		require.NoError(t, <-edited)
		w.bb.waitForHistory(tea)
		w.bb.waitFor(tea)
		require.Equal(t, "ann0 ann1", w.bb.localTexts(tea))
	})
}
