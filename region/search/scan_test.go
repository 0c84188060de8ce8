package search

import (
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// A search finds what reading all messages finds, in the same order, however it uses the lists of the index.
func TestSearchFindsWhatReadingAllMessagesFinds(t *testing.T) {
	x, err := openIndex("index", vfs.NewMem(), nil, slog.New(slog.DiscardHandler), func(error) {})
	require.NoError(t, err)
	defer func() { require.NoError(t, x.close()) }()
	r := rand.New(rand.NewPCG(1, 2))
	nextWord := rand.NewZipf(r, 1.1, 2, 39)
	word := func() string {
		n := nextWord.Uint64()
		return []string{"te", "a", "公园", "tea", "b"}[n%5] + strings.Repeat("t", int(n/5))
	}
	words := func(n int) string {
		text := word()
		for range n {
			text += " " + word()
		}
		return text
	}
	users := []string{"ann", "bob", "eve"}
	const rooms, hours = 12, 50
	messages := make(map[string]*document) // by sort key
	views := make([]*state.View, rooms)
	for i := range views {
		views[i] = &state.View{ID: event.KeyedRoom("ann", fmt.Sprint(i))}
	}
	b := x.batch()
	put := func(v *state.View, seq uint64, isDeleted bool) {
		at := event.Stamp{TS: 3_600_000 * int64(1+seq*7%hours), N: uint16(seq / hours)}
		e := &event.Event{Conv: v.ID, Origin: "us-east.k3f9ab", Seq: seq, From: users[seq%3], Stamp: at}
		text := words(r.IntN(12))
		if seq%5 == 0 {
			text += " https://example.net"
			e.Files = []event.File{{Name: word() + ".pdf"}}
		}
		d := documentOf(e, text)
		key := string(append(placeOf(e), v.ID[:]...))
		if messages[key] = d; isDeleted {
			d = nil
			delete(messages, key)
		}
		v.Active = e.Stamp.Max(v.Active)
		require.NoError(t, b.put(e, d))
	}
	for range 2 { // the second time, each message is edited or deleted
		for i, v := range views {
			for seq := range uint64(4 + i*i) {
				put(v, seq, r.IntN(9) == 0)
			}
		}
		require.NoError(t, b.commit(*x.meta.Load()))
		require.NoError(t, x.db.Flush())
		b = x.batch()
	}
	require.EqualValues(t, len(messages), x.meta.Load().Messages)
	slices.SortFunc(views, func(a, b *state.View) int { return b.Active.CompareTime(a.Active) })

	parts := []func() string{
		word, word, word,
		func() string { return quote(words(r.IntN(3))) },
		func() string { return "from:" + users[r.IntN(3)] },
		func() string { return []string{"has:file", "has:link"}[r.IntN(2)] },
		func() string { return []string{"before:", "after:"}[r.IntN(2)] + "1970-01-02" },
	}
	found := 0
	for range 1_000 {
		var query []string
		for range 1 + r.IntN(4) {
			query = append(query, parts[r.IntN(len(parts))]())
		}
		text, best, limit := strings.Join(query, " "), r.IntN(2) == 0, 1+r.IntN(20)
		x.limits = []limits{defaultLimits, {documents: 1_000}, {word: 1 << 20, longPrefix: 1 << 20, documents: 9, entries: 100}}[r.IntN(3)]
		convs := views[r.IntN(rooms):]
		q, err := parse(text)
		require.NoError(t, err)

		var want, got []string
		for key, d := range messages {
			isInside := slices.ContainsFunc(convs, func(v *state.View) bool { return strings.HasSuffix(key, string(v.ID[:])) })
			isAfter := q.since == 0 || key[:6] <= string(timePrefix(q.since))
			isBefore := q.before == 0 || key[:6] > string(timePrefix(q.before))
			if !isInside || !isAfter || !isBefore || !q.matches(d) {
				continue
			}
			if best {
				key = string([]byte{q.rank(d.words)}) + key
			}
			want = append(want, key)
		}
		slices.Sort(want)
		var after []byte
		for more := true; more; {
			scan, err := x.newScan(t.Context(), q, best, convs)
			require.NoError(t, err)
			var hits []hit
			hits, more, err = scan.page(after, limit)
			require.NoError(t, err, text)
			require.True(t, len(hits) == limit || !more, text)
			for _, h := range hits {
				after = h.sortKey
				got = append(got, string(after))
				require.Equal(t, messages[string(after[len(after)-placeBytes-len(h.conv):])].id, h.id)
			}
			require.NoError(t, scan.close())
		}
		require.Equal(t, want, got, "%s in %d conversations, best=%v, %+v", text, len(convs), best, x.limits)
		found += len(got)
	}
	require.Greater(t, found, 1_000)
}
