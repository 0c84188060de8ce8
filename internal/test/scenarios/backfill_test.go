package scenarios

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/status"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/internal/transport/wan"
	"github.com/parley-chat/parley/internal/util/knob"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
)

func (s *site) isBackfilling() bool { return strings.Contains(s.statusTable(), "BACKFILL") }

func (s *site) waitForBackfills() {
	s.t.Helper()
	s.w.Eventually("the status shows no backfill", func() bool { return !s.isBackfilling() })
}

func (s *site) waitForBackfillProblem(want string) {
	s.t.Helper()
	s.w.WaitUntil("a backfill is waiting", func(context.Context) error {
		all := status.Problems(s.status())
		for _, p := range all {
			if p.Where == "backfill" && strings.Contains(p.What, want) {
				return nil
			}
		}
		return fmt.Errorf("the problems are %v", all)
	})
}

// writeOld has a member of aa write messages of some length, and returns their IDs.
func (w *world) writeOld(r *room, from string, count, length int) (ids []event.ID) {
	for i := range count {
		key := fmt.Sprint(from, i)
		e := &event.Event{Conv: r.id, From: from, Key: key, Kind: event.KindMessage, Text: key + strings.Repeat(".", length)}
		ids = append(ids, w.aa.execute(r, &logpb.Command{PostEvent: logpb.FromEvent(e)}))
	}
	return ids
}

// localTexts returns the texts of the messages that the region itself stores.
func (s *site) localTexts(r *room) string {
	return strings.Join(strings.Fields(strings.Join(s.messages(r, history.Query{Limit: 1000, LocalOnly: true}), " ")), " ")
}

func TestLateMemberReadsAndSearchesEverythingInAPartition(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		tea := w.open("ann")
		w.writeOld(tea, "ann", 100, 0)
		w.add(tea, "ann", "ben")
		w.bb.waitForBackfills()
		w.Isolate("bb")

		ben := w.bb.user("ben")
		require.Len(t, ben.Messages(tea.id), 100)
		require.Empty(t, messagesAndLosses(ben.Received()), "old messages aren't delivered as new ones")
		w.Eventually("a search finds the first message", func() bool {
			found, err := ben.Search(w.ctx, wire.Search{Query: "ann0", Limit: 10})
			return err == nil && !found.Incomplete && len(found.Results) == 1
		})
	})
}

func TestUpgradeBackfillsOnlyTheCurrentReplicas(t *testing.T) {
	run(t, withRecording("v8-partial-replicas", twoRegions), func(t *testing.T, w *world) {
		current, former := w.recordedRoom("current"), w.recordedRoom("former")
		w.bb.waitForHistory(current)
		w.bb.waitForBackfills()
		require.Equal(t, "ann0 ann1", w.bb.localTexts(current))
		require.Empty(t, w.bb.localTexts(former))
	})
}

func TestBackfillPausesForATightDisk(t *testing.T) {
	run(t, withPartialReplicas(twoRegions), func(t *testing.T, w *world) {
		tea := w.open("ann")
		w.writeOld(tea, "ann", 2, 0)
		w.add(tea, "ann", "ben")
		voter := w.bb.nodes.Nodes[0]
		w.bb.waitForBackfillProblem("paused until " + voter.Name + " has more free disk space")
		require.Empty(t, w.bb.localTexts(tea))

		voter.SetTightDisk(false)
		w.bb.waitForBackfills()
		require.Equal(t, "ann0 ann1", w.bb.localTexts(tea))
	})
}

// withEachLateReplica runs a test for each reason why bb gets a replica of one of ann's rooms.
func withEachLateReplica(t *testing.T, cfg worldtest.Config, test func(t *testing.T, w *world, join func(*room))) {
	t.Run("a member's home", func(t *testing.T) {
		run(t, cfg, func(t *testing.T, w *world) { test(t, w, func(r *room) { w.add(r, "ann", "ben") }) })
	})
	t.Run("a member's standby", func(t *testing.T) {
		cfg.Regions = nil
		cfg.Standbys = map[string]string{"cc": "bb"}
		run(t, cfg, func(t *testing.T, w *world) { test(t, w, func(r *room) { w.add(r, "ann", "cid") }) })
	})
}

func TestBackfillGivesWayOnANarrowLink(t *testing.T) {
	cfg := twoRegions
	cfg.Delay = 50 * time.Millisecond
	withEachLateReplica(t, cfg, func(t *testing.T, w *world, join func(*room)) {
		live := w.open("ann", "ben")
		require.NoError(t, w.WAN.SetBandwidth("aa", "bb", 256*wan.Kbit))
		tea := w.open("ann")
		w.writeOld(tea, "ann", 200, 1000)
		join(tea)

		sent := 0
		for ; !w.bb.hasHistory(tea); sent++ {
			start := time.Now()
			w.aa.say(live, "ann", fmt.Sprint(sent))
			w.bb.user("ben").WaitFor(live.id, fmt.Sprint(sent))
			require.Less(t, time.Since(start), time.Second, "in virtual time")
			time.Sleep(300 * time.Millisecond) // virtual time
		}
		require.Greater(t, sent, 10)
	})
}

func TestBackfillLeavesAttachmentsWhereTheyAre(t *testing.T) {
	withEachLateReplica(t, twoRegions, func(t *testing.T, w *world, join func(*room)) {
		tea := w.open("ann")
		early, _ := w.aa.sendFile(tea, "ann", "early")
		join(tea)
		w.bb.waitForHistory(tea)

		late, _ := w.aa.sendFile(tea, "ann", "late") // a sender's files are fetched in turn
		w.Eventually("bb has the new file", func() bool { return w.bb.nodes.HasFile(late) })
		require.False(t, w.bb.nodes.HasFile(early))

		w.add(tea, "ann", "bea")
		w.bb.requireFile(tea, "bea", early, "early")
	})
}

// withHalfACopy runs a test when bb has copied the end of a room, in which amy and then ann have written five messages.
func withHalfACopy(t *testing.T, test func(t *testing.T, w *world, tea *room, byAnn []event.ID)) {
	knob.BackfillEvents.Turn(1)
	defer knob.BackfillEvents.Turn(0)

	cfg := twoRegions
	cfg.Delay = 200 * time.Millisecond
	run(t, cfg, func(t *testing.T, w *world) {
		tea := w.open("ann", "amy")
		w.writeOld(tea, "amy", 5, 0)
		byAnn := w.writeOld(tea, "ann", 5, 0)
		w.add(tea, "ann", "ben")
		w.Eventually("bb has a message", func() bool { return w.bb.localTexts(tea) != "" })
		require.False(t, w.bb.hasHistory(tea))
		test(t, w, tea, byAnn)
	})
}

func TestDeletionsAndErasuresReachACopyInProgress(t *testing.T) {
	withHalfACopy(t, func(t *testing.T, w *world, tea *room, byAnn []event.ID) {
		for _, id := range byAnn[1:] { // one is copied, one is on its way, and two are still to be read
			_, err := w.aa.user("ann").Send(w.ctx, wire.Send{Conv: tea.id, Kind: event.KindDelete, Ref: id})
			require.NoError(t, err)
		}
		result, err := w.bb.nodes.Admin().Erase(w.ctx, admin.EraseRequest{User: "amy"})
		require.NoError(t, err)
		require.Empty(t, result.Error)

		w.bb.waitForBackfills()
		w.WaitLinked()
		require.Equal(t, "ann0", w.bb.localTexts(tea))
	})
}

func TestDeletingARoomEndsItsBackfill(t *testing.T) {
	withHalfACopy(t, func(t *testing.T, w *world, tea *room, _ []event.ID) {
		require.NoError(t, w.bb.nodes.Admin().DeleteRoom(w.ctx, tea.id.String()))
		w.bb.waitForBackfills()

		page, err := w.bb.History.LogPage(w.ctx, tea.id, history.Query{Forward: true, Upto: tea.head, Limit: 50})
		require.NoError(t, err)
		require.Empty(t, page.Events)
	})
}

func TestCopyExpiresEvenIfItsSourceHasNotYet(t *testing.T) {
	knob.RetentionSpeed.Turn(10_000)
	defer knob.RetentionSpeed.Turn(0)

	cfg := withPartialReplicas(twoRegions)
	cfg.Shards = 1 // other shards get the policy a minute later
	run(t, cfg, func(t *testing.T, w *world) {
		_, err := w.aa.nodes.Admin().SetRetention(w.ctx, admin.SetRetentionRequest{Days: 1, Confirm: true})
		require.NoError(t, err)
		tea := w.open("ann")
		w.writeOld(tea, "ann", 2, 0)
		w.add(tea, "ann", "ben")
		w.aa.say(tea, "ann", "late")
		w.bb.waitFor(tea)
		view := w.bb.view(tea.id)
		early := w.aa.page(tea, history.Query{Upto: view.HistoryStart, Limit: 50})

		w.aa.stop()
		w.ctx = t.Context()
		requireExpiryAfter := func(d time.Duration) {
			w.bb.stop()
			time.Sleep(d) // virtual time, which passes quickly without nodes
			w.bb.start()
			w.Eventually("the messages expire", func() bool { return w.bb.localTexts(tea) == "" })
		}
		requireExpiryAfter(48 * time.Hour)

		require.NoError(t, history.WriteBackfill(w.ctx, w.bb.ShardOf(tea.id), view, early))
		require.True(t, w.bb.hasHistory(tea))
		requireExpiryAfter(time.Hour)
	})
}

func TestPinnedRoomIsBackfilledOnlyWhileTheRegionHoldsItsZone(t *testing.T) {
	run(t, withPartialReplicas(worldtest.Config{Zones: zoneAB}), func(t *testing.T, w *world) {
		pinned := w.pin("ann")
		w.add(pinned, "ann", "ben")

		w.bb.stop()
		w.bb.nodes.Configure = func(c *config.Config) { c.Zones = nil }
		w.bb.nodes.Nodes[0].SetTightDisk(false)
		w.bb.start()
		w.Eventually("status says why", func() bool { return strings.Contains(w.bb.problems(), "outside its zone") })
		w.bb.waitForBackfills()
		require.Empty(t, w.bb.localTexts(pinned))

		w.bb.nodes.Configure = nil
		w.bb.restart()
		w.bb.waitForHistory(pinned)
		require.Equal(t, "top secret", w.bb.localTexts(pinned))
		w.cc.requireNoTrace(pinned)
	})
}
