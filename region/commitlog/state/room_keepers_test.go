package state

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// publicRoomOfTwoOwners returns a public room that a0 and b0 own. After it, the clock of aa is ahead.
func publicRoomOfTwoOwners(aa *testRegion) event.Conv {
	room := aa.publicRoom("tea", "a0", "b0")
	aa.do(role(room, "a0", event.RoleOwner, "b0"))
	aa.w.replicateAll(true)
	aa.clock += 1000
	return room
}

func (s *testRegion) hasEvent(conv event.Conv, id event.ID) bool {
	e, err := s.Event(conv, id)
	require.NoError(s.w.t, err)
	return e != nil
}

func TestRegionThatLeavesConcurrentlyLearnsOfTheMembersItHasMissed(t *testing.T) {
	aa, bb, _ := newRoomRegions(t)
	room := publicRoomOfTwoOwners(aa)
	bb.remove(room, "b0", "a0")
	bb.add(room, "b0", "b1")
	bb.remove(room, "b0", "b0")
	aa.remove(room, "a0", "a0")
	aa.w.replicateAll(true)
	require.Empty(t, aa.listed(logpb.RoomsQuery_PUBLIC, ""))
	require.Equal(t, coded.NotFound, aa.try(enter(room, "a1")))
}

func TestJoinThroughAStaleCopyIsVoidAndSoIsItsDeletion(t *testing.T) {
	aa, bb, _ := newRoomRegions(t)
	room := publicRoomOfTwoOwners(aa)
	bb.remove(room, "b0", "a0")
	bb.add(room, "b0", "b1")
	bb.remove(room, "b0", "b0")
	bb.do(configure(room, "b1", event.SettingPrivate))
	aa.remove(room, "a0", "a0")
	aa.pull(bb, all, true)
	aa.do(enter(room, "a1"))
	aa.do(configure(room, "a1", event.SettingDeleted))
	aa.w.replicateAll(true)
	for _, s := range []*testRegion{aa, bb} {
		require.Equal(t, []string{"b1"}, s.names(room), s.region)
		require.Empty(t, s.hiddenRooms(), s.region)
	}
}

func TestRegionsThatHaveRemovedEachOthersLastMembersReconnect(t *testing.T) {
	aa, bb, _ := newRoomRegions(t)
	room := publicRoomOfTwoOwners(aa)
	aa.do(administer(room, event.BanSetting("b0", true)))
	bb.do(administer(room, event.BanSetting("a0", true)))
	aa.do(enter(room, "a1"))
	bb.do(enter(room, "b1"))
	aa.w.replicateAll(true)
	require.Equal(t, []string{"a1", "b1"}, aa.names(room))
	require.Equal(t, []string{"a1", "b1"}, bb.names(room))
}

func TestKeeperGetsTheEventsOfAllCopies(t *testing.T) {
	for name, version := range map[string]uint32{"at once": Version, "after the upgrade": versionKeepers - 1} {
		t.Run(name, func(t *testing.T) {
			rs := newTestRegions(t, "aa", "bb")
			defer rs.close()
			aa, bb := rs.at("aa"), rs.at("bb")
			for _, s := range rs.sites {
				s.version, s.meta.Version = version, version
			}
			room := publicRoomOfTwoOwners(aa)
			bb.remove(room, "b0", "a0")
			missed := bb.say(room, "b0", "missed")
			bb.remove(room, "b0", "b0")
			aa.remove(room, "a0", "b0")
			aa.remove(room, "a0", "a0")
			rs.replicateAll(true)
			require.Equal(t, version == Version, aa.hasEvent(room, missed))

			aa.upgrade()
			rs.replicateAll(true)
			require.True(t, aa.hasEvent(room, missed))
			require.Equal(t, []string{"tea"}, aa.listed(logpb.RoomsQuery_PUBLIC, ""))
			require.Empty(t, bb.listed(logpb.RoomsQuery_PUBLIC, ""))
		})
	}
}

func TestRegionThatHasWithheldNothingSendsTheKeeperNoHeads(t *testing.T) {
	aa, bb, _ := newRoomRegions(t)
	room := aa.publicRoom("tea", "a0", "b0")
	aa.remove(room, "a0", "a0")
	aa.w.replicateAll(true)
	bb.remove(room, "b0", "b0")
	rows := len(aa.live)
	aa.w.replicateAll(true)
	require.Len(t, aa.live, rows)
}
