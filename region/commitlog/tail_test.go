package commitlog

import (
	"runtime"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// BenchmarkTailMemory compares the memory that cached rows take with what their cache counts.
func BenchmarkTailMemory(b *testing.B) {
	const rows, members = 4_000, 100
	for name, write := range map[string]func(conv event.Conv, i int) *logpb.Command{
		"message": func(conv event.Conv, i int) *logpb.Command { return say(conv, "ann", strconv.Itoa(i), "ok") },
		"text of 1 KB": func(conv event.Conv, i int) *logpb.Command {
			return say(conv, "ann", strconv.Itoa(i), strings.Repeat("x", 1_000))
		},
		"read mark": nil,
		"room": func(_ event.Conv, i int) *logpb.Command {
			id := event.KeyedRoom("ann", strconv.Itoa(i))
			return &logpb.Command{CreateConversation: &logpb.ConversationChange{Conv: id[:], By: "ann", Kind: event.ConvRoom, Members: []*logpb.Member{{User: "ann", Home: "us-east"}, {User: "ben", Home: "us-east"}}}}
		},
	} {
		b.Run(name, func(b *testing.B) {
			shard, conv := benchmarkShard(b)
			if name == "read mark" {
				m := &logpb.ConversationChange{Conv: conv[:], By: "ann"}
				for i := range members {
					m.Members = append(m.Members, &logpb.Member{User: "user-" + strconv.Itoa(i), Home: "us-east"})
				}
				r, err := shard.AppendSync(b.Context(), &logpb.Command{AddMembers: m})
				require.NoError(b, err)
				require.Nil(b, r.Refusal)
				origin := r.ID.Origin
				fill(b, shard, conv, rows/members+10)
				shard.shard.tail.reset(shard.LastRow())
				write = func(conv event.Conv, i int) *logpb.Command {
					return &logpb.Command{ReadMark: &logpb.ReadMark{Conv: conv[:], User: "user-" + strconv.Itoa(i%members), Upto: []*logpb.Pos{{Origin: origin, Seq: uint64(i/members + 3)}}}}
				}
			}
			for i := range rows {
				r, err := shard.AppendSync(b.Context(), write(conv, i))
				require.NoError(b, err)
				require.Nil(b, r.Refusal)
			}
			heap := func() float64 {
				var m runtime.MemStats
				runtime.GC()
				runtime.GC()
				runtime.ReadMemStats(&m)
				return float64(m.HeapAlloc)
			}
			t := shard.shard.tail
			held, counted, n := heap(), float64(t.bytes), float64(len(t.rows))
			t.reset(shard.LastRow())
			b.ReportMetric((held-heap())/n, "taken-B/row")
			b.ReportMetric(counted/n, "counted-B/row")
			b.ReportMetric(0, "ns/op")
		})
	}
}

// The cache of rows counts the memory that they take, so it has fewer of them the more they take.
func TestCachedRowsAreBoundedByMemory(t *testing.T) {
	t.Parallel()
	marks := make([]*logpb.ReadMark, 200)
	for i := range marks {
		marks[i] = &logpb.ReadMark{User: "u", Upto: []*logpb.Pos{{Origin: "x.1", Seq: 1}}}
	}
	c := newTail(0)
	for n := range uint64(tailRows) {
		c.add([]*state.Row{{N: n + 1, Change: &state.ReadMarksRaised{Marks: marks}}})
	}
	require.Less(t, c.bytes, tailBytes+1)
	require.Greater(t, c.bytes, tailBytes*9/10)
	const leastPerMark = 128 + 64 // the sizes of the two structures
	require.Less(t, len(c.rows)*len(marks)*leastPerMark, tailBytes)
	rows, held := c.rowsAfter(tailRows-1, 1)
	require.True(t, held)
	require.Len(t, rows, 1)
}

func TestFollowerCachesOnlyTheRowsThatItWillRead(t *testing.T) {
	cache := newTail(0)
	add := func(count int) {
		for range count {
			e := &event.Event{Kind: event.KindMessage}
			cache.add([]*state.Row{{N: cache.lastRow() + 1, Change: &state.EventAdded{Event: e}}})
		}
	}
	add(1000)
	require.Len(t, cache.rows, followerRows)

	cache.keepAfter(1000) // the search index
	add(1000)
	_, isCached := cache.rowsAfter(1000, 1)
	require.True(t, isCached)

	add(tailRows)
	require.Len(t, cache.rows, followerRows, "the index reads from disk now")

	cache.readers[&Feed{}] = struct{}{} // a leader
	add(2 * tailRows)
	require.Len(t, cache.rows, tailRows)
}
