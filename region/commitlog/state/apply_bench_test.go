package state

import (
	"fmt"
	"io"
	"log/slog"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/engine"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// benchmarkState is a state on disk with large limits.
type benchmarkState struct {
	*State
	index uint64
}

func bench(b *testing.B) *benchmarkState {
	b.Helper()
	s, err := Open(engine.Config{Dir: b.TempDir(), Region: "aa", Logger: slog.New(slog.NewTextHandler(io.Discard, nil))})
	require.NoError(b, err)
	b.Cleanup(func() { require.NoError(b, s.Close()) })
	x := &benchmarkState{State: s}
	x.apply(b, &logpb.Entry{Bootstrap: &logpb.Bootstrap{Origin: "aa.1", Shards: 1}})
	return x
}

func (x *benchmarkState) apply(b *testing.B, entries ...*logpb.Entry) {
	b.Helper()
	batch := make([]Entry, len(entries))
	for i, e := range entries {
		x.index++
		batch[i] = Entry{Index: x.index, Decoded: e}
	}
	results, _, err := x.Apply(batch)
	if err != nil {
		b.Fatal(err)
	}
	for _, r := range results[len(results)-1] {
		if r.Refusal != nil {
			b.Fatal(r.Refusal)
		}
	}
}

// compact flushes and compacts the state, so that this does not run during the measurement.
func (x *benchmarkState) compact(b *testing.B) {
	b.Helper()
	require.NoError(b, x.Flush())
	require.NoError(b, engine.Pebble(x.DB).Compact(b.Context(), []byte{0}, []byte{0xff}, false))
}

// rooms creates rooms of a user and nine others, half of whom have another home region.
func (x *benchmarkState) rooms(b *testing.B, user string, n int) []event.Conv {
	b.Helper()
	convs := make([]event.Conv, n)
	for i := range convs {
		convs[i] = event.KeyedRoom(user, strconv.Itoa(i))
		members := []string{user}
		for j := range 9 {
			members = append(members, string(rune('a'+j%2))+strconv.Itoa(i*9+j))
		}
		x.apply(b, &logpb.Entry{Now: 1, Commands: []*logpb.Command{{CreateConversation: membership(convs[i], user, members...)}}})
	}
	return convs
}

const text = "a text as long as most of them are, or thereabouts, which is to say not very long at all"

// says returns an entry with events, numbered from from on, of a user in each conversation in turn.
func says(user string, convs []event.Conv, from, events int) *logpb.Entry {
	e := &logpb.Entry{Now: int64(from) / 10, Commands: make([]*logpb.Command, events)}
	for i := range e.Commands {
		n := from + i
		e.Commands[i] = &logpb.Command{PostEvent: &logpb.Event{
			Conv: convs[n%len(convs)][:], From: user, Key: "7b0f6c1e-" + strconv.Itoa(n), Kind: event.KindMessage, Text: text,
		}}
	}
	return e
}

// BenchmarkApply measures the cost of one event, in entries of several sizes.
func BenchmarkApply(b *testing.B) {
	for _, events := range []int{1, 16, 256} {
		b.Run(fmt.Sprint(events), func(b *testing.B) {
			x := bench(b)
			convs := x.rooms(b, "ann", 1_000)
			entries := make([]*logpb.Entry, 0, b.N/events+1)
			for n := 0; n < b.N; n += events {
				entries = append(entries, says("ann", convs, n, min(events, b.N-n)))
			}
			b.ReportAllocs()
			b.ResetTimer()
			for _, e := range entries {
				x.apply(b, e)
			}
		})
	}
}

// BenchmarkPage reads a page of 50 events from the end of a conversation with 1,000.
func BenchmarkPage(b *testing.B) {
	x := bench(b)
	convs := x.rooms(b, "ann", 100)
	for n := 0; n < 100_000; n += 1_000 {
		x.apply(b, says("ann", convs, n, 1_000))
	}
	x.compact(b)
	b.ReportAllocs()
	i := 0
	for b.Loop() {
		events, _, err := x.Page(convs[i%len(convs)], Query{Limit: 50})
		if err != nil || len(events) != 50 {
			b.Fatal(len(events), err)
		}
		i++
	}
}

// BenchmarkConversationList reads what a user with 20 conversations receives when they connect.
func BenchmarkConversationList(b *testing.B) {
	x := bench(b)
	users := make([]string, 100)
	for i := range users {
		users[i] = "user" + strconv.Itoa(i)
		convs := x.rooms(b, users[i], 20)
		x.apply(b, says(users[i], convs, i*1_000, 1_000))
	}
	x.compact(b)
	b.ReportAllocs()
	i := 0
	for b.Loop() {
		now := x.Snapshot()
		views, err := now.Conversations(users[i%len(users)], 200)
		if err != nil || len(views) != 20 {
			b.Fatal(len(views), err)
		}
		if err := now.Close(); err != nil {
			b.Fatal(err)
		}
		i++
	}
}
