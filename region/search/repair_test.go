package search

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"math"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// mark puts a file into the index of a conversation, and returns its name. It disappears when the index is built again.
func (w *world) mark(conv event.Conv) string {
	name := filepath.Join(w.indexes.indexers[conv.Shard(2)].dir, "marker")
	require.NoError(w.t, os.WriteFile(name, nil, 0o600))
	return name
}

// A search that meets damage fails as long as the index is built again.
func TestDamageFoundBySearchIsRepaired(t *testing.T) {
	sealEachMessage(t)
	w := newWorld(t)
	room := w.room("a room", "ann")
	w.post(&event.Event{Conv: room, From: "ann", Text: "hello"})
	w.waitForIndexes()
	marker := w.mark(room)
	documents := documentKey(room[:], nil)
	require.NoError(t, w.indexes.indexers[room.Shard(2)].index.db.DeleteRange(documents, endOf(documents), pebble.NoSync))
	q := commitlog.Search{User: "ann", Query: `"hello"`, Limit: 1}
	found, err := w.region.History.Search(t.Context(), q)
	require.NoError(t, err)
	require.Contains(t, found.Failure, "corrupt")
	require.Eventually(t, func() bool {
		found, err := w.region.History.Search(t.Context(), q)
		return err == nil && len(found.Messages) == 1
	}, time.Minute, time.Millisecond)
	require.NoFileExists(t, marker)
}

func TestIndexOfAnotherFormatIsBuiltAgain(t *testing.T) {
	w := newWorld(t)
	room := w.room("a room", "ann")
	w.post(&event.Event{Conv: room, From: "ann", Text: "hello"})
	w.waitForIndexes()

	for _, other := range []int{format - 1, format + 1} {
		marker := w.mark(room)
		x := w.indexes.indexers[room.Shard(2)].index
		m := *x.meta.Load()
		m.Format = other
		value, err := json.Marshal(m)
		require.NoError(t, err)
		require.NoError(t, x.db.Set([]byte{tableMeta}, value, pebble.NoSync))

		w.close()
		w.open()
		w.post(&event.Event{Conv: room, From: "ann", Text: "later"}) // so that the other index does not count as current
		require.Equal(t, []string{"hello"}, w.find("ann", "hello"))
		require.NoFileExists(t, marker)
	}
}

// An index that lacks rows which the log has removed is compared with the messages that the log has.
func TestIndexBehindTheLogIsCompared(t *testing.T) {
	w := newWorld(t)
	room := w.room("a room", "ann")
	first := w.post(&event.Event{Conv: room, From: "ann", Text: "first"})
	second := w.post(&event.Event{Conv: room, From: "ann", Text: "second"})
	w.waitForIndexes()
	marker := w.mark(room)
	x := w.indexes.indexers[room.Shard(2)].index
	b := x.batch() // a conversation that the state lacks
	dropped := &event.Event{Conv: event.KeyedRoom("ann", "dropped"), From: "ann", Text: "gone"}
	require.NoError(t, b.put(dropped, documentOf(dropped, dropped.Text)))
	require.NoError(t, b.commit(*x.meta.Load()))
	w.indexes.Close()
	w.post(&event.Event{Conv: room, From: "ann", Kind: event.KindDelete, Ref: first})
	w.post(&event.Event{Conv: room, From: "ann", Kind: event.KindEdit, Text: "edited", Ref: second})
	w.post(&event.Event{Conv: room, From: "ann", Text: "third"})
	w.run(room, &logpb.Command{Compact: &logpb.Compact{Upto: math.MaxUint64}})
	w.open()
	require.Equal(t, []string{"third", "edited"}, w.find("ann", "from:ann"))
	require.Empty(t, w.find("ann", "second"))
	status, _ := w.indexes.Status()
	require.EqualValues(t, 2, status.Messages)
	require.FileExists(t, marker)
}

// silentVoters are the other voters of a log, none of which answers.
type silentVoters struct{}

func (silentVoters) Transport(int, func() int64) commitlog.Transport {
	_, transport := raft.NewInmemTransport("a")
	return transport
}

func (silentVoters) Bootstrap(context.Context, int) (commitlog.BootstrapPlan, error) {
	return commitlog.BootstrapPlan{Voters: []string{"a", "b", "c"}}, nil
}

func (silentVoters) CheckCurrent(commitlog.LogID) error { return nil }

// After a crash the state of a voter may be older than its index, until there is a leader. The index is kept.
func TestIndexWaitsWhileTheLogIsAppliedAgain(t *testing.T) {
	logger := slog.New(slog.DiscardHandler)
	log := regiontest.OpenLog(t, commitlog.Config{Region: "us-east", Node: "a", Peers: silentVoters{}})
	dir := filepath.Join(folderOf(log.Shards()[0]), "shard-0")
	x, err := openIndex(dir, vfs.Default, nil, logger, func(error) {})
	require.NoError(t, err)
	b := x.batch()
	require.NoError(t, b.commit(meta{Row: 5, IsComplete: true}))
	b.close()
	require.NoError(t, x.close())

	indexes := startIndexSet(Config{Shards: log.Shards, Logger: logger})
	defer indexes.Close()
	require.Eventually(t, func() bool {
		s, _ := indexes.Status()
		return errors.Is(s.Err, errStateBehind)
	}, time.Minute, time.Millisecond)
	require.EqualValues(t, 5, indexes.indexers[0].index.meta.Load().Row)
}

// A search says that messages may be missing while the index lacks rows.
func TestSearchIsIncompleteWhileTheIndexIsBehind(t *testing.T) {
	w := newWorld(t)
	room := w.room("a room", "ann")
	w.post(&event.Event{Conv: room, From: "ann", Text: "hello"})
	w.waitForIndexes()
	isIncomplete := func() bool {
		found, err := w.region.History.Search(t.Context(), commitlog.Search{User: "ann", Query: "hello", Limit: 9})
		require.NoError(t, err)
		return found.IsIncomplete
	}
	w.indexes.pacer.slot <- struct{}{} // nothing is written
	w.post(&event.Event{Conv: room, From: "ann", Text: "hello again"})
	require.Eventually(t, isIncomplete, time.Minute, time.Millisecond)
	<-w.indexes.pacer.slot
	require.Eventually(t, func() bool { return !isIncomplete() }, time.Minute, time.Millisecond)
}

// A dropped conversation leaves nothing behind, and its messages can be added again.
func TestDroppedConversationIsAddedAgain(t *testing.T) {
	x, err := openIndex("index", vfs.NewMem(), nil, slog.New(slog.DiscardHandler), func(error) {})
	require.NoError(t, err)
	defer func() { require.NoError(t, x.close()) }()
	const messages = maxDropped + 1
	x.limits.recent = messages
	for range 2 {
		b := x.batch()
		for i := range messages {
			e := &event.Event{Conv: event.KeyedRoom("ann", "room"), From: "ann", Stamp: event.Stamp{TS: int64(i)}, Text: "hello"}
			require.NoError(t, b.put(e, documentOf(e, e.Text)))
		}
		require.NoError(t, b.commit(*x.meta.Load()))
		require.EqualValues(t, messages, x.meta.Load().Messages)
		for _, want := range []bool{false, true} {
			isDone, err := x.drop(event.KeyedRoom("ann", "room"))
			require.NoError(t, err)
			require.Equal(t, want, isDone)
		}
		cleanAll(t, x)
		requireEmpty(t, x)
	}
}

func TestStepsOfADropDoNotOverlap(t *testing.T) {
	x, err := openIndex("index", vfs.NewMem(), nil, slog.New(slog.DiscardHandler), func(error) {})
	require.NoError(t, err)
	defer func() { require.NoError(t, x.close()) }()
	x.limits.recent = maxDropped
	room := event.KeyedRoom("ann", "room")
	b := x.batch()
	for i := range maxDropped + 1 {
		e := &event.Event{Conv: room, From: "ann", Stamp: event.Stamp{TS: int64(i)}, Text: "hello"}
		require.NoError(t, b.put(e, documentOf(e, e.Text)))
	}
	require.NoError(t, b.commit(*x.meta.Load()))

	for range 2 {
		defer x.db.NewSnapshot().Close() // keeps Pebble from merging tombstones
		_, err := x.drop(room)
		require.NoError(t, err)
	}

	require.NoError(t, x.db.Flush())
	levels, err := x.db.SSTables(pebble.WithProperties())
	require.NoError(t, err)
	var fragments uint64
	for _, tables := range levels {
		for _, table := range tables {
			fragments += table.Properties.NumRangeDeletions
		}
	}
	require.EqualValues(t, 3, fragments, "one of the segment, and one of each step")
}

// The indexes use half of what the node leaves idle, from a quarter of a processor to a whole one.
func TestShareOfProcessors(t *testing.T) {
	require.InDelta(t, 0.25, shareOf(2, 2), 0)
	require.InDelta(t, 0.75, shareOf(2, 0.5), 0)
	require.InDelta(t, 1, shareOf(8, 1), 0)
}

// A node that was removed as a voter while it was down still has its index, which no deletion would reach.
func TestNodeWithoutALogRemovesItsIndex(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	require.NoError(t, os.MkdirAll(filepath.Join(dir, folderName, "shard-0"), 0o750))
	Start(Config{Shards: func() []*commitlog.Shard { return nil }, Dir: dir}).Close()
	require.NoDirExists(t, filepath.Join(dir, folderName))
}

func TestIndexesComeAndGoWithTheirShards(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	room := w.room("plans", "ann")
	w.post(&event.Event{Conv: room, From: "ann", Text: "hello"})
	w.waitForIndexes()
	w.indexes.Close()
	dir := w.log.Config.Dir
	require.NoError(t, RemoveIndexes(dir))

	kept, other := room.Shard(2), 1-room.Shard(2)
	var isAdded atomic.Bool
	w.indexes = startIndexSet(Config{Dir: dir, Logger: slog.New(slog.DiscardHandler), Shards: func() []*commitlog.Shard {
		return slices.DeleteFunc(slices.Clone(w.log.Shards()), func(s *commitlog.Shard) bool {
			return s.Number() == kept && !isAdded.Load()
		})
	}})
	waitUntilBuilt := func(number int) {
		require.Eventually(t, func() bool { return w.indexes.Progress(number) == 1 }, time.Minute, time.Millisecond)
	}
	waitUntilBuilt(other)
	require.Zero(t, w.indexes.Progress(kept))
	isAdded.Store(true)
	waitUntilBuilt(kept)
	status, _ := w.indexes.Status()
	require.EqualValues(t, 1, status.Messages)

	running, dropped := w.indexes.indexerOf(w.log.Shard(kept)), w.indexes.indexerOf(w.log.Shard(other))
	require.DirExists(t, dropped.dir)
	require.NoError(t, w.log.DropShard(other))
	require.Eventually(t, func() bool {
		_, err := os.Stat(dropped.dir)
		return w.indexes.Progress(other) == 0 && errors.Is(err, os.ErrNotExist)
	}, time.Minute, time.Millisecond)
	require.Equal(t, []*indexer{running}, w.indexes.current(), "the other index was not restarted")
}

func TestIndexWithTheReleasedComparerIsNotCalledCorrupt(t *testing.T) {
	files, released := vfs.NewMem(), *pebble.DefaultComparer
	released.Name = "parley.search"
	db, err := pebble.Open("index", &pebble.Options{FS: files, Comparer: &released})
	require.NoError(t, err)
	require.NoError(t, db.Close())

	_, err = openIndex("index", files, nil, slog.New(slog.DiscardHandler), func(error) {})
	require.ErrorIs(t, err, errOtherLog)
}

func TestWaitingForAProcessorCountsAsAPause(t *testing.T) {
	const ms = time.Millisecond
	require.Equal(t, 30*ms, pauseAfter(10*ms, 10*ms, 0.25))
	require.Equal(t, 30*ms, pauseAfter(10*ms, 80*ms, 0.25), "the node used other processors meanwhile")
	require.Equal(t, 15*ms, pauseAfter(25*ms, 10*ms, 0.25))
	require.Zero(t, pauseAfter(time.Second, 10*ms, 0.25))
}
