package scenarios

import (
	"errors"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/status"
	"github.com/parley-chat/parley/internal/test/purgetest"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/shard"
)

// requireStopsAsRemoved checks that a running region takes itself out of service, and says why.
func (s *site) requireStopsAsRemoved() {
	s.t.Helper()
	s.w.Eventually(s.Name()+" refuses users", func() bool {
		return s.tryToken(s.w.Token("zoe", "")) == http.StatusServiceUnavailable && s.CheckRollback() != nil
	})
	require.False(s.t, s.passes("/readyz"))
	require.False(s.t, s.passes("/readyz?dns"))
	require.Equal(s.t, []status.Problem{{Where: s.Name(), What: shard.ErrRemoved.Error()}}, status.Problems(s.status()))
}

func TestRegionThatWasRemovedAsLostStaysOut(t *testing.T) {
	for _, isUnlinked := range []bool{false, true} {
		run(t, worldtest.Config{VotersIn: map[string]int{"cc": 3}}, func(t *testing.T, w *world) {
			aa, bb, cc := w.aa, w.bb, w.cc
			cc.say(w.open("cid"), "cid", "only in cc")
			cc.stop()
			aa.removeLost("cc")
			if isUnlinked {
				aa.reconfigure(withoutLinkTo("cc"))
				bb.reconfigure(withoutLinkTo("cc"))
			}

			cc.start()
			cc.requireStopsAsRemoved()
			aa.waitForProblem("cc was removed as lost, but its former nodes are running")
			require.Equal(t, "aa", aa.signInWithoutHome("zed"))

			w.Isolate("cc")
			cc.restart()
			w.Eventually("it remembers", func() bool { return errors.Is(cc.CheckRollback(), shard.ErrRemoved) })
			require.False(t, cc.passes("/readyz"))
			cc.nodes.Stop()
			require.NotEmpty(t, purgetest.Find(t, cc.nodes.Dir(), "only in cc"))
			aa.waitForProblem("")
		})
	}
}

func TestBackupOfARegionThatWasRemovedAsLostStaysOut(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		aa, bb := w.aa, w.bb
		backup := bb.nodes.Backup()
		bb.stop()
		aa.removeLost("bb")
		bb.start()
		bb.requireStopsAsRemoved()
		bb.stop()
		require.ErrorContains(t, bb.nodes.RecoveryError(), "so it can't be recovered")

		bb.destroy()
		bb.restore(backup)
		bb.requireStopsAsRemoved()
	})
}

func TestNewRegionTakesTheNameOfALostOne(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		aa, bb := w.aa, w.bb
		bb.destroy()
		aa.removeLost("bb")
		aa.reconfigure(withoutLinkTo("bb"))
		w.Eventually("the name is free", func() bool { return !aa.Peers.IsFenced("bb") })

		bb.start()
		aa.reconfigure(nil)
		w.waitUntilListed("bb")
		aa.waitFor(w.open("ben", "ann"))
		require.True(t, bb.passes("/readyz?dns"))
	})
}

func TestRegionOnlyRelaysAfterAPlannedRemoval(t *testing.T) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		aa, bb, cc := w.aa, w.bb, w.cc
		bb.user("ben")
		_, err := cc.removeRegion(admin.RemovalRequest{Region: "cc", To: "aa"})
		require.NoError(t, err)

		cc.waitUntilInDNS(false)
		require.True(t, cc.passes("/readyz"))
		w.waitForSession(cc.watchGoaways("ben", false), "cc", "bb")
		require.Equal(t, []string{"aa", "bb"}, bb.offered())
		require.Equal(t, "aa", cc.signInWithoutHome("zoe"))

		require.ErrorContains(t, bb.tryRehome("ben", "cc"), "cc was removed")
		_, err = bb.nodes.Admin().MoveCandidates(w.ctx, admin.RehomeRequest{From: "bb", To: "cc"})
		require.ErrorContains(t, err, "cc was removed")
		bb.reconfigure(func(c *config.Config) { c.Standby = "cc" })
		bb.waitForProblem("can't be the standby")
		time.Sleep(30 * time.Second) // virtual time
		require.Zero(t, bb.status().Standby.Prepared)

		_, err = cc.nodes.Admin().MoveCandidates(w.ctx, admin.RehomeRequest{From: "cc", To: "cc"})
		require.NoError(t, err)
		cc.waitUntilInDNS(true)
		w.Eventually("cc is the standby", func() bool { return bb.status().Standby.Prepared == 1 })
		aa.waitForProblem("")
	})
}

func TestRegionThatWasNeverLinkedHoldsUpNoNewUsersUntilItHasSome(t *testing.T) {
	var linksCC []string
	cfg := worldtest.Config{VotersIn: map[string]int{"aa": 3}}
	cfg.Configure = func(c *config.Config) {
		if len(linksCC) == 0 || c.Region != linksCC[0] {
			delete(c.Links, "cc")
		}
	}
	run(t, cfg, func(t *testing.T, w *world) {
		aa, bb, cc := w.aa, w.bb, w.cc
		time.Sleep(10 * time.Second) // virtual time
		aa.waitForProblem("cc the link is one-sided")
		require.Equal(t, http.StatusOK, aa.tryToken(w.Token("zoe", "")), "while it runs")

		linksCC = []string{"bb"} // so aa learns that cc exists
		bb.restart()
		w.waitUntilListed("cc")
		cc.stop()
		time.Sleep(time.Minute) // virtual time
		require.Equal(t, http.StatusOK, aa.tryToken(w.Token("zed", "")), "after it has stopped")

		cc.start()
		cc.user("cid")
		time.Sleep(10 * time.Second) // virtual time
		require.Equal(t, http.StatusServiceUnavailable, aa.tryToken(w.Token("zac", "")), "his home may be cc")
	})
}
