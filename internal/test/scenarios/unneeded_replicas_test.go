package scenarios

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/status"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/knob"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/replicas"
)

const (
	// grace is the drop_replicas_after of these tests.
	grace = 20 * time.Second
	// afterGrace is a time in which a region would have dropped an unneeded replica.
	afterGrace = 2*grace + 10*time.Second
)

// withGrace gives all regions the period grace.
func withGrace(cfg worldtest.Config) worldtest.Config {
	configure := cfg.Configure
	cfg.Configure = func(c *config.Config) {
		c.DropReplicasAfter = grace
		if configure != nil {
			configure(c)
		}
	}
	return cfg
}

// visit has ben join a room of ann, write in it, and leave it once bb has the whole room.
func (w *world) visit() (_ *room, byBen event.ID) {
	w.t.Helper()
	tea := w.open("ann")
	w.writeOld(tea, "ann", 2, 0)
	w.add(tea, "ann", "ben")
	w.bb.waitForHistory(tea)
	byBen = w.bb.say(tea, "ben", "secret")
	w.bb.remove(tea, "ben", "ben")
	w.aa.waitFor(tea)
	return tea, byBen
}

func (s *site) waitForGrace(r *room) {
	s.t.Helper()
	s.w.Eventually(s.Name()+" has started a grace period", func() bool { return s.view(r.id).Grace != nil })
}

func (s *site) waitForDrop(r *room) {
	s.t.Helper()
	s.w.Eventually(s.Name()+" has dropped its replica", func() bool { return !s.view(r.id).HasEvents() })
}

// requireKept checks that the region keeps its replica beyond the grace period, and what admin where says about it.
func (s *site) requireKept(r *room, why string) {
	s.t.Helper()
	time.Sleep(afterGrace) // virtual time
	require.True(s.t, s.view(r.id).HasEvents())
	require.Contains(s.t, s.holds(admin.PlacesRequest{Room: r.id.String()}), why)
}

// holds returns what admin where says about the region's commit log.
func (s *site) holds(req admin.PlacesRequest) string {
	s.t.Helper()
	result, err := s.nodes.Admin().Places(s.w.ctx, req)
	require.NoError(s.t, err)
	for _, p := range result.Places {
		if p.Region == s.Name() && p.Kind == "log" {
			return p.Holds
		}
	}
	return ""
}

func (s *site) problems() string { return fmt.Sprint(status.Problems(s.status())) }

func (s *site) dropReplicas(req admin.DropReplicasRequest) []replicas.Copy {
	s.t.Helper()
	result, err := s.nodes.Admin().DropReplicas(s.w.ctx, req)
	require.NoError(s.t, err)
	return result.Rooms
}

func TestVisitedRoomLeavesTheRegionAndItsStandby(t *testing.T) {
	run(t, withGrace(worldtest.Config{Standbys: map[string]string{"bb": "cc"}}), func(t *testing.T, w *world) {
		tea := w.open("ann")
		w.add(tea, "ann", "ben")
		w.aa.say(tea, "ann", "oolong")
		file, _ := w.aa.sendFile(tea, "ann", "menu")
		w.cc.waitForHistory(tea)
		w.cc.waitFor(tea)
		w.Eventually("bb has cached the file", func() bool { return w.bb.nodes.HasFile(file) })
		isIndexed := func() bool { return w.bb.status().Nodes[0].Search.Messages > 0 }
		w.Eventually("bb has indexed the message", isIndexed)

		w.bb.remove(tea, "ben", "ben")
		leftAt := time.Now()
		w.bb.waitForGrace(tea)
		until := time.UnixMilli(w.bb.view(tea.id).Grace.GetSince()).Add(grace).UTC().Format(replicas.TimeFormat)
		require.Regexp(t, `^former replica: \d events, kept until `+until, w.bb.holds(admin.PlacesRequest{Room: tea.id.String()}))
		require.Contains(t, w.bb.holds(admin.PlacesRequest{User: "ben"}), "(1 no longer needed, kept until at least "+until)

		w.bb.waitForDrop(tea)
		require.GreaterOrEqual(t, time.Since(leftAt), grace, "in virtual time")
		w.cc.waitForDrop(tea)
		w.Eventually("bb has removed the file", func() bool { return !w.bb.nodes.HasFile(file) })
		w.Eventually("bb has removed the message from its index", func() bool { return !isIndexed() })
		w.aa.requireFile(tea, "ann", file, "menu")
	})
}

func TestReplicaIsDroppedAlthoughItKnowsNoCurrentMember(t *testing.T) {
	run(t, withGrace(worldtest.Config{}), func(t *testing.T, w *world) {
		tea, _ := w.visit()
		w.add(tea, "ann", "cid")
		w.aa.remove(tea, "ann", "ann")

		w.aa.waitForDrop(tea)
		w.bb.waitForDrop(tea)
		require.Equal(t, "ann0 ann1 secret", w.cc.localTexts(tea))
	})
}

func TestEmptyRoomKeepsItsCopies(t *testing.T) {
	run(t, withGrace(twoRegions), func(t *testing.T, w *world) {
		tea, _ := w.visit()
		w.aa.remove(tea, "ann", "ann")

		w.bb.requireKept(tea, "kept because no region with a member has all of its messages")
		require.Contains(t, w.aa.holds(admin.PlacesRequest{Room: tea.id.String()}), "keeper of the empty room")
		require.Equal(t, "ann0 ann1 secret", w.aa.localTexts(tea))
	})
}

func TestReplicaStaysWhileTheMembersRegionLacksHistory(t *testing.T) {
	run(t, withGrace(twoRegions), func(t *testing.T, w *world) {
		tea := w.open("ann")
		w.writeOld(tea, "ann", 2, 0)
		w.bb.nodes.Nodes[0].SetFreeReserves(2.5) // the search index would pause at 2
		w.add(tea, "ann", "ben")
		w.aa.remove(tea, "ann", "ann")

		w.aa.requireKept(tea, "kept because no region with a member has all of its messages")
		require.True(t, w.bb.view(tea.id).NeedsBackfill)
		w.bb.nodes.Nodes[0].SetTightDisk(true)
		w.aa.waitForDrop(tea)
		require.Equal(t, "ann0 ann1", w.bb.localTexts(tea))
	})
}

func TestDropsPauseWhileAnyRegionIsDown(t *testing.T) {
	run(t, withGrace(worldtest.Config{}), func(t *testing.T, w *world) {
		tea, _ := w.visit()
		w.bb.waitForGrace(tea)
		w.cc.stop()

		w.bb.requireKept(tea, "kept because drops are paused for cc")
		w.cc.start()
		w.bb.waitForDrop(tea)
	})
}

func TestDropsPauseWhileContentIsMissingFromADatabase(t *testing.T) {
	withOldDump(t, func(t *testing.T, d *oldDump) {
		bb := d.home.w.bb
		bb.Replicas.SetPeriod(0)
		cake, _ := d.home.w.visit()
		d.waitFor("bb's partition has the room", []string{"3"}, d.countMessages("bb", cake))
		_, err := d.query(t.Context(), "DELETE FROM events WHERE text = $1", allTexts[1])
		require.NoError(t, err)
		d.requireHistory(d.aa.SignIn("amy"), allTexts[0], event.KindLost, allTexts[2], allTexts[3])
		d.waitForStatus(d.aa, 1)

		bb.Replicas.SetPeriod(grace)
		bb.requireKept(cake, "drops are paused for aa: content is missing from its database")

		_, err = d.query(t.Context(), "UPDATE older SET accepted = true WHERE missing > 0")
		require.NoError(t, err)
		d.waitFor("bb's partition has lost the room", []string{"0"}, d.countMessages("bb", cake))
		require.Equal(t, "ann0 ann1 secret", d.home.localTexts(cake))
	})
}

func TestDropsPauseUntilARecoveredRegionIsRestored(t *testing.T) {
	withTrimming(t, worldtest.Config{}, func(t *testing.T, w *world, _ func(bool)) {
		w.bb.Replicas.SetPeriod(grace)
		tea, _ := w.visit()
		w.cc.user("cid")
		w.cc.destroy()
		w.cc.nodes.Configure = worldtest.WithoutDatabase
		w.cc.start()

		w.bb.requireKept(tea, "kept because drops are paused for cc")
		w.cc.nodes.Configure = nil
		w.cc.restart()
		w.bb.waitForDrop(tea)
	})
}

func TestPeriodOfAFormerReplicaStartsWithTheUpgrade(t *testing.T) {
	run(t, withGrace(withRecording("v8-partial-replicas", twoRegions)), func(t *testing.T, w *world) {
		former := w.recordedRoom("former")
		w.bb.waitForGrace(former)
		require.True(t, w.bb.view(former.id).HasEvents())

		w.bb.waitForDrop(former)
		require.True(t, w.bb.view(w.recordedRoom("current").id).HasEvents())
	})
}

func TestChangedSettingNeverShortensAPeriod(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		tea, _ := w.visit()
		w.bb.Replicas.SetPeriod(0)
		w.bb.requireKept(tea, "kept because drop_replicas_after is 0")

		w.bb.Replicas.SetPeriod(time.Hour)
		w.bb.waitForGrace(tea)
		w.bb.Replicas.SetPeriod(grace)
		until := time.UnixMilli(w.bb.view(tea.id).Grace.GetSince()).Add(time.Hour)
		w.bb.requireKept(tea, "kept until "+until.UTC().Format(replicas.TimeFormat))

		_, err := w.aa.nodes.Admin().DropReplicas(w.ctx, admin.DropReplicasRequest{Room: tea.id.String()})
		require.ErrorContains(t, err, "aa needs its copy")
		require.Empty(t, w.bb.dropReplicas(admin.DropReplicasRequest{}), "it isn't outside a zone")
		dropped := w.bb.dropReplicas(admin.DropReplicasRequest{Room: tea.id.String()})
		require.Equal(t, []replicas.Copy{{Room: tea.id.String()}}, dropped)
		require.False(t, w.bb.view(tea.id).HasEvents())
	})
}

func TestReturningMemberGetsTheWholeHistory(t *testing.T) {
	knob.DroppedEvents.Turn(2)
	defer knob.DroppedEvents.Turn(0)

	for _, when := range []string{"during the drop", "after the drop"} {
		t.Run(when, func(t *testing.T) {
			run(t, withGrace(twoRegions), func(t *testing.T, w *world) {
				tea, byBen := w.visit()
				w.bb.waitForGrace(tea)
				drop := &logpb.DropReplica{
					Conv: tea.id[:], HistoryRegion: "aa", Upto: logpb.FromCursor(tea.head),
					GraceSince: w.bb.view(tea.id).Grace.GetSince(),
				}
				w.bb.execute(tea, &logpb.Command{DropReplica: drop})
				if when == "after the drop" {
					w.bb.waitForDrop(tea)
				}

				w.aa.say(tea, "ann", "meanwhile")
				w.add(tea, "ann", "ben")
				require.Equal(t, []string{"ann0", "ann1", "secret", "meanwhile"}, w.bb.user("ben").Messages(tea.id))
				w.bb.waitForHistory(tea)
				w.bb.send(tea, "ben", wire.Send{Kind: event.KindEdit, Ref: byBen, Text: "no secret"})

				w.bb.remove(tea, "ben", "ben")
				_, err := w.bb.ShardOf(tea.id).Execute(w.ctx, &logpb.Command{DropReplica: drop})
				requireRefused(t, coded.Conflict, err)
			})
		})
	}
}

func TestFormerMembersMessagesAreFoundAfterTheDrop(t *testing.T) {
	run(t, withGrace(twoRegions), func(t *testing.T, w *world) {
		tea, byBen := w.visit()
		require.NoError(t, w.aa.user("ann").Report(w.ctx, tea.id, byBen, "spam"))
		w.bb.waitForDrop(tea)

		reports, err := w.bb.nodes.Admin().Reports(w.ctx, admin.ReportsRequest{})
		require.NoError(t, err)
		require.Equal(t, "secret", reports.Reports[0].Text)
		require.Contains(t, fmt.Sprintf("%s", w.bb.exportUser("ben")), `"secret"`)

		erased, err := w.bb.nodes.Admin().Erase(w.ctx, admin.EraseRequest{User: "ben"})
		require.NoError(t, err)
		require.Empty(t, erased.Error)
		w.add(tea, "ann", "bea")
		w.bb.waitForHistory(tea)
		require.False(t, w.aa.showsSecret(tea) || w.bb.showsSecret(tea))
		w.bb.waitForRole(tea, "ben", "")
	})
}

func TestBackfillStopsWithItsLastMember(t *testing.T) {
	run(t, worldtest.Config{Standbys: map[string]string{"bb": "cc"}}, func(t *testing.T, w *world) {
		tea := w.open("ann")
		w.writeOld(tea, "ann", 2, 0)
		w.cc.nodes.Nodes[0].SetFreeReserves(2.5)
		w.add(tea, "ann", "ben")
		w.cc.waitForBackfillProblem("more free disk space")

		w.bb.remove(tea, "ben", "ben")
		w.cc.waitForBackfills()
		w.cc.nodes.Nodes[0].SetTightDisk(true)
		time.Sleep(grace) // virtual time
		require.Empty(t, w.cc.localTexts(tea))

		w.add(tea, "ann", "ben")
		w.cc.waitForHistory(tea)
	})
}

// withCopyOutsideItsZone runs a test when bb has left the zone of a room that it has. ben, of bb, is still a member.
func withCopyOutsideItsZone(t *testing.T, test func(t *testing.T, w *world, pinned *room)) {
	run(t, zoneHeldBy("aa", "bb"), func(t *testing.T, w *world) {
		pinned := w.pin("ann", "ben")
		w.bb.user("ben")
		w.bb.waitFor(pinned)
		w.bb.say(pinned, "ben", "by ben")
		require.NoError(t, w.aa.user("ann").SetTopic(w.ctx, pinned.id, "secret plans"))
		pinned.head = pinned.head.Max(w.aa.view(pinned.id).Head)
		w.aa.waitFor(pinned)
		w.bb.waitFor(pinned)

		w.bb.Zones.Set(nil)
		w.bb.waitForHoldings()
		w.Eventually("status lists the room", func() bool {
			return strings.Contains(w.bb.problems(), "room "+pinned.id.String()+" is stored outside its zone")
		})
		test(t, w, pinned)
	})
}

func TestCopyOutsideItsZoneWaitsForACommand(t *testing.T) {
	withCopyOutsideItsZone(t, func(t *testing.T, w *world, pinned *room) {
		w.bb.requireKept(pinned, "copy outside its zone: 4 events, kept until 2027-01-11")
		want := []replicas.Copy{{Room: pinned.id.String(), Zone: "ab"}}
		require.Equal(t, want, w.bb.dropReplicas(admin.DropReplicasRequest{DryRun: true}))
		require.True(t, w.bb.view(pinned.id).HasEvents())

		require.Equal(t, want, w.bb.dropReplicas(admin.DropReplicasRequest{}))
		require.Empty(t, w.bb.localTexts(pinned))
		require.Empty(t, w.bb.view(pinned.id).Topic)
		require.NotContains(t, w.bb.problems(), "outside")
		w.bb.waitForBackfills()

		w.bb.Zones.Set(zoneAB)
		w.bb.waitForHistory(pinned)
		require.Equal(t, "top secret by ben", w.bb.localTexts(pinned))
		w.Eventually("bb has the topic again", func() bool { return w.bb.view(pinned.id).Topic == "secret plans" })
	})
}

func TestErasureSucceedsAfterACopyOutsideItsZoneIsDropped(t *testing.T) {
	withCopyOutsideItsZone(t, func(t *testing.T, w *world, pinned *room) {
		w.aa.remove(pinned, "ann", "ann")
		kept := w.bb.dropReplicas(admin.DropReplicasRequest{})
		require.Equal(t, "kept because no region with a member has all of its messages", kept[0].Kept)

		w.aa.execute(pinned, &logpb.Command{AddMembers: w.withMembers(pinned, "ben", "ann")})
		require.Empty(t, w.bb.dropReplicas(admin.DropReplicasRequest{})[0].Kept)
		w.bb.execute(pinned, &logpb.Command{RemoveMembers: &logpb.ConversationChange{
			Conv: pinned.id[:], By: "ben", Members: []*logpb.Member{{User: "ben"}},
		}})
		erased, err := w.bb.nodes.Admin().Erase(w.ctx, admin.EraseRequest{User: "ben"})
		require.NoError(t, err)
		require.Empty(t, erased.Error)
		require.False(t, slices.Contains(w.aa.messages(pinned, history.Query{Limit: 10}), "by ben"))
	})
}

func TestCorrectedZoneEndsThePeriod(t *testing.T) {
	withCopyOutsideItsZone(t, func(t *testing.T, w *world, pinned *room) {
		w.bb.waitForGrace(pinned)
		w.bb.Zones.Set(zoneAB)
		w.Eventually("the period has ended", func() bool { return w.bb.view(pinned.id).Grace == nil })
		require.NotContains(t, w.bb.problems(), "outside")
		require.Equal(t, "top secret by ben", w.bb.localTexts(pinned))
	})
}

func TestDeletingARoomEndsItsCopyOutsideTheZone(t *testing.T) {
	withCopyOutsideItsZone(t, func(t *testing.T, w *world, pinned *room) {
		require.NoError(t, w.aa.nodes.Admin().DeleteRoom(w.ctx, pinned.id.String()))
		w.Eventually("bb has deleted the room", func() bool { return w.bb.view(pinned.id).Settings.IsDeleted() })
		require.NotContains(t, w.bb.problems(), "outside")
	})
}
