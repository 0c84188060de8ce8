package state

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// checkNotMember checks that no region takes a user for a member, and that all agree on the rest.
func (rs *testRegions) checkNotMember(room event.Conv, user string) {
	rs.t.Helper()
	for _, s := range rs.sites {
		require.Error(rs.t, s.CheckMember(room, user), "%s is a member in %s", user, s.region)
	}
	rs.check()
}

// recordUntold records the leaves that a batch brings to a former replica.
func (s *testRegion) recordUntold(batch *logpb.ReplicationBatch) {
	for _, item := range batch.GetItems() {
		if x := item.GetSnapshot(); len(x.GetHeads()) == 0 {
			for _, m := range x.GetMemberships() {
				if s.untold == nil {
					s.untold = make(map[event.Conv][]string)
				}
				if conv := event.Conv(x.GetConv()); m.GetLeft() {
					s.untold[conv] = append(s.untold[conv], m.GetMember().GetUser())
				}
			}
		}
	}
}

// setStandby gives a user of this region another standby, or none.
func (s *testRegion) setStandby(user, standby string) {
	s.do(&logpb.Command{RegisterUser: &logpb.UserHome{User: user, Home: s.region}})
	moves := s.w.person(user).GetMoves() + 1
	s.do(&logpb.Command{MoveUser: &logpb.UserHome{User: user, Home: s.region, NextHome: standby, Moves: moves}})
	s.w.replicateAll(true)
}

func TestUserWhoMovesBackStaysOutOfARoomTheyHaveLeft(t *testing.T) {
	for _, room := range []event.Conv{rooms[1], pinnedRooms[1]} {
		for _, by := range []string{"b0", "c0"} {
			for _, isDropped := range []bool{false, true} {
				t.Run(fmt.Sprintf("pinned: %v, by %s, dropped: %v", room.IsPinned(), by, isDropped), func(t *testing.T) {
					rs := newTestRegions(t, regions...)
					defer rs.close()
					bb, cc := rs.at("bb"), rs.at("cc")
					bb.do(creation(room, "b0", "c0"))
					rs.replicateAll(true)
					rs.moveTo("c0", "bb")
					if isDropped {
						cc.partOne(room)
					}
					secret := bb.say(room, "b0", "secret")
					bb.remove(room, by, "c0")
					rows := len(cc.live)
					rs.replicateAll(true)
					require.Len(t, cc.live, rows, "the database has nothing to copy")
					rs.moveTo("c0", "cc")
					rs.checkNotMember(room, "c0")
					e, err := cc.Event(room, secret)
					require.NoError(t, err)
					require.Nil(t, e, "a former replica gets no messages")

					bb.add(room, "b0", "c0")
					rs.replicateAll(true)
					cc.say(room, "c0", "invited again")
					rs.replicateAll(true)
					rs.check()
				})
			}
		}
	}
}

func TestFormerReplicaLearnsOfLeaves(t *testing.T) {
	interleave(t, "a standby that is configured again", func(_ *testing.T, aa, _, _, _ *testRegion) {
		room := aa.room("a0", "a1")
		aa.setStandby("a1", "bb")
		aa.setStandby("a1", "")
		aa.remove(room, "a0", "a1")
		aa.setStandby("a1", "bb")
		aa.w.checkNotMember(room, "a1")
	})
	interleave(t, "a move to a third region", func(_ *testing.T, aa, bb, _, _ *testRegion) {
		room := bb.room("b0", "a0")
		aa.w.moveTo("a0", "bb")
		bb.remove(room, "b0", "a0")
		aa.w.moveTo("a0", "cc")
		aa.w.checkNotMember(room, "a0")
	})
	interleave(t, "a region that no replica knows of", func(_ *testing.T, aa, _, cc, _ *testRegion) {
		room := aa.room("a0", "a1")
		aa.setStandby("a1", "bb")
		aa.setStandby("a1", "")
		aa.w.moveTo("a0", "cc")
		aa.w.moveTo("a1", "cc")
		cc.remove(room, "a0", "a1")
		aa.w.moveTo("a1", "bb")
		aa.w.checkNotMember(room, "a1")
	})
	interleave(t, "the home of the user gets the event first", func(t *testing.T, aa, bb, cc, _ *testRegion) {
		room := bb.room("b0", "a0", "c0")
		aa.w.moveTo("a0", "bb")
		bb.remove(room, "b0", "c0")
		aa.pull(bb, 100, true)
		cc.pull(aa, 100, true)
		require.Error(t, aa.CheckMember(room, "c0"))
		require.NoError(t, cc.CheckMember(room, "c0"))
	})
	interleave(t, "a member who was added again", func(_ *testing.T, aa, bb, _, _ *testRegion) {
		room := bb.room("b0", "a0")
		aa.w.moveTo("a0", "bb")
		bb.remove(room, "b0", "a0")
		bb.add(room, "b0", "a0")
		aa.w.moveTo("a0", "aa")
		aa.say(room, "a0", "back")
	})
	interleave(t, "a leave from before the upgrade", func(t *testing.T, aa, bb, _, _ *testRegion) {
		room := bb.room("b0", "a0")
		aa.w.moveTo("a0", "bb")
		bb.version, aa.meta.Version = 3, 3
		rows := len(bb.live)
		bb.remove(room, "b0", "a0")
		require.Len(t, bb.live, rows+1, "version 3 writes only the event")
		bb.version = Version
		aa.apply(&logpb.Entry{Commands: []*logpb.Command{{Upgrade: true}}})
		aa.w.moveTo("a0", "aa")
		aa.w.checkNotMember(room, "a0")
	})
	interleave(t, "a region that has lost its copy", func(t *testing.T, aa, bb, _, _ *testRegion) {
		room := bb.room("b0", "a0")
		aa.w.moveTo("a0", "bb")
		aa.lose(0)
		aa.w.replicateAll(true)
		bb.remove(room, "b0", "a0")
		aa.w.replicateAll(true)
		v, err := aa.Conversation(room)
		require.NoError(t, err)
		require.Nil(t, v, "a leave starts no replica")
	})
}

// leaveStandbyBehind moves the only member of a room with a message from aa to cc. bb has a copy of the message,
// because it was that member's standby.
func leaveStandbyBehind(aa *testRegion) (event.Conv, event.ID) {
	room := aa.room("a0")
	aa.setStandby("a0", "bb")
	secret := aa.say(room, "a0", "secret")
	aa.w.replicateAll(true)
	aa.w.moveTo("a0", "cc")
	return room, secret
}

// deleteLater deletes a message of a0 with an event that no former replica can append, since it lacks the one before.
func (s *testRegion) deleteLater(room event.Conv, id event.ID) {
	s.say(room, "a0", "later")
	e := &event.Event{Conv: room, From: "a0", Key: "deletion", Kind: event.KindDelete, Ref: id}
	s.do(&logpb.Command{PostEvent: logpb.FromEvent(e)})
}

func (s *testRegion) hasContentOf(room event.Conv, id event.ID) bool {
	e, err := s.Event(room, id)
	require.NoError(s.w.t, err)
	return e != nil && e.HasContent()
}

func TestDeletionReachesTheStandbyOfAFormerHome(t *testing.T) {
	run := func(name string, steps func(t *testing.T, aa, bb, cc *testRegion)) {
		t.Run(name, func(t *testing.T) {
			rs := newTestRegions(t, regions...)
			defer rs.close()
			steps(t, rs.at("aa"), rs.at("bb"), rs.at("cc"))
		})
	}

	run("without the former home", func(t *testing.T, aa, bb, cc *testRegion) {
		room, secret := leaveStandbyBehind(aa)
		require.True(t, bb.hasContentOf(room, secret))

		cc.deleteLater(room, secret)
		bb.pull(cc, 100, true)
		require.False(t, bb.hasContentOf(room, secret))
	})
	run("in a region that has had a replica before", func(t *testing.T, aa, bb, cc *testRegion) {
		room := aa.room("a0", "c0")
		aa.w.replicateAll(true)
		aa.remove(room, "a0", "c0")
		aa.add(room, "a0", "a1")
		aa.setStandby("a1", "bb")
		secret := aa.say(room, "a0", "secret")
		aa.setStandby("a1", "")
		aa.w.moveTo("a0", "cc")
		require.True(t, bb.hasContentOf(room, secret))

		cc.deleteLater(room, secret)
		bb.pull(cc, 100, true)
		require.False(t, bb.hasContentOf(room, secret))
	})
	run("after an upgrade", func(t *testing.T, aa, bb, cc *testRegion) {
		for _, s := range aa.w.sites {
			s.version = versionNamedReplicas - 1
			s.meta.Version = s.version
		}
		room, secret := leaveStandbyBehind(aa)
		cc.deleteLater(room, secret)
		aa.w.replicateAll(true)
		require.True(t, bb.hasContentOf(room, secret))

		for _, s := range aa.w.sites {
			s.version = Version
			s.do(&logpb.Command{Upgrade: true})
		}
		aa.w.replicateAll(true)
		require.False(t, bb.hasContentOf(room, secret), "an earlier deletion")
		c, err := cc.Reader.conversation(room)
		require.NoError(t, err)
		require.Contains(t, c.regionsWithEvents("cc"), "bb", "later ones")
	})
}

// skipRows reconciles with a region instead of reading its rows, as after their compaction.
func (s *testRegion) skipRows(from *testRegion) {
	s.compareAs(from, Alias(from.origin, time.Unix(60*int64(len(s.log)), 0)))
}

// aa never hears of b1, so it has no events for bb once b0 has moved away.
func TestReplicaGetsASecondCreationFromARegionThatTakesItForAFormerReplica(t *testing.T) {
	interleave(t, "", func(t *testing.T, aa, bb, cc, _ *testRegion) {
		room := rooms[1]
		bb.do(creation(room, "b0", "b1", "c0"))
		bb.do(&logpb.Command{RegisterUser: &logpb.UserHome{User: "b0", Home: "bb"}})
		bb.do(&logpb.Command{MoveUser: &logpb.UserHome{User: "b0", Home: "bb", NextHome: "cc", Moves: 1}})
		aa.w.replicateAll(true)
		aa.do(creation(room, "b0"))
		bb.do(&logpb.Command{MoveUser: &logpb.UserHome{User: "b0", Home: "cc", Moves: 2}})
		aa.pull(bb, all, true)
		bb.skipRows(aa)

		cc.pull(aa, all, true)
		bb.pull(cc, all, true)
		require.True(t, bb.holds(&event.Event{Conv: room, Origin: aa.origin, Seq: 1}))
	})
}

// After its last member has gone, aa learns that b0 has left, but not that b1 has joined.
func TestReplicaGetsTheLastMessageOfARegionThatTakesItForAFormerReplica(t *testing.T) {
	for _, departure := range []string{"removal", "move"} {
		interleave(t, departure, func(t *testing.T, aa, bb, cc, _ *testRegion) {
			room := cc.room("c0", "a0", "b0")
			aa.do(&logpb.Command{RegisterUser: &logpb.UserHome{User: "a0", Home: "aa"}})
			aa.w.replicateAll(true)
			aa.say(room, "a0", "last words")
			cc.pull(aa, all, true)
			if departure == "removal" {
				cc.remove(room, "c0", "a0")
			} else {
				aa.do(&logpb.Command{MoveUser: &logpb.UserHome{User: "a0", Home: "aa", NextHome: "cc", Moves: 1}})
				aa.do(&logpb.Command{MoveUser: &logpb.UserHome{User: "a0", Home: "cc", Moves: 2}})
				cc.pull(aa, all, true)
			}
			cc.add(room, "c0", "b1")
			cc.remove(room, "c0", "b0")
			aa.pull(cc, all, true)
			bb.skipRows(aa)

			aa.w.replicateAll(true)
			require.True(t, bb.stores("text of last words"))
		})
	}
}

// cc learns that aa has no member left from bb's snapshot, and bb is the region that lacks the message.
func TestReplicaGetsALastMessageFromARegionThatHasReconciledWithIt(t *testing.T) {
	interleave(t, "", func(t *testing.T, aa, bb, cc, _ *testRegion) {
		room := bb.room("b0", "a0", "c0")
		aa.w.replicateAll(true)
		aa.say(room, "a0", "last words")
		cc.pull(aa, all, true)
		bb.remove(room, "b0", "a0")
		bb.add(room, "b0", "b1")
		bb.remove(room, "b0", "b0")
		aa.pull(bb, all, true)
		cc.skipRows(bb)
		bb.skipRows(aa)

		aa.w.replicateAll(true)
		require.True(t, bb.stores("text of last words"))
	})
}
