package state

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// postMentioning posts an event with mentions, later than all before it.
func (s *testRegion) postMentioning(conv event.Conv, from, kind, key string, ref event.ID, users ...string) event.ID {
	s.w.t.Helper()
	s.clock++
	e := &event.Event{Conv: conv, From: from, Key: key, Kind: kind, Text: key, Ref: ref, Mentions: users}
	return s.do(&logpb.Command{PostEvent: logpb.FromEvent(e)})
}

func (s *testRegion) mention(conv event.Conv, from, key string, users ...string) event.ID {
	s.w.t.Helper()
	return s.postMentioning(conv, from, event.KindMessage, key, event.ID{}, users...)
}

// activity reads all pages of a query, two items at a time. It describes each item by its kind, the keys of its event
// and edit, and a star for each unread event.
func (s *testRegion) activity(q *logpb.ActivityQuery) (items []string) {
	s.w.t.Helper()
	for q.Limit = cmp.Or(q.GetLimit(), 2); ; {
		page, err := s.Activity(q)
		require.NoError(s.w.t, err)
		for _, x := range page.GetItems() {
			text := x.GetKind() + " " + x.GetEvent().GetKey()
			if x.GetEdit() != nil {
				text += "/" + x.GetEdit().GetKey()
			}
			items = append(items, text+strings.Repeat("*", int(x.GetUnread())))
		}
		if q.After = page.GetNext(); len(q.GetAfter()) == 0 {
			return items
		}
	}
}

func (s *testRegion) requireActivity(user string, want ...string) {
	s.w.t.Helper()
	require.Equal(s.w.t, want, s.activity(&logpb.ActivityQuery{User: user}), "%s in %s", user, s.region)
}

func (s *testRegion) countActivityKeys() (n int) {
	require.NoError(s.w.t, s.scan([]byte{tableActivity}, []byte{tableActivity + 1}, func(_, _ []byte) (bool, error) {
		n++
		return true, nil
	}))
	return n
}

func singleRegion(t *testing.T) *testRegion {
	rs := newTestRegions(t, "aa")
	t.Cleanup(rs.close)
	return rs.at("aa")
}

func TestActivityMergesMentionsRepliesAndReactions(t *testing.T) {
	aa := singleRegion(t)
	room, other := aa.room("a0", "a1", "a2"), aa.room("a1", "a0")
	own := aa.mention(room, "a0", "own", "a0", event.MentionRoom)
	aa.mention(room, "a1", "both", "a0", event.MentionRoom)
	foreign := aa.mention(room, "a1", "for another", "a2")
	aa.postMentioning(room, "a1", event.KindMessage, "first reply", own)
	aa.mention(other, "a1", "everyone", event.MentionRoom)
	aa.postMentioning(room, "a2", event.KindMessage, "second reply", own)
	aa.postMentioning(room, "a2", event.KindMessage, "not followed", foreign)
	aa.postMentioning(room, "a2", event.KindReaction, "to another", foreign)
	aa.postMentioning(room, "a0", event.KindReaction, "to oneself", own)
	last := aa.postMentioning(room, "a2", event.KindReaction, "thumbs", own)
	aa.requireActivity("a0", "reaction thumbs*", "reply second reply**", "mention everyone*", "mention both*")

	aa.mark(room, "a0", event.Cursor{{Origin: last.Origin, Seq: last.Seq - 1}})
	for _, x := range []struct {
		q    *logpb.ActivityQuery
		want []string
	}{
		{&logpb.ActivityQuery{Unread: true}, []string{"reaction thumbs*", "mention everyone*"}},
		{&logpb.ActivityQuery{Kind: activityMention}, []string{"mention everyone*", "mention both"}},
		{&logpb.ActivityQuery{Kind: activityReply}, []string{"reply second reply"}},
		{&logpb.ActivityQuery{Kind: activityReaction}, []string{"reaction thumbs*"}},
		{&logpb.ActivityQuery{Convs: [][]byte{other[:]}}, []string{"mention everyone*"}},
	} {
		x.q.User = "a0"
		require.Equal(t, x.want, aa.activity(x.q), x.q)
	}
}

func TestReplyThatMentionsAFollowerIsListedOnce(t *testing.T) {
	aa := singleRegion(t)
	room := aa.room("a0", "a1")
	root := aa.say(room, "a0", "root")
	aa.postMentioning(room, "a1", event.KindMessage, "reply", root, "a0")
	aa.requireActivity("a0", "mention reply*")
	require.Equal(t, []string{"reply reply*"}, aa.activity(&logpb.ActivityQuery{User: "a0", Kind: activityReply}))
}

func TestActivityFollowsEditsAndDeletions(t *testing.T) {
	aa := singleRegion(t)
	room := aa.room("a0", "a1")
	kept, added := aa.mention(room, "a1", "kept", "a0"), aa.say(room, "a1", "added")
	removed := aa.mention(room, "a1", "removed", "a0")
	aa.postMentioning(room, "a1", event.KindEdit, "one", added, "a0")
	aa.postMentioning(room, "a1", event.KindEdit, "two", added, "a0")
	aa.postMentioning(room, "a1", event.KindEdit, "typo", kept, "a0")
	aa.postMentioning(room, "a1", event.KindEdit, "never mind", removed)
	aa.requireActivity("a0", "mention added/two*", "mention kept/typo*")

	own := aa.say(room, "a0", "own")
	undone := aa.postMentioning(room, "a1", event.KindReaction, "undone", own)
	orphan := aa.postMentioning(room, "a1", event.KindReaction, "orphan", own)
	for i, id := range []event.ID{kept, added, removed, undone} {
		aa.refer(room, "a1", event.KindDelete, fmt.Sprint(i), id)
	}
	aa.requireActivity("a0", "reaction orphan*")
	aa.refer(room, "a0", event.KindDelete, "own gone", own)
	aa.requireActivity("a0")
	erase := &logpb.EraseEvents{Conv: room[:], User: "a1", Events: []*logpb.Pos{logpb.FromID(orphan)}}
	aa.do(&logpb.Command{EraseEvents: erase})
	require.Zero(t, aa.countActivityKeys(), "the index would show whom a deleted message mentioned")
}

func TestActivityHasOnlyWhatAMemberMaySee(t *testing.T) {
	aa := singleRegion(t)
	room := aa.room("a1")
	aa.mention(room, "a1", "before joining", event.MentionRoom)
	aa.mention(room, "a1", "by name", "a0", event.MentionRoom)
	aa.requireActivity("a0")
	aa.add(room, "a1", "a0")
	aa.mention(room, "a1", "after joining", event.MentionRoom)
	aa.requireActivity("a0", "mention after joining*", "mention by name")
	aa.remove(room, "a1", "a0")
	aa.requireActivity("a0")

	dm := event.Direct("a0", "a1")
	create := membership(dm, "a0", "a0", "a1")
	create.Kind = event.ConvDM
	aa.do(&logpb.Command{CreateConversation: create})
	aa.mention(dm, "a1", "direct", "a0")
	for _, change := range [][2]string{{BlockUser, UnblockUser}, {LeaveDM, ReopenDM}} {
		aa.do(&logpb.Command{ChangeRoom: &logpb.ConversationChange{Conv: dm[:], By: "a0", Kind: change[0]}})
		aa.requireActivity("a0")
		aa.do(&logpb.Command{ChangeRoom: &logpb.ConversationChange{Conv: dm[:], By: "a0", Kind: change[1]}})
		aa.requireActivity("a0", "mention direct*")
	}
}

func TestActivityExpires(t *testing.T) {
	aa := newRetentionRegions(t, "aa").at("aa")
	room := aa.room("a0", "a1")
	aa.mention(room, "a1", "old", "a0")
	aa.keep(nil, 30)
	aa.wait(29 * dayMillis)
	aa.mention(room, "a1", "new", "a0")
	aa.clock += 2 * dayMillis
	aa.do(&logpb.Command{AdvanceRetention: 2 * dayMillis})
	aa.requireActivity("a0", "mention new*") // before the sweep has deleted it
	aa.wait(1)
	require.Equal(t, 1, aa.countActivityKeys())
}

// A mention from behind a partition sorts among earlier items, and is unread although later messages were read.
func TestLateMentionIsUnreadAndListedOnce(t *testing.T) {
	interleave(t, "", func(t *testing.T, aa, bb, cc, _ *testRegion) {
		room := aa.room("a0", "a1", "b0", "c0")
		aa.w.replicateAll(true)
		bb.mention(room, "b0", "late", "a0")
		cc.mention(room, "b0", "late", "a0") // sent again in another region
		aa.clock += 100
		seen := aa.mention(room, "a1", "seen", "a0")
		aa.mark(room, "a0", event.Cursor{{Origin: seen.Origin, Seq: seen.Seq}})
		aa.pull(cc, all, true)
		aa.w.replicateAll(true)
		aa.requireActivity("a0", "mention seen", "mention late*")
	})
}

// A backfill copies the newest events first, so reactions arrive before their messages.
func TestActivityMovesWithItsUser(t *testing.T) {
	rs := newTestRegions(t, "aa", "bb")
	defer rs.close()
	aa, bb := rs.at("aa"), rs.at("bb")
	room := aa.room("a0")
	own := aa.say(room, "a0", "own")
	aa.add(room, "a0", "a1")
	other := aa.mention(room, "a1", "hello", "a0")
	aa.postMentioning(room, "a1", event.KindReaction, "thumbs", own)
	aa.postMentioning(room, "a0", event.KindReaction, "wave", other)
	rs.move("a0", "aa", "bb")
	for bb.fillOne(1) {
		v, err := bb.Conversation(room)
		require.NoError(t, err)
		page, err := bb.Activity(&logpb.ActivityQuery{User: "a0", Limit: 1})
		require.NoError(t, err)
		require.Equal(t, v.NeedsBackfill, page.GetIncomplete())
	}
	bb.requireActivity("a0", "reaction thumbs*", "mention hello*")
	rs.move("a1", "aa", "bb")
	bb.requireActivity("a1", "reaction wave*")
	aa.partOne(room)
	require.Zero(t, aa.countActivityKeys())
}

func TestStandbyHasTheActivityOfItsUsers(t *testing.T) {
	rs := newTestRegions(t, "aa", "bb")
	defer rs.close()
	aa := rs.at("aa")
	room := aa.room("a0", "a1")
	aa.setStandby("a0", "bb")
	read := aa.mention(room, "a1", "read", "a0")
	aa.mark(room, "a0", event.Cursor{{Origin: read.Origin, Seq: read.Seq}})
	aa.mention(room, "a1", "unread", "a0")
	rs.replicateAll(true)
	rs.at("bb").requireActivity("a0", "mention unread*", "mention read")
}

func TestUpgradeIndexesEarlierActivity(t *testing.T) {
	aa := singleRegion(t)
	aa.version, aa.meta.Version = 3, 3
	room := aa.room("a0", "a1")
	aa.mention(room, "a1", "first", "a0")
	commands := make([]*logpb.Command, maxIndexed)
	for i := range commands {
		e := &event.Event{Conv: room, From: "a0", Key: fmt.Sprint(i), Kind: event.KindMessage, Text: "hello"}
		e.Mentions = []string{event.MentionRoom}
		commands[i] = &logpb.Command{PostEvent: logpb.FromEvent(e)}
	}
	aa.append(commands...)
	aa.mention(room, "a1", "last", "a0")
	require.Zero(t, aa.countActivityKeys(), "voters of an earlier version must have the same state")

	aa.indexAll(versionActivity)
	page, err := aa.Activity(&logpb.ActivityQuery{User: "a0", Limit: 50})
	require.NoError(t, err)
	require.Len(t, page.GetItems(), 1, "a query examines a limited number of candidates")
	aa.requireActivity("a0", "mention last*", "mention first*")
}

// BenchmarkUnreadActivity is the request behind the badge, for a user with 50 rooms, 500 mentions and 100 threads.
func BenchmarkUnreadActivity(b *testing.B) {
	rs := newTestRegions(b, "aa")
	defer rs.close()
	aa := rs.at("aa")
	for i := range 50 {
		author := fmt.Sprint("a", i+1)
		room := aa.room(author, "a0")
		var last event.ID
		for j := range 10 {
			if last = aa.mention(room, author, fmt.Sprint(j), "a0"); j < 2 {
				aa.postMentioning(room, "a0", event.KindMessage, fmt.Sprint("question", j), last)
				aa.postMentioning(room, author, event.KindMessage, fmt.Sprint("answer", j), last)
			}
		}
		aa.mark(room, "a0", event.Cursor{{Origin: last.Origin, Seq: last.Seq}})
	}
	b.ReportAllocs()
	for b.Loop() {
		_, err := aa.Activity(&logpb.ActivityQuery{User: "a0", Unread: true, Limit: 100})
		require.NoError(b, err)
	}
}
