package state

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// followedBy returns the threads that a user follows with their unread replies, and the replies in their activity.
func (s *testRegion) followedBy(user string) (found []string) {
	s.w.t.Helper()
	views, err := s.Threads(&logpb.ThreadsQuery{User: user, Limit: 100})
	require.NoError(s.w.t, err)
	for _, v := range views {
		found = append(found, fmt.Sprintf("%s with %d unread", logpb.ToID(v.GetRoot()), v.GetUnread()))
	}
	page, err := s.Activity(&logpb.ActivityQuery{User: user, Kind: activityReply, Limit: 100})
	require.NoError(s.w.t, err)
	for _, item := range page.GetItems() {
		found = append(found, item.GetEvent().GetKey())
	}
	return found
}

// nextHomeOf returns the record that gives a user a standby, or begins their move.
func (rs *testRegions) nextHomeOf(user, next string) *logpb.UserHome {
	u := rs.person(user)
	rs.at(u.GetHome()).do(&logpb.Command{RegisterUser: &logpb.UserHome{User: user, Home: u.GetHome()}})
	return &logpb.UserHome{User: user, Home: u.GetHome(), NextHome: next, Moves: u.GetMoves() + 1}
}

func (rs *testRegions) addStandby(user, standby string) {
	u := rs.nextHomeOf(user, standby)
	rs.at(u.GetHome()).do(&logpb.Command{MoveUser: u})
	rs.replicateAll(true)
}

// newFollowedThread returns regions in which a0 follows a thread of a1 that has an unread reply.
func newFollowedThread(t *testing.T) (rs *testRegions, room event.Conv, root event.ID, want []string) {
	rs = newRetentionRegions(t, regions...)
	aa := rs.at("aa")
	room = aa.room("a1", "a0")
	root = aa.say(room, "a1", "root")
	aa.do(markThread(room, "a0", root, new(true)))
	aa.do(hiddenReply(room, "a1", "reply", root))
	return rs, room, root, []string{root.String() + " with 1 unread", "reply"}
}

// bb has the deletion, but neither the root nor the reply.
func TestFollowOfAThreadWithADeletedRootSurvivesAMove(t *testing.T) {
	rs, room, root, want := newFollowedThread(t)
	aa := rs.at("aa")
	aa.add(room, "a1", "b0")
	aa.refer(room, "a1", event.KindDelete, "deletion", root)
	rs.replicateAll(true)
	require.Equal(t, want, aa.followedBy("a0"))
	rs.addStandby("a0", "bb")
	require.Equal(t, want, rs.at("bb").followedBy("a0"))
}

// The former home becomes the standby of the new one while it is still dropping its replica.
func TestFollowSurvivesTheDropOfAReplicaThatIsNeededAgain(t *testing.T) {
	rs, room, _, want := newFollowedThread(t)
	aa, bb := rs.at("aa"), rs.at("bb")
	rs.move("a1", "aa", "bb")
	rs.move("a0", "aa", "bb")
	u := rs.nextHomeOf("a0", "aa")
	bb.do(&logpb.Command{PrepareMove: &logpb.PrepareMove{UserHome: u, Convs: [][]byte{room[:]}}})
	rs.replicateAll(true)
	aa.partOne(room)
	bb.do(&logpb.Command{MoveUser: u})
	rs.replicateAll(true)
	require.Equal(t, want, aa.followedBy("a0"))
}

func TestFollowReachesAStandbyThatWasAddedWhileTheUserHadLeft(t *testing.T) {
	rs, room, _, want := newFollowedThread(t)
	aa := rs.at("aa")
	aa.remove(room, "a0", "a0")
	rs.addStandby("a0", "bb")
	aa.add(room, "a1", "a0")
	rs.replicateAll(true)
	require.Equal(t, want, aa.followedBy("a0"))
	require.Equal(t, want, rs.at("bb").followedBy("a0"))
}

// The thread ends at the standby, which then gets a further reply.
func TestFollowSurvivesADeletionThatCrossesAReply(t *testing.T) {
	rs := newRetentionRegions(t, "aa", "bb")
	aa, bb := rs.at("aa"), rs.at("bb")
	room := aa.room("a0", "a1", "b0")
	rs.addStandby("a0", "bb")
	root := bb.say(room, "b0", "root")
	rs.replicateAll(true)
	aa.do(markThread(room, "a0", root, new(true)))
	rs.replicateAll(true)
	bb.refer(room, "b0", event.KindDelete, "deletion", root)
	aa.do(hiddenReply(room, "a1", "reply", root))
	rs.replicateAll(true)
	for _, s := range rs.sites {
		require.Equal(t, []string{root.String() + " with 1 unread", "reply"}, s.followedBy("a0"), s.region)
	}
}

// The marks were resent for the root's deletion. The standby then deletes all replies that it has, twice.
func TestFollowSurvivesTheDeletionOfAllAnnouncedReplies(t *testing.T) {
	rs := newRetentionRegions(t, "aa", "bb")
	aa, bb := rs.at("aa"), rs.at("bb")
	room := aa.room("a0", "b0")
	rs.addStandby("a0", "bb")
	root := bb.say(room, "b0", "root")
	replies := []event.ID{bb.do(hiddenReply(room, "b0", "one", root)), bb.do(hiddenReply(room, "b0", "two", root))}
	rs.replicateAll(true)
	aa.do(markThread(room, "a0", root, new(true)))
	bb.refer(room, "b0", event.KindDelete, "deletion", root)
	rs.replicateAll(true)

	for _, key := range []string{"three", "four"} {
		for _, id := range replies {
			bb.refer(room, "b0", event.KindDelete, id.String(), id)
		}
		require.Zero(t, bb.threadKeys())
		replies = []event.ID{aa.do(hiddenReply(room, "b0", key, root))}
		rs.replicateAll(true)
		require.Equal(t, []string{root.String() + " with 1 unread", key}, bb.followedBy("a0"))
	}
}

// The thread ends at the standby, which gets the marks from aa before it gets the reply from cc. cc has joined too late
// to have any mark.
func TestFollowSurvivesADeletionThatCrossesAReplyFromAThirdRegion(t *testing.T) {
	for _, deleter := range []string{"a1", "b0"} {
		rs := newRetentionRegions(t, regions...)
		aa, bb, cc := rs.at("aa"), rs.at("bb"), rs.at("cc")
		room, origin := aa.room("a0", "a1", "b0"), rs.at(rs.person(deleter).GetHome())
		rs.addStandby("a0", "bb")
		root := origin.say(room, deleter, "root")
		rs.replicateAll(true)
		aa.do(markThread(room, "a0", root, new(true)))
		aa.add(room, "a0", "c0")
		rs.replicateAll(true)
		cc.do(hiddenReply(room, "c0", "reply", root))
		aa.pull(cc, 100, true)
		origin.refer(room, deleter, event.KindDelete, "deletion", root)
		aa.pull(bb, 100, true)
		bb.pull(aa, 100, true)
		rs.replicateAll(true)
		want := []string{root.String() + " with 1 unread", "reply"}
		require.Equal(t, want, aa.followedBy("a0"), deleter)
		require.Equal(t, want, bb.followedBy("a0"), deleter)
	}
}

// bb has a replica, and has ended the thread, when it becomes the standby.
func TestFollowSurvivesAHandoverThatOvertakesAReply(t *testing.T) {
	rs := newRetentionRegions(t, regions...)
	aa, bb, cc := rs.at("aa"), rs.at("bb"), rs.at("cc")
	room := aa.room("a0", "b0")
	rs.replicateAll(true)
	root := bb.say(room, "b0", "root")
	rs.replicateAll(true)
	aa.do(markThread(room, "a0", root, new(true)))
	aa.add(room, "a0", "c0")
	rs.replicateAll(true)
	cc.do(hiddenReply(room, "c0", "reply", root))
	bb.refer(room, "b0", event.KindDelete, "deletion", root)
	aa.pull(cc, 100, true)
	aa.pull(bb, 100, true)
	aa.do(&logpb.Command{MoveUser: rs.nextHomeOf("a0", "bb")})
	bb.pull(aa, 100, true)
	rs.replicateAll(true)
	require.Equal(t, []string{root.String() + " with 1 unread", "reply"}, bb.followedBy("a0"))
}

// The standby lacks the mark because of an earlier version.
func TestMoveToTheStandbyHandsTheMarksOverAgain(t *testing.T) {
	rs, room, _, want := newFollowedThread(t)
	aa := rs.at("aa")
	aa.version, aa.meta.Version = 4, 4
	aa.remove(room, "a0", "a0")
	rs.addStandby("a0", "bb")
	aa.add(room, "a1", "a0")
	rs.replicateAll(true)
	require.Empty(t, rs.at("bb").followedBy("a0"))
	aa.version = Version
	aa.apply(&logpb.Entry{Commands: []*logpb.Command{{Upgrade: true}}})
	rs.move("a0", "aa", "bb")
	require.Equal(t, want, rs.at("bb").followedBy("a0"))
}

// a0 writes at home and at the standby, as during failovers, while others reply and delete.
func TestStandbyAndNextHomeListTheSameThreads(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		rs := newTestRegions(t, regions...)
		defer rs.close()
		room := rs.at("aa").room("a0", "a1", "c0")
		rs.replicateAll(true)
		messages := []event.ID{rs.at("aa").say(room, "a0", "root")}
		for i := range rapid.IntRange(1, 30).Draw(t, "steps") {
			user := rapid.SampledFrom([]string{"a0", "a0", "a1", "c0"}).Draw(t, "user")
			u, id := rs.person(user), rapid.SampledFrom(messages).Draw(t, "message")
			s, other := rs.at(u.GetHome()), rs.at(rapid.SampledFrom(regions).Draw(t, "other"))
			if u.GetNextHome() == other.region {
				s = other
			}
			s.clock += rapid.Int64Range(0, 3).Draw(t, "ms")
			switch what := rapid.IntRange(0, 7).Draw(t, "what"); {
			case what <= 1:
				mentions := []string{"a0"}[:what]
				if r := s.append(hiddenReply(room, user, fmt.Sprint(i), id, mentions...))[0]; r.Refusal == nil {
					messages = append(messages, r.ID)
				}
			case what == 2:
				s.try(markThread(room, user, id, new(rapid.Bool().Draw(t, "follow"))))
			case what == 3:
				deletion := &event.Event{Conv: room, From: user, Key: fmt.Sprint(i), Kind: event.KindDelete, Ref: id}
				s.try(&logpb.Command{PostEvent: logpb.FromEvent(deletion)})
			case other == s:
			case what == 4:
				rs.at(u.GetHome()).try(&logpb.Command{MoveUser: rs.nextHomeOf(user, other.region)})
			case what == 5:
				rs.replicateAll(true)
				requireInvisibleMove(rs, user, other.region)
				rs.at(u.GetHome()).partOne(room)
			default:
				s.pull(other, rapid.IntRange(1, 6).Draw(t, "rows"), true)
			}
		}
		rs.replicateAll(true)
		if u := rs.person("a0"); u.GetNextHome() != "" {
			require.Equal(t, rs.at(u.GetHome()).followedBy("a0"), rs.at(u.GetNextHome()).followedBy("a0"))
		}
	})
}

func requireInvisibleMove(rs *testRegions, user, to string) {
	rs.t.Helper()
	from := rs.person(user).GetHome()
	before := rs.at(from).followedBy(user)
	rs.move(user, from, to)
	require.Equal(rs.t, before, rs.at(to).followedBy(user))
}
