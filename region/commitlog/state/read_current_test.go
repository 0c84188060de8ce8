package state

import (
	"fmt"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// agedRoom is a room in which a0 has mentioned a1, who reads nothing.
type agedRoom struct {
	*testRegion

	t       tester
	conv    event.Conv
	mention event.ID
	keys    int
}

func newAgedRoom(t tester, version uint32) *agedRoom {
	rs := newTestRegions(t)
	s := &testRegion{w: rs, region: "aa", origin: "aa.1", clock: 1_000, version: version, fs: vfs.NewCrashableMem()}
	s.open("state")
	s.apply(&logpb.Entry{Bootstrap: &logpb.Bootstrap{Origin: s.origin, Shards: 1}})
	rs.sites = []*testRegion{s}

	r := &agedRoom{testRegion: s, t: t, conv: event.KeyedRoom("a0", "one")}
	r.append(&logpb.Command{CreateConversation: membership(r.conv, "a0", "a0", "a1")})
	r.indexAll()
	r.mention = r.write(1, event.Event{Kind: event.KindMessage, Text: "old", Mentions: []string{"a1"}})[0]
	return r
}

func (r *agedRoom) indexAll() {
	for more := true; more; {
		more = r.apply(&logpb.Entry{Commands: []*logpb.Command{{IndexThreads: true}}})[0].Progress > 0
	}
}

// write posts some events n times, as a0.
func (r *agedRoom) write(n int, events ...event.Event) (ids []event.ID) {
	entry := &logpb.Entry{}
	for _, e := range slices.Repeat(events, n) {
		r.keys++
		e.Conv, e.From, e.Key = r.conv, "a0", fmt.Sprint(r.keys)
		entry.Commands = append(entry.Commands, &logpb.Command{PostEvent: logpb.FromEvent(&e)})
	}
	for _, result := range r.apply(entry) {
		require.Nil(r.t, result.Refusal)
		ids = append(ids, result.ID)
	}
	return ids
}

func (r *agedRoom) deleteAll(ids []event.ID) {
	var deletions []event.Event
	for _, id := range ids {
		deletions = append(deletions, event.Event{Kind: event.KindDelete, Ref: id})
	}
	r.write(1, deletions...)
}

// look reads what a1's client needs to list and open the room, and checks that the mention says "new" everywhere.
func (r *agedRoom) look() {
	entries, more, err := r.Page(r.conv, Query{Select: RoomEntries, Limit: 60})
	require.NoError(r.t, err)
	require.False(r.t, more)
	require.Len(r.t, entries, 3, "two joins and the mention")

	changes, err := r.ChangesOf(r.conv, []event.ID{r.mention}, nil)
	require.NoError(r.t, err)
	require.Equal(r.t, "new", changes[0].Edit.Text)
	require.Empty(r.t, changes[0].Reactions)

	_, _, err = r.Page(r.conv, Query{Select: Entries, Thread: r.mention, Limit: 60})
	require.NoError(r.t, err)

	v, err := r.View(r.conv, "a1")
	require.NoError(r.t, err)
	require.Equal(r.t, "new", v.LastMessage.Text)
	require.Equal(r.t, 1, v.Unread.Messages-v.Unread.InThreads)
	require.Equal(r.t, 1, v.Unread.Mentions)

	activity, err := r.Activity(&logpb.ActivityQuery{User: "a1", Kind: activityMention, Limit: 10})
	require.NoError(r.t, err)
	require.Len(r.t, activity.GetItems(), 1)
	require.Equal(r.t, "new", activity.GetItems()[0].GetEdit().GetText())
}

// roomPasts each add n times something that the room doesn't show.
var roomPasts = map[string]func(r *agedRoom, n int){
	"edits": func(r *agedRoom, n int) {
		r.write(n, event.Event{Kind: event.KindEdit, Ref: r.mention, Text: "draft", Mentions: []string{"a1"}})
	},
	"deletions": func(r *agedRoom, n int) { r.deleteAll(r.write(n, event.Event{Kind: event.KindMessage, Text: "oops"})) },
	"removed reactions": func(r *agedRoom, n int) {
		r.deleteAll(r.write(n, event.Event{Kind: event.KindReaction, Ref: r.mention, Text: "+1"}))
	},
	"replies": func(r *agedRoom, n int) {
		r.write(n, event.Event{Kind: event.KindMessage, Ref: r.mention, InThread: true, Text: "reply"})
	},
}

// roomWithPast writes a past at some version, and then upgrades the region.
func roomWithPast(t tester, version uint32, past string, n int) *agedRoom {
	r := newAgedRoom(t, version)
	roomPasts[past](r, n)
	r.write(1, event.Event{Kind: event.KindEdit, Ref: r.mention, Text: "new", Mentions: []string{"a1"}})
	r.append(&logpb.Command{AddMembers: membership(r.conv, "a0", "a2")})
	r.version = Version
	r.indexAll()
	return r
}

func TestOpeningARoomCostsTheSameWhateverItsPast(t *testing.T) {
	for past := range roomPasts {
		t.Run(past, func(t *testing.T) {
			allocations := func(version uint32, n int) float64 {
				r := roomWithPast(t, version, past, n)
				defer r.w.close()
				return testing.AllocsPerRun(3, r.look)
			}
			limit := 1.5 * allocations(Version, 210)
			require.Less(t, allocations(Version, 1100), limit)
			require.Less(t, allocations(versionCurrentState-1, 1100), limit, "after an upgrade")
		})
	}
}

func TestPageReadsAThreadOnceWhileTheIndexIsBuilt(t *testing.T) {
	r := newAgedRoom(t, versionCurrentState-1)
	defer r.w.close()
	replies := r.write(100, event.Event{Kind: event.KindMessage, Ref: r.mention, Text: "reply"})
	r.version = Version
	r.deleteAll(r.write(2, event.Event{Kind: event.KindReaction, Ref: replies[1], Text: "+1"})[:1])

	keys := r.keysReadBy(func() {
		changes, err := r.ChangesOf(r.conv, replies, nil)
		require.NoError(t, err)
		require.Empty(t, changes[0].Reactions)
		require.Len(t, changes[1].Reactions, 1)
	})
	require.Less(t, keys, 20*len(replies))
}

func BenchmarkOpenRoomWithPast(b *testing.B) {
	for past := range roomPasts {
		for _, n := range []int{100, 10_000} {
			b.Run(fmt.Sprint(past, "/", n), func(b *testing.B) {
				r := roomWithPast(b, Version, past, n)
				defer r.w.close()
				b.ReportAllocs()
				for b.Loop() {
					r.look()
				}
			})
		}
	}
}

func TestDeletedMessageIsAnEntryWhileItHasReplies(t *testing.T) {
	r := newAgedRoom(t, Version)
	defer r.w.close()
	isEntry := func() bool {
		entries, _, err := r.Page(r.conv, Query{Select: RoomEntries, Limit: 1})
		require.NoError(t, err)
		return entries[0].ID() == r.mention
	}

	r.deleteAll([]event.ID{r.mention})
	require.False(t, isEntry())
	replies := r.write(1, event.Event{Kind: event.KindMessage, Ref: r.mention, InThread: true, Text: "late"})
	require.True(t, isEntry())
	r.deleteAll(replies)
	require.False(t, isEntry())
}

func TestListedMessageKeepsItsEditWhenTheLogIsTrimmed(t *testing.T) {
	r := roomWithPast(t, Version, "edits", 3)
	defer r.w.close()
	trim := &logpb.TrimContent{Upto: uint64(len(r.live)), Before: event.MaxTS}
	r.apply(&logpb.Entry{Commands: []*logpb.Command{{TrimContent: trim}}})
	r.look()
}

// The runs are long enough to fill a word of the second level.
func TestBitmapsSkipExactlyTheExcludedEvents(t *testing.T) {
	r := newAgedRoom(t, Version)
	defer r.w.close()
	shown := []uint64{1, r.mention.Seq}
	for _, n := range []int{1, 59, 64, 129, 2 * wordBits * wordBits} {
		r.write(n, event.Event{Kind: event.KindReaction, Text: "+1"})
		shown = append(shown, r.write(1, event.Event{Kind: event.KindMessage, Text: "shown"})[0].Seq)
	}

	index := bitmaps{r: r.Reader, conv: r.conv, origin: r.origin}
	for seq := uint64(1); seq <= shown[len(shown)-1]; seq++ {
		i, isShown := slices.BinarySearch(shown, seq)
		next, err := index.nearest(Entries, 0, seq, false)
		require.NoError(t, err)
		require.Equal(t, shown[i], next)

		if !isShown {
			i--
		}
		previous, err := index.nearest(Entries, 0, seq, true)
		require.NoError(t, err)
		require.Equal(t, shown[i], previous)
	}
}

// checkCurrentIndexes compares a conversation's indexes with its events.
func (s *testRegion) checkCurrentIndexes(conv event.Conv) {
	t := s.w.t
	c, err := s.conversation(conv)
	require.NoError(t, err)
	if c == nil || c.settings.IsDeleted() {
		return
	}

	s.checkMemberIndex(conv)

	var want, have []string
	require.NoError(t, s.eachEvent(c, Query{}, func(e *event.Event) bool {
		if key := standingKey(e); key != nil {
			want = append(want, string(key))
		}

		isExcluded, err := s.exclusionsOf(e)
		require.NoError(t, err)
		for selection := Entries; selection <= RoomMessages; selection++ {
			seq, err := (&bitmaps{r: s.Reader, conv: conv, origin: e.Origin}).nearest(selection, 0, e.Seq, false)
			require.NoError(t, err)
			require.True(t, seq == e.Seq || isExcluded[selection], "%s hides %s from %d", s.region, e.ID(), selection)
		}
		return true
	}))

	prefix := append([]byte{tableStanding}, conv[:]...)
	require.NoError(t, s.scan(prefix, keyAfter(prefix), func(key, _ []byte) (bool, error) {
		have = append(have, string(key))
		return true, nil
	}))
	require.ElementsMatch(t, want, have)
}
