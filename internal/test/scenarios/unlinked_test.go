package scenarios

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/status"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/homes"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/shard"
)

// reconfigure restarts a region with a change to its configuration, or without one for nil.
func (s *site) reconfigure(change func(*config.Config)) {
	s.t.Helper()
	s.nodes.Configure = change
	s.restart()
}

func withoutLinkTo(region string) func(*config.Config) {
	return func(c *config.Config) { delete(c.Links, region) }
}

// waitForProblem waits until parley status lists a problem with a text, or none at all for "".
func (s *site) waitForProblem(want string) {
	s.t.Helper()
	s.w.WaitUntil(fmt.Sprintf("the status of %s says %q", s.Name(), want), func(context.Context) error {
		all := status.Problems(s.status())
		if (want == "" && len(all) > 0) || !strings.Contains(fmt.Sprint(all), want) {
			return fmt.Errorf("it lists %v", all)
		}
		return nil
	})
}

// waitForStanding waits until all other running regions give a region a standing.
func (w *world) waitForStanding(region string, want peers.Standing) {
	w.t.Helper()
	for _, s := range w.running() {
		w.Eventually(fmt.Sprintf("%s has the standing %d in %s", region, want, s.Name()), func() bool {
			return s.Name() == region || s.Peers.Standing(region) == want
		})
	}
}

// waitUntilListed waits until all running regions have a record that says that a region exists.
func (w *world) waitUntilListed(region string) {
	w.t.Helper()
	for _, s := range w.running() {
		w.Eventually(s.Name()+" lists "+region, func() bool {
			roster, _ := s.Shards()[0].Roster(w.ctx) // nil after an error
			x := logpb.FindRegion(roster.GetRecords(), region)
			return x != nil && !x.GetIsRemoved()
		})
	}
}

// joinLate returns a room whose message "early" is only in its owner's home, and whose message "late" is also in the
// joiner's.
func (w *world) joinLate(owner, joiner string) *room {
	w.t.Helper()
	r := w.open(owner)
	w.homeOf(owner).say(r, owner, "early")
	w.add(r, owner, joiner)
	w.homeOf(owner).say(r, owner, "late")
	w.homeOf(joiner).waitFor(r)
	return r
}

// tryBackfill copies a page of a room's earlier events, as a region with a database does by itself.
func (s *site) tryBackfill(r *room) error {
	return s.History.BackfillPage(s.w.ctx, s.ShardOf(r.id), s.view(r.id))
}

func (s *site) removeLost(region string) *admin.RemovalResult {
	s.t.Helper()
	result, err := s.removeRegion(admin.RemovalRequest{Region: region, To: s.Name(), Lost: true})
	require.NoError(s.t, err)
	return result
}

// bb is new, and has the standby aa, which doesn't link it yet.
func TestOneSidedLinkIsAnOutageThatBothSidesName(t *testing.T) {
	isLinked := false
	cfg := worldtest.Config{Regions: []string{"aa", "bb"}, Voters: 3, Standbys: map[string]string{"bb": "aa"}}
	cfg.Configure = func(c *config.Config) {
		if !isLinked {
			delete(c.Links, "bb")
		}
	}
	run(t, cfg, func(t *testing.T, w *world) {
		aa, bb := w.aa, w.bb
		waitUntilKnown := func(hasUsers bool) {
			for _, n := range aa.nodes.RunningNodes() {
				w.Eventually("each node knows", func() bool {
					p := n.Region().Peers
					return p.Standing("bb") == peers.Unlinked && p.MayHideUsers() == hasUsers
				})
			}
		}
		waitUntilKnown(false) // otherwise that news could arrive after ben
		bb.say(w.open("ben"), "ben", "hello")
		waitUntilKnown(true)
		aa.waitForProblem("bb the link is one-sided: it links aa")
		bb.waitForProblem("aa the link is one-sided")
		require.NoError(t, status.CheckGate(aa.status()))

		require.Equal(t, http.StatusServiceUnavailable, aa.tryToken(w.Token("ben", "bb")), "he stays signed in")
		require.Equal(t, http.StatusUnauthorized, aa.tryToken(w.Token("zoe", "zz")))
		_, err := aa.Homes.SignIn(w.ctx, "bea", "")
		require.ErrorIs(t, err, homes.ErrAway, "her home may be bb")
		require.ErrorContains(t, aa.tryRehome("ben", "aa"), "use a node in that region")
		_, err = aa.removeRegion(admin.RemovalRequest{Region: "bb", To: "aa", Lost: true})
		require.ErrorContains(t, err, "bb is not lost")
		require.Contains(t, fmt.Sprint(aa.erase("ben")), "aa has no link to bb")

		isLinked = true
		aa.restart()
		aa.waitForProblem("")
		bb.waitForProblem("")
		w.waitForErasures()
	})
}

func TestErasureIsPendingWhileOnlyAPeerLinksARegion(t *testing.T) {
	worldtest.InVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, worldtest.Config{}, "cc")
		w.cc.stop() // before it has added itself to the roster
		w.aa.user("ann")
		w.unlinked = nil
		w.bb.restart()
		w.aa.waitForProblem("cc is linked in bb")
		require.Regexp(t, `^\[{cc .*aa has no link to cc`, fmt.Sprint(w.aa.erase("ann")))

		all, err := w.aa.nodes.Admin().Regions(w.ctx)
		require.NoError(t, err)
		require.Contains(t, all.Regions[2].Error, "no link", "nor does any other command overlook it")
	})
}

// bb restarts without its link to aa, which is down and so shows no sign of life.
func TestStaleLinksLoseNothing(t *testing.T) {
	run(t, withPartialReplicas(twoRegions), func(t *testing.T, w *world) {
		aa, bb := w.aa, w.bb
		tea := w.joinLate("ann", "ben")
		w.waitUntilListed("aa")
		aa.stop()
		bb.reconfigure(withoutLinkTo("aa"))

		require.ErrorIs(t, bb.tryBackfill(tea), shard.ErrUnavailable)
		_, err := bb.History.Read(w.ctx, tea.id, history.Query{Forward: true, Limit: 50})
		require.ErrorIs(t, err, shard.ErrUnavailable, "no client gets a lost event")
		bb.waitForProblem("aa was never removed")

		aa.start()
		bb.reconfigure(nil)
		aa.rehome("ann", "bb")
		require.Equal(t, []string{"early", "late"}, bb.messages(tea, history.Query{Limit: 50, LocalOnly: true}))
	})
}

// An earlier release has recorded events as lost in bb, although aa has them.
func TestEventsThatOnlyCountAsLostOutliveTheirRegionsCopy(t *testing.T) {
	all := []string{"one", "two", "three"}
	local := history.Query{Limit: 50, LocalOnly: true}
	giveUp := func(w *world, owner string) *room {
		r := w.open(owner)
		for _, text := range all {
			w.aa.say(r, owner, text)
		}
		w.add(r, owner, "ben")
		w.bb.waitFor(r)

		middle := history.Page{Events: w.aa.page(r, local).Events[2:3]}
		require.NoError(w.t, history.WriteBackfill(w.ctx, w.bb.ShardOf(r.id), w.bb.view(r.id), middle))
		require.Equal(w.t, []string{"two"}, w.bb.messages(r, local))
		return r
	}

	run(t, withPartialReplicas(twoRegions), func(t *testing.T, w *world) {
		moved, abandoned := giveUp(w, "ann"), giveUp(w, "abe")
		w.aa.rehome("ann", "bb")
		require.Equal(t, all, w.bb.messages(moved, local), "after a move")
		require.Empty(t, w.aa.messages(moved, local))

		w.aa.remove(abandoned, "abe", "abe")
		_, err := w.aa.removeRegion(admin.RemovalRequest{Region: "aa", To: "bb"})
		require.NoError(t, err)
		require.Equal(t, all, w.bb.messages(abandoned, local), "after a removal")
	})
}

func TestRemovalSurvivesARecoveryAndReachesLaterRegions(t *testing.T) {
	worldtest.InVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, worldtest.Config{}, "cc")
		aa, bb, cc := w.aa, w.bb, w.cc
		cc.stop()
		w.waitUntilListed("aa")
		backup := bb.nodes.Backup()
		_, err := aa.removeRegion(admin.RemovalRequest{Region: "aa", To: "bb"})
		require.NoError(t, err)
		time.Sleep(5 * time.Second) // virtual time, in which aa must not list itself again
		aa.destroy()

		w.unlinked = nil
		w.unlink(aa, bb, cc)
		w.waitForStanding("aa", peers.Removed)

		bb.destroy()
		bb.restore(backup)
		w.waitForStanding("aa", peers.Removed)
		bb.waitForProblem("")

		// A new region takes the name, and the old removal doesn't apply to it.
		w.unlinked = nil
		aa.start()
		bb.waitForProblem("aa was removed, but is running")
		bb.restart()
		cc.restart()
		w.waitUntilListed("aa")
		aa.stop()
		w.unlink(aa, bb, cc)
		bb.waitForProblem("aa was never removed")
	})
}

func TestRegionThatIsKeptAfterItsRemovalIsListedAgain(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		_, err := w.aa.removeRegion(admin.RemovalRequest{Region: "aa", To: "bb"})
		require.NoError(t, err)
		w.aa.sendNewUsersTo("aa")
		w.waitUntilListed("aa")
	})
}

func TestSeveralLostRegionsAreRemovedInTurn(t *testing.T) {
	run(t, withPartialReplicas(worldtest.Config{Regions: []string{"aa", "bb", "cc", "dd"}}), func(t *testing.T, w *world) {
		aa, bb, cc, dd := w.aa, w.bb, w.cc, w.site("dd")
		ofCC, ofDD := w.joinLate("cid", "ann"), w.joinLate("dan", "ann")
		w.add(ofDD, "ann", "ben")
		w.waitUntilListed("cc")
		w.waitUntilListed("dd")
		cc.destroy()
		dd.destroy()
		w.unlink(cc)
		w.unlink(dd, aa, bb)

		require.Equal(t, []string{"dd"}, aa.removeLost("cc").Unlinked)
		w.waitUntilServedBy("cid", "aa")
		require.ErrorIs(t, aa.tryBackfill(ofCC), shard.ErrUnavailable, "dd may have the events")
		_, err := bb.removeRegion(admin.RemovalRequest{Region: "bb", To: "aa", Dry: true})
		require.ErrorContains(t, err, "bb has no link to dd")

		result := aa.removeLost("dd")
		require.Empty(t, result.Unlinked)
		require.Equal(t, map[string]uint64{ofCC.id.String(): 2, ofDD.id.String(): 2}, result.LostEvents)
		aa.waitForProblem("")
		bb.waitForProblem("")
	})
}

func TestRemovalBeforeTheUpgradeNeedsConfirming(t *testing.T) {
	run(t, withRecording("v8-unlinked-region", survivors), func(t *testing.T, w *world) {
		bb, cc, tea := w.bb, w.cc, w.recordedRoom("late")
		w.waitForStanding("aa", peers.Unconfirmed)

		const command = "parley admin remove-region --region aa --to bb --lost"
		bb.waitForProblem("confirm that with " + command)
		require.Equal(t, []string{"lost ", "lost ", "join ben", "message late"}, bb.events(tea))
		require.ErrorContains(t, bb.tryBackfill(tea), command)

		bb.removeLost("aa")
		require.True(t, bb.hasHistory(tea))
		bb.waitForProblem("")
		cc.waitForProblem("")
	})
}

func TestMoveSaysThatItWaitsForAnUnlinkedRegion(t *testing.T) {
	run(t, withPartialReplicas(worldtest.Config{}), func(t *testing.T, w *world) {
		w.joinLate("ann", "ben")
		w.waitUntilListed("aa")
		w.aa.stop()
		w.unlink(w.aa, w.bb, w.cc)

		ctx, cancel := context.WithCancel(w.ctx)
		defer cancel()
		var last homes.Stage
		err := w.bb.Moves.MoveUser(ctx, "ben", "cc", func(s homes.Stage) {
			last = s
			if s.IsWaiting() {
				cancel()
			}
		})
		require.ErrorIs(t, err, context.Canceled)
		require.Contains(t, last, "waiting: cc has no link to aa")
	})
}
