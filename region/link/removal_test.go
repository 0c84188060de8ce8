package link

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/homes"
)

// After a region's users have moved away, new users who arrive there get the other home, also if their token names the region.
func TestRegionThatIsToBeRemovedGetsNoNewUsers(t *testing.T) {
	t.Parallel()
	w := newTestRegions(t, "aa", "bb", "cc")
	bb := w.sites["bb"]
	isSet, err := bb.Homes.SetNewUsersHome(t.Context(), "cc")
	require.NoError(t, err)
	require.True(t, isSet)
	for user, claim := range map[string]string{"dan": "", "eve": "bb"} {
		for _, name := range []string{"bb", "aa", "bb", "cc"} {
			at, err := w.sites[name].Homes.SignIn(t.Context(), user, claim)
			require.NoError(t, err)
			require.Equal(t, "cc", at, "%s at %s", user, name)
		}
	}
	require.NoError(t, bb.Homes.RegisterLocally(t.Context(), "fay"), "a sign-in that began before")
	users, _, err := bb.Moves.UsersToMove(t.Context(), "cc")
	require.NoError(t, err)
	require.Empty(t, users)

	_, err = bb.Homes.SetNewUsersHome(t.Context(), "bb")
	require.NoError(t, err)
	at, err := bb.Homes.SignIn(t.Context(), "gil", "")
	require.NoError(t, err)
	require.Equal(t, "bb", at, "as before")
}

// A user whose home region was removed without them can be moved by the region that is to be their home.
func TestUserOfARemovedRegionCanMove(t *testing.T) {
	t.Parallel()
	w := newTestRegions(t, "aa", "bb", "cc")
	eventually(t, "a first sign-in", func() bool {
		at, err := w.sites["cc"].Homes.SignIn(t.Context(), "cid", "")
		return err == nil && at == "cc"
	})
	shared := w.open("ann", "cid")
	w.talk([]*room{shared}, "ann", "cid")
	w.waitForMessages([]*room{shared})
	for _, name := range w.names {
		w.stop(name)
	}
	w.names = []string{"aa", "bb"}
	for _, name := range w.names {
		w.start(name)
	}
	aa, bb := w.sites["aa"], w.sites["bb"]

	var home string
	eventually(t, "a home that only aa knows", func() bool {
		var err error
		home, err = bb.Homes.Home(t.Context(), "cid")
		return err == nil
	})
	require.True(t, bb.Peers.IsRemoved(home), home)
	require.NoError(t, bb.Moves.MoveUser(t.Context(), "cid", "bb", func(homes.Stage) {}))
	w.servedIn("cid", "bb")
	bb.waitFor(shared.id, shared.head)
	said := bb.say(shared.id, "cid", "at the new home")
	aa.waitFor(shared.id, event.Cursor{{Origin: said.Origin, Seq: said.Seq}})
}
