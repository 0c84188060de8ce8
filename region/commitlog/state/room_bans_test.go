package state

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// setBan returns the command by which an owner or event.Administrator changes a ban.
func setBan(conv event.Conv, by, user string, isBanned bool) *logpb.Command {
	if by == event.Administrator {
		return administer(conv, event.BanSetting(user, isBanned))
	}
	return configure(conv, by, event.BanSetting(user, isBanned))
}

// banned returns the users who are banned from a room, read in pages of one.
func (s *testRegion) banned(conv event.Conv) (users []string) {
	for q := (&logpb.ListQuery{Kind: logpb.ListQuery_BANS, Of: conv[:], Limit: 1}); ; {
		page, err := s.List(q)
		require.NoError(s.w.t, err)
		if len(page) == 0 {
			return users
		}
		users, q.After = append(users, listedKeys(page)...), page[0].GetKey()
	}
}

func TestBanClosesEveryWayIntoARoom(t *testing.T) {
	aa, _, _ := newRoomRegions(t)
	room := aa.publicRoom("tea", "a0", "a1", "a2", "a1:bot", "a3:bot")
	aa.do(link(room, "a0"))
	aa.do(administer(room, event.SettingDefault))
	add := func(user string) *logpb.Command { return &logpb.Command{AddMembers: membership(room, "a2", user)} }
	for i, step := range []struct {
		command *logpb.Command
		want    coded.Code
	}{
		{setBan(room, "a2", "a1", true), coded.Forbidden},
		{setBan(room, "a0", "a0", true), coded.Forbidden},
		{setBan(room, "a0", "a9", true), coded.NotFound},
		{configure(room, "a0", "banned a1", event.SettingArchived), coded.BadRequest},
		{setBan(room, "a0", "a1", true), ""},
		{follow(room, "a0", "a1"), coded.Forbidden},
		{follow(room, "a0", "a1:new"), coded.Forbidden},
		{enter(room, "a1"), coded.Forbidden},
		{enter(room, "a4", "a1"), coded.Forbidden},
		{add("a1"), coded.Forbidden},
		{add("a1:bot"), coded.Forbidden},
		{setBan(room, event.Administrator, "a3", true), ""}, // who has never been a member
		{&logpb.Command{JoinDefaultRoom: enter(room, "a3", "a5").GetJoins()}, ""},
		{setBan(room, "a0", "a3", true), ""},
		{setBan(room, "a0", "a3", false), coded.Forbidden},
	} {
		require.Equal(t, step.want, aa.try(step.command), "step %d: %v", i, step.command)
	}
	require.Equal(t, []string{"a0", "a2", "a5"}, aa.names(room))
	require.Equal(t, []string{"a1", "a3"}, aa.banned(room))
	require.NotZero(t, aa.do(setBan(room, "a0", "a1", true)), "another region may void the first ban")

	aa.do(setBan(room, event.Administrator, "a1", false))
	aa.do(follow(room, "a0", "a1"))
	aa.do(setBan(room, event.Administrator, "a0", true))
	require.Equal(t, []string{"a2"}, aa.owners(room))
	require.Equal(t, []string{"a0", "a3"}, aa.banned(room))

	aa.do(administer(room, event.SettingDeleted))
	aa.finalizeDeletions()
	require.Empty(t, aa.banned(room))
}

func TestBanUndoesJoinsOnTheOtherSideOfAPartition(t *testing.T) {
	for _, wasMember := range []bool{true, false} {
		for _, isBanFirst := range []bool{true, false} {
			for _, isReconciled := range []bool{true, false} {
				aa, bb, _ := newRoomRegions(t)
				room := aa.publicRoom("tea", "a0", "b0")
				if wasMember {
					aa.add(room, "a0", "b1")
				}
				aa.w.replicateAll(true)
				if isBanFirst {
					aa.do(setBan(room, event.Administrator, "b1", true))
					aa.w.tick()
				}
				if wasMember {
					bb.remove(room, "b1", "b1")
				}
				bb.do(enter(room, "b1"))
				bb.add(room, "b0", "b1:bot")
				if aa.w.tick(); !isBanFirst {
					aa.do(setBan(room, event.Administrator, "b1", true))
					aa.w.tick()
				}
				bb.add(room, "b1", "b2")
				if isReconciled { // as after the loss of the events
					snapshot, err := bb.ConversationSnapshot(room)
					require.NoError(t, err)
					aa.apply(&logpb.Entry{Replicated: &logpb.ReplicationBatch{
						Origin:         bb.origin,
						Items:          []*logpb.ReplicationItem{{Snapshot: snapshot}},
						Reconciliation: &logpb.Reconciliation{KeepsPosition: true},
					}})
					require.NotContains(t, aa.names(room), "b1")
				}
				bb.pull(aa, all, true)
				require.Equal(t, []string{"a0", "b0"}, bb.names(room), "%v %v", wasMember, isBanFirst)
				aa.w.replicateAll(true)
				require.Equal(t, []string{"a0", "b0"}, aa.names(room), "%v %v", wasMember, isBanFirst)
			}
		}
	}
}

func TestRegionWithTheBanEvictsWithoutWaitingForTheOther(t *testing.T) {
	aa, bb, _ := newRoomRegions(t)
	room := aa.publicRoom("tea", "a0", "b0")
	aa.w.replicateAll(true)
	aa.do(setBan(room, event.Administrator, "b1", true))
	bb.do(enter(room, "b1"))
	aa.pull(bb, all, true)
	require.Equal(t, []string{"a0", "b0"}, aa.names(room))
}

func TestOwnerCannotLiftAnAdministratorsBanInAPartition(t *testing.T) {
	aa, bb, _ := newRoomRegions(t)
	room := bb.publicRoom("tea", "b0", "a0", "b1")
	aa.w.replicateAll(true)
	aa.do(setBan(room, event.Administrator, "b1", true))
	aa.w.tick()
	bb.do(setBan(room, "b0", "b1", true))
	bb.do(setBan(room, "b0", "b1", false))
	bb.add(room, "b0", "b1")
	aa.w.replicateAll(true)
	for _, s := range []*testRegion{aa, bb} {
		require.Equal(t, []string{"b1"}, s.banned(room))
		require.Equal(t, []string{"a0", "b0"}, s.names(room))
	}
}

func TestJoinStandsIfItOvertakesTheLiftingOfItsBan(t *testing.T) {
	aa, bb, cc := newRoomRegions(t)
	room := aa.publicRoom("tea", "a0", "b0", "c0", "b1")
	aa.do(setBan(room, "a0", "b1", true))
	aa.w.replicateAll(true)
	aa.do(setBan(room, "a0", "b1", false))
	bb.pull(aa, all, true)
	bb.do(enter(room, "b1"))
	cc.pull(bb, all, true)
	aa.w.replicateAll(true)
	require.Contains(t, cc.names(room), "b1")
}

func TestNewReplicaKnowsTheBans(t *testing.T) {
	aa, bb, _ := newRoomRegions(t)
	room := aa.publicRoom("tea", "a0")
	aa.do(setBan(room, event.Administrator, "b1", true))
	aa.add(room, "a0", "b0")
	aa.w.replicateAll(true)
	require.Equal(t, coded.Forbidden, bb.try(enter(room, "b1")))

	bb.remove(room, "b0", "b0") // a former replica catches up
	aa.w.replicateAll(true)
	aa.do(setBan(room, event.Administrator, "b2", true))
	aa.add(room, "a0", "b0")
	aa.w.replicateAll(true)
	require.Equal(t, []string{"b1", "b2"}, bb.banned(room))
}
