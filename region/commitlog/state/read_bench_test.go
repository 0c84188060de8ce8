package state

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// BenchmarkReconnect measures the reads of a web client's reconnect. Its user has 30 direct conversations and 20 rooms
// of ten, five of which have 30 unread messages.
func BenchmarkReconnect(b *testing.B) {
	rs := newTestRegions(b, "aa")
	defer rs.close()
	s := rs.at("aa")
	s.indexAll(Version)
	readAll := func(conv event.Conv) {
		upto := logpb.FromCursor(event.Cursor{event.Pos(s.say(conv, "a0", "last"))})
		s.do(&logpb.Command{ReadMark: &logpb.ReadMark{Conv: conv[:], User: "a0", Upto: upto}})
	}

	var others []string
	for i := range 40 {
		others = append(others, fmt.Sprint("a", i+1))
	}
	for _, other := range others[:30] {
		readAll(s.directWith("a0", other))
	}
	for i := range 20 {
		members := others[12+i : 21+i : 21+i]
		room := s.room(append(members, "a0")...)
		readAll(room)
		for n := 0; i < 5 && n < 30; n++ {
			s.say(room, members[0], fmt.Sprint(n))
		}
	}
	require.NoError(b, s.Flush())

	activity := &logpb.ActivityQuery{User: "a0", Unread: true, Limit: 100}
	threads := &logpb.ThreadsQuery{User: "a0", OnlyUnread: true, Limit: 100}
	benchmarkRead(b, "hello", func() (any, error) { return s.Conversations("a0", 200) })
	benchmarkRead(b, "activity", func() (any, error) { return s.Activity(activity) })
	benchmarkRead(b, "watch", func() (any, error) { return s.Contacts("a0", others) })
	benchmarkRead(b, "blocks", func() (any, error) { return s.BlocksBy("a0") })
	benchmarkRead(b, "threads", func() (any, error) { return s.Threads(threads) })
}

// BenchmarkPageDetails measures what a page of 60 messages reads besides the messages.
func BenchmarkPageDetails(b *testing.B) {
	rs := newTestRegions(b, "aa")
	defer rs.close()
	s := rs.at("aa")
	s.indexAll(Version)
	room := s.room("a0", "a1")
	var ids []event.ID
	for i := range 60 {
		ids = append(ids, s.say(room, "a0", fmt.Sprint(i)))
	}
	require.NoError(b, s.Flush())
	events, _, err := s.Page(room, Query{Limit: len(ids)})
	require.NoError(b, err)

	benchmarkRead(b, "changes", func() (any, error) { return s.ChangesOf(room, ids, nil) })
	benchmarkRead(b, "replies", func() (any, error) { return s.Replies(room, events) })
}

func benchmarkRead(b *testing.B, name string, read func() (any, error)) {
	b.Helper()
	b.Run(name, func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			_, err := read()
			require.NoError(b, err)
		}
	})
}
