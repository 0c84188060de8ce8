package state

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// owners returns the owners of a room in this region.
func (s *testRegion) owners(conv event.Conv) []string {
	s.w.t.Helper()
	members, _, err := s.Members(conv, "", 100)
	require.NoError(s.w.t, err)
	var owners []string
	for _, m := range members {
		if m.Role == event.RoleOwner {
			owners = append(owners, m.User)
		}
	}
	return owners
}

func role(conv event.Conv, by, role string, users ...string) *logpb.Command {
	m := membership(conv, by, users...)
	m.Kind = event.KindRole
	for _, member := range m.GetMembers() {
		member.Role = role
	}
	return &logpb.Command{ChangeRoom: m}
}

// When the only owner leaves, the member who has been in the room longest owns it, and all members are notified.
func TestLongestMemberInheritsRoom(t *testing.T) {
	interleave(t, "the owner leaves", func(t *testing.T, aa, bb, _, _ *testRegion) {
		room := aa.room("a0")
		aa.add(room, "a0", "b1")
		aa.add(room, "a0", "a1", "b0")
		aa.w.replicateAll(true)
		aa.remove(room, "a0", "a0")
		last := aa.live[len(aa.live)-1].Event()
		require.Equal(t, []string{event.KindRole, "owner b1"}, []string{last.Kind, last.Text})
		bb.pull(aa, all, true)
		require.Equal(t, []string{"b1"}, bb.owners(room))
		bb.remove(room, "b1", "a1") // an owner may do that
	})

	interleave(t, "both owners leave at once in two regions", func(t *testing.T, aa, bb, cc, _ *testRegion) {
		room := aa.room("a0")
		aa.add(room, "a0", "c1")
		aa.add(room, "a0", "b0", "c0")
		aa.do(role(room, "a0", event.RoleOwner, "b0"))
		aa.w.replicateAll(true)
		aa.remove(room, "a0", "a0")
		bb.remove(room, "b0", "b0")
		cc.pull(bb, all, true)
		aa.w.replicateAll(true)
		require.Equal(t, []string{"c1"}, cc.owners(room))
		cc.do(role(room, "c1", event.RoleOwner, "c0"))
		require.Equal(t, []string{"c0", "c1"}, cc.owners(room), "whoever has inherited the room stays an owner beside others")
	})
}

// Only owners can change the name, the topic and the roles. Of concurrent changes in several regions, the latest applies
// everywhere.
func TestOwnersChangeRooms(t *testing.T) {
	interleave(t, "", func(t *testing.T, aa, bb, cc, dd *testRegion) {
		rename := func(conv event.Conv, by, name string) *logpb.Command {
			return &logpb.Command{ChangeRoom: &logpb.ConversationChange{Conv: conv[:], By: by, Kind: event.KindRename, Name: name}}
		}
		topic := func(conv event.Conv, by, topic string) *logpb.Command {
			return &logpb.Command{ChangeRoom: &logpb.ConversationChange{Conv: conv[:], By: by, Kind: event.KindTopic, Topic: topic}}
		}
		room := aa.room("a0", "b0", "c0")
		aa.w.replicateAll(true)
		for _, cmd := range []*logpb.Command{rename(room, "b0", "mine"), topic(room, "b0", "mine"), role(room, "b0", event.RoleOwner, "b0"), role(room, "a0", event.RoleMember, "a0")} {
			require.Equal(t, coded.Forbidden, aa.append(cmd)[0].Refusal.Code)
		}
		require.Equal(t, coded.NotFound, aa.append(rename(room, "d0", "mine"))[0].Refusal.Code)
		aa.do(role(room, "a0", event.RoleOwner, "b0"))
		aa.w.replicateAll(true)
		bb.clock += 10
		bb.do(rename(room, "b0", "later"))
		bb.do(topic(room, "b0", "the later topic"))
		aa.do(rename(room, "a0", "earlier"))
		aa.do(topic(room, "a0", "the earlier topic"))
		bb.do(role(room, "b0", event.RoleMember, "a0"))
		cc.pull(bb, all, true)
		cc.add(room, "c0", "d0") // dd receives the room in its current state
		aa.w.replicateAll(true)
		for _, s := range []*testRegion{aa, bb, cc, dd} {
			v, err := s.View(room, "b0")
			require.NoError(t, err)
			require.Equal(t, []string{"later", "the later topic", event.RoleOwner}, []string{v.Name, v.Topic, v.Role}, s.region)
			require.Equal(t, []string{"b0"}, s.owners(room), s.region)
		}
	})
}

// A room that all members have left cannot be created again with its key, because new members would see its messages.
// A direct conversation always stays with its two users.
func TestRoomThatEverybodyLeftStaysClosed(t *testing.T) {
	rs := newTestRegions(t, "aa")
	defer rs.close()
	aa := rs.at("aa")
	room := aa.room("a0", "a1")
	aa.say(room, "a0", "secret")
	aa.remove(room, "a0", "a0", "a1")
	r := aa.append(&logpb.Command{CreateConversation: membership(room, "a0", "a0", "a2")})[0]
	require.NotNil(t, r.Refusal)
	require.Equal(t, coded.Forbidden, r.Refusal.Code)
	require.Contains(t, r.Refusal.Message, "want a new key")
	in, err := aa.Conversations("a2", 1)
	require.NoError(t, err)
	require.Empty(t, in)
}

// A region that has lost its log knows a room before its events. It refuses to rename the room until it has them.
func TestRoomIsChangedOnlyAfterItsEventsAreRecovered(t *testing.T) {
	rs := newTestRegions(t, "aa", "bb")
	defer rs.close()
	aa, bb := rs.at("aa"), rs.at("bb")
	id := bb.room("b0", "a0")
	rs.replicateAll(true)
	bb.lose(0)
	rs.pause = func() bool { return false } // ends the reconciliation after the snapshot
	bb.compare(aa)
	rename := &logpb.Command{ChangeRoom: &logpb.ConversationChange{Conv: id[:], By: "b0", Kind: event.KindRename, Name: "tea"}}
	refusal := bb.append(rename)[0].Refusal
	require.NotNil(t, refusal)
	require.Equal(t, coded.Conflict, refusal.Code)

	rs.pause = goOn
	rs.replicateAll(true)
	bb.do(rename)
	rs.replicateAll(true)
	rs.check()
}

func TestConcurrentJoinKeepsARole(t *testing.T) {
	story := func(aa, bb *testRegion) event.Conv {
		room := aa.room("a0", "b0", "c0")
		aa.w.replicateAll(true)
		aa.add(room, "a0", "c1")
		aa.do(role(room, "a0", event.RoleOwner, "c1"))
		bb.clock += 100
		bb.add(room, "b0", "c1")
		return room
	}
	inEachOrder(t, func(t *testing.T, aa, bb *testRegion) func(*testRegion) {
		room := story(aa, bb)
		return func(s *testRegion) { require.Equal(t, []string{"a0", "c1"}, s.owners(room), s.region) }
	})
	for _, old := range []string{"aa", "bb"} {
		interleave(t, "version 5 in "+old, func(t *testing.T, aa, bb, _, _ *testRegion) {
			aa.w.at(old).version = versionDecisions
			room := story(aa, bb)
			aa.w.replicateAll(true)
			require.Equal(t, []string{"a0", "c1"}, aa.w.at(old).owners(room))
		})
	}
}
