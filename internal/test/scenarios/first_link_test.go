package scenarios

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/server/status"
	"github.com/parley-chat/parley/internal/test/worldtest"
)

// linkAll adds every region to the links of all others.
func (w *world) linkAll() {
	w.unlinked = nil
	for _, s := range w.sites {
		s.restart()
	}
}

// waitForRefusedLink waits until the region's status lists the names that keep it from reading another region.
func (s *site) waitForRefusedLink(to, names string) {
	s.t.Helper()
	s.w.Eventually(s.Name()+" refuses to read "+to, func() bool {
		return slices.ContainsFunc(status.Problems(s.status()), func(p status.Problem) bool {
			return strings.Contains(p.Where+" "+p.What, to) &&
				strings.Contains(p.What, "in different regions: "+names+". Run parley admin deactivate")
		})
	})

	for _, sh := range s.Shards() {
		position, err := sh.LinkPosition(s.w.ctx, to)
		require.NoError(s.t, err)
		require.Empty(s.t, position.GetOrigin())
	}
}

func TestFirstLinkIsRefusedWhileTwoPeopleHaveOneName(t *testing.T) {
	worldtest.InVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, twoRegions, "bb")
		aa, bb := w.aa, w.bb
		for _, s := range w.sites {
			s.signUp("dana", proceed)
			s.register("app-user") // tokens mean the same person everywhere
		}
		aa.signUp("eve", proceed)
		bb.register("eve")
		aa.signUp("fay", proceed)
		deactivate := func(s *site, user string) {
			_, err := s.nodes.Admin().Deactivate(w.ctx, user)
			require.NoError(t, err)
		}

		w.linkAll()
		aa.waitForRefusedLink("bb", "dana, eve")
		bb.waitForRefusedLink("aa", "dana, eve")

		deactivate(aa, "dana")
		deactivate(aa, "eve")
		deactivate(bb, "eve")
		bb.waitForRefusedLink("aa", "dana")

		deactivate(bb, "dana")
		w.waitUntilReconciled()
		require.True(t, bb.login("dana").IsDeactivated)
		require.False(t, bb.login("fay").IsDeactivated)
	})
}

func TestEmptyRegionCarriesNoCollisionBetweenTwoOthers(t *testing.T) {
	worldtest.InVirtualTime(t, func(t *testing.T) {
		w := newWorld(t, worldtest.Config{}, "aa", "bb", "cc")
		w.aa.signUp("dana", proceed)
		w.bb.signUp("dana", proceed)

		w.linkAll()
		w.cc.waitForRefusedLink("aa", "dana")
		w.cc.waitForRefusedLink("bb", "dana")
	})
}
