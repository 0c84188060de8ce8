package scenarios

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/accounts"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// withDatabase starts a world in real time, with one database for all regions.
func withDatabase(t *testing.T, regions ...string) *world {
	t.Helper()
	slowtest.Mark(t, "check-simulation")
	return newWorld(t, worldtest.Config{Regions: regions, Database: storetest.ForVirtualTime(t).Database(t)})
}

// waitUntilStored waits until the database has all rows of the region's commit log.
func (s *site) waitUntilStored() {
	s.t.Helper()
	s.w.Eventually("the database has all of "+s.Name(), func() bool {
		return !slices.ContainsFunc(s.status().Shards, func(sh report.Shard) bool {
			return sh.Backlog == nil || sh.Backlog.Rows > 0 || sh.Backlog.Why != ""
		})
	})
}

// restoreWithoutDatabase destroys the region, and starts it from a backup while it can't open its database.
func (s *site) restoreWithoutDatabase(backup string) {
	s.t.Helper()
	s.destroy()
	s.nodes.Configure = worldtest.WithoutDatabase
	s.restore(backup)
}

// reconnectDatabase restarts the region with its database, and waits until it has restored what that has.
func (s *site) reconnectDatabase() {
	s.t.Helper()
	s.nodes.Configure = nil
	s.restart()
	s.waitUntilStored()
}

// changePasswordAfterBackup signs ann up, and returns a backup from before she changed her password to "new".
func (s *site) changePasswordAfterBackup() (backup string) {
	s.t.Helper()
	old := s.signUp("ann", proceed)
	backup = s.nodes.Backup()
	require.NoError(s.t, s.Logins.SetPassword(s.w.ctx, old, "new"))
	s.waitUntilStored()
	return backup
}

func TestRecoveredRegionTakesNoPasswordUntilItsDatabaseResponds(t *testing.T) {
	newConfig := func(t *testing.T) worldtest.Config {
		return worldtest.Config{Regions: []string{"aa"}, Database: storetest.ForVirtualTime(t).Database(t)}
	}

	t.Run("from a new backup", func(t *testing.T) {
		run(t, newConfig(t), func(t *testing.T, w *world) { testOldPassword(t, w, w.aa.changePasswordAfterBackup()) })
	})
	t.Run("from a backup of version 4", func(t *testing.T) {
		run(t, withRecording("v4-password", newConfig(t)), func(t *testing.T, w *world) {
			testOldPassword(t, w, w.Recorded("backup"))
		})
	})
}

func testOldPassword(t *testing.T, w *world, backup string) {
	aa := w.aa
	aa.restoreWithoutDatabase(backup)
	_, err := aa.Logins.AddDevice(w.ctx, aa.login("ann"), accounts.SignIn{Expires: time.Now().Add(time.Hour)})
	require.ErrorIs(t, err, shard.ErrUnavailable)
	require.ErrorIs(t, aa.Logins.SetPassword(w.ctx, aa.login("ann"), "stolen"), shard.ErrUnavailable)

	aa.reconnectDatabase()
	require.Equal(t, "new", aa.login("ann").PasswordHash)
	aa.restoreWithoutDatabase(aa.nodes.Backup())
	require.ErrorIs(t, aa.Logins.SetPassword(w.ctx, aa.login("ann"), "stolen"), shard.ErrUnavailable)

	unreachable := aa.nodes.Configure
	aa.reconnectDatabase()
	aa.restart() // the database has nothing to restore this time
	_, err = whenAvailable(w, func() (accounts.Device, error) { return aa.addDevice(aa.login("ann")) })
	require.NoError(t, err)

	// The log has recorded the restore, so the region no longer depends on the database.
	aa.nodes.Configure = unreachable
	aa.restart()
	require.NoError(t, aa.Logins.SetPassword(w.ctx, aa.login("ann"), "newer"))
}

// aa has no member in the room, so its database misses a removal and a deletion. aa learns of both from bb while it
// doesn't know the room, and the removed user moves there before the database brings the room back.
func TestRestoredRoomKeepsTheLeavesAndDeletionsThatArrivedFirst(t *testing.T) {
	w := withDatabase(t, "aa", "bb")
	aa, bb := w.aa, w.bb
	backup := aa.nodes.Backup()
	tea := w.open("ben", "bea", "ann")
	mistake := bb.say(tea, "ben", "a mistake")
	w.waitForMessages(tea)
	aa.remove(tea, "ann", "ann")
	bb.waitFor(tea)
	aa.waitUntilStored()
	aa.stop()
	bb.remove(tea, "ben", "bea")
	bb.send(tea, "ben", wire.Send{Kind: event.KindDelete, Ref: mistake})

	aa.restoreWithoutDatabase(backup)
	w.waitUntilReconciled()
	w.WaitUntil("bea has moved", func(context.Context) error { return bb.tryRehome("bea", "aa") })
	aa.reconnectDatabase()
	_, err := aa.ShardOf(tea.id).Execute(w.ctx, &logpb.Command{PostEvent: &logpb.Event{
		Conv: tea.id[:], From: "bea", Key: "again", Kind: event.KindMessage, Text: "I'm back",
	}})
	require.ErrorContains(t, err, "you aren't a member")
	e, err := aa.ShardOf(tea.id).Event(w.ctx, tea.id, mistake)
	require.NoError(t, err)
	require.True(t, e.IsDeleted())
}
