package search

import (
	"flag"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/cpu"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

var benchMessages = flag.Int("messages", 50_000, "messages for BenchmarkSearch")

// BenchmarkSearch indexes messages of 12 words on average, and finds some of them. The frequencies of the words and the
// sizes of the rooms follow Zipf's law, as in real texts.
func BenchmarkSearch(b *testing.B) {
	w := newWorld(b)
	w.indexes.Close()
	r := rand.New(rand.NewPCG(1, 2))
	const rooms = 5_000
	texts := newTexts(r)
	var pending sync.WaitGroup
	write := func(conv event.Conv, command *logpb.Command) {
		pending.Add(1)
		require.NoError(b, w.region.ShardOf(conv).Append(b.Context(), command, func(r state.Result, err error) {
			if err != nil || r.Refusal != nil {
				b.Error(r.Refusal, err)
			}
			pending.Done()
		}))
	}
	convs := make([]event.Conv, rooms)
	for i := range convs {
		users := []string{"everywhere", fmt.Sprint("user-", i%100)}
		if i%100 == 7 {
			users = append(users, "somewhere")
		}
		var command *logpb.Command
		convs[i], command = newRoom(fmt.Sprint("room ", i), users...)
		write(convs[i], command)
	}
	pending.Wait()
	nextRoom := rand.NewZipf(r, 1.1, 20, rooms-1)
	for i := range *benchMessages {
		conv := convs[nextRoom.Uint64()]
		e := &event.Event{Conv: conv, From: "everywhere", Key: fmt.Sprint("m", i), Kind: event.KindMessage, Text: texts.next()}
		write(conv, &logpb.Command{PostEvent: logpb.FromEvent(e)})
	}
	pending.Wait()
	start := cpu.Used()
	w.indexes = startIndexSet(Config{Shards: w.log.Shards, Logger: slog.New(slog.DiscardHandler), isUnpaced: true})
	w.waitForIndexes()
	for _, ix := range w.indexes.indexers {
		require.NoError(b, ix.index.db.Flush())
		require.NoError(b, ix.index.db.Compact(b.Context(), []byte{0}, []byte{0xff}, false))
	}
	cost := cpu.Used() - start
	status, _ := w.indexes.Status()
	require.EqualValues(b, *benchMessages, status.Messages)
	b.Run("index", func(b *testing.B) {
		b.ReportMetric(float64(cost.Microseconds())/float64(*benchMessages), "µs/message")
		b.ReportMetric(float64(status.Bytes)/float64(*benchMessages), "bytes/message")
	})
	for _, user := range []string{"somewhere", "everywhere"} {
		for name, query := range texts.queries() {
			for _, best := range []bool{false, true} {
				b.Run(fmt.Sprintf("%s/%s/best=%v", user, name, best), func(b *testing.B) {
					for b.Loop() {
						found, err := w.region.History.Search(b.Context(), commitlog.Search{User: user, Query: query, Best: best, Limit: 20})
						require.NoError(b, err)
						require.Empty(b, found.Failure)
					}
				})
			}
		}
	}
}
