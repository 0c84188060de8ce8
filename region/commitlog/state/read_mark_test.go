package state

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// reads has read marks by user.
type reads map[string]event.Cursor

// mark sets a user's read mark and checks the result: events that the region lacks do not count, and a row is written
// only if the mark has changed.
func (s *testRegion) mark(conv event.Conv, user string, upto event.Cursor) Result {
	t := s.w.t
	t.Helper()
	c, err := s.Conversation(conv)
	require.NoError(t, err)
	before, err := s.ReadUpTo(conv, user)
	require.NoError(t, err)
	rows := len(s.live)
	r := s.apply(&logpb.Entry{Commands: []*logpb.Command{{ReadMark: &logpb.ReadMark{Conv: conv[:], User: user, Upto: logpb.FromCursor(upto)}}}})[0]
	want, told := before, 0
	if r.Refusal == nil {
		if want = before.Max(upto.Min(c.Head)); !want.Equal(before) {
			told = 1
		}
		t.Logf("%s at %d: %s has read %x up to %s", s.region, s.clock, user, conv[:2], want)
		if s.w.reads[conv] == nil {
			s.w.reads[conv] = make(reads)
		}
		s.w.reads[conv][user] = s.w.reads[conv][user].Max(want)
	}
	have, err := s.ReadUpTo(conv, user)
	require.NoError(t, err)
	require.Equal(t, want.String(), have.String(), "%s marked %s", user, upto)
	require.Len(t, s.live, rows+told)
	return r
}

// drawMark sets a read mark, up to the head of some region or beyond.
func (s *testRegion) drawMark(t *rapid.T) {
	conv := rapid.SampledFrom(s.w.rooms).Draw(t, "room")
	c, err := s.w.at(rapid.SampledFrom(regions).Draw(t, "as in")).Conversation(conv)
	require.NoError(t, err)
	var upto event.Cursor
	if c != nil {
		upto = c.Head
	}
	for _, p := range upto {
		upto = upto.With(p.Origin, uint64(max(0, int64(p.Seq)+rapid.Int64Range(-5, 1).Draw(t, "seq"))))
	}
	s.mark(conv, rapid.SampledFrom(users).Draw(t, "reader"), upto)
}

// readsOf returns the read marks of a conversation in this region.
func (s *testRegion) readsOf(conv event.Conv) map[string]string {
	s.w.t.Helper()
	marks, err := s.readMarks(conv)
	require.NoError(s.w.t, err)
	out := make(map[string]string)
	for _, m := range marks {
		out[m.GetUser()] = logpb.ToCursor(m.GetUpto()).String()
	}
	return out
}

// checkReads compares the read marks of a conversation in all regions with a replica. After the loss of a log some
// may be lost, but the regions still agree.
func (rs *testRegions) checkReads(conv event.Conv, replicas []string) {
	rs.t.Helper()
	all := make(reads)
	maps.Copy(all, rs.reads[conv])
	for _, e := range rs.said[conv] {
		for _, m := range e.Members {
			if e.Kind == event.KindJoin && !isUndo(e) {
				all[m.User] = all[m.User].Max(e.Before.With(e.Origin, e.Seq))
			}
		}
	}
	want := make(map[string]string)
	for user, upto := range all {
		want[user] = upto.String()
	}
	if slices.ContainsFunc(rs.sites, func(s *testRegion) bool { return s.founded > 1 }) && len(replicas) > 0 {
		want = rs.at(replicas[0]).readsOf(conv)
	}
	for _, region := range replicas {
		require.Equal(rs.t, want, rs.at(region).readsOf(conv), "who has read %x up to where, in %s", conv[:2], region)
	}
}

// toldReads returns the read marks of members according to the rows.
func (s *testRegion) toldReads() map[event.Conv]reads {
	told := make(map[event.Conv]reads)
	hear := func(conv event.Conv, marks ...*logpb.ReadMark) {
		for _, m := range marks {
			if told[conv] == nil {
				told[conv] = make(reads)
			}
			told[conv][m.GetUser()] = logpb.ToCursor(m.GetUpto())
		}
	}
	for _, r := range s.live {
		if c, ok := r.Change.(*ReadMarksRaised); ok {
			hear(event.Conv(c.Marks[0].GetConv()), c.Marks...)
		}
		conv, info := infoOf(r)
		hear(conv, info.ReadMarks...)
	}
	return told
}

func TestReadMarkOnlyGrows(t *testing.T) {
	rs := newTestRegions(t, regions...)
	defer rs.close()
	aa, bb, cc := rs.at("aa"), rs.at("bb"), rs.at("cc")
	room := aa.room("a0", "b0")
	aa.say(room, "a0", "one")
	rs.replicateAll(true)
	upto := event.Cursor{{Origin: aa.origin, Seq: 2}}

	t.Run("does not hide what comes later", func(t *testing.T) {
		require.Nil(t, bb.mark(room, "b0", event.Cursor{{Origin: aa.origin, Seq: 99}, {Origin: cc.origin, Seq: 1}}).Refusal)
		have, err := bb.ReadUpTo(room, "b0")
		require.NoError(t, err)
		require.Equal(t, upto, have)
	})
	t.Run("is for members", func(t *testing.T) {
		require.Equal(t, coded.NotFound, bb.mark(room, "c0", upto).Refusal.Code)
	})
	t.Run("is told to a region that comes to keep the conversation", func(t *testing.T) {
		aa.remove(room, "a0", "b0")
		aa.add(room, "a0", "c0")
		rs.replicateAll(false)
		require.Equal(t, upto.String(), cc.readsOf(room)["b0"])
	})
	t.Run("begins with who comes in", func(t *testing.T) {
		aa.say(room, "a0", "two")
		came := aa.add(room, "a0", "b0")
		aa.say(room, "a0", "three")
		rs.replicateAll(false)
		i := slices.IndexFunc(bb.live, func(r *Row) bool { return r.Event() != nil && r.Event().ID() == came })
		_, info := infoOf(bb.live[i])
		require.Equal(t, []*logpb.ReadMark{{User: "b0", Upto: []*logpb.Pos{{Origin: came.Origin, Seq: came.Seq}}}}, info.ReadMarks)
	})
	t.Run("comes back to a region that has lost its log", func(t *testing.T) {
		require.Nil(t, bb.mark(room, "b0", event.Cursor{{Origin: aa.origin, Seq: 7}}).Refusal)
		rs.replicateAll(false)
		held := bb.readsOf(room)
		bb.lose(0)
		require.Empty(t, bb.readsOf(room))
		rs.replicateAll(false)
		require.Equal(t, held, bb.readsOf(room))
	})
	rs.check()
}

// The read marks of a user who reads in two regions merge, in whatever order they arrive.
func TestReadMarksOfTwoRegionsMerge(t *testing.T) {
	rs := newTestRegions(t, regions...)
	defer rs.close()
	aa, bb := rs.at("aa"), rs.at("bb")
	room := aa.room("a0", "b0")
	rs.replicateAll(true)
	aa.say(room, "a0", "one")
	bb.say(room, "b0", "two")
	aa.mark(room, "a0", event.Cursor{{Origin: aa.origin, Seq: 2}})
	bb.mark(room, "a0", event.Cursor{{Origin: bb.origin, Seq: 1}})
	rs.replicateAll(true)
	both := event.Cursor{{Origin: aa.origin, Seq: 2}, {Origin: bb.origin, Seq: 1}}
	require.Equal(t, both.String(), bb.readsOf(room)["a0"])
	rs.check()
}

// A region may not know all regions with a replica when it writes a read mark. A region that knows more forwards it.
func TestReadMarkIsForwardedToUnknownReplicas(t *testing.T) {
	rs := newTestRegions(t, regions...)
	defer rs.close()
	aa, bb, cc := rs.at("aa"), rs.at("bb"), rs.at("cc")
	room := aa.room("a0", "b0")
	cc.do(&logpb.Command{CreateConversation: membership(room, "a0", "a0", "a1")}) // the same conversation, before cc has replicated it
	cc.say(room, "a1", "one")
	read := event.Cursor{{Origin: cc.origin, Seq: 2}}
	cc.mark(room, "a0", read)
	rs.replicateAll(true)
	have, err := bb.ReadUpTo(room, "a0")
	require.NoError(t, err)
	require.True(t, have.Covers(read), "%s", have)
	rs.check()
}

// The read marks that one entry sets in a conversation share a row, also if a user has several. An entry of an
// earlier version writes a row for each, like voters of that version.
func TestMarksOfOneEntryShareARow(t *testing.T) {
	const readers = 100
	rs := newTestRegions(t, "aa", "bb")
	defer rs.close()
	aa, bb := rs.at("aa"), rs.at("bb")
	names := make([]string, readers)
	for i := range names {
		names[i] = fmt.Sprintf("a%d", i)
	}
	room := aa.room(append(names, "b0")...)
	marks := func(seq uint64) (all []*logpb.ReadMark) {
		for _, name := range names {
			all = append(all, &logpb.ReadMark{Conv: room[:], User: name, Upto: []*logpb.Pos{{Origin: aa.origin, Seq: seq}}})
		}
		return all
	}
	aa.say(room, "a0", "one")
	aa.say(room, "a0", "two")
	before := len(aa.live)
	stranger := &logpb.ReadMark{Conv: room[:], User: "nobody", Upto: marks(2)[0].GetUpto()}
	aa.apply(&logpb.Entry{Commands: []*logpb.Command{{ReadMarks: marks(2)}, {ReadMarks: append(marks(3), stranger)}, {ReadMark: marks(3)[0]}}})
	require.Len(t, aa.live, before+1)
	require.Len(t, aa.live[before].Change.(*ReadMarksRaised).Marks, readers)
	rows, err := aa.Rows(uint64(before), 10)
	require.NoError(t, err)
	require.Len(t, rows, 1)
	require.Len(t, rows[0].Change.(*ReadMarksRaised).Marks, readers)
	require.Equal(t, uint64(3), rows[0].Change.(*ReadMarksRaised).Marks[readers-1].GetUpto()[0].GetSeq())
	rs.replicateAll(false)
	require.Equal(t, aa.readsOf(room), bb.readsOf(room))

	aa.say(room, "a0", "three")
	shared := marks(4)[1] // one mark of several users, of whom one is not a member
	shared.Others = []string{"a2", "nobody", "a3"}
	aa.apply(&logpb.Entry{Commands: []*logpb.Command{{ReadMarks: []*logpb.ReadMark{shared}}}})
	for user, want := range map[string]uint64{"a1": 4, "a2": 4, "a3": 4, "a4": 3, "nobody": 0} {
		read, err := aa.ReadUpTo(room, user)
		require.NoError(t, err)
		require.Equal(t, want, read.Get(aa.origin), user)
	}
	require.Len(t, aa.live[len(aa.live)-1].Change.(*ReadMarksRaised).Marks, 3)

	e := &logpb.Entry{Version: 2, Now: aa.clock, Commands: []*logpb.Command{{ReadMarks: marks(4)}, {ReadMark: marks(4)[0]}, {ReadMark: marks(4)[4]}}}
	results, rows, err := aa.Apply([]Entry{{Index: uint64(len(aa.log) + 1), Decoded: e}})
	require.NoError(t, err)
	require.Equal(t, coded.Unsupported, results[0][0].Refusal.Code, "it does not know marks of several users")
	require.Len(t, rows, 2)
}

// Messages of others count, of all regions. Other events, deleted messages and the user's own do not.
func TestMentionsBeforeTheCountedEventsCountOnce(t *testing.T) {
	aa := newRetentionRegions(t, "aa").at("aa")
	room := aa.room("a0", "a1")
	mention := func(from, key string, users ...string) event.ID {
		return aa.do(&logpb.Command{PostEvent: &logpb.Event{
			Conv: room[:], From: from, Key: key, Kind: event.KindMessage, Text: key, Mentions: users,
		}})
	}
	read := mention("a0", "read", "a1")
	require.Nil(t, aa.mark(room, "a1", event.Cursor{{Origin: read.Origin, Seq: read.Seq}}).Refusal)
	mention("a0", "by name", "a1")
	mention("a0", "both ways", "a1", event.MentionRoom)
	mention("a1", "own", event.MentionRoom)
	aa.refer(room, "a0", event.KindDelete, "deletion", mention("a0", "deleted", "a1"))
	for i := range maxCounted {
		aa.say(room, "a0", strconv.Itoa(i))
	}
	mention("a0", "recent", "a1")
	v, err := aa.View(room, "a1")
	require.NoError(t, err)
	require.Equal(t, &Unread{Messages: maxCounted + 2, Mentions: 3, More: true}, v.Unread)
}

func TestUnreadMessagesAreCounted(t *testing.T) {
	rs := newTestRegions(t, "aa", "bb")
	defer rs.close()
	aa, bb := rs.at("aa"), rs.at("bb")
	room := aa.room("a0", "b0")
	rs.replicateAll(true)
	require.Nil(t, bb.mark(room, "b0", event.Cursor{{Origin: aa.origin, Seq: 1}}).Refusal)
	expect := func(want *Unread) {
		t.Helper()
		rs.replicateAll(true)
		for _, s := range rs.sites {
			v, err := s.View(room, "b0")
			require.NoError(t, err)
			require.Equal(t, want, v.Unread, s.region)
		}
	}
	expect(nil)
	aa.say(room, "a0", "one")
	deleted := aa.say(room, "a0", "two")
	aa.refer(room, "a0", event.KindDelete, "three", deleted)
	aa.do(&logpb.Command{PostEvent: &logpb.Event{Conv: room[:], From: "a0", Key: "four", Kind: event.KindMessage, Text: "four", Mentions: []string{event.MentionRoom}}})
	rs.replicateAll(true)
	bb.refer(room, "b0", event.KindReaction, "five", deleted)
	bb.say(room, "b0", "six")
	expect(&Unread{Messages: 2, Mentions: 1})
	for i := range maxCounted {
		aa.say(room, "a0", strconv.Itoa(i))
	}
	expect(&Unread{Messages: maxCounted + 1, Mentions: 1, More: true})
	c, err := aa.Conversation(room)
	require.NoError(t, err)
	inner, err := aa.conversation(room)
	require.NoError(t, err)
	limit := &countLimit{events: 3, bytes: 1 << 20}
	for _, want := range []int{3, 0} {
		unread, err := aa.countUnread(inner, "b0", event.Cursor{{Origin: aa.origin, Seq: 1}}, limit)
		require.NoError(t, err)
		require.Equal(t, &Unread{Messages: want, More: true}, unread, "what one request may read")
	}
	require.Nil(t, aa.mark(room, "b0", c.Head).Refusal)
	expect(nil)
}
