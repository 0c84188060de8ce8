package scenarios

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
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
