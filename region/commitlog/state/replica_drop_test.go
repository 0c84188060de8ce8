package state

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// move moves a user to another home region, like Region.MoveUser.
func (rs *testRegions) move(user, from, to string) {
	rs.t.Helper()
	home := rs.at(from)
	home.do(&logpb.Command{RegisterUser: &logpb.UserHome{User: user, Home: from}})
	moves := rs.person(user).GetMoves()
	for _, u := range []*logpb.UserHome{{Home: from, NextHome: to, Moves: moves + 1}, {Home: to, Moves: moves + 2}} {
		u.User = user
		home.do(&logpb.Command{MoveUser: u})
		rs.replicateAll(true)
	}
}

// A dropped replica does not come back when its former users move on.
func TestDroppedReplicaIsNotRestored(t *testing.T) {
	rs := newTestRegions(t, "aa", "bb", "cc")
	defer rs.close()
	aa := rs.at("aa")
	room := aa.room("a0")
	id := aa.say(room, "a0", "one")
	rs.move("a0", "aa", "bb")
	aa.partOne(room)
	rs.move("a0", "bb", "cc")
	for region, want := range map[string]bool{"aa": false, "cc": true} {
		e, err := rs.at(region).Event(room, id)
		require.NoError(t, err)
		require.Equal(t, want, e != nil, "in %s", region)
	}
}

// A region has all events of a conversation before its history region drops the replica, also if the users there have
// left the conversation.
func TestHistoryStaysReadableWhenReplicasGo(t *testing.T) {
	rs := newTestRegions(t, "aa", "bb")
	defer rs.close()
	aa, bb := rs.at("aa"), rs.at("bb")
	room := aa.room("a0")
	id := aa.say(room, "a0", "one")
	aa.add(room, "a0", "b0")
	rs.replicateAll(true)
	e, err := bb.Event(room, id)
	require.NoError(t, err)
	require.Nil(t, e, "it is read through aa")
	aa.remove(room, "a0", "a0")
	rs.replicateAll(true)
	e, err = bb.Event(room, id)
	require.NoError(t, err)
	require.NotNil(t, e, "nobody in aa keeps it")
}

// A user who was in a conversation, has moved, and joins again can still edit their messages.
func TestReturningAuthorCanEditOldMessages(t *testing.T) {
	rs := newTestRegions(t, "aa", "bb")
	defer rs.close()
	aa, bb := rs.at("aa"), rs.at("bb")
	room := aa.room("a0", "a1")
	id := aa.say(room, "a1", "one")
	aa.remove(room, "a0", "a1")
	rs.move("a1", "aa", "bb")
	aa.add(room, "a0", "a1")
	rs.replicateAll(true)
	bb.refer(room, "a1", event.KindEdit, "two", id)
}

// Of two concurrent moves, one succeeds.
func TestOneOfTwoConcurrentMovesWins(t *testing.T) {
	rs := newTestRegions(t, "aa", "bb", "cc")
	defer rs.close()
	aa := rs.at("aa")
	aa.do(&logpb.Command{RegisterUser: &logpb.UserHome{User: "a0", Home: "aa"}})
	first := &logpb.Command{MoveUser: &logpb.UserHome{User: "a0", Home: "aa", NextHome: "bb", Moves: 1}}
	aa.do(first)
	aa.do(first) // repeated
	for _, next := range []string{"ab", "cc"} {
		r := aa.append(&logpb.Command{MoveUser: &logpb.UserHome{User: "a0", Home: "aa", NextHome: next, Moves: 1}})[0]
		require.NotNil(t, r.Refusal, next)
		require.Equal(t, coded.Conflict, r.Refusal.Code)
	}
}

// Other regions receive a move from the former home region, after all events from there, and not earlier through a
// third region.
func TestMoveIsToldInOrder(t *testing.T) {
	rs := newTestRegions(t, "aa", "bb", "cc")
	defer rs.close()
	aa, bb, cc := rs.at("aa"), rs.at("bb"), rs.at("cc")
	notes := aa.room("a0")
	for _, cmd := range []*logpb.Command{{RegisterUser: &logpb.UserHome{User: "a0", Home: "aa"}}, {MoveUser: &logpb.UserHome{User: "a0", Home: "aa", NextHome: "bb", Moves: 1}}} {
		aa.do(cmd)
	}
	cc.pull(aa, 100, true)
	bb.pull(cc, 100, true)
	u, err := bb.UserHome("a0")
	require.NoError(t, err)
	require.Zero(t, u.GetMoves(), "bb has yet to hear of their conversations")
	rs.replicateAll(true)
	u, err = bb.UserHome("a0")
	require.NoError(t, err)
	require.Equal(t, uint32(1), u.GetMoves())
	view, err := bb.Conversation(notes)
	require.NoError(t, err)
	require.True(t, view.NeedsReplica)
}

// A region does not become the history region for events that it lacks.
func TestReplicaIsDroppedOnlyWhenCopied(t *testing.T) {
	rs := newTestRegions(t, "aa", "bb", "cc")
	defer rs.close()
	aa, bb := rs.at("aa"), rs.at("bb")
	room := aa.room("a0", "c0")
	aa.add(room, "a0", "b0")
	rs.replicateAll(true)
	bb.remove(room, "b0", "b0")
	part := &logpb.DropReplica{Conv: room[:], HistoryRegion: "cc", Upto: logpb.FromCursor(event.Cursor{{Origin: bb.origin, Seq: 1}})}
	r := bb.append(&logpb.Command{DropReplica: part})[0]
	require.NotNil(t, r.Refusal)
	require.Equal(t, coded.Conflict, r.Refusal.Code)
}

// dropSecondCopy lets both regions accept the same message. aa then drops its replica as far as bb has it, which
// leaves aa with only the first copy.
func dropSecondCopy(aa, bb *testRegion) (room event.Conv, first, second event.ID) {
	room = aa.room("a0", "b0")
	aa.w.replicateAll(true)
	first = aa.say(room, "b0", "message")
	aa.w.tick()
	second = bb.say(room, "b0", "message")
	aa.pull(bb, all, true)
	aa.remove(room, "a0", "a0")
	aa.partOne(room)
	return room, first, second
}

func TestDroppedDupReturnsAsADup(t *testing.T) {
	interleave(t, "", func(t *testing.T, aa, bb, _, _ *testRegion) {
		room, first, second := dropSecondCopy(aa, bb)
		bb.do(&logpb.Command{RegisterUser: &logpb.UserHome{User: "b0", Home: "bb"}})
		bb.do(&logpb.Command{MoveUser: &logpb.UserHome{User: "b0", Home: "bb", NextHome: "aa", Moves: 1}})
		aa.pull(bb, all, true)
		require.True(t, aa.fillOne(all))

		dup, err := aa.Event(room, second)
		require.NoError(t, err)
		require.Equal(t, []any{event.KindDup, first}, []any{dup.Kind, dup.Ref})
	})
}

func TestDroppedMessageReturnsWithTheRepliesToItsDup(t *testing.T) {
	interleave(t, "", func(t *testing.T, aa, bb, _, _ *testRegion) {
		room := aa.room("a0", "b0")
		aa.w.replicateAll(true)
		first := bb.say(room, "b0", "message")
		aa.w.tick()
		aa.refer(room, "a0", event.KindMessage, "reply", aa.say(room, "b0", "message"))
		aa.pull(bb, all, true)
		aa.remove(room, "a0", "a0")
		aa.partOne(room)
		aa.w.move("b0", "bb", "aa")

		keys, _ := aa.thread(room, Query{Thread: first, Forward: true})
		require.Equal(t, []string{"message", "reply"}, keys)
	})
}

func TestDeletionReachesAMessageWhoseDupWasDropped(t *testing.T) {
	for name, version := range map[string]uint32{"before the upgrade": versionKeptKeys - 1, "after it": Version} {
		interleave(t, name, func(_ *testing.T, aa, bb, _, _ *testRegion) {
			aa.version = version
			room, first, _ := dropSecondCopy(aa, bb)
			aa.version = bb.version
			aa.w.replicateAll(true)
			bb.refer(room, "b0", event.KindDelete, "deletion", first)
			aa.w.requireNowhere("text of message")
		})
	}
}

// aa drops a later event from bb, but keeps its own message, which bb doesn't have yet.
func TestPartlyDroppedReplicaListsItsLatestMessage(t *testing.T) {
	for _, dropped := range []string{event.KindReaction, event.KindMessage} {
		interleave(t, dropped, func(t *testing.T, aa, bb, _, _ *testRegion) {
			room := bb.room("b0", "a0")
			older := bb.say(room, "b0", "older")
			aa.w.replicateAll(true)
			kept := aa.say(room, "a0", "kept")
			aa.w.tick()
			bb.refer(room, "b0", dropped, "later", older)
			aa.pull(bb, all, true)
			aa.do(&logpb.Command{RegisterUser: &logpb.UserHome{User: "a0", Home: "aa"}})
			aa.do(&logpb.Command{MoveUser: &logpb.UserHome{User: "a0", Home: "bb", Moves: 1}})
			aa.partOne(room)

			c, err := aa.conversation(room)
			require.NoError(t, err)
			require.Equal(t, kept, c.lastListed)
			aa.w.replicateAll(true)
			aa.w.move("a0", "bb", "aa")
		})
	}
}
