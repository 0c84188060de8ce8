package search

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// receive writes an event of another region into the log, with the next sequence number and a stamp in Unix milliseconds.
func (w *world) receive(e *event.Event, seq uint64, ts int64) event.ID {
	w.t.Helper()
	e.Origin, e.Seq, e.Stamp, e.From = "eu-west.1", seq, event.Stamp{TS: ts}, "ann"
	result, err := w.region.ShardOf(e.Conv).Replicate(w.t.Context(), &logpb.ReplicationBatch{
		Origin: e.Origin, Reconciliation: &logpb.Reconciliation{}, Items: []*logpb.ReplicationItem{{Event: logpb.FromEvent(e)}},
	})
	require.NoError(w.t, err)
	require.Nil(w.t, result.Refusal)
	return e.ID()
}

func TestMessageIsFoundByTheEditOfItsDup(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	room := w.room("a room", "ann")
	send := func(text string) (event.ID, string) {
		e := &event.Event{Conv: room, From: "ann", Text: text}
		return w.post(e), e.Key
	}
	edit := func(id event.ID, text string) string {
		e := &event.Event{Conv: room, From: "ann", Kind: event.KindEdit, Text: text, Ref: id}
		w.post(e)
		return e.Key
	}
	here, key := send("old one")
	edit(here, "new one")
	w.receive(&event.Event{Conv: room, Key: key, Kind: event.KindMessage, Text: "old one"}, 1, 1) // the copy here becomes the dup
	require.Equal(t, []string{"new one"}, w.find("ann", "one"))

	here, key = send("old two")
	later := time.Now().Add(time.Minute).UnixMilli()
	dup := w.receive(&event.Event{Conv: room, Key: key, Kind: event.KindMessage, Text: "old two"}, 2, later)
	require.Len(t, w.find("ann", "old"), 1)
	w.receive(&event.Event{Conv: room, Key: "edit", Kind: event.KindEdit, Text: "new two", Ref: dup}, 3, later+1)
	require.Empty(t, w.find("ann", "old"))
	require.Equal(t, []string{"new two", "new one"}, w.find("ann", "new"))

	// The latest edit becomes the dup of an earlier one.
	key = edit(here, "repeated two")
	require.Len(t, w.find("ann", "repeated"), 1)
	w.receive(&event.Event{Conv: room, Key: key, Kind: event.KindEdit, Text: "repeated two", Ref: here}, 4, later)
	require.Empty(t, w.find("ann", "repeated"))
}

// An index of an earlier version may have the old texts of such messages.
func TestIndexOfAnEarlierRevisionIsCompared(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	room := w.room("a room", "ann")
	id := w.post(&event.Event{Conv: room, From: "ann", Text: "new"})
	w.waitForIndexes()
	e, err := w.region.ShardOf(room).Event(t.Context(), room, id)
	require.NoError(t, err)
	marker, x := w.mark(room), w.indexes.indexers[room.Shard(2)].index
	b, m := x.batch(), *x.meta.Load()
	m.Revision = 0
	require.NoError(t, b.put(e, documentOf(e, "old")))
	require.NoError(t, b.commit(m))
	b.close()
	w.close()
	w.open()
	require.Eventually(t, func() bool { return len(w.find("ann", "new")) == 1 }, time.Minute, time.Millisecond)
	require.Empty(t, w.find("ann", "old"))
	require.FileExists(t, marker)
}
