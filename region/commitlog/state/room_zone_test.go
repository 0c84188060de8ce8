package state

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/parley-chat/parley/internal/text/sentence"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

var (
	pinnedRooms = []event.Conv{event.PinnedRoom("a0", "one", "ab"), event.PinnedRoom("b0", "two", "bc")}
	zones       = map[event.Conv]*logpb.Zone{
		pinnedRooms[0]: {Name: "ab", Regions: []string{"aa", "bb"}},
		pinnedRooms[1]: {Name: "bc", Regions: []string{"bb", "cc"}},
	}
)

// creation returns the command that creates one of rooms or pinnedRooms.
func creation(conv event.Conv, users ...string) *logpb.Command {
	m := membership(conv, creators[conv], users...)
	if m.Zone = zones[conv]; m.GetZone() != nil {
		return &logpb.Command{CreatePinnedRoom: m}
	}
	return &logpb.Command{CreateConversation: m}
}

// checkNothingPinnedIn checks that data, which is in this region, does not name a room that it may not store.
func (s *testRegion) checkNothingPinnedIn(data []byte) {
	for conv, zone := range zones {
		require.False(s.w.t, !zone.Allows(s.region) && bytes.Contains(data, conv[:]), "%s has data of zone %s: %q", s.region, zone.GetName(), data)
	}
}

// checkZones checks all keys and values of the state, and the zones of its rooms.
func (s *testRegion) checkZones() {
	require.NoError(s.w.t, s.scan([]byte{0}, []byte{0xff}, func(key, value []byte) (bool, error) {
		s.checkNothingPinnedIn(key)
		s.checkNothingPinnedIn(value)
		return true, nil
	}))
	for conv, zone := range zones {
		v, err := s.Conversation(conv)
		require.NoError(s.w.t, err)
		if v != nil {
			require.Equal(s.w.t, zone.String(), v.Zone.String(), "the zone in %s", s.region)
		}
	}
}

// drawAroundZones sometimes adds a step that could take a room out of its zone: a further move or standby, or a notice.
func (s *testRegion) drawAroundZones(t *rapid.T) {
	switch rapid.IntRange(0, 7).Draw(t, "zones") {
	case 0:
		s.w.drawMove(t)
	case 1:
		conv := rapid.SampledFrom(s.w.rooms).Draw(t, "notified in")
		members, err := s.LocalMembers(conv)
		require.NoError(t, err)
		for _, m := range members {
			s.notify(conv, m.GetMember().GetUser())
		}
	}
}

func (s *testRegion) notify(conv event.Conv, user string) {
	s.do(&logpb.Command{Notices: &logpb.Notices{Put: []*logpb.Notice{{User: user, Conv: conv[:], Due: 1}}}})
}

// newZone returns three regions, and a room of some users that is pinned to aa and bb.
func newZone(t *testing.T, users ...string) (*testRegions, event.Conv) {
	t.Helper()
	rs := newTestRegions(t, regions...)
	t.Cleanup(rs.close)
	rs.at("aa").do(creation(pinnedRooms[0], users...))
	rs.at("aa").say(pinnedRooms[0], "a0", "secret")
	rs.replicateAll(true)
	return rs, pinnedRooms[0]
}

// moveTo moves a user, as if nothing had refused it.
func (rs *testRegions) moveTo(user, to string) {
	u := rs.person(user)
	home := rs.at(u.GetHome())
	home.do(&logpb.Command{RegisterUser: &logpb.UserHome{User: user, Home: home.region}})
	home.do(&logpb.Command{MoveUser: &logpb.UserHome{User: user, Home: home.region, NextHome: to, Moves: u.GetMoves() + 1}})
	rs.replicateAll(true)
	home.do(&logpb.Command{MoveUser: &logpb.UserHome{User: user, Home: to, Moves: u.GetMoves() + 2}})
	rs.replicateAll(true)
}

func TestUsersFromOutsideTheZoneCannotJoin(t *testing.T) {
	rs, room := newZone(t, "a0")
	aa := rs.at("aa")
	rs.moveTo("b1", "cc")
	invitation := &logpb.Invitation{Conv: room[:], Secret: "s", By: "a0", Uses: 5, Expires: aa.clock + 1000}
	aa.do(&logpb.Command{Invitation: &logpb.InvitationChange{Invitation: invitation}})
	another := event.PinnedRoom("a0", "", "ab")
	for _, user := range []string{"c0", "b1"} { // the commands name the former home of b1
		with := membership(another, "a0", "a0", user)
		with.Zone = zones[room]
		for _, cmd := range []*logpb.Command{
			{CreatePinnedRoom: with},
			{AddMembers: membership(room, "a0", "b0", user)},
			{Invitation: &logpb.InvitationChange{Invitation: invitation, Joins: membership(room, "", user).GetMembers()[0]}},
			{Joins: &logpb.Joins{Conv: room[:], Secret: "s", Members: membership(room, "", user).GetMembers()}},
		} {
			want := coded.New(coded.Forbidden, sentence.ZoneExcludesUser(user, "ab", "cc"))
			require.Equal(t, want, aa.append(cmd)[0].Refusal)
		}
	}
	v, err := aa.Conversation(another)
	require.NoError(t, err)
	require.Nil(t, v)
	rs.replicateAll(true)
	rs.check()
}

func TestRoomNeedsAZoneThatMatchesItsIDAndRegion(t *testing.T) {
	rs := newTestRegions(t, regions...)
	defer rs.close()
	aa, room := rs.at("aa"), pinnedRooms[0]
	with := func(conv event.Conv, zone *logpb.Zone) *logpb.ConversationChange {
		m := membership(conv, "a0", "a0")
		m.Zone = zone
		return m
	}
	for name, c := range map[string]struct {
		m    *logpb.ConversationChange
		want coded.Code
	}{
		"no zone":        {with(room, nil), coded.BadRequest},
		"no regions":     {with(room, &logpb.Zone{Name: "ab"}), coded.BadRequest},
		"an ordinary ID": {with(rooms[0], zones[room]), coded.BadRequest},
		"other regions":  {with(room, zones[pinnedRooms[1]]), coded.Forbidden},
	} {
		require.Equal(t, c.want, aa.append(&logpb.Command{CreatePinnedRoom: c.m})[0].Refusal.Code, name)
		snapshot := &logpb.ConversationSnapshot{Conv: c.m.GetConv(), Kind: event.ConvRoom, Zone: c.m.GetZone()}
		batch := &logpb.ReplicationBatch{Origin: "bb.1", Items: []*logpb.ReplicationItem{{Snapshot: snapshot}}}
		require.Equal(t, c.want, aa.apply(&logpb.Entry{Replicated: batch})[0].Refusal.Code, "a snapshot with %s", name)
	}
	require.Equal(t, coded.BadRequest, aa.append(&logpb.Command{CreateConversation: with(room, nil)})[0].Refusal.Code)
	aa.version = 3
	require.Equal(t, coded.Unsupported, aa.append(creation(room, "a0"))[0].Refusal.Code)
}

// However a member's home comes to be outside, that region gets nothing. Back in the zone they have the whole room.
func TestMemberWhoseHomeLeavesTheZoneSeesNothingUntilTheyReturn(t *testing.T) {
	for name, leave := range map[string]func(*testRegions){
		"a move": func(rs *testRegions) { rs.moveTo("b0", "cc") },
		"a takeover": func(rs *testRegions) {
			rs.at("cc").do(&logpb.Command{TakeOverUser: &logpb.UserHome{User: "b0", Home: "cc", Moves: 1}})
		},
		"two homes that settle": func(rs *testRegions) {
			for _, region := range []string{"bb", "cc"} {
				rs.at(region).do(&logpb.Command{RegisterUser: &logpb.UserHome{User: "b0", Home: region, Moves: 1}})
			}
		},
	} {
		for _, isRace := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s, during the join: %v", name, isRace), func(t *testing.T) {
				rs, room := newZone(t, "a0")
				aa := rs.at("aa")
				aa.do(&logpb.Command{AddMembers: membership(room, "a0", "b0")})
				if !isRace {
					rs.replicateAll(true)
				}
				leave(rs)
				rs.replicateAll(true)
				aa.say(room, "a0", "meanwhile")
				rs.replicateAll(true)
				rs.check()

				rs.moveTo("b0", "bb")
				rs.check()
				v, err := rs.at("bb").View(room, "b0")
				require.NoError(t, err)
				require.Empty(t, v.HistoryStart)
				require.Equal(t, "text of meanwhile", v.Last.Text)
			})
		}
	}
}

func TestStandbyGetsPinnedRoomsOnlyInsideTheZone(t *testing.T) {
	for standby, want := range map[string]int{"bb": 1, "cc": 0} {
		rs, room := newZone(t, "a0")
		aa := rs.at("aa")
		aa.notify(room, "a0") // moves with the user
		aa.giveStandby("a0", rs.at(standby))
		aa.say(room, "a0", "later")
		aa.notify(room, "a0")
		rs.replicateAll(true)
		rs.at(standby).lose(0) // it reconciles
		rs.replicateAll(true)
		rs.check()
		views, err := rs.at(standby).Conversations("a0", 0)
		require.NoError(t, err)
		require.Len(t, views, want, standby)
		notices, err := rs.at(standby).NoticesOf("a0")
		require.NoError(t, err)
		require.Len(t, notices, want, standby)
	}
}
