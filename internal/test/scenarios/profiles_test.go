package scenarios

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// Both sides of a cut change profiles and find people. When it heals, all regions know only the latest names.
func TestProfilesAreFoundEverywhereAfterACut(t *testing.T) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		rename := func(user, name string) {
			t.Helper()
			x := &logpb.Profile{
				User: user, Name: name, Words: []string{name}, Picture: []byte(name), PictureType: "image/png",
			}
			require.NoError(t, w.homeOf(user).Directory.SetProfile(w.ctx, x))
		}
		waitForName := func(user, name string, in ...*site) {
			t.Helper()
			for _, s := range in {
				w.Eventually(s.Name()+" knows "+name, func() bool {
					x, err := s.Directory.Profile(w.ctx, user)
					return err == nil && x.GetName() == name && string(x.GetPicture()) == name
				})
			}
		}
		find := func(in *site, word string) (users []string) {
			t.Helper()
			found, _, err := in.Directory.FindProfiles(w.ctx, word, 10)
			require.NoError(t, err)
			for _, x := range found {
				users = append(users, x.GetUser())
			}
			return users
		}
		rename("ann", "smith")
		waitForName("ann", "smith", w.sites...)

		w.Isolate("cc")
		rename("ann", "miller")
		rename("cid", "milton")
		waitForName("ann", "miller", w.aa, w.bb)
		require.Equal(t, []string{"ann"}, find(w.bb, "mil"))
		require.Equal(t, []string{"cid"}, find(w.cc, "mil"))
		require.Equal(t, []string{"ann"}, find(w.cc, "smi"))

		w.Heal()
		waitForName("ann", "miller", w.sites...)
		waitForName("cid", "milton", w.sites...)
		for _, s := range w.sites {
			require.Equal(t, []string{"ann", "cid"}, find(s, "mil"), s.Name())
			require.Empty(t, find(s, "smi"), s.Name())
		}
	})
}

func TestADeactivatedUserIsMarkedAndNeitherFoundNorAdded(t *testing.T) {
	run(t, worldtest.Config{}, func(t *testing.T, w *world) {
		tea, ann := w.createRoom("ann", "ben"), w.aa.user("ann")
		other := ann.CreateRoom("other")
		isActive := func(want bool) func() bool {
			return func() bool {
				profiles, err := ann.Profiles(w.ctx, "ben")
				found, findErr := ann.Find(w.ctx, "ben", 5)
				return err == nil && findErr == nil && profiles[0].IsDeactivated != want && len(found) > 0 == want
			}
		}
		w.aa.waitFor(tea)
		w.Eventually("ann finds ben", isActive(true))
		_, err := w.bb.nodes.Admin().Deactivate(w.ctx, "ben")
		require.NoError(t, err)
		w.Eventually("ben is marked", isActive(false))
		require.ErrorContains(t, ann.Add(w.ctx, other, "ben"), "The account of ben is deactivated.")
		_, err = ann.Create(w.ctx, wire.Create{Kind: event.ConvRoom, Name: "new", Members: []string{"ben"}})
		require.ErrorContains(t, err, "The account of ben is deactivated.")

		_, err = w.bb.nodes.Admin().Reactivate(w.ctx, "ben")
		require.NoError(t, err)
		w.Eventually("ben is back", isActive(true))
		require.NoError(t, ann.Add(w.ctx, other, "ben"))
	})
}
