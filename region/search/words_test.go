package search

import (
	"encoding/json"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/event"
)

func TestWordsMatchAsTheyLook(t *testing.T) {
	for _, c := range []struct {
		text, query string
		want        bool
	}{
		{"エラー500", "500", true},
		{"エラー500", "エラー", true},
		{"ｴﾗｰ５００", "エラー500", true},
		{"サーバーdown", "down", true},
		{"〆3日", "3", true},
		{"エラー500", "エラー501", false},
		{"pass\u00adword", `"password"`, true},
		{"de\u200bploy\u2060ment", `"deployment"`, true},
		{"deployment", "\ufeffde\u200dploy", true},
		{"東\u200b京", "東京", true},
		{"葛\U000e0100城", "葛城", true},
		{"Auf\u200clage", "auflage", true},
		{"می\u200cخواهم", `"می خواهم"`, true},
		{"می\u200cخواهم", "میخواهم", true},
		{"می\u200cخواهم", "می\u200cخواهم", true},
		{"میخواهم", "می\u200cخواهم", true},
		{"من می خواهم", "می\u200cخواهم", true},
		{"کتاب ها", "کتابها", true},
		{"خطأ ٥٠٠", "500", true},
		{"error 509", "۵۰۹", true},
		{"त्रुटि ४०४", "404", true},
		{"รหัส๕๐๐", "500", true},
		{"tea time", "“tea time”", true},
		{"time for tea", "“tea time”", false},
	} {
		q, err := parse(c.query)
		require.NoError(t, err)
		require.Equal(t, c.want, q.matches(documentOf(&event.Event{}, c.text)), "%q in %q", c.query, c.text)
	}
	require.Equal(t, []Span{{3, 6}}, Spans("エラー500", "500"))
	require.Equal(t, []Span{{0, 8}}, Spans("می\u200cخواهم", "میخواهم"))
	require.Equal(t, []Span{{0, 9}}, Spans("pass\u00adword", "password"))
}

// An index with the words of a released version is corrected in place. It gets a format that the released version
// builds again after a rollback.
func TestIndexOfTheReleasedFormatIsCorrected(t *testing.T) {
	w := newWorld(t)
	room := w.room("a room", "ann")
	w.post(&event.Event{Conv: room, From: "ann", Text: "エラー500"})
	id := w.post(&event.Event{Conv: room, From: "ann", Text: "ー404"})
	found, err := w.region.ShardOf(room).Event(t.Context(), room, id)
	require.NoError(t, err)
	w.waitForIndexes()
	x := w.indexes.indexers[room.Shard(2)].index
	b := x.batch()
	defer b.close()
	require.NoError(t, b.put(found, &document{id: found.ID(), from: "ann", words: []string{"ー404"}}))
	m := *x.meta.Load()
	require.NoError(t, b.commit(m))
	require.Empty(t, w.find("ann", "404"))
	m.Format, m.Revision = 4, 1
	value, err := json.Marshal(m)
	require.NoError(t, err)
	require.NoError(t, x.db.Set([]byte{tableMeta}, value, pebble.NoSync))
	w.close()
	w.open()
	w.post(&event.Event{Conv: room, From: "ann", Text: "later"}) // so that the earlier index does not count as current
	require.Equal(t, []string{"ー404"}, w.find("ann", "404"))
	require.Equal(t, []string{"エラー500"}, w.find("ann", "500"))
	require.Equal(t, format, w.indexes.indexers[room.Shard(2)].index.meta.Load().Format)
}
