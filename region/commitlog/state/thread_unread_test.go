package state

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/parley-chat/parley/region/commitlog/engine"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// unreadLists returns a user's unread activity and threads. It asks for only those, or picks them from the whole lists.
func (s *testRegion) unreadLists(user string, asksForUnread bool) []string {
	var items []string
	for _, kind := range []string{activityMention, activityReply, activityReaction} {
		items = append(items, s.activity(&logpb.ActivityQuery{User: user, Kind: kind, Unread: asksForUnread})...)
	}
	views, err := s.Threads(&logpb.ThreadsQuery{User: user, OnlyUnread: asksForUnread, Limit: 1000})
	require.NoError(s.w.t, err)
	for _, v := range views {
		items = append(items, logpb.ToID(v.GetRoot()).String()+strings.Repeat("*", int(v.GetUnread())))
	}
	return append([]string{}, slices.DeleteFunc(items, func(x string) bool { return !strings.HasSuffix(x, "*") })...)
}

// forgetUnreadThreads leaves the thread marks as an earlier version has stored them.
func (s *testRegion) forgetUnreadThreads() {
	for key := range s.dump() {
		switch key[0] {
		case tableThreadReader:
			require.NoError(s.w.t, engine.Pebble(s.DB).Set([]byte(key), nil, pebble.NoSync))
		case tableUnreadThread:
			require.NoError(s.w.t, engine.Pebble(s.DB).Delete([]byte(key), pebble.NoSync))
		}
	}
	s.meta.Version = versionUnreadThreads - 1
}

func TestUnreadListsAreTheUnreadPartOfTheWholeLists(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		rs := newTestRegions(t, regions...)
		defer rs.close()
		for _, s := range rs.sites {
			s.indexAll(Version)
		}
		room := rs.at("aa").room("a0", "b0")
		rs.replicateAll(true)
		messages := []event.ID{rs.at("aa").say(room, "a0", "root"), rs.at("bb").say(room, "b0", "other")}
		if rapid.Bool().Draw(t, "dup") {
			messages = append(messages, rs.at("bb").say(room, "a0", "root"))
		}
		for i := range rapid.IntRange(10, 60).Draw(t, "steps") {
			s := rs.at(rapid.SampledFrom(regions).Draw(t, "at"))
			s.clock += rapid.SampledFrom([]int64{0, 1, 2, 3, 2 * maxClockLead}).Draw(t, "ms")
			if rapid.IntRange(0, 3).Draw(t, "replicate") == 3 {
				for _, from := range rs.sites {
					if from != s {
						s.pull(from, 100, true)
					}
				}
			}
			id := rapid.SampledFrom(messages).Draw(t, "message")
			if reply := s.drawThreadStep(t, room, id, fmt.Sprint(i)); !reply.IsZero() {
				messages = append(messages, reply)
			}
		}

		for _, s := range rs.sites {
			indexed := s.unreadLists("a0", true)
			s.forgetUnreadThreads()
			want := s.unreadLists("a0", false)
			require.Equal(t, want, indexed, s.region)
			s.upgrade()
			require.Equal(t, want, s.unreadLists("a0", true), "%s before the sweep", s.region)
			s.indexAll(Version)
			require.Equal(t, want, s.unreadLists("a0", true), "%s after the sweep", s.region)
		}
	})
}

// drawThreadStep does something about a message, or replicates. It returns the ID of the reply, if it has written one.
func (s *testRegion) drawThreadStep(t *rapid.T, room event.Conv, id event.ID, key string) event.ID {
	from := rapid.SampledFrom([]string{"b0", "b0", "a0"}).Draw(t, "from")
	mentions := rapid.SampledFrom([][]string{nil, {"a0"}, {event.MentionRoom}}).Draw(t, "mentions")
	post := hiddenReply(room, from, key, id, mentions...)
	var heads []*logpb.Pos
	if c, _ := s.conversation(room); c != nil {
		heads = logpb.FromCursor(c.heads)
	}

	switch what := rapid.Uint32().Draw(t, "what") % 12; what {
	case 0, 1, 2:
		post.PostEvent.InThread = what < 2
		return s.append(post)[0].ID
	case 3, 4:
		kinds := []string{event.KindEdit, event.KindReaction, event.KindDelete}
		post.PostEvent.Kind, post.PostEvent.InThread = rapid.SampledFrom(kinds).Draw(t, "kind"), false
		s.try(post)
	case 5:
		s.try(markThread(room, "a0", id, new(rapid.Bool().Draw(t, "follow"))))
	case 6:
		s.try(markThread(room, "a0", id, nil, id))
	case 7:
		s.try(markThread(room, "a0", id, nil, logpb.ToIDs(heads)...))
	case 8, 9:
		s.try(&logpb.Command{ReadMark: &logpb.ReadMark{Conv: room[:], User: "a0", Upto: heads, RoomOnly: what == 8}})
	case 10:
		s.w.at("aa").try(&logpb.Command{MoveUser: s.w.nextHomeOf("a0", "cc")})
		s.fillOne(rapid.IntRange(1, 20).Draw(t, "events"))
	default:
		if other := s.w.at(rapid.SampledFrom(regions).Draw(t, "other")); other != s {
			s.pull(other, rapid.IntRange(1, 40).Draw(t, "rows"), true)
		}
	}
	return event.ID{}
}

func TestReadMentionStaysReadAfterItsThreadMarkIsEvicted(t *testing.T) {
	v := newVeteran(t, pasts["threads"], maxThreadMarks+5)
	mentions := v.activity(&logpb.ActivityQuery{User: "ann", Kind: activityMention, Limit: 200})
	require.Len(t, mentions, maxThreadMarks+7)
	require.NotContains(t, mentions[len(mentions)-1], "*")
}

func TestUnreadReplyIsFoundBehindManyOtherEvents(t *testing.T) {
	v := newVeteran(t, func(v veteran, _ int) {
		v.post(event.Event{From: "ann", Kind: event.KindReaction, Ref: v.thread})
	}, 2*maxCounted)
	require.Contains(t, v.unreadLists("ann", true), v.thread.String()+"*")
}

// newReadThread returns regions in which a0 has read a thread with one reply.
func newReadThread(t *testing.T, members ...string) (rs *testRegions, room event.Conv, reply event.ID) {
	rs = newRetentionRegions(t, "aa", "bb")
	aa := rs.at("aa")
	aa.indexAll(Version)
	room = aa.room(members...)
	rs.replicateAll(true)
	root := aa.say(room, "a1", "root")
	reply = aa.do(hiddenReply(room, "a0", "read", root))
	aa.do(markThread(room, "a0", root, nil, reply))
	return rs, room, reply
}

func TestReplyToAnEarlierCopyOfTheRootIsUnread(t *testing.T) {
	rs, room, _ := newReadThread(t, "a0", "a1", "b0")
	bb := rs.at("bb")
	rs.at("aa").clock += 10
	root := rs.at("aa").say(room, "a1", "repeated")
	rs.at("aa").do(markThread(room, "a0", root, new(true)))
	first := bb.say(room, "a1", "repeated")
	bb.do(hiddenReply(room, "b0", "new", first))
	rs.replicateAll(true)
	require.Equal(t, []string{"reply new*", first.String() + "*"}, rs.at("aa").unreadLists("a0", true))
}

func TestMentionFromARegionWithoutTheThreadIsUnread(t *testing.T) {
	rs, room, reply := newReadThread(t, "a0", "a1")
	aa := rs.at("aa")
	join := aa.add(room, "a0", "b0")
	rs.replicateAll(true)
	mention := rs.at("bb").do(hiddenReply(room, "b0", "new", reply, "a0"))
	rs.replicateAll(true)
	upto := logpb.FromIDs([]event.ID{join, mention})
	aa.do(&logpb.Command{ReadMark: &logpb.ReadMark{Conv: room[:], User: "a0", Upto: upto, RoomOnly: true}})
	require.Equal(t, []string{"mention new*"}, aa.unreadLists("a0", true))
}

func TestMentionAfterAWrongClockIsUnread(t *testing.T) {
	rs, room, reply := newReadThread(t, "a0", "a1")
	aa := rs.at("aa")
	aa.mark(room, "a0", event.Cursor{}.With(reply.Origin, reply.Seq))
	aa.clock += yearMillis
	aa.say(room, "a1", "from the future")
	aa.clock -= yearMillis
	aa.mention(room, "a1", "new", "a0")
	require.Equal(t, []string{"mention new*"}, aa.unreadLists("a0", true))
}
