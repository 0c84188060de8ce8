package store

import (
	"context"
	"fmt"
	"math"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/homes"
)

// movingReplica is the replica of a room that us-east drops when its member ann moves away, and copies again.
type movingReplica struct {
	*testRegion
	url    string
	conv   event.Conv
	others *startOtherRegion
	store  *Store
	backup string
}

// newMovingReplica is newPartialReplica, after the backfill.
func newMovingReplica(t *testing.T, older int) *movingReplica {
	r := newPartialReplica(t, older)
	r.backfill(r.conv)
	r.written(r.store)
	return r
}

// newPartialReplica returns a replica that began after some messages, and has three of its own. The other region has
// them all.
func newPartialReplica(t *testing.T, older int) *movingReplica {
	r := &movingReplica{url: storetest.Database(t), backup: filepath.Join(t.TempDir(), "backup")}
	var said []event.Event
	for i := range older {
		said = append(said, event.Event{Kind: event.KindMessage, Text: fmt.Sprint("older ", i)})
	}
	migrate(t, r.url)
	r.testRegion = newTestRegion(t, "us-east", r.url)
	r.others, r.conv = introduce(r.testRegion, said...)
	regiontest.Execute(t, r.UserShard("ann"), &logpb.Command{RegisterUser: &logpb.UserHome{User: "ann", Home: "us-east"}})
	for _, text := range []string{"one", "two", "three"} {
		e, err := r.ShardOf(r.conv).Event(t.Context(), r.conv, r.say(r.conv, "ann", text))
		require.NoError(t, err)
		r.others.said = append(r.others.said, e)
	}
	r.startStore()
	t.Cleanup(r.stopStore)
	return r
}

func (r *movingReplica) openStore() {
	st, err := Open(r.cfg)
	require.NoError(r.t, err)
	r.store = st
	r.History.SetDatabase(st)
}

// startStore opens the database, and waits until it has caught up.
func (r *movingReplica) startStore() {
	r.openStore()
	r.store.Follow(r.Region, r.log.Leads)
	r.copied(r.store, r.url)
}

func (r *movingReplica) stopStore() { require.NoError(r.t, r.store.Close()) }

// drop moves ann away, and drops the replica.
func (r *movingReplica) drop() {
	for _, u := range []*logpb.UserHome{
		{User: "ann", Home: "us-east", NextHome: "eu-west", Moves: 1},
		{User: "ann", Home: "eu-west", Moves: 2},
	} {
		for _, shard := range r.Shards() {
			regiontest.Execute(r.t, shard, &logpb.Command{MoveUser: u})
		}
	}
	view, err := r.ShardOf(r.conv).Conversation(r.t.Context(), r.conv)
	require.NoError(r.t, err)
	drop := &logpb.DropReplica{Conv: r.conv[:], HistoryRegion: "eu-west", Upto: logpb.FromCursor(view.Head)}
	r.do(r.conv, &logpb.Command{DropReplica: drop})
}

// backfill copies all events below a conversation's history start.
func (s *testRegion) backfill(conv event.Conv) {
	for {
		view, err := s.ShardOf(conv).Conversation(s.t.Context(), conv)
		require.NoError(s.t, err)
		if len(view.HistoryStart) == 0 {
			return
		}
		require.NoError(s.t, s.History.BackfillPage(s.t.Context(), s.ShardOf(conv), view))
	}
}

// lastWritten waits until the database has all rows, and returns the last one in the room's shard.
func (r *movingReplica) lastWritten() uint64 {
	r.copied(r.store, r.url)
	row, err := r.ShardOf(r.conv).LastRow(r.t.Context())
	require.NoError(r.t, err)
	return row
}

func (r *movingReplica) trim(upto uint64) {
	r.do(r.conv, &logpb.Command{TrimContent: &logpb.TrimContent{Upto: upto, Before: math.MaxInt64}})
}

// dropAfterBackup backs up the trimmed replica, drops it, and stops the store.
func (r *movingReplica) dropAfterBackup() {
	r.trim(r.lastWritten())
	r.save(r.backup)
	r.drop()
	r.written(r.store)
	require.Empty(r.t, rows(r.t, r.url, "SELECT text FROM events"))
	r.stopStore()
}

// listInDatabase adds the room's own row, as the join or move that causes a backfill does.
func (r *movingReplica) listInDatabase() {
	rows(r.t, r.url, `INSERT INTO conversations (region, conv, kind, name) VALUES ('us-east', $1, 'room', '')
		ON CONFLICT DO NOTHING`, r.conv)
}

// recoverWith restores the backup, and gives the other region these events. The store must be stopped.
func (r *movingReplica) recoverWith(elsewhere []*event.Event) {
	r.restore(r.backup)
	r.Region = region.New("us-east", r.Shards(), &startOtherRegion{said: elsewhere})
	r.startStore()
}

// requireWhole checks that the database and the history have all messages.
func (r *movingReplica) requireWhole() {
	var want []string
	for _, e := range r.others.said {
		want = append(want, e.Text)
	}
	require.Equal(r.t, want, rows(r.t, r.url, "SELECT text FROM events ORDER BY ts, n"))
	r.holds(r.url, r.conv)
}

func TestRowsFromBeforeADropTrimNothing(t *testing.T) {
	t.Parallel()
	r := newMovingReplica(t, 1)
	r.drop()
	written := r.lastWritten()
	r.stopStore()
	r.backfill(r.conv)
	r.trim(written)
	r.restart() // rows that are still in memory have their content
	r.startStore()
	r.requireWhole()
}

func TestRecoveryDoesNotRepeatTheDropOfAReturnedReplica(t *testing.T) {
	t.Parallel()
	r := newMovingReplica(t, 1)
	r.drop()
	r.backfill(r.conv)
	r.trim(r.lastWritten())
	r.save(r.backup)
	r.stopStore()
	r.recoverWith(nil)
	r.requireWhole()
}

// In a log of version 6, the rows from before a drop have trimmed the events that returned. After a recovery, the
// writer then reads the drop, and no later row has their content.
func TestOutdatedDropIsSkipped(t *testing.T) {
	t.Parallel()
	r := newMovingReplica(t, 1)
	r.drop()
	row := &state.Row{N: r.lastWritten(), Change: &state.ReplicaDropped{Conv: r.conv}}
	dropped := func() []event.Conv {
		c := newChanges(r.cfg.Region)
		require.NoError(t, c.add(t.Context(), r.ShardOf(r.conv), row))
		return c.dropped
	}
	require.Equal(t, []event.Conv{r.conv}, dropped())

	r.backfill(r.conv)
	r.trim(r.lastWritten())
	require.Empty(t, dropped())
}

func TestRecoveryFetchesTheContentOfAReplicaDroppedAfterTheBackup(t *testing.T) {
	t.Parallel()
	r := newMovingReplica(t, 1)
	r.dropAfterBackup()
	r.recoverWith(r.others.said)
	r.requireWhole()
}

// slowRegion responds only when isReady is closed.
type slowRegion struct {
	*startOtherRegion
	isReady chan struct{}
}

func (o slowRegion) Conn(at string) (grpc.ClientConnInterface, error) { return servePages(at, o.Page) }

func (o slowRegion) Page(ctx context.Context, name string, conv event.Conv, q history.Request) (history.Page, error) {
	select {
	case <-o.isReady:
		return o.startOtherRegion.Page(ctx, name, conv, q)
	case <-ctx.Done():
		return history.Page{}, ctx.Err()
	}
}

// The other region would drop the only copy of the content.
func TestRecoveredReplicaIsIncompleteUntilTheDatabaseHasIt(t *testing.T) {
	t.Parallel()
	r := newMovingReplica(t, 1)
	r.backfill(r.conv)
	r.dropAfterBackup()
	r.restore(r.backup)
	others := slowRegion{r.others, make(chan struct{})}
	r.Region = region.New("us-east", r.Shards(), others)
	progress := func() (homes.MoveProgress, error) {
		return r.Moves.Progress(t.Context(), &logpb.UserHome{User: "ann"}, []event.Conv{r.conv})
	}

	r.openStore()
	_, err := progress()
	require.ErrorContains(t, err, "still copying", "before the restore")
	r.store.Follow(r.Region, r.log.Leads)
	r.written(r.store)
	_, err = progress()
	require.ErrorContains(t, err, "still copying", "after the restore")

	close(others.isReady)
	r.copied(r.store, r.url)
	p, err := progress()
	require.NoError(t, err)
	require.Contains(t, p.Complete, r.conv)
	r.requireWhole()
}

func TestContentThatNobodyHasDoesNotStopTheCopy(t *testing.T) {
	t.Parallel()
	r := newMovingReplica(t, 1)
	r.dropAfterBackup()
	r.recoverWith(nil)
	require.Equal(t, []string{"three"}, rows(t, r.url, "SELECT text FROM events"))
}

func TestRecoveryBackfillsFromTheDatabase(t *testing.T) {
	t.Parallel()
	for name, beforeBackup := range map[string]func(*movingReplica){
		"a partial replica": func(*movingReplica) {},
		"a dropped replica": (*movingReplica).drop,
		"a dropped replica whose rows are trimmed": func(r *movingReplica) {
			r.drop()
			r.trim(r.lastWritten())
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newPartialReplica(t, restoreRows+10)
			beforeBackup(r)
			r.save(r.backup)
			r.backfill(r.conv)
			r.written(r.store)
			r.stopStore()
			r.listInDatabase()
			r.recoverWith(nil)
			r.backfill(r.conv)
			r.requireWhole()
		})
	}
}

func TestCopyOfOlderEventsDoesNotBringBackExpiredContent(t *testing.T) {
	t.Parallel()
	r := newMovingReplica(t, 1)
	r.trim(r.lastWritten())
	r.save(r.backup)
	r.stopStore()
	rows(t, r.url, "UPDATE events SET text = '' WHERE origin = $1", origin)
	r.recoverWith(r.others.said)
	require.Equal(t, []string{""}, rows(t, r.url, "SELECT text FROM events WHERE origin = $1", origin))
}

func TestRecoveryKeepsAReturnedReplicaWhoseLastEventIsDamaged(t *testing.T) {
	t.Parallel()
	r := newMovingReplica(t, 1)
	r.drop()
	r.save(r.backup)
	r.backfill(r.conv)
	r.written(r.store)
	r.stopStore()
	r.listInDatabase()
	rows(t, r.url, "UPDATE events SET mentions = '5' WHERE text = 'three'")
	r.recoverWith(nil)
	require.Equal(t, []string{"older 0", "one", "two", "three"}, rows(t, r.url, "SELECT text FROM events ORDER BY ts, n"))
	r.waitForUnrestored(r.store, "conversation "+r.conv.String())
}

func TestLeftoversStayOnlyIfNoOtherRegionHasThem(t *testing.T) {
	t.Parallel()
	for name, isLastCopy := range map[string]bool{"a spare copy": false, "the last copy": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newMovingReplica(t, 1)
			r.backfill(r.conv)
			r.lastWritten()
			r.stopStore()
			r.drop()
			if isLastCopy {
				r.Region = region.New("us-east", r.Shards(), &startOtherRegion{})
			}

			r.startStore()
			r.copied(r.store, r.url)
			require.Equal(t, isLastCopy, len(rows(t, r.url, "SELECT text FROM events WHERE text = 'one'")) > 0)
		})
	}
}
