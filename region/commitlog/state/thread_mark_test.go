package state

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// hiddenReply returns the command for a reply that stays in its thread.
func hiddenReply(conv event.Conv, from, key string, ref event.ID, mentions ...string) *logpb.Command {
	return &logpb.Command{PostEvent: &logpb.Event{
		Conv: conv[:], From: from, Key: key, Kind: event.KindMessage, Text: key, Mentions: mentions,
		RefOrigin: ref.Origin, RefSeq: ref.Seq, InThread: true,
	}}
}

func markThread(conv event.Conv, user string, id event.ID, follow *bool, upto ...event.ID) *logpb.Command {
	return &logpb.Command{MarkThread: &logpb.MarkThread{
		Conv: conv[:], User: user, Event: logpb.FromID(id), Follow: follow, Upto: logpb.FromIDs(upto),
	}}
}

func (s *testRegion) threadView(conv event.Conv, user string, id event.ID) *logpb.ThreadView {
	s.w.t.Helper()
	views, err := s.Threads(&logpb.ThreadsQuery{Conv: conv[:], User: user, Events: []*logpb.Pos{logpb.FromID(id)}})
	require.NoError(s.w.t, err)
	require.Len(s.w.t, views, 1)
	return views[0]
}

// followers returns those of some users who follow a thread, each with their unread replies and mentions.
func (s *testRegion) followers(conv event.Conv, id event.ID, users ...string) string {
	s.w.t.Helper()
	var found []string
	for _, user := range users {
		if v := s.threadView(conv, user, id); v.GetFollowing() {
			found = append(found, fmt.Sprintf("%s:%d/%d", user, v.GetUnread(), v.GetMentions()))
		}
	}
	return strings.Join(found, " ")
}

// threadKeys returns the number of thread marks, and checks that their index has as many.
func (s *testRegion) threadKeys() int {
	counts := make(map[byte]int)
	for key := range s.dump() {
		counts[key[0]]++
	}
	require.Equal(s.w.t, counts[tableThreadMark], counts[tableThreadReader])
	require.LessOrEqual(s.w.t, counts[tableUnreadThread], counts[tableThreadMark])
	return counts[tableThreadMark]
}

func TestAuthorParticipantsAndMentionedUsersFollow(t *testing.T) {
	aa := newRetentionRegions(t, "aa").at("aa")
	all := []string{"a0", "a1", "a2", "a3"}
	room := aa.room(all...)
	root := aa.say(room, "a0", "root")
	first := aa.do(hiddenReply(room, "a1", "first", root, "a2", "stranger", event.MentionRoom))
	require.Equal(t, "a0:1/0 a1:0/0 a2:1/1", aa.followers(room, root, all...))
	require.Equal(t, 3, aa.threadKeys())

	aa.do(markThread(room, "a0", root, new(false)))
	aa.do(markThread(room, "a2", first, new(false), first))
	aa.do(markThread(room, "a3", root, new(true)))
	second := aa.do(hiddenReply(room, "a1", "second", first))
	require.Equal(t, "a1:0/0 a3:1/0", aa.followers(room, root, all...))

	aa.do(hiddenReply(room, "a0", "third", root)) // the clock stands still
	edit := hiddenReply(room, "a1", "edit", second, "a2")
	edit.PostEvent.Kind, edit.PostEvent.InThread = event.KindEdit, false
	aa.do(edit)
	require.Equal(t, "a0:2/0 a1:1/0 a2:2/1 a3:2/0", aa.followers(room, root, all...))

	require.Equal(t, coded.NotFound, aa.try(markThread(room, "a4", root, new(true))))
	require.Equal(t, coded.NotFound, aa.try(markThread(room, "a0", event.ID{Origin: aa.origin, Seq: 99}, new(true))))
	require.Equal(t, coded.BadRequest, aa.try(hiddenReply(room, "a0", "no ref", event.ID{})))
	_, err := aa.Threads(&logpb.ThreadsQuery{Conv: room[:], User: "a4", Events: logpb.FromIDs([]event.ID{root})})
	require.Equal(t, NotMember(room), err)

	dm := aa.direct()
	root = aa.say(dm, "a0", "root")
	aa.do(hiddenReply(dm, "a0", "reply", root))
	followed, err := aa.followedThreads(&logpb.ThreadsQuery{User: "b0", OnlyConvs: [][]byte{dm[:]}})
	require.NoError(t, err)
	require.Len(t, followed, 1)
	require.Equal(t, root, logpb.ToID(followed[0].mark.GetRoot()))
}

func TestOnlyAPlainMarkReadsRepliesThatStayInTheirThread(t *testing.T) {
	aa := newRetentionRegions(t, "aa").at("aa")
	room := aa.room("a0", "a1", "a2")
	root := aa.say(room, "a0", "root")
	aa.refer(room, "a0", event.KindMessage, "shown", root)
	last := aa.do(hiddenReply(room, "a0", "hidden", root, "a1", "a2"))
	v, err := aa.View(room, "a1")
	require.NoError(t, err)
	require.Equal(t, &Unread{Messages: 3, Mentions: 1, InThreads: 1, MentionsInThreads: 1}, v.Unread)
	require.Equal(t, []string{"hidden", "shown"}, []string{v.Last.Key, v.LastInRoom.Key})
	require.Equal(t, "a1:2/1 a2:2/1", aa.followers(room, root, "a1", "a2"))

	upto := []*logpb.Pos{logpb.FromID(last)}
	aa.do(&logpb.Command{ReadMarks: []*logpb.ReadMark{
		{Conv: room[:], User: "a1", Upto: upto, RoomOnly: true},
		{Conv: room[:], User: "a2", Upto: upto},
	}})
	require.Equal(t, "a1:1/1 a2:0/0", aa.followers(room, root, "a1", "a2"))
	v, err = aa.View(room, "a1")
	require.NoError(t, err)
	require.Nil(t, v.Unread)

	aa.do(markThread(room, "a1", root, nil, event.ID{Origin: aa.origin, Seq: 99}))
	aa.do(hiddenReply(room, "a0", "later", root))
	require.Equal(t, "a1:1/0", aa.followers(room, root, "a1"), "a mark doesn't cover the future")
}

func TestNewFollowerStartsAtTheirReadMark(t *testing.T) {
	rs := newRetentionRegions(t, "aa", "bb")
	aa, bb := rs.at("aa"), rs.at("bb")
	room := aa.room("a0", "a1", "b0")
	root := aa.say(room, "a0", "root")
	upto := []*logpb.Pos{logpb.FromID(aa.do(hiddenReply(room, "a0", "seen in the room", root)))}
	rs.replicateAll(true)
	aa.do(&logpb.Command{ReadMark: &logpb.ReadMark{Conv: room[:], User: "a1", Upto: upto}})
	bb.do(&logpb.Command{ReadMark: &logpb.ReadMark{Conv: room[:], User: "b0", Upto: upto}})
	aa.do(hiddenReply(room, "a1", "new", root, "b0"))
	rs.replicateAll(true)
	for _, s := range rs.sites {
		require.Equal(t, "a1:0/0 b0:1/1", s.followers(room, root, "a1", "b0"))
	}
}

func TestThreadsAreListedByTheirLatestReply(t *testing.T) {
	aa := newRetentionRegions(t, "aa").at("aa")
	room := aa.room("a0", "a1")
	old, young := aa.say(room, "a0", "old"), aa.say(room, "a0", "young")
	aa.do(markThread(room, "a0", aa.say(room, "a0", "without replies"), new(true)))
	for i, root := range []event.ID{old, young, old} {
		aa.clock++
		aa.do(hiddenReply(room, "a1", strconv.Itoa(i), root))
	}
	q := &logpb.ThreadsQuery{User: "a0", Limit: 1}
	for _, want := range []event.ID{old, young} {
		views, err := aa.Threads(q)
		require.NoError(t, err)
		require.Len(t, views, 1)
		require.Equal(t, want, logpb.ToID(views[0].GetRoot()))
		q.After = views[0].GetSortKey()
	}
	otherRoom := &logpb.ThreadsQuery{User: "a0", Limit: 1, OnlyConvs: [][]byte{rooms[0][:]}}
	for _, q := range []*logpb.ThreadsQuery{q, otherRoom} {
		views, err := aa.Threads(q)
		require.NoError(t, err)
		require.Empty(t, views)
	}
}

func TestThreadSummaryFollowsEditsAndDeletions(t *testing.T) {
	aa := newRetentionRegions(t, "aa").at("aa")
	room := aa.room("a0", "a1", "a2")
	root := aa.say(room, "a0", "root")
	aa.do(hiddenReply(room, "a1", "one", root))
	kept := aa.do(hiddenReply(room, "a2", "two", root))
	aa.refer(room, "a0", event.KindDelete, "deletion", aa.do(hiddenReply(room, "a0", "three", root)))
	aa.do(&logpb.Command{PostEvent: &logpb.Event{
		Conv: room[:], From: "a2", Key: "edit", Kind: event.KindEdit, RefOrigin: kept.Origin, RefSeq: kept.Seq,
		Text: strings.Repeat("€", maxPreview),
	}})
	v := aa.threadView(room, "", kept)
	require.EqualValues(t, 2, v.GetReplies())
	require.Equal(t, []string{"a2", "a1"}, v.GetParticipants())
	require.Equal(t, "text of root", v.GetFirst().GetText())
	require.Equal(t, kept, logpb.ToID(v.GetLastReply().GetId()))
	require.Equal(t, strings.Repeat("€", maxPreview/3), v.GetLastReply().GetText())
}

func TestReactionsDoNotHideTheRepliesOfAThread(t *testing.T) {
	aa := newRetentionRegions(t, "aa").at("aa")
	room := aa.room("a0", "a1")
	root := aa.say(room, "a0", "root")
	reply := aa.do(hiddenReply(room, "a1", "reply", root))
	commands := make([]*logpb.Command, maxCounted)
	for i := range commands {
		e := &event.Event{Conv: room, From: "a1", Key: strconv.Itoa(i), Kind: event.KindReaction, Text: "👍", Ref: root}
		commands[i] = &logpb.Command{PostEvent: logpb.FromEvent(e)}
	}
	aa.apply(&logpb.Entry{Commands: commands})
	views, err := aa.Threads(&logpb.ThreadsQuery{User: "a0", OnlyUnread: true, Limit: 1})
	require.NoError(t, err)
	require.Len(t, views, 1)
	require.Equal(t, reply, logpb.ToID(views[0].GetLastReply().GetId()))
}

func TestRepliesOfEarlierVersionsShowInTheRoom(t *testing.T) {
	rs := newRetentionRegions(t, "aa", "bb")
	aa, bb := rs.at("aa"), rs.at("bb")
	bb.version, bb.meta.Version = 3, 3
	room := aa.room("a0", "b0")
	root := aa.say(room, "a0", "root")
	here := aa.do(hiddenReply(room, "a0", "here", root, "b0"))
	rs.replicateAll(true)
	for _, id := range []event.ID{here, bb.do(hiddenReply(room, "b0", "there", root))} {
		e, err := bb.Event(room, id)
		require.NoError(t, err)
		require.False(t, e.InThread)
	}
	require.Zero(t, bb.threadKeys())
	require.Equal(t, coded.Unsupported, bb.try(markThread(room, "b0", root, new(true))))

	bb.version = Version
	bb.do(&logpb.Command{Upgrade: true})
	rs.replicateAll(true)
	require.Equal(t, "b0:1/1", bb.followers(room, root, "b0"))
}

func TestThreadMarksConverge(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		rs := newTestRegions(t, regions...)
		defer rs.close()
		all := []string{"a0", "b0", "c0"}
		room := rs.at("aa").room(all...)
		rs.replicateAll(true)
		roots := []event.ID{rs.at("aa").say(room, "a0", "root"), rs.at("bb").say(room, "a0", "root")} // one is a dup
		for range rapid.IntRange(1, 25).Draw(t, "steps") {
			s, user := rs.at(rapid.SampledFrom(regions).Draw(t, "at")), rapid.SampledFrom(all).Draw(t, "user")
			root := rapid.SampledFrom(roots).Draw(t, "root")
			s.clock += rapid.Int64Range(0, 3).Draw(t, "ms")
			switch other := rapid.SampledFrom(all).Draw(t, "other"); rapid.IntRange(0, 3).Draw(t, "what") {
			case 0:
				s.try(hiddenReply(room, user, other, root, other))
			case 1:
				s.try(markThread(room, user, root, new(rapid.Bool().Draw(t, "follow"))))
			case 2:
				s.try(markThread(room, user, root, nil, event.ID{Origin: s.origin, Seq: 99}))
			default:
				if from := rs.at(member(other).Home); from != s {
					s.pull(from, rapid.IntRange(1, 6).Draw(t, "rows"), rapid.Bool().Draw(t, "live"))
				}
			}
		}
		rs.replicateAll(false)
		for _, s := range rs.sites {
			for _, user := range all {
				require.Equal(t, rs.at("aa").threadView(room, user, roots[0]), s.threadView(room, user, roots[1]))
			}
		}
	})
}

func TestThreadMarksSurviveMovesAndALostLog(t *testing.T) {
	rs := newRetentionRegions(t, regions...)
	aa, bb, cc := rs.at("aa"), rs.at("bb"), rs.at("cc")
	room := aa.room("a0", "a1")
	followed, muted := aa.say(room, "a1", "followed"), aa.say(room, "a0", "muted")
	aa.do(hiddenReply(room, "a1", "read", followed))
	aa.do(markThread(room, "a0", followed, new(true)))
	aa.do(markThread(room, "a0", muted, new(false)))
	aa.do(hiddenReply(room, "a1", "unread", followed))
	aa.do(hiddenReply(room, "a1", "ignored", muted))
	check := func(s *testRegion) {
		t.Helper()
		require.Equal(t, "a0:1/0", s.followers(room, followed, "a0"))
		require.Empty(t, s.followers(room, muted, "a0"))
	}
	aa.add(room, "a0", "b0") // this replica begins without the marks
	rs.replicateAll(true)
	rs.move("a0", "aa", "bb")
	check(bb)
	rs.move("a0", "bb", "cc")
	check(cc)
	cc.lose(0)
	rs.replicateAll(true)
	check(cc)

	rs.move("a1", "aa", "bb")
	aa.partOne(room)
	require.Zero(t, aa.threadKeys())
}

func TestAuthorFollowsRepliesFromARegionWithoutTheRoot(t *testing.T) {
	rs := newRetentionRegions(t, "aa", "bb")
	aa, bb := rs.at("aa"), rs.at("bb")
	room := aa.room("a0")
	root := aa.say(room, "a0", "root")
	aa.add(room, "a0", "b0")
	rs.replicateAll(true)
	bb.do(hiddenReply(room, "b0", "reply", root))
	rs.replicateAll(true)
	require.Equal(t, "a0:1/0 b0:0/0", bb.followers(room, root, "a0", "b0"))
}

func TestThreadMarksEndWithTheirThreadUserOrRoom(t *testing.T) {
	rs := newRetentionRegions(t, "aa", "bb")
	aa, bb := rs.at("aa"), rs.at("bb")
	room := aa.room("a0", "b0")
	begin := func(key string) (root, reply event.ID) {
		root = aa.say(room, "a0", key)
		return root, aa.do(hiddenReply(room, "a0", "reply to "+key, root, "b0"))
	}
	requireMarks := func(want int) {
		t.Helper()
		rs.replicateAll(true)
		require.Equal(t, []int{want, want}, []int{aa.threadKeys(), bb.threadKeys()})
	}
	root, reply := begin("deleted")
	aa.refer(room, "a0", event.KindDelete, "first deletion", root)
	requireMarks(2)
	bb.do(markThread(room, "b0", root, new(false))) // it crosses the deletion
	aa.refer(room, "a0", event.KindDelete, "second deletion", reply)
	requireMarks(0)

	aa.keep(nil, 1)
	begin("expired")
	requireMarks(2)
	aa.wait(2 * dayMillis)
	bb.wait(2 * dayMillis)
	requireMarks(0)

	begin("erased")
	requireMarks(2)
	for _, s := range rs.sites {
		s.do(&logpb.Command{EraseEvents: &logpb.EraseEvents{Conv: room[:], User: "b0"}})
	}
	requireMarks(1)
	aa.do(configure(room, "a0", event.SettingDeleted))
	aa.finalizeDeletions()
	requireMarks(0)
}

func TestEndOfAThreadRemovesALimitedNumberOfMarks(t *testing.T) {
	aa := newRetentionRegions(t, "aa").at("aa")
	users := make([]string, maxEndedMarks+1)
	for i := range users {
		users[i] = "a" + strconv.Itoa(i)
	}
	room := aa.room(users...)
	root := aa.say(room, "a0", "root")
	var commands []*logpb.Command
	for _, user := range users {
		commands = append(commands, markThread(room, user, root, new(true)))
	}
	aa.apply(&logpb.Entry{Commands: commands})
	aa.refer(room, "a0", event.KindDelete, "deletion", root)
	require.Equal(t, 1, aa.threadKeys())
}

func TestThreadMarksAreBounded(t *testing.T) {
	aa := newRetentionRegions(t, "aa").at("aa")
	room := aa.room("a0", "a1")
	idle, active := aa.say(room, "a0", "idle"), aa.say(room, "a0", "active")
	aa.do(markThread(room, "a1", active, new(true)))
	aa.do(markThread(room, "a1", idle, new(true)))
	aa.clock++
	aa.do(markThread(room, "a1", active, nil))
	var commands []*logpb.Command
	for i := range uint64(maxThreadMarks - 1) {
		root := &logpb.Event{Conv: room[:], From: "a0", Key: strconv.FormatUint(i, 10), Kind: event.KindMessage}
		id := event.ID{Origin: aa.origin, Seq: active.Seq + 1 + i}
		commands = append(commands, &logpb.Command{PostEvent: root}, markThread(room, "a1", id, new(true)))
	}
	aa.apply(&logpb.Entry{Commands: commands})
	require.Equal(t, maxThreadMarks, aa.threadKeys())
	require.Empty(t, aa.followers(room, idle, "a1"))
	require.NotEmpty(t, aa.followers(room, active, "a1"))
}

// A client asks for its unread threads after each welcome. This user has read all of theirs.
func BenchmarkUnreadThreads(b *testing.B) {
	rs := newTestRegions(b, "aa")
	defer rs.close()
	aa := rs.at("aa")
	room := aa.room("a0", "a1")
	aa.indexAll(Version)
	seq := uint64(1)
	for range maxThreadMarks {
		seq++
		root := event.ID{Origin: aa.origin, Seq: seq}
		commands := []*logpb.Command{{PostEvent: &logpb.Event{
			Conv: room[:], From: "a0", Key: root.String(), Kind: event.KindMessage,
		}}}
		for range 10 {
			seq++
			commands = append(commands, hiddenReply(room, "a1", strconv.FormatUint(seq, 10), root))
		}
		read := markThread(room, "a0", root, nil, event.ID{Origin: aa.origin, Seq: seq})
		aa.apply(&logpb.Entry{Commands: append(commands, read)})
	}
	b.ReportAllocs()
	for b.Loop() {
		views, err := aa.Threads(&logpb.ThreadsQuery{User: "a0", OnlyUnread: true, Limit: 50})
		require.NoError(b, err)
		require.Empty(b, views)
	}
}

func TestReadMarkPassesTheRepliesBeforeManyEdits(t *testing.T) {
	r := newAgedRoom(t, Version)
	defer r.w.close()
	reply := event.Event{Kind: event.KindMessage, Ref: r.mention, InThread: true, Text: "reply", Mentions: []string{"a1"}}
	r.write(1, reply)
	reply.Ref = r.write(1, event.Event{Kind: event.KindMessage, Text: "another thread"})[0]
	r.write(maxPassed, event.Event{Kind: event.KindEdit, Ref: reply.Ref, Text: "draft"})
	last := r.write(1, reply)

	r.do(&logpb.Command{ReadMark: &logpb.ReadMark{Conv: r.conv[:], User: "a1", Upto: logpb.FromIDs(last)}})
	unread, err := r.Threads(&logpb.ThreadsQuery{User: "a1", OnlyUnread: true, Limit: 10})
	require.NoError(t, err)
	require.Empty(t, unread)
}
