package store

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// A database that is new, or was unavailable while rows were removed from the log, receives a copy of the log's
// state.
func TestDatabaseLacksRowsThatAreGone(t *testing.T) { storetest.Each(t, testCopy) }

func testCopy(t *testing.T, url string) {
	near, _ := migrate(t, url)
	us := newTestRegion(t, near, url)
	forget := func() {
		for _, shard := range us.Shards() {
			r, err := shard.AppendSync(t.Context(), &logpb.Command{Compact: &logpb.Compact{Bytes: math.MaxUint64, Upto: math.MaxUint64}})
			require.NoError(t, err)
			require.Nil(t, r.Refusal)
		}
	}
	for _, user := range []string{"ann", "ben"} {
		require.NoError(t, us.Homes.RegisterLocally(t.Context(), user))
	}
	room := us.room("ann", "ben", "cem")
	us.say(room, "ann", "one")
	gone := us.say(room, "ann", "two")
	us.do(room, &logpb.Command{ReadMark: &logpb.ReadMark{Conv: room[:], User: "ben", Upto: []*logpb.Pos{{Origin: gone.Origin, Seq: gone.Seq}}}})
	forget()
	st := us.open()
	us.copied(st, url)
	check := func(texts, members []string) {
		t.Helper()
		require.Equal(t, texts, rows(t, url, "SELECT text FROM events WHERE kind = 'message' ORDER BY ts, n"))
		require.Equal(t, members, rows(t, url, "SELECT member FROM members ORDER BY member"))
		require.Equal(t, []string{"3"}, rows(t, url, "SELECT seq::text FROM marks WHERE member = 'ben'"))
	}
	check([]string{"one", "two"}, []string{"ann", "ben", "cem"})
	require.Equal(t, []string{"a room"}, rows(t, url, "SELECT name FROM conversations"))

	require.NoError(t, st.Close())
	us.say(room, "ann", "three")
	us.do(room, &logpb.Command{PostEvent: &logpb.Event{Conv: room[:], From: "ann", Key: "d", Kind: event.KindDelete, RefOrigin: gone.Origin, RefSeq: gone.Seq}})
	us.do(room, &logpb.Command{RemoveMembers: &logpb.ConversationChange{Conv: room[:], By: "ann", Members: []*logpb.Member{{User: "cem"}}}})
	forget()
	us.say(room, "ann", "four")
	st = us.open()
	defer func() { require.NoError(t, st.Close()) }()
	us.copied(st, url)
	check([]string{"one", "", "three", "four"}, []string{"ann", "ben"})
}

func TestCopyIncludesAnEmptyRoom(t *testing.T) {
	t.Parallel()
	url := storetest.Database(t)
	near, _ := migrate(t, url)
	us := newTestRegion(t, near, url)
	room := us.room("ann")
	us.say(room, "ann", "goodbye")
	us.do(room, &logpb.Command{RemoveMembers: &logpb.ConversationChange{Conv: room[:], By: "ann", Members: []*logpb.Member{{User: "ann"}}}})
	us.do(room, &logpb.Command{Compact: &logpb.Compact{Bytes: math.MaxUint64, Upto: math.MaxUint64}})
	st := us.open()
	defer func() { require.NoError(t, st.Close()) }()
	us.copied(st, url)
	us.holds(url, room)
}
