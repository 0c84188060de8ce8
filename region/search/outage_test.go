package search

import (
	"context"
	"encoding/json"
	"math"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/shard"
)

// fault delays or fails the read of an event.
type fault func(context.Context, eventID) error

func refuse(context.Context, eventID) error { return shard.ErrUnavailable }

func staySilent(ctx context.Context, _ eventID) error {
	<-ctx.Done()
	return ctx.Err()
}

// testDatabase has the content of trimmed events.
type testDatabase struct {
	contents sync.Map // eventID -> history.Content
	fault    atomic.Pointer[fault]
}

func (db *testDatabase) fail(f fault) { db.fault.Store(&f) }

func (db *testDatabase) heal() { db.fault.Store(nil) }

func (db *testDatabase) Contents(
	ctx context.Context, conv event.Conv, ids []event.ID,
) (found map[event.ID]history.Content, failure error) {
	found = make(map[event.ID]history.Content)
	f := db.fault.Load()
	for _, id := range ids {
		if f != nil {
			if err := (*f)(ctx, eventID{conv, id}); err != nil {
				failure = err
				continue
			}
		}
		if content, ok := db.contents.Load(eventID{conv, id}); ok {
			found[id] = content.(history.Content)
		}
	}
	return found, failure
}

// storedRoom is a room of ann whose events the database has too.
type storedRoom struct {
	*world
	conv event.Conv
}

func newStoredRoom(t *testing.T) storedRoom {
	w := newWorld(t)
	return storedRoom{w, w.room("a room", "ann")}
}

func (r storedRoom) store(e event.Event) event.ID {
	e.Conv = r.conv
	e.From = "ann"
	id := r.post(&e)
	r.database.contents.Store(eventID{r.conv, id}, history.Content{Stored: &e})
	return id
}

func (r storedRoom) say(text string, files ...event.File) event.ID {
	return r.store(event.Event{Text: text, Files: files})
}

func (r storedRoom) edit(id event.ID, text string) event.ID {
	return r.store(event.Event{Kind: event.KindEdit, Ref: id, Text: text})
}

func (r storedRoom) delete(id event.ID) { r.store(event.Event{Kind: event.KindDelete, Ref: id}) }

// trim removes the content of all events so far from the log, once they are indexed.
func (r storedRoom) trim() {
	r.say("last") // the log keeps the last message
	r.waitForIndexes()
	r.run(r.conv, &logpb.Command{TrimContent: &logpb.TrimContent{Upto: math.MaxInt64, Before: math.MaxInt64}})
}

// restart restarts the indexes, and calls meanwhile while they are closed.
func (r storedRoom) restart(meanwhile func()) {
	r.indexes.Close()
	meanwhile()
	r.start()
	r.waitForIndexes()
}

func (r storedRoom) rebuild() {
	r.restart(func() { require.NoError(r.t, RemoveIndexes(r.log.Config.Dir)) })
}

func (r storedRoom) indexer() *indexer { return r.indexes.current()[r.conv.Shard(2)] }

// search asks only the index, once it has all rows.
func (r storedRoom) search(query string) commitlog.Found {
	r.waitForIndexes()
	found, err := r.region.ShardOf(r.conv).Search(r.t.Context(), commitlog.Search{User: "ann", Query: query, Limit: 50})
	require.NoError(r.t, err)
	require.Empty(r.t, found.Failure)
	require.Nil(r.t, found.Refusal)
	return found
}

func (r storedRoom) requireMatches(want map[string]int) {
	r.t.Helper()
	for query, n := range want {
		require.Len(r.t, r.search(query).Messages, n, query)
	}
}

func (r storedRoom) waitUntil(isDone func() bool) {
	r.t.Helper()
	require.Eventually(r.t, isDone, time.Minute, time.Millisecond)
}

func (r storedRoom) isComplete() bool { return !r.search("last").IsIncomplete }

var prices = event.File{ID: "us-east.f1", Name: "prices.pdf", Type: "application/pdf", Size: 9}

func TestIndexingContinuesDuringAnOutage(t *testing.T) {
	t.Parallel()
	for name, outage := range map[string]fault{"refused": refuse, "silent": staySilent} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newStoredRoom(t)
			plain := r.say("stale")
			withFile := r.say("stale", prices)
			deleted := r.say("stale")
			deletedEdit := r.edit(r.say("original"), "stale")
			r.trim()

			r.database.fail(outage)
			r.edit(plain, "plain")
			r.edit(withFile, "attached")
			r.delete(deleted)
			r.delete(deletedEdit)
			r.say("fresh")
			r.requireMatches(map[string]int{"fresh": 1, "plain": 1, "stale": 0})
			require.False(t, r.isComplete())
			require.NoError(t, r.indexer().purge(t.Context(), r.indexer().replica.LastRow()))

			r.restart(func() { r.say("fresh") })
			r.requireMatches(map[string]int{"fresh": 2, "stale": 0})
			require.EqualValues(t, 2, r.indexer().index.meta.Load().pending)
			require.Less(t, r.indexes.Progress(r.conv.Shard(2)), 1.0)

			r.restart(r.database.heal)
			r.waitUntil(r.isComplete)
			r.requireMatches(map[string]int{"attached prices": 1, "original": 1, "stale": 0})
		})
	}
}

func TestRebuildAddsAllThatIsReadable(t *testing.T) {
	t.Parallel()
	r := newStoredRoom(t)
	rooms := []storedRoom{r}
	for name := "x"; len(rooms) < 2; name += "x" {
		if event.KeyedRoom("ann", name).Shard(2) == r.conv.Shard(2) {
			rooms = append(rooms, storedRoom{r.world, r.room(name, "ann")})
		}
	}

	isUnreadable := make(map[eventID]bool)
	for _, room := range rooms {
		isUnreadable[eventID{room.conv, room.say("distant")}] = true
		r.database.contents.Delete(eventID{room.conv, room.say("lost")})
		room.say("nearby")
		room.trim()
	}
	r.database.fail(func(_ context.Context, e eventID) error {
		if isUnreadable[e] {
			return shard.ErrUnavailable
		}
		return nil
	})

	r.rebuild()
	r.waitUntil(func() bool { return len(r.search("nearby").Messages) == 2 })
	r.requireMatches(map[string]int{"last": 2, "distant": 0})
	require.False(t, r.isComplete())
	status, _ := r.indexes.Status()
	require.ErrorIs(t, status.Err, shard.ErrUnavailable)

	r.database.heal()
	r.waitUntil(r.isComplete)
	r.requireMatches(map[string]int{"distant": 2, "lost": 0})
	status, _ = r.indexes.Status()
	require.NoError(t, status.Err)
}

func TestComparisonDuringAnOutageRemovesOnlyOutdatedWords(t *testing.T) {
	t.Parallel()
	r := newStoredRoom(t)
	r.say("untouched")
	edit := r.edit(r.say("original"), "stale")
	r.trim()

	r.database.fail(staySilent)
	r.restart(func() {
		r.delete(edit)
		r.run(r.conv, &logpb.Command{Compact: &logpb.Compact{Upto: math.MaxUint64}})
	})
	r.requireMatches(map[string]int{"untouched": 1, "stale": 0})
}

func TestSlowFetchBringsNoOutdatedWordsBack(t *testing.T) {
	t.Parallel()
	r := newStoredRoom(t)
	edited := r.say("stale", prices)
	deleted := r.say("stale")
	r.trim()

	var isAsked atomic.Bool
	held, release := context.WithCancel(t.Context())
	defer release()
	r.database.fail(func(context.Context, eventID) error {
		isAsked.Store(true)
		<-held.Done()
		return nil
	})
	r.rebuild()
	r.waitUntil(isAsked.Load)

	r.edit(edited, "attached")
	r.delete(deleted)
	r.waitForIndexes()
	release()

	r.waitUntil(r.isComplete)
	r.requireMatches(map[string]int{"attached prices": 1, "stale": 0})
	require.EqualValues(t, 2, r.indexer().index.meta.Load().Messages, "the edited and the last message")
}

func TestDeletedRoomLeavesNothingPending(t *testing.T) {
	t.Parallel()
	r := newStoredRoom(t)
	r.say("old")
	r.trim()
	r.database.fail(refuse)
	r.rebuild()

	require.NoError(t, r.region.Rooms.Administer(t.Context(), r.conv, event.SettingDeleted))
	r.waitUntil(r.isComplete)
	requireEmpty(t, r.indexer().index)
}

// Earlier releases read a plain meta, and ignore tablePending.
func TestRollbackComparesAnIndexWithPendingMessages(t *testing.T) {
	t.Parallel()
	r := newStoredRoom(t)
	readAsReleased := func() (m meta) {
		value, closer, err := r.indexer().index.db.Get([]byte{tableMeta})
		require.NoError(t, err)
		require.NoError(t, json.Unmarshal(value, &m))
		require.NoError(t, closer.Close())
		return m
	}

	r.say("old")
	r.trim()
	require.Equal(t, revision, readAsReleased().Revision)

	r.database.fail(staySilent)
	r.rebuild()
	m := readAsReleased()
	require.Zero(t, m.Revision)

	// The release leaves the pending keys behind, and is upgraded again.
	m.Revision = revision
	value, err := json.Marshal(m)
	require.NoError(t, err)
	require.NoError(t, r.indexer().index.db.Set([]byte{tableMeta}, value, pebble.NoSync))
	marker := r.mark(r.conv)
	r.restart(r.database.heal)

	r.waitUntil(r.isComplete)
	r.requireMatches(map[string]int{"old": 1})
	require.Equal(t, revision, readAsReleased().Revision)
	require.FileExists(t, marker)
}
