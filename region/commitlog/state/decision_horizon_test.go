package state

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

func (s *testRegion) decisionsOf(room event.Conv) []*logpb.Decision {
	decisions, err := s.allDecisions(room)
	require.NoError(s.w.t, err)
	return decisions
}

func (s *testRegion) upgrade() {
	s.version = Version
	s.apply(&logpb.Entry{Commands: []*logpb.Command{{Upgrade: true}}})
}

// While bb is cut off, aa bans b0, takes more decisions than a snapshot of version 5 has, and adds the first member in
// cc. In bb, b0 adds the friend c1.
func TestNewReplicaKeepsAnOldRestriction(t *testing.T) {
	for name, version := range map[string]uint32{"with all decisions": Version, "with the latest": versionDecisions} {
		t.Run(name, func(t *testing.T) {
			rs := newTestRegions(quiet{t}, regions...)
			defer rs.close()
			aa, bb, cc := rs.at("aa"), rs.at("bb"), rs.at("cc")
			aa.version, aa.meta.Version = version, version
			room := aa.room("a0", "b0", "b1")
			rs.replicateAll(true)
			aa.do(setBan(room, "a0", "b0", true))
			aa.applyMany(2010, addAndRemove(room, "a0", "aold", 2010))
			aa.add(room, "a0", "c0")
			for cc.pull(aa, 10*all, true) {
			}
			hasAll := len(cc.decisionsOf(room)) == len(aa.decisionsOf(room))
			bb.add(room, "b0", "c1")
			aa.pull(bb, all, true)
			cc.pull(bb, all, true)
			cc.add(room, "c0", "c2")
			cc.remove(room, "c2", "c2") // a restriction that aa's undo hasn't seen
			cc.pull(aa, all, true)
			require.Equal(t, []string{"a0", "b1", "c0"}, cc.names(room))
			require.Equal(t, version == Version, hasAll)

			aa.pull(cc, all, true)
			aa.upgrade()
			cc.meta.Version = versionDecisions
			cc.upgrade()
			cc.pull(aa, all, true)
			snapshot, err := cc.ConversationSnapshot(room)
			require.NoError(t, err)
			require.Zero(t, len(aa.decisionsOf(room))-len(snapshot.GetDecisions()), "an upgrade fetches the rest")
			require.Empty(t, snapshot.GetHorizon().GetUpto())
			require.Equal(t, []string{"a0", "b1", "c0"}, cc.names(room))
		})
	}
}

// skipEvents makes a region give up on the events that it lacks of another, as if no reachable region had them.
func (s *testRegion) skipEvents(from *testRegion, room event.Conv) {
	c, err := from.conversation(room)
	require.NoError(s.w.t, err)
	p, err := s.LinkPosition(from.region)
	require.NoError(s.w.t, err)
	s.take(from, &logpb.ReplicationBatch{
		Origin: from.origin, After: p.GetRow(), Upto: uint64(len(from.live)),
		Items: []*logpb.ReplicationItem{{Lost: &logpb.LostEvents{Conv: room[:], Heads: logpb.FromCursor(c.heads)}}},
	})
}

func TestRegionWithLostEventsKeepsAnEviction(t *testing.T) {
	rs := newTestRegions(t, regions...)
	defer rs.close()
	aa, bb, cc := rs.at("aa"), rs.at("bb"), rs.at("cc")
	room := aa.room("a0", "b0", "b1", "c0", "c2")
	rs.replicateAll(true)
	aa.remove(room, "a0", "b0")
	cc.skipEvents(aa, room)
	bb.add(room, "b0", "c1")
	aa.pull(bb, all, true)
	cc.pull(bb, all, true)
	cc.remove(room, "c2", "c2") // a restriction that aa's undo hasn't seen
	cc.pull(aa, all, true)
	require.NotContains(t, cc.names(room), "c1")
}

func TestRegionWithLostEventsUndoesLaterVoidRemovals(t *testing.T) {
	rs := newTestRegions(t, "aa", "bb")
	defer rs.close()
	aa, bb := rs.at("aa"), rs.at("bb")
	room := bb.room("b0", "a0", "a1", "b1")
	bb.do(role(room, "b0", event.RoleOwner, "a0"))
	rs.replicateAll(true)
	aa.say(room, "a0", "lost")
	bb.skipEvents(aa, room)
	aa.remove(room, "a0", "b0")
	bb.remove(room, "b0", "a0")
	bb.pull(aa, all, true)
	require.Equal(t, []string{"b0"}, bb.owners(room))
}

// cc asks aa for a snapshot, which is ahead of the row with the deactivation.
func TestNewReplicaKeepsAVerdictWhoseCauseIsOnItsWay(t *testing.T) {
	interleave(t, "", func(t *testing.T, aa, bb, cc, _ *testRegion) {
		room := aa.room("a0", "b0", "b1")
		aa.w.replicateAll(true)
		bb.add(room, "b0", "c1")
		aa.setActive("b0", false)
		aa.pull(bb, all, true)
		snapshot, err := aa.ConversationSnapshot(room)
		require.NoError(t, err)
		p, err := cc.LinkPosition("aa")
		require.NoError(t, err)
		cc.take(aa, &logpb.ReplicationBatch{
			Origin: aa.origin, After: p.GetRow(), Upto: p.GetRow(),
			Items: []*logpb.ReplicationItem{{Snapshot: snapshot}},
		})
		require.NotContains(t, cc.names(room), "c1")
	})
}

func TestSnapshotThatLeavesDecisionsOutSaysWhich(t *testing.T) {
	rs := newTestRegions(quiet{t}, "aa")
	defer rs.close()
	aa := rs.at("aa")
	room := aa.room("a0")
	aa.applyMany(minSentDecisions+9, addEach(room, "a0", "anew"))
	c, err := aa.conversation(room)
	require.NoError(t, err)
	snapshot, err := aa.conversationSnapshot(c, 1000)
	require.NoError(t, err)
	require.Len(t, snapshot.GetDecisions(), minSentDecisions)
	require.Equal(t, "aa.1:10", logpb.ToCursor(snapshot.GetHorizon().GetUpto()).String())
}

// bb has given up on the ban of b1, lifts a ban of its own, adds her, and gets the first ban after all.
func TestGrantDoesNotOverrideALostRestriction(t *testing.T) {
	for _, version := range []uint32{Version, versionDecisions} {
		rs := newTestRegions(t, "aa", "bb")
		aa, bb := rs.at("aa"), rs.at("bb")
		aa.version, aa.meta.Version = version, version
		room := aa.room("a0", "b0")
		rs.replicateAll(true)
		aa.do(setBan(room, event.Administrator, "b1", true))
		bb.skipEvents(aa, room)
		rs.tick()
		bb.do(setBan(room, event.Administrator, "b1", true))
		bb.do(setBan(room, event.Administrator, "b1", false))
		bb.add(room, "b0", "b1")
		aa.pull(bb, all, true)
		require.Equal(t, version < versionUnseen, len(aa.banned(room)) == 0)
		aa.save()
		aa.lose(0) // so that bb reconciles
		rs.replicateAll(true)
		for _, s := range rs.sites {
			require.Equal(t, []string{"a0", "b0"}, s.names(room), s.region)
			require.Equal(t, []string{"b1"}, s.banned(room), s.region)
		}
		rs.close()
	}
}

func TestNewReplicaHasNotSeenWhatItsSourceHasLost(t *testing.T) {
	rs := newTestRegions(t, regions...)
	defer rs.close()
	aa, bb, cc := rs.at("aa"), rs.at("bb"), rs.at("cc")
	room := aa.room("a0", "b0", "b1")
	rs.replicateAll(true)
	aa.remove(room, "a0", "b1")
	bb.skipEvents(aa, room)
	rs.tick()
	bb.add(room, "b0", "c0")
	cc.pull(bb, all, true)
	cc.add(room, "c0", "b1")
	aa.pull(bb, all, true)
	aa.pull(cc, all, true)
	require.Equal(t, []string{"a0", "b0", "c0"}, aa.names(room))
	aa.requireVerdicts(t, room, aa.decisionsOf(room))
}

// A gap is never split, so it may contain decisions that the region has.
func TestGrantOverridesAKnownRestrictionWithinAGap(t *testing.T) {
	rs := newTestRegions(t, "aa", "bb")
	defer rs.close()
	aa, bb := rs.at("aa"), rs.at("bb")
	room := aa.room("a0", "b0", "b1", "b2")
	rs.replicateAll(true)
	aa.say(room, "a0", "lost")
	bb.skipEvents(aa, room)
	aa.remove(room, "a0", "b1")
	bb.pull(aa, all, true)
	aa.remove(room, "a0", "b2")
	bb.skipEvents(aa, room)
	rs.tick()
	bb.add(room, "b0", "b1", "b2")
	aa.pull(bb, all, true)
	require.Equal(t, []string{"a0", "b0", "b1"}, aa.names(room))
}
