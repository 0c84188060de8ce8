package search

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/objstorage/objstorageprovider"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// tableWriter writes sorted keys into files that an index can ingest.
type tableWriter struct {
	b      *testing.B
	db     *pebble.DB
	dir    string
	files  []string
	w      *sstable.Writer // nil between files
	toFile int             // keys that the present file takes
}

func (t *tableWriter) set(key, value []byte) {
	if t.w == nil {
		name := filepath.Join(t.dir, fmt.Sprintf("%c%d.sst", key[0], len(t.files)))
		file, err := vfs.Default.Create(name, vfs.WriteCategoryUnspecified)
		require.NoError(t.b, err)
		t.files, t.toFile = append(t.files, name), 1_000_000
		t.w = sstable.NewWriter(objstorageprovider.NewFileWritable(file), sstable.WriterOptions{
			Comparer: &comparer, TableFormat: t.db.TableFormat(), BlockSize: 16 << 10, FilterPolicy: bloom.FilterPolicy(10),
		})
	}
	if err := t.w.Set(key, value); err != nil {
		t.b.Fatal(err)
	}
	if t.toFile--; t.toFile == 0 {
		t.close()
	}
}

func (t *tableWriter) close() {
	if t.w != nil {
		require.NoError(t.b, t.w.Close())
		t.w = nil
	}
}

// BenchmarkLargeIndex finds messages like those of BenchmarkSearch in an index alone, without a log. Its files are written in
// their final order, so it can be large.
func BenchmarkLargeIndex(b *testing.B) {
	cache := pebble.NewCache(cacheBytes)
	defer cache.Unref()
	x, err := openIndex(b.TempDir(), vfs.Default, cache, slog.New(slog.DiscardHandler), func(error) {})
	require.NoError(b, err)
	defer func() { require.NoError(b, x.close()) }()
	r := rand.New(rand.NewPCG(1, 2))
	const rooms = 5_000
	texts := newTexts(r)
	nextRoom := rand.NewZipf(r, 1.1, 20, rooms-1)
	sizes := make([]int, rooms)
	for range *benchMessages {
		sizes[nextRoom.Uint64()]++
	}
	views := make([]*state.View, rooms)
	for i := range views {
		views[i] = &state.View{ID: event.KeyedRoom("everywhere", fmt.Sprint("room ", i)), MemberCount: i}
	}
	slices.SortFunc(views, func(a, b *state.View) int { return slices.Compare(a.ID[:], b.ID[:]) })
	dir := b.TempDir()
	documents, lists := &tableWriter{b: b, db: x.db, dir: dir}, &tableWriter{b: b, db: x.db, dir: dir}
	entries := make(map[string][]byte) // by term
	for _, v := range views {
		times := make([]int64, sizes[v.MemberCount])
		for i := range times {
			times[i] = 1_700_000_000_000 + r.Int64N(int64(*benchMessages)*100)
		}
		slices.Sort(times)
		for i, at := range slices.Backward(times) {
			e := &event.Event{Conv: v.ID, Origin: "us-east.k3f9ab", Seq: uint64(i + 1), From: "everywhere", Stamp: event.Stamp{TS: at}}
			if i > 0 && times[i-1] == at {
				continue // so that the places are in order
			}
			v.Active = e.Stamp.Max(v.Active)
			d, place := documentOf(e, texts.next()), placeOf(e)
			documents.set(documentKey(v.ID, place), d.encode())
			for _, t := range d.terms() {
				entries[t.text] = append(append(append(entries[t.text], v.ID[:convBytes]...), place...), byte(len(t.places)))
				entries[t.text] = append(entries[t.text], t.places...)
			}
		}
	}
	documents.close()
	for _, text := range slices.Sorted(maps.Keys(entries)) {
		prefix := append(append([]byte{tableTerm}, text...), 0)
		for list := entries[text]; len(list) > 0; {
			key, places := list[:convBytes+placeBytes], list[convBytes+placeBytes+1:]
			lists.set(append(prefix[:len(prefix):len(prefix)], key...), places[:list[len(key)]])
			list = places[list[len(key)]:]
		}
	}
	lists.close()
	require.NoError(b, x.db.Ingest(b.Context(), slices.Concat(documents.files, lists.files)))
	b.Run("index", func(b *testing.B) { b.ReportMetric(float64(x.bytes())/float64(*benchMessages), "bytes/message") })

	slices.SortFunc(views, func(a, b *state.View) int { return cmp.Compare(b.Active.TS, a.Active.TS) })
	some := slices.DeleteFunc(slices.Clone(views), func(v *state.View) bool { return v.MemberCount%100 != 7 })
	for user, convs := range map[string][]*state.View{"somewhere": some, "everywhere": views} {
		for name, text := range texts.queries() {
			for _, best := range []bool{false, true} {
				b.Run(fmt.Sprintf("%s/%s/best=%v", user, name, best), func(b *testing.B) {
					q, err := parse(text)
					require.NoError(b, err)
					for b.Loop() {
						scan, err := x.newScan(b.Context(), q, best, convs)
						require.NoError(b, err)
						hits, _, err := scan.page(nil, 20)
						b.ReportMetric(float64(len(hits)), "results")
						if errors.Is(err, errTooMany) {
							b.ReportMetric(1, "refused")
						} else {
							require.NoError(b, err)
						}
						require.NoError(b, scan.close())
					}
				})
			}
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
	}
}

func quote(text string) string { return `"` + text + `"` }
