package search

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/cpu"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// BenchmarkLargeIndex adds, finds and removes messages like those of BenchmarkSearch in an index alone, without a log.
// They arrive in the order of their times, whereas BenchmarkSearch rebuilds the index room by room.
func BenchmarkLargeIndex(b *testing.B) {
	x, err := openIndex(b.TempDir(), vfs.Default, nil, slog.New(slog.DiscardHandler), func(error) {})
	require.NoError(b, err)
	defer func() { require.NoError(b, x.close()) }()

	r := rand.New(rand.NewPCG(1, 2))
	texts := newTexts(r)
	views := make([]*state.View, 5_000) // the busiest first
	var some []*state.View
	for i := range views {
		views[i] = &state.View{ID: event.KeyedRoom("everywhere", fmt.Sprint("room ", i)), Head: event.Cursor{{Origin: "us-east.k3f9ab"}}}
		if i%100 == 7 {
			some = append(some, views[i])
		}
	}

	nextRoom := rand.NewZipf(r, 1.1, 20, uint64(len(views)-1))
	messages := make([]*event.Event, *benchMessages)
	for i := range messages {
		v := views[nextRoom.Uint64()]
		v.Head[0].Seq++
		v.Active = event.Stamp{TS: 1_700_000_000_000 + int64(i)*100 + r.Int64N(100)}
		messages[i] = &event.Event{
			Conv: v.ID, Origin: v.Head[0].Origin, Seq: v.Head[0].Seq, Stamp: v.Active,
			From: fmt.Sprint("user-", r.IntN(1_000)), Text: texts.next(),
		}
	}
	benchmarkWrites(b, "index", x, messages, maxRows, func(e *event.Event) *document { return documentOf(e, e.Text) })

	benchmarkQueries(b, "one room", x, texts, views[107:108])
	benchmarkQueries(b, "somewhere", x, texts, some)
	benchmarkQueries(b, "everywhere", x, texts, views)

	remove := func(*event.Event) *document { return nil }
	oldest, rest := messages[:len(messages)/50], messages[len(messages)/50:]
	benchmarkWrites(b, "expire", x, oldest, maxRows, remove)
	r.Shuffle(len(rest), func(i, j int) { rest[i], rest[j] = rest[j], rest[i] })
	benchmarkWrites(b, "delete", x, rest[:len(rest)/200], 1, remove)
}

// benchmarkWrites reports what it costs to write messages in batches, with the compactions that this causes.
func benchmarkWrites(b *testing.B, name string, x *index, messages []*event.Event, size int, documentOf func(*event.Event) *document) {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	start := cpu.Used()
	for chunk := range slices.Chunk(messages, size) {
		batch := x.batch()
		for _, e := range chunk {
			if err := batch.put(e, documentOf(e)); err != nil {
				b.Fatal(err)
			}
		}
		require.NoError(b, batch.commit(*x.meta.Load()))
		batch.close()
	}
	cleanAll(b, x)
	require.NoError(b, x.db.Flush())
	require.Eventually(b, func() bool { return x.db.Metrics().Compact.NumInProgress == 0 }, time.Hour, 100*time.Millisecond)
	cost := cpu.Used() - start
	runtime.ReadMemStats(&after)

	b.Run(name, func(b *testing.B) {
		b.ReportMetric(float64(cost.Microseconds())/float64(len(messages)), "µs/message")
		b.ReportMetric(float64(after.Mallocs-before.Mallocs)/float64(len(messages)), "allocs/message")
		b.ReportMetric(float64(x.db.Metrics().Total().TablesSize)/float64(x.meta.Load().Messages), "bytes/message")
	})
}

// benchmarkQueries finds the first page of each query in a user's conversations.
func benchmarkQueries(b *testing.B, user string, x *index, texts *texts, convs []*state.View) {
	convs = slices.SortedFunc(slices.Values(convs), func(a, b *state.View) int { return cmp.Compare(b.Active.TS, a.Active.TS) })
	queries := texts.queries()

	for _, name := range slices.Sorted(maps.Keys(queries)) {
		q, err := parse(queries[name])
		require.NoError(b, err)

		for _, best := range []bool{false, true} {
			b.Run(fmt.Sprintf("%s/%s/best=%v", user, name, best), func(b *testing.B) {
				b.ReportAllocs()
				start := cpu.Used()
				var hits []hit
				for b.Loop() {
					scan, err := x.newScan(b.Context(), q, best, convs)
					require.NoError(b, err)
					hits, _, err = scan.page(nil, 20)
					require.NoError(b, scan.close())
					if !errors.Is(err, errTooMany) { // a refusal shows as no results
						require.NoError(b, err)
					}
				}
				b.ReportMetric(float64((cpu.Used()-start).Microseconds())/float64(b.N), "cpu-µs/op")
				b.ReportMetric(float64(len(hits)), "results")
			})
		}
	}
}

// texts makes messages of 12 words on average. The frequencies of the words follow Zipf's law, as in real texts.
type texts struct {
	r          *rand.Rand
	vocabulary []string
	nextWord   *rand.Zipf
}

func newTexts(r *rand.Rand) *texts {
	const words = 50_000
	t := &texts{r: r, vocabulary: make([]string, words), nextWord: rand.NewZipf(r, 1.1, 4, words-1)}
	for i := range t.vocabulary {
		letters := make([]byte, 2+r.IntN(8))
		for j := range letters {
			letters[j] = byte('a' + r.IntN(26))
		}
		t.vocabulary[i] = string(letters)
	}
	return t
}

func (t *texts) next() string {
	words := make([]string, 4+t.r.IntN(17))
	for i := range words {
		words[i] = t.vocabulary[t.nextWord.Uint64()]
	}
	return strings.Join(words, " ")
}

// queries returns searches by their names.
func (t *texts) queries() map[string]string {
	v := t.vocabulary
	return map[string]string{
		"common": quote(v[1]), "rare": quote(v[9_000]), "both": quote(v[3]) + quote(v[200]), "phrase": quote(v[1] + " " + v[2]),
		"typed common": v[1], "typed rare": v[9_000], "typed both": v[3] + " " + v[200],
		"typed start": v[200][:2],
	}
}

func quote(text string) string { return `"` + text + `"` }
