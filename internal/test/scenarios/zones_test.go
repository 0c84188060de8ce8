package scenarios

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/test/purgetest"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/homes"
	"github.com/parley-chat/parley/region/link/linkpb"
	"github.com/parley-chat/parley/region/querypb"
	"github.com/parley-chat/parley/region/residency"
)

var (
	// zoneAB is a zone of the regions aa and bb.
	zoneAB = map[string][]string{"ab": {"aa", "bb"}}
	// widerAB is zoneAB after cc was added to it.
	widerAB = map[string][]string{"ab": {"aa", "bb", "cc"}}
)

// zoneHeldBy returns a world in which only some regions have zoneAB in their configuration.
func zoneHeldBy(regions ...string) worldtest.Config {
	return worldtest.Config{Configure: func(c *config.Config) {
		if slices.Contains(regions, c.Region) {
			c.Zones = zoneAB
		}
	}}
}

// pin creates a room in zoneAB with a retention period, in which ann says "top secret". It doesn't check whether the
// homes of the members hold the zone.
func (w *world) pin(members ...string) *room {
	w.t.Helper()
	w.aa.register("ann")
	r := &room{id: event.PinnedRoom("ann", "", "ab")}
	create := w.withMembers(r, members...)
	create.Zone = &logpb.Zone{Name: "ab", Regions: zoneAB["ab"]}
	w.aa.execute(r, &logpb.Command{CreatePinnedRoom: create})
	w.aa.execute(r, &logpb.Command{SetRetention: &logpb.Retention{Conv: r.id[:], Days: 30, Zone: create.GetZone()}})
	w.aa.post(r, "ann", "top secret")
	return r
}

// forceAnnOutOfTheZone makes cc the home of ann, as if she had joined a pinned room during the last step of a move.
func (w *world) forceAnnOutOfTheZone() {
	for _, s := range w.aa.Shards() {
		_, err := s.Execute(w.ctx, &logpb.Command{MoveUser: &logpb.UserHome{User: "ann", Home: "cc", Moves: 1}})
		require.NoError(w.t, err)
	}
}

// requireNoTrace checks that no file of the region has the ID or the text of a pinned room, once the region has read
// all that aa has about the room.
func (s *site) requireNoTrace(r *room) {
	s.t.Helper()
	end, err := s.w.aa.ShardOf(r.id).LastRow(s.w.ctx)
	require.NoError(s.t, err)
	s.w.Eventually(s.Name()+" has read the commit log of aa", func() bool {
		p, err := s.ShardOf(r.id).LinkPosition(s.w.ctx, "aa")
		return err == nil && p.GetRow() >= end
	})
	for _, text := range []string{"top secret", string(r.id[:])} {
		require.Empty(s.t, purgetest.Find(s.t, s.nodes.Dir(), text), "%q in %s", text, s.Name())
	}
}

// waitForHoldings waits until the region's links to aa declare what it may store.
func (s *site) waitForHoldings(want ...string) {
	s.t.Helper()
	for _, sh := range s.Shards() {
		s.w.Eventually(fmt.Sprint("the link declares ", want), func() bool {
			p, err := sh.LinkPosition(s.w.ctx, "aa")
			return err == nil && slices.Equal(p.GetZones(), want)
		})
	}
}

// waitUntilBBCannotJoin waits until aa admits no user of bb to a pinned room.
func (w *world) waitUntilBBCannotJoin(r *room) {
	w.t.Helper()
	bob := &logpb.Member{User: "bob", Home: "bb"}
	w.Eventually("aa refuses users of bb", func() bool { return w.aa.Zones.CheckJoin(w.ctx, r.id, bob) != nil })
}

// A region that a room lists gets it only while it holds the zone, and catches up when it does again.
func TestRegionGetsPinnedRoomsOnlyWhileItHoldsTheirZone(t *testing.T) {
	run(t, zoneHeldBy("aa"), func(t *testing.T, w *world) {
		aa, bb := w.aa, w.bb
		pinned := w.pin("ann", "ben")
		bb.requireNoTrace(pinned)
		bb.destroy()
		bb.start() // it reconciles
		bb.requireNoTrace(pinned)
		require.NotEmpty(t, purgetest.Find(t, aa.nodes.Dir(), "top secret"))
		w.waitUntilBBCannotJoin(pinned)

		for _, text := range []string{"one", "two"} {
			bb.Zones.Set(nil)
			bb.waitForHoldings()
			aa.say(pinned, "ann", text)
			bb.Zones.Set(zoneAB)
			bb.waitFor(pinned)
		}
		require.Equal(t, aa.events(pinned), bb.events(pinned))
	})
}

func TestUpgradedRegionGetsThePinnedRoomsThatItCouldNotStore(t *testing.T) {
	cfg := zoneHeldBy("aa", "bb")
	cfg.Regions = twoRegions.Regions
	run(t, withRecording("v3-pinned-room", cfg), func(t *testing.T, w *world) {
		pinned := w.recordedRoom("pinned")
		w.aa.say(pinned, "ann", "welcome")
		w.bb.waitFor(pinned)
		require.Contains(t, w.bb.events(pinned), "message top secret")
	})
}

// The room's own regions count, even if all configurations have added another one to its zone since.
func TestRegionThatARoomDoesNotListGetsNothingOfIt(t *testing.T) {
	run(t, worldtest.Config{Zones: widerAB}, func(t *testing.T, w *world) {
		pinned := w.pin("ann")
		conv := pinned.id

		err := w.aa.Moves.MoveUser(w.ctx, "ann", "cc", func(s homes.Stage) { t.Errorf("the move began: %s", s) })
		require.ErrorIs(t, err, homes.ErrOutsideZone)
		require.ErrorContains(t, err,
			"ann is in room "+conv.String()+" of zone ab (aa, bb): choose one of those regions")

		err = w.aa.invite(pinned, "ann", "s", 1).join(w.cc, "cid")
		require.ErrorAs(t, err, new(*coded.Error))
		require.ErrorContains(t, err, "cid can't join this room. It's stored only in the ab zone")

		aa, err := w.bb.nodes.Node().Links().Conn("aa")
		require.NoError(t, err)
		for _, from := range []struct {
			region    string
			zones     []string
			isAllowed bool
		}{{"bb", []string{"ab"}, true}, {"bb", nil, false}, {"cc", []string{"ab"}, false}, {"", nil, false}} {
			page := &querypb.PageRequest{
				Conv: conv[:], Limit: 10, Region: from.region, Zones: from.zones, Purpose: new(uint32(history.ForCopy)),
			}
			err := aa.Invoke(w.ctx, "/parley.link.v1.Region/Page", page, &querypb.PageReply{})
			require.Equal(t, from.isAllowed, err == nil, "a page for %v: %v", from, err)
			snapshot := &linkpb.IntroduceRequest{Conv: conv[:], Region: from.region, Zones: from.zones}
			_, err = w.bb.linkTo("aa").Introduce(w.ctx, snapshot)
			require.Equal(t, from.isAllowed, err == nil, "a snapshot for %v: %v", from, err)
		}

		w.aa.rehome("ann", "bb")
		require.True(t, w.bb.hasHistory(pinned))
		w.cc.requireNoTrace(pinned)
	})
}

// Such a room would stop the region's database, file storage and backups, for all rooms.
func TestRegionTakesOnNoRoomThatItsStorageMayNotHold(t *testing.T) {
	run(t, zoneHeldBy("aa"), func(t *testing.T, w *world) {
		aa, bb := w.aa, w.bb
		bb.Zones.Set(widerAB, widerAB["ab"]...)
		bb.waitForHoldings("@aa", "@cc", "ab")
		pinned := w.pin("ann", "ben")
		bb.requireNoTrace(pinned)
		require.NoError(t, bb.Zones.CheckStorage(w.ctx, residency.Place{Regions: widerAB["ab"]}))
		w.waitUntilBBCannotJoin(pinned)

		bb.Zones.Set(widerAB, "bb")
		bb.waitForHoldings("ab")
		aa.say(pinned, "ann", "inside")
		bb.waitFor(pinned)

		bb.Zones.Set(widerAB, widerAB["ab"]...) // a room that it already has still gets its messages
		aa.say(pinned, "ann", "outside again")
		bb.waitFor(pinned)
	})
}

func TestInvitationDoesNotFollowItsCreatorOutOfTheZone(t *testing.T) {
	run(t, zoneHeldBy("aa"), func(t *testing.T, w *world) {
		pinned := w.pin("ann")
		i := w.aa.invite(pinned, "ann", "s", 1)
		w.forceAnnOutOfTheZone()
		requireRefused(t, coded.NotFound, i.join(w.aa, "amy"))
		w.cc.requireNoTrace(pinned)
	})
}

func TestMoveIsRevertedIfItsUserJoinsAPinnedRoomMeanwhile(t *testing.T) {
	run(t, zoneHeldBy("aa", "bb"), func(t *testing.T, w *world) {
		w.aa.register("ann")
		var pinned *room
		err := w.aa.Moves.MoveUser(w.ctx, "ann", "cc", func(s homes.Stage) {
			if s == homes.Copying {
				pinned = w.pin("ann")
			}
		})
		require.ErrorIs(t, err, homes.ErrOutsideZone)
		u, err := w.aa.UserShard("ann").UserHome(w.ctx, "ann")
		require.NoError(t, err)
		require.Equal(t, []string{"aa", ""}, []string{u.GetHome(), u.GetNextHome()})
		w.cc.requireNoTrace(pinned)
	})
}
