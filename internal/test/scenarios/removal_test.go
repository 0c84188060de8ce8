package scenarios

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/purgetest"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/removal"
	"github.com/parley-chat/parley/region/shard"
)

// removeRegion runs parley admin remove-region in this region.
func (s *site) removeRegion(req admin.RemovalRequest) (*admin.RemovalResult, error) {
	return s.nodes.Admin().RemoveRegion(s.w.ctx, req, func(removal.Progress) {})
}

// removalOfAA returns the removal of aa to bb, for tests that act at an exact step.
func removalOfAA(onProgress func(removal.Progress)) removal.Request {
	return removal.Request{
		Region:       "aa",
		To:           "bb",
		Stays:        func(string) bool { return false },
		MoveFiles:    func(context.Context) error { return nil },
		CheckReaders: func(context.Context) error { return nil },
		OnProgress:   onProgress,
	}
}

// removeWithInterruptions interrupts a removal in each of its steps, and then lets it finish.
func (s *site) removeWithInterruptions(q removal.Request) {
	for stopAt := 1; ; stopAt++ {
		ctx, cancel := context.WithCancel(s.w.ctx)
		var last removal.Progress
		q.OnProgress = func(p removal.Progress) {
			if last = p; p.Step == stopAt {
				cancel()
			}
		}
		_, err := s.Remover.RemoveRegion(ctx, q)
		cancel()
		if stopAt > last.Steps {
			require.NoError(s.t, err, "%+v", last)
			return
		}
		require.GreaterOrEqual(s.t, last.Step, stopAt, "%+v: %v", last, err)
	}
}

// sendNewUsersTo makes a region the home of the new users who arrive at this one.
func (s *site) sendNewUsersTo(home string) {
	s.t.Helper()
	require.NoError(s.t, s.Homes.SetNewUsersHome(s.w.ctx, home))
}

// After a region's users have moved away, new users who arrive there get the other home, even if their token names the
// region.
func TestRegionThatIsToBeRemovedGetsNoNewUsers(t *testing.T) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		bb := w.bb
		bb.sendNewUsersTo("cc")
		for user, tokenHome := range map[string]string{"dan": "", "eve": "bb"} {
			for _, s := range []*site{bb, w.aa, bb, w.cc} {
				at, err := s.Homes.SignIn(w.ctx, user, tokenHome)
				require.NoError(t, err)
				require.Equal(t, "cc", at, "%s at %s", user, s.Name())
			}
		}
		bb.register("fay") // a sign-in that began before
		users, _, err := bb.Moves.UsersToMove(w.ctx, "cc")
		require.NoError(t, err)
		require.Empty(t, users)

		bb.sendNewUsersTo("bb")
		at, err := bb.Homes.SignIn(w.ctx, "gil", "")
		require.NoError(t, err)
		require.Equal(t, "bb", at, "as before")
	})
}

// A user whose home was removed without them can be moved by the region that is to be their home.
func TestUserOfARemovedRegionCanMove(t *testing.T) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		aa, bb := w.aa, w.bb
		tea := w.open("ann", "cid")
		w.talk([]*room{tea}, "ann", "cid")
		w.waitForMessages(tea)
		w.cc.stop()
		w.unlink(w.cc, aa, bb)

		home, err := whenAvailable(w, func() (string, error) { return bb.Homes.Home(w.ctx, "cid") })
		require.NoError(t, err)
		w.Eventually("cc shows no sign of life", func() bool { return bb.Moves.HasVanished(home) })
		bb.rehome("cid", "bb")
		w.waitUntilServedBy("cid", "bb")
		bb.waitFor(tea)
		bb.say(tea, "cid", "at the new home")
		aa.waitFor(tea)
	})
}

// After a removal, nothing depends on the region: not its users and their bots, not the history that others read from
// it, and not its invitations.
func TestRemovedRegionLeavesNothingBehind(t *testing.T) {
	run(t, withPartialReplicas(worldtest.Config{}), func(t *testing.T, w *world) {
		aa, bb, cc := w.aa, w.bb, w.cc
		users := []string{"ann", "ann:bot", "idle"}
		aa.register(users...)
		_, err := cc.Homes.AssignHome(w.ctx, "unknown-at-home", "aa")
		require.NoError(t, err)
		notes, abandoned := w.open("ann"), w.open("ann")
		aa.say(notes, "ann", "a note")
		aa.say(abandoned, "ann", "only in aa")
		w.add(abandoned, "ann", "cid")
		aa.remove(abandoned, "ann", "ann")
		i := aa.invite(notes, "ann", "secret", 1)

		q, readersLag := removalOfAA(nil), true
		q.CheckReaders = func(context.Context) (err error) {
			if readersLag {
				err = errors.New("the database lacks 3 rows")
			}
			readersLag = false
			return err
		}
		aa.removeWithInterruptions(q)
		require.False(t, readersLag)

		aa.destroy() // the others still link it
		for _, user := range append(users, "unknown-at-home") {
			w.waitUntilServedBy(user, "bb")
		}
		require.Equal(t, []string{"a note"}, bb.messages(notes, history.Query{Limit: 50}))
		require.Equal(t, []string{"only in aa"}, cc.messages(abandoned, history.Query{Limit: 50}))
		require.NoError(t, i.join(cc, "c1"))

		w.unlink(aa, cc)
		require.NoError(t, i.join(cc, "c1"), "a repeated request, now without a link to the region in the token")
		requireRefused(t, coded.NotFound, i.join(cc, "c2"))
	})
}

// A removal that would harm somebody changes nothing, and says what to do first.
func TestRemovalNamesWhatStandsInItsWay(t *testing.T) {
	run(t, worldtest.Config{Standbys: map[string]string{"cc": "aa"}}, func(t *testing.T, w *world) {
		aa, bb := w.aa, w.bb
		bb.sendNewUsersTo("cc")
		for _, c := range []struct {
			at         *site
			region, to string
			isLost     bool
			want       string
		}{
			{aa, "aa", "bb", false, "aa is the standby of cc"},
			{aa, "aa", "bb", false, "new users of bb are assigned to cc"},
			{bb, "aa", "bb", true, "aa is not lost: it still responds to cc"},
			{bb, "aa", "bb", false, "on a node in aa, or add --lost"},
			{bb, "aa", "cc", true, "on a node in cc"},
			{aa, "aa", "aa", false, "to: want a region other than aa"},
			{aa, "aa", "dd", false, "want one of bb, cc"},
			{aa, "A A", "bb", false, "region: "},
		} {
			_, err := c.at.removeRegion(admin.RemovalRequest{Region: c.region, To: c.to, Lost: c.isLost})
			require.ErrorContains(t, err, c.want)
		}
		home, err := aa.Homes.NewUsersHome(w.ctx)
		require.NoError(t, err)
		require.Equal(t, "aa", home)
	})
}

// A region is gone for good while the others still link it. They get what any of them has, and the result says what
// none has.
func TestRemovalOfALostRegionSavesWhatIsLeft(t *testing.T) {
	run(t, withPartialReplicas(worldtest.Config{}), func(t *testing.T, w *world) {
		aa, bb, cc := w.aa, w.bb, w.cc
		partial := w.open("ann")
		aa.say(partial, "ann", "only in aa")
		w.add(partial, "ann", "cid")
		aa.say(partial, "ann", "also in cc")
		cc.waitFor(partial)
		u := w.loseWithUnheardEvents()

		result, err := bb.removeRegion(admin.RemovalRequest{Region: "aa", To: "bb", Lost: true})
		require.NoError(t, err)
		require.Equal(t, []string{"ann"}, result.WithoutStandby)
		require.Equal(t, map[string]uint64{partial.id.String(): 2, u.late.id.String(): 2}, result.LostEvents)
		w.requireHeard(u)
		w.waitUntilServedBy("ann", "bb")
		for _, s := range w.running() {
			require.True(t, s.Peers.IsRemoved("aa"))
			require.Equal(t, []string{"also in cc"}, s.messages(partial, history.Query{Limit: 50, LocalOnly: true}))
		}
		require.NoError(t, bb.tryRehome("ann", "cc"), "a move no longer waits for aa")

		w.unlink(aa, bb)
		w.Eventually("the name is free for a new region", func() bool {
			b, err := bb.Shards()[0].Bootstrap(w.ctx)
			return err == nil && len(b.GetRemovedRegions()) == 0
		})
	})
}

// A member of a pinned room needs a home in its zone, whether or not their region is lost. Nothing of the room leaves
// the zone.
func TestRemovalKeepsPinnedRoomsInTheirZone(t *testing.T) {
	run(t, zoneHeldBy("aa", "bb"), func(t *testing.T, w *world) {
		aa, bb, cc := w.aa, w.bb, w.cc
		pinned := w.pin("ann", "ben")
		bb.waitFor(pinned)
		const advice = "ann would lose a room in zone ab: run parley admin rehome --user ann --to bb"
		req := admin.RemovalRequest{Region: "aa", To: "cc"}
		_, err := aa.removeRegion(req)
		require.ErrorContains(t, err, advice)

		aa.destroy()
		req.Lost = true
		_, err = cc.removeRegion(req)
		require.ErrorContains(t, err, advice)
		home, err := bb.Homes.Home(w.ctx, "ann")
		require.NoError(t, err)
		require.Equal(t, "aa", home)
		bb.rehome("ann", "bb")
		_, err = cc.removeRegion(req)
		require.NoError(t, err)
		w.waitUntilServedBy("ann", "bb")
		require.Empty(t, purgetest.Find(t, cc.nodes.Dir(), "top secret"))
	})
}

// The only member of a pinned room has a home outside its zone, so only the region that is to be removed has the room.
func TestRemovalWaitsForMembersOutsideTheirZone(t *testing.T) {
	run(t, zoneHeldBy("aa", "bb"), func(t *testing.T, w *world) {
		pinned := w.pin("ann")
		w.forceAnnOutOfTheZone()
		w.waitUntilServedBy("ann", "cc")
		req := admin.RemovalRequest{Region: "aa", To: "bb"}
		_, err := w.aa.removeRegion(req)
		require.ErrorContains(t, err, "run parley admin rehome --user ann --to bb")

		w.cc.rehome("ann", "bb")
		_, err = w.aa.removeRegion(req)
		require.NoError(t, err)
		w.aa.destroy()
		require.Equal(t, []string{"top secret"}, w.bb.messages(pinned, history.Query{Limit: 50}))
	})
}

// Another region begins to send its users to the one that is being removed, as its own removal would.
func TestRemovalNoticesUsersWhoAreOnTheirWay(t *testing.T) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		for _, step := range []string{"moving users", "moving files"} {
			var last string
			_, err := w.aa.Remover.RemoveRegion(w.ctx, removalOfAA(func(p removal.Progress) {
				if last = p.Name; p.Name == step {
					w.cc.sendNewUsersTo("aa")
				}
			}))
			require.ErrorContains(t, err, "new users of cc are assigned to aa", step)
			require.Equal(t, step == "moving users", last == "moving users", "stopped at %s", last)
			w.cc.sendNewUsersTo("cc")
		}
	})
}

// The history region of two replicas was lost and taken out of the links, which removed it before entry version 9. Each
// request gets what any region still has.
func TestHistoryOutlivesItsRegion(t *testing.T) {
	run(t, withPartialReplicas(withRecording("v8-unlinked-region", survivors)), func(t *testing.T, w *world) {
		bb, tea, ids := w.bb, w.recordedRoom("tea"), w.recorded().Messages
		w.waitForStanding("aa", peers.Unconfirmed)

		all, reply := []string{"early tea", "a reply", "local tea"}, ids["a reply"]
		pins := []event.ID{reply, ids["lost tea"], ids["early tea"]}
		for _, s := range w.running() {
			require.Equal(t, all, s.messages(tea, history.Query{Limit: 50}), "history")
			require.Equal(t, all[:1], s.messages(tea, history.Query{Before: reply, Limit: 50}), "an earlier page")
			require.Equal(t, all[:2], s.messages(tea, history.Query{Thread: reply, Limit: 50}), "a thread")
			require.Equal(t, []string{"a reply", "early tea"}, s.messages(tea, history.Query{Messages: pins}), "pins")
			require.Equal(t, []string{
				"lost ", "lost ", "join cid", "message early tea", "message a reply", "join ben", "message local tea",
			}, s.events(tea), "a replay")
		}
		w.waitUntilFound(w.bb.user("ben"), wire.Search{Query: "tea", Limit: 10}, "early tea", "local tea")

		w.Cut("bb", "cc")
		_, err := bb.History.Page(w.ctx, tea.id, history.Query{Forward: true, Limit: 50})
		require.ErrorIs(t, err, shard.ErrUnavailable, "what an unreachable region may have is not lost")
		w.Heal()

		bb.removeLost("aa")
		require.True(t, bb.hasHistory(tea))
		require.Equal(t, all, bb.messages(tea, history.Query{Limit: 50, LocalOnly: true}), "a backfill")
	})
}
