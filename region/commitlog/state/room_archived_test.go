package state

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

func TestArchivedRoomsOpenToVisitorsWithTheUpgrade(t *testing.T) {
	s := &testRegion{w: newTestRegions(t), region: "aa", origin: "aa.1", version: 5, fs: vfs.NewCrashableMem()}
	s.open("state")
	defer func() { require.NoError(t, s.Close()) }()
	s.apply(&logpb.Entry{Bootstrap: &logpb.Bootstrap{Origin: s.origin, Shards: 1}})
	s.indexAll(5)
	room := s.publicRoom("old", "a0")
	s.do(administer(room, event.SettingDefault))
	s.do(configure(room, "a0", event.SettingArchived))
	require.Empty(t, s.listed(logpb.RoomsQuery_PUBLIC, ""))
	require.Equal(t, coded.NotFound, s.try(enter(room, "a1")))

	s.indexAll(versionArchivedVisits)
	require.Equal(t, []string{"old"}, s.listed(logpb.RoomsQuery_PUBLIC, ""))
	require.Empty(t, s.listed(logpb.RoomsQuery_DEFAULT, ""))
	require.Empty(t, s.try(enter(room, "a1")))
}

func TestAJoinOfAnArchivedRoomFallsOnlyWithItsBeingPublic(t *testing.T) {
	for _, setting := range []string{event.SettingAnnouncement, event.SettingPrivate} {
		aa, bb, _ := newRoomRegions(t)
		room := aa.publicRoom("tea", "a0", "b0")
		aa.do(configure(room, "a0", event.SettingArchived))
		aa.w.replicateAll(true)
		aa.do(configure(room, "a0", event.SettingArchived, setting))
		aa.w.tick()
		bb.do(enter(room, "b1"))
		aa.w.replicateAll(true)
		for _, s := range []*testRegion{aa, bb} {
			isMember, err := s.has(joinedKey("b1", room))
			require.NoError(t, err)
			require.Equal(t, setting != event.SettingPrivate, isMember, "%s in %s", setting, s.region)
		}
	}
}

func TestAVisitorDoesNotInterruptAnImport(t *testing.T) {
	aa, _, _ := newRoomRegions(t)
	room := event.KeyedRoom(event.Administrator, "old")
	part := func(key string, end *logpb.ImportEnd) *logpb.Command {
		return &logpb.Command{ImportHistory: &logpb.Import{
			Conv: room[:], Kind: event.ConvRoom, Name: "old", Public: true, Created: 1, End: end,
			Members:  []*logpb.Member{{User: "a0", Home: "aa"}},
			Messages: []*logpb.ImportedMessage{{Message: &logpb.Event{From: "a0", Key: key, Ts: 2, Text: key}}},
		}}
	}
	aa.do(part("1", nil))
	c, err := aa.conversation(room)
	require.NoError(t, err)
	aa.do(&logpb.Command{ReadMark: &logpb.ReadMark{Conv: room[:], User: "a0", Upto: logpb.FromCursor(c.heads)}})
	require.Equal(t, coded.Conflict, aa.try(enter(room, "a1")))
	aa.do(part("2", &logpb.ImportEnd{Archived: true}))
	require.Empty(t, aa.try(enter(room, "a1")))
}

func TestAVisitorDoesNotInheritAnArchivedRoom(t *testing.T) {
	aa, bb, _ := newRoomRegions(t)
	room := aa.publicRoom("tea", "a0", "b0")
	step := func(s *testRegion, command *logpb.Command) {
		s.w.tick()
		s.do(command)
		s.w.replicateAll(true)
	}
	step(aa, configure(room, "a0", event.SettingArchived))
	step(aa, enter(room, "a1"))
	step(bb, enter(room, "b1"))
	step(aa, &logpb.Command{RemoveMembers: membership(room, "a0", "a0")})
	step(bb, configure(room, "b0", event.SettingAnnouncement)) // as the heir
	step(bb, &logpb.Command{RemoveMembers: membership(room, "b0", "b0")})
	for s, user := range map[*testRegion]string{aa: "a1", bb: "b1"} {
		require.Equal(t, coded.Forbidden, s.try(configure(room, user, event.SettingUnarchived)))
		require.Equal(t, coded.Forbidden, s.try(configure(room, user, event.SettingDeleted)))
	}
	step(aa, administer(room, event.SettingUnarchived))
	require.Empty(t, aa.try(configure(room, "a1", event.SettingDiscussion)), "an open room has an owner")
}
