package search

import (
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// model is an index beside a plain map of its messages.
type model struct {
	t        *testing.T
	r        *rand.Rand
	files    vfs.FS
	x        *index
	views    []*state.View
	messages map[string]*document // by sort key
}

var senders = []string{"ann", "bob", "eve"}

func newModel(t *testing.T, seed uint64) *model {
	m := &model{t: t, r: rand.New(rand.NewPCG(seed, 2)), files: vfs.NewMem(), messages: make(map[string]*document)}
	for i := range 12 {
		v := &state.View{ID: event.KeyedRoom("ann", fmt.Sprint(i))}
		if i%4 == 3 {
			copy(v.ID[:tagBytes], m.views[i-1].ID[:]) // they share a tag
		}
		m.views = append(m.views, v)
	}

	m.open()
	t.Cleanup(func() { require.NoError(t, m.x.close()) })
	return m
}

func (m *model) open() {
	var err error
	m.x, err = openIndex("index", m.files, nil, slog.New(slog.DiscardHandler), func(error) {})
	require.NoError(m.t, err)
}

func pick[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }

func (m *model) words(n int) string {
	words := make([]string, n)
	for i := range words {
		rank := m.r.IntN(1 + m.r.IntN(49))
		words[i] = []string{"te", "a", "公园", "tea", "b", "العالم", "عالم"}[rank%7] + strings.Repeat("t", rank/7)
	}
	return strings.Join(words, " ")
}

// change adds, edits and deletes messages in one batch, out of order and with equal times.
func (m *model) change() {
	m.x.limits.recent = pick(m.r, 1, 50, 400)
	b := m.x.batch()
	defer b.close()

	const perRoom, hours = 100, 50
	rooms := m.views[m.r.IntN(len(m.views)):]
	for _, n := range m.r.Perm(len(rooms) * perRoom)[:m.r.IntN(perRoom)] {
		v, seq := rooms[n/perRoom], uint64(1+n%perRoom)
		at := event.Stamp{TS: 3_600_000 * int64(1+seq*7%hours), N: uint16(seq / hours)}
		e := &event.Event{Conv: v.ID, Origin: "us-east.k3f9ab", Seq: seq, From: senders[seq%3], Stamp: at}
		v.Active = at.Max(v.Active)

		text := m.words(m.r.IntN(12))
		switch {
		case seq%5 == 0:
			text += " https://example.net"
			e.Files = []event.File{{Name: m.words(1) + ".pdf"}}
		case seq%49 == 0:
			text = m.words(150) // positions of two bytes
		}

		key := keyOf(e)
		sortKey := string(key.place()) + string(v.ID[:])
		d := documentOf(e, text)
		d = pick(m.r, d, d, d, d, m.messages[sortKey], nil)
		require.NoError(m.t, b.put(e, d))

		m.messages[sortKey] = d
		if d == nil {
			delete(m.messages, sortKey)
		}
	}
	require.NoError(m.t, b.commit(*m.x.meta.Load()))
}

func (m *model) drop(v *state.View) {
	for isDone := false; !isDone; {
		var err error
		isDone, err = m.x.drop(v.ID)
		require.NoError(m.t, err)
	}
	maps.DeleteFunc(m.messages, func(key string, _ *document) bool { return strings.HasSuffix(key, string(v.ID[:])) })
}

func (m *model) query() string {
	parts := make([]string, pick(m.r, 1, 1, 2, 2, 3, 4, 8))
	for i := range parts {
		parts[i] = pick(m.r, m.words(1), m.words(1), m.words(1), quote(m.words(1+m.r.IntN(3))),
			"from:"+pick(m.r, senders...),
			pick(m.r, "has:file", "has:link"),
			pick(m.r, "before:", "after:")+"1970-01-02")
	}
	return strings.Join(parts, " ")
}

// readAll returns the sort keys of all matches, without the index.
func (m *model) readAll(q *query, best bool, convs []*state.View) (keys []string) {
	for key, d := range m.messages {
		isInside := slices.ContainsFunc(convs, func(v *state.View) bool { return key[placeBytes:] == string(v.ID[:]) })
		isAfter := q.since == 0 || key[:timeBytes] <= string(timePrefix(q.since))
		isBefore := q.before == 0 || key[:timeBytes] > string(timePrefix(q.before))
		if !isInside || !isAfter || !isBefore || !q.matches(d) {
			continue
		}

		if best {
			key = string([]byte{q.rank(d.words)}) + key
		}
		keys = append(keys, key)
	}

	slices.Sort(keys)
	return keys
}

// search compares all pages of a random search with readAll, and returns the number of matches.
func (m *model) search() int {
	text := m.query()
	q, err := parse(text)
	require.NoError(m.t, err)

	best := pick(m.r, false, true)
	limit := 1 + m.r.IntN(30)
	convs := slices.DeleteFunc(slices.Clone(m.views), func(*state.View) bool { return m.r.IntN(3) == 0 })
	slices.SortFunc(convs, func(a, b *state.View) int { return b.Active.CompareTime(a.Active) })
	m.x.limits = limits{
		recent:           m.x.limits.recent,
		bytesPerDocument: pick[uint64](m.r, 1, math.MaxUint64, math.MaxUint64),
		prefix:           pick[uint64](m.r, 0, 1<<30),
		longPrefix:       pick[uint64](m.r, 0, 1<<30, 1<<30),
		documents:        pick(m.r, 9, 1_000),
		fewMessages:      pick(m.r, 0, 5),
		occurrences:      pick(m.r, 30, 1<<20),
	}

	var got []string
	var after []byte
	for more := true; more; {
		scan, err := m.x.newScan(m.t.Context(), q, best, convs)
		require.NoError(m.t, err)
		var hits []hit
		hits, more, err = scan.page(after, limit)
		require.NoError(m.t, scan.close())
		require.NoError(m.t, err, text)
		require.True(m.t, len(hits) == limit || !more, text)

		for _, h := range hits {
			after = h.sortKey
			got = append(got, string(after))
			require.Equal(m.t, m.messages[string(placeIn(after))+string(h.conv[:])].id, h.id)
		}
	}

	require.Equal(m.t, m.readAll(q, best, convs), got, "%s, best=%v, %+v", text, best, m.x.limits)
	return len(got)
}

// A search finds what reading all messages finds, in the same order, however the index stores and reads them. Once all
// messages are gone, nothing of them remains.
func TestSearchFindsWhatReadingAllMessagesFinds(t *testing.T) {
	t.Parallel()
	for seed := range uint64(*modelSeeds) {
		m := newModel(t, seed)
		found := 0
		for range 60 {
			m.change()
			switch m.r.IntN(10) {
			case 0:
				m.drop(pick(m.r, m.views...))
			case 2, 3, 4:
				require.NoError(t, m.x.clean())
			case 5:
				cleanAll(t, m.x)
			case 1:
				require.NoError(t, m.x.close())
				m.open()
			}

			require.EqualValues(t, len(m.messages), m.x.meta.Load().Messages)
			for range 8 {
				found += m.search()
			}
		}
		require.Greater(t, found, 1_000)

		for _, v := range m.views {
			m.drop(v)
		}
		cleanAll(t, m.x)
		requireEmpty(t, m.x)
	}
}

var modelSeeds = flag.Int("seeds", 2, "histories for TestSearchFindsWhatReadingAllMessagesFinds")

func cleanAll(t testing.TB, x *index) {
	t.Helper()
	for !x.isClean() {
		require.NoError(t, x.clean())
	}
}

// requireEmpty checks that an index has only its position.
func requireEmpty(t *testing.T, x *index) {
	t.Helper()
	it, err := x.db.NewIter(nil)
	require.NoError(t, err)
	defer func() { require.NoError(t, it.Close()) }()

	for ok := it.First(); ok; ok = it.Next() {
		require.Equal(t, []byte{tableMeta}, it.Key())
	}
	require.Empty(t, x.contents.Load().segments)
	require.Zero(t, x.contents.Load().recentBytes)
	require.Zero(t, x.meta.Load().Messages)
}

// Searches share the recent messages with the writer, and may begin just before these become a segment.
func TestSearchIsUnaffectedByLaterWrites(t *testing.T) {
	t.Parallel()
	m := newModel(t, 1)
	q, err := parse("te")
	require.NoError(t, err)

	for range 20 {
		want := m.readAll(q, false, m.views)
		scan, err := m.x.newScan(t.Context(), q, false, m.views)
		require.NoError(t, err)
		m.change()

		hits, _, err := scan.page(nil, len(want)+1)
		require.NoError(t, errors.Join(err, scan.close()))
		var got []string
		for _, h := range hits {
			got = append(got, string(h.sortKey))
		}
		require.Equal(t, want, got)
	}
}

func TestBestMatchesAreAmongTheLatest(t *testing.T) {
	t.Parallel()
	m := newModel(t, 1)
	m.x.limits.recent = 1
	m.x.limits.bytesPerDocument = math.MaxUint64
	put := func(first, last int, text string) {
		b := m.x.batch()
		defer b.close()
		for seq := first; seq <= last; seq++ {
			e := &event.Event{Conv: m.views[0].ID, Seq: uint64(seq), From: "ann", Stamp: event.Stamp{TS: int64(seq)}}
			require.NoError(t, b.put(e, documentOf(e, text)))
		}
		require.NoError(t, b.commit(*m.x.meta.Load()))
	}
	best := func() uint64 {
		q, err := parse(`"tea"`)
		require.NoError(t, err)
		scan, err := m.x.newScan(t.Context(), q, true, m.views)
		require.NoError(t, err)
		hits, _, err := scan.page(nil, 1)
		require.NoError(t, errors.Join(err, scan.close()))
		return hits[0].id.Seq
	}

	put(1, 1, "tea tea tea")
	put(2, maxRanked+2, "tea and much else")
	require.EqualValues(t, maxRanked+2, best())

	put(500, 500, "")
	require.EqualValues(t, maxRanked+2, best(), "the matches in a segment with a removal still count")

	put(501, 501, "")
	require.EqualValues(t, 1, best(), "removed messages don't count")
}
