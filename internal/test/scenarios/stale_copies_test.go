package scenarios

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/test/worldtest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// sharedPublicRoom returns a public room that ben owns, and that ann has joined.
func (w *world) sharedPublicRoom() *room {
	w.t.Helper()
	tea := w.publicRoom("ben", "tea", "")
	w.add(tea, "ben", "ann")
	return tea
}

// tryJoin has a user whose home is this region join a public room, without the retries of a client.
func (s *site) tryJoin(r *room, user string) error {
	return s.Rooms.Join(s.w.ctx, r.id, &logpb.Member{User: user, Home: s.Name()})
}

// leaveLast has ann leave a room, with a later stamp than all events so far.
func (w *world) leaveLast(r *room) {
	w.t.Helper()
	time.Sleep(10 * time.Millisecond) // virtual time
	w.aa.remove(r, "ann", "ann")
}

func TestARoomThatLivesOnElsewhereIsNotOpenThroughAnEmptyCopy(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		aa, bb, tea := w.aa, w.bb, w.sharedPublicRoom()
		w.whileCutOff(func() {
			bb.remove(tea, "ben", "ann")
			w.add(tea, "ben", "bea")
			bb.remove(tea, "ben", "ben")
			w.leaveLast(tea)
		})
		require.NoError(t, bb.user("bea").Configure(w.ctx, wire.Configure{Conv: tea.id, Public: new(false)}))
		require.Empty(t, aa.directory())
		require.Equal(t, state.NotPublic(), aa.tryJoin(tea, "abe"))

		listed, err := aa.nodes.Admin().Rooms(w.ctx, admin.PageRequest{})
		require.NoError(t, err)
		require.Len(t, listed.Rooms, 1)
		require.False(t, listed.Rooms[0].Public)

		bb.stop()
		require.Equal(t, []string{"bb"}, aa.directory())
		require.ErrorIs(t, aa.tryJoin(tea, "abe"), shard.ErrUnavailable)
	})
}

func TestAnEmptyRoomStaysClosedWhileARegionThatHadItIsUnreachable(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		aa, bb, tea := w.aa, w.bb, w.sharedPublicRoom()
		require.NoError(t, bb.user("ben").Role(w.ctx, tea.id, event.RoleOwner, "ann"))
		local := w.publicRoom("ann", "local", "")
		aa.remove(local, "ann", "ann")
		w.whileCutOff(func() {
			require.NoError(t, bb.Rooms.Administer(w.ctx, tea.id, event.SettingPrivate))
			aa.remove(tea, "ann", "ben")
			w.leaveLast(tea)
			require.Equal(t, []string{"local", "bb"}, aa.directory())
			require.ErrorIs(t, aa.tryJoin(tea, "abe"), shard.ErrUnavailable)
			require.ErrorIs(t, aa.Rooms.Administer(w.ctx, tea.id, event.SettingDeleted), shard.ErrUnavailable)
			require.NoError(t, aa.tryJoin(local, "abe"), "no other region has had this room")
		})
		require.Equal(t, []string{"local"}, aa.directory())
	})
}

func TestTheKeeperOfAnEmptyRoomGetsWhatItHasMissed(t *testing.T) {
	run(t, twoRegions, func(t *testing.T, w *world) {
		aa, bb, tea := w.aa, w.bb, w.sharedPublicRoom()
		w.whileCutOff(func() {
			bb.remove(tea, "ben", "ann")
			require.NoError(t, bb.user("ben").Rename(w.ctx, tea.id, "green tea"))
			bb.say(tea, "ben", "last words")
			bb.remove(tea, "ben", "ben")
			w.leaveLast(tea)
		})
		require.Equal(t, []string{"green tea"}, bb.directory())
		_, err := aa.user("abe").JoinRoom(w.ctx, tea.id)
		require.NoError(t, err)
		aa.waitForHistory(tea)
		require.Equal(t, []string{"last words"}, aa.user("abe").Messages(tea.id))
	})
}

// aa has no position in the log of bb, or only an old one. It knows of bmal's earlier work only because cc does.
func TestARecoveredRegionVoidsWhatAUserDidAfterTheCut(t *testing.T) {
	for name, hasBackup := range map[string]bool{"empty": false, "from a backup": true} {
		t.Run(name, func(t *testing.T) {
			run(t, worldtest.Config{}, func(t *testing.T, w *world) {
				aa, bb := w.aa, w.bb
				startAgain := aa.start
				if hasBackup {
					backup := aa.nodes.Backup()
					startAgain = func() { aa.restore(backup) }
				}
				mal, bea := bb.user("bmal"), bb.user("bea")
				publish := func(conv event.Conv) {
					require.NoError(t, mal.Configure(w.ctx, wire.Configure{Conv: conv, Public: new(true)}))
				}
				before, after := mal.CreateRoom("before", bea), mal.CreateRoom("after", bea)
				deleted := &room{id: mal.CreateRoom("deleted", bea)}
				publish(before)
				w.waitUntilReplicated()

				w.Isolate("bb")
				aa.destroy()
				startAgain()
				for _, sh := range aa.Shards() {
					w.Eventually("aa has reconciled with cc", func() bool {
						p, err := sh.LinkPosition(w.ctx, "cc")
						return err == nil && p.GetOrigin() != ""
					})
				}
				require.NoError(t, aa.Accounts.Deactivate(w.ctx, "bmal", time.Now()))
				publish(after)
				require.NoError(t, mal.DeleteRoom(w.ctx, deleted.id))

				w.Heal()
				w.waitUntilReplicated()
				require.Equal(t, []string{"before"}, bb.directory())
				bb.waitForRole(deleted, "bea", event.RoleOwner)
			})
		})
	}
}
