package state

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// fileOf returns the ID of the file that a message of the random tests has.
func fileOf(e *event.Event) string {
	return fmt.Sprintf("aa.%x%s", e.Conv[:4], strings.ReplaceAll(e.From+e.Key, "-", ""))
}

// A region that stores a file learns of its deletion after it has dropped the replica too. Other regions then no longer
// need their copies.
func TestDeletionFindsFilesOfADroppedReplica(t *testing.T) {
	rs := newTestRegions(t, "aa", "bb")
	defer rs.close()
	aa, bb := rs.at("aa"), rs.at("bb")
	room := aa.room("a0")
	id := aa.do(&logpb.Command{PostEvent: &logpb.Event{
		Conv: room[:], From: "a0", Key: "k", Kind: event.KindMessage, Files: logpb.FromFiles([]event.File{{ID: "aa.1", Name: "a", Type: "text/plain", Size: 1}, {ID: "bb.1", Name: "a", Type: "text/plain", Size: 1}}),
	}})
	rs.move("a0", "aa", "bb")
	aa.partOne(room)
	deleted := func(s *testRegion) []string {
		files, err := s.DeletedFiles(10)
		require.NoError(t, err)
		return files
	}
	require.Equal(t, []string{"bb.1"}, deleted(aa), "a copy that nobody here needs")
	bb.refer(room, "a0", event.KindDelete, "d", id)
	rs.replicateAll(true)
	require.Equal(t, []string{"aa.1", "bb.1"}, deleted(aa))
	require.Equal(t, []string{"aa.1", "bb.1"}, deleted(bb))
	aa.apply(&logpb.Entry{Commands: []*logpb.Command{{RemovedFiles: []string{"aa.1"}}}})
	require.Equal(t, []string{"bb.1"}, deleted(aa))
}

// A backfill can return a message without its files before the deletion arrives. Entries before version 4 keep the file.
func TestDeletionFindsFilesOfAMessageThatCameBackEmpty(t *testing.T) {
	for version, want := range map[uint32][]string{3: nil, 4: {"aa.1"}} {
		rs := newTestRegions(t, "aa", "bb")
		aa, bb := rs.at("aa"), rs.at("bb")
		aa.version, bb.version = version, version
		room := aa.room("a0")
		id := aa.do(&logpb.Command{PostEvent: &logpb.Event{
			Conv: room[:], From: "a0", Key: "k", Kind: event.KindMessage,
			Files: logpb.FromFiles([]event.File{{ID: "aa.1", Name: "a", Type: "text/plain", Size: 1}}),
		}})
		rs.move("a0", "aa", "bb")
		aa.partOne(room)
		bb.refer(room, "a0", event.KindDelete, "d", id)

		c, err := aa.conversation(room)
		require.NoError(t, err)
		below := bb.between(room, nil, c.historyStart, "aa")
		slices.SortFunc(below, event.Order)
		backfill := &logpb.Backfill{Conv: room[:], HistoryStart: logpb.FromCursor(c.historyStart), DroppedRow: c.droppedRow}
		for _, e := range below {
			backfill.Events = append(backfill.Events, logpb.FromEvent(e))
		}
		aa.do(&logpb.Command{Backfill: backfill})
		rs.replicateAll(true)
		deleted, err := aa.DeletedFiles(10)
		require.NoError(t, err)
		require.Equal(t, want, deleted, "version %d", version)
		rs.close()
	}
}

// Entries before version 3 have no files, as earlier programs apply them. A file that was not uploaded is refused, unless
// the message was accepted before.
func TestFilesNeedAnUploadAndVersion3(t *testing.T) {
	rs := newTestRegions(t, "aa")
	defer rs.close()
	aa, room := rs.at("aa"), event.KeyedRoom("a0", "aa")
	aa.version = 2
	require.Equal(t, room, aa.room("a0"))
	send := func(key string, f event.File) Result {
		return aa.append(&logpb.Command{PostEvent: &logpb.Event{Conv: room[:], From: "a0", Key: key, Kind: event.KindMessage, Files: logpb.FromFiles([]event.File{f})}})[0]
	}
	whole := event.File{ID: "aa.1", Name: "a", Type: "text/plain", Size: 1}
	e, err := aa.Event(room, send("early", whole).ID)
	require.NoError(t, err)
	require.Empty(t, e.Files)
	aa.version = Version
	require.Equal(t, coded.NotFound, send("none", event.File{ID: "aa.2"}).Refusal.Code)
	first := send("k", whole)
	require.Nil(t, first.Refusal)
	again := send("k", event.File{ID: "aa.1"}) // deleted meanwhile
	require.True(t, again.Dup)
	require.Equal(t, first.ID, again.ID)
}
