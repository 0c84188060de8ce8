package search

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/knob"
	"github.com/parley-chat/parley/region/event"
)

// sealEachMessage gives each message a segment of its own. The test must not be parallel.
func sealEachMessage(t *testing.T) {
	knob.IndexedRows.Turn(1)
	t.Cleanup(func() { knob.IndexedRows.Turn(0) })
}

func TestPurgeRemovesTheWordsOfSegments(t *testing.T) {
	const secret = "qzjx7wkv3"
	sealEachMessage(t)
	w := newWorld(t)
	room := w.room("a room", "ann")
	id := w.post(&event.Event{Conv: room, From: "ann", Text: "tea " + secret})
	w.post(&event.Event{Conv: room, From: "ann", Text: "tea"})
	w.waitForIndexes()

	ix := w.indexes.indexers[room.Shard(2)]
	hasSecret := func() bool {
		require.NoError(t, ix.purge(t.Context(), 0))
		names, err := filepath.Glob(filepath.Join(ix.dir, "*"))
		require.NoError(t, err)
		return slices.ContainsFunc(names, func(name string) bool {
			content, _ := os.ReadFile(name) // Pebble may have removed it since
			return bytes.Contains(content, []byte(secret))
		})
	}
	require.Empty(t, ix.index.contents.Load().recent)
	require.True(t, hasSecret())

	w.post(&event.Event{Conv: room, From: "ann", Kind: event.KindDelete, Ref: id})
	require.Equal(t, []string{"tea"}, w.find("ann", "tea"))
	require.False(t, hasSecret())
}

func TestErasureEmptiesAllSegments(t *testing.T) {
	sealEachMessage(t)
	w := newWorld(t)
	room := w.room("a room", "ann", "bob")
	w.waitForIndexes()
	for range 5 {
		w.post(&event.Event{Conv: room, From: "ann", Text: "tea"})
	}
	w.waitForIndexes()
	knob.IndexedRows.Turn(0)

	_, err := w.region.Eraser.Erase(t.Context(), "ann", false)
	require.NoError(t, err)
	w.waitForIndexes()
	requireEmpty(t, w.indexes.indexers[room.Shard(2)].index)
}

// A purge waits for the lists, but not for later deletions, which may never end.
func TestPurgeWaitsUntilItsDeletionsHaveLeftTheLists(t *testing.T) {
	x := newModel(t, 1).x
	x.limits.recent = 1
	put := func(row uint64, sent int64, text string) {
		b := x.batch()
		defer b.close()
		e := &event.Event{Conv: event.KeyedRoom("ann", "room"), From: "ann", Stamp: event.Stamp{TS: sent}}
		require.NoError(t, b.put(e, documentOf(e, text)))
		require.NoError(t, b.commit(meta{Row: row, IsComplete: true}))
	}
	put(1, 100, "first")
	put(2, 200, "second")
	put(3, 100, "")
	put(4, 200, "")

	for row := uint64(2); row <= 4; row++ {
		require.True(t, x.isCleanUpTo(row))
		require.False(t, x.isCleanUpTo(row+1))
		require.NoError(t, x.clean())
	}
}

func TestIndexThatIsBehindStillCleans(t *testing.T) {
	m := newModel(t, 1)
	for m.x.isClean() {
		m.change()
	}

	ix := &indexer{indexes: &indexSet{pacer: newPacer(true)}}
	next := m.x.contents.Load().segments[m.x.contents.Load().nextToClean()]
	_, err := ix.doChore(t.Context(), m.x, true)
	require.NoError(t, err)
	require.NotContains(t, m.x.contents.Load().segments, next)
}
