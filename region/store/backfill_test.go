package store

import (
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/job"
)

// awaitOtherSessions waits until a database's sessions have ended, and have thus reported their statistics.
func awaitOtherSessions(t testing.TB, url string) {
	t.Helper()
	const others = "SELECT '' FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid()"
	for len(rows(t, url, others)) > 0 { // polls the view
	}
}

// eventsRead returns how many rows of events all sessions have read. The store must be stopped.
func (r *movingReplica) eventsRead() int {
	awaitOtherSessions(r.t, r.url)
	n, err := strconv.Atoi(rows(r.t, r.url,
		"SELECT (seq_tup_read + idx_tup_fetch)::text FROM pg_stat_user_tables WHERE relname = 'events_us-east'")[0])
	require.NoError(r.t, err)
	return n
}

func TestDeletingAnOlderMessageReadsFewRows(t *testing.T) {
	t.Parallel()
	const older = 2000
	rowsRead := func(r *movingReplica) int {
		r.stopStore()
		before := r.eventsRead()

		r.do(r.conv, &logpb.Command{PostEvent: &logpb.Event{
			Conv: r.conv[:], From: "ann", Key: "deletion", Kind: event.KindDelete, RefOrigin: origin, RefSeq: 7,
		}})
		r.startStore()
		r.stopStore()
		after := r.eventsRead()

		require.Equal(t, []string{"7"}, rows(t, r.url, "SELECT seq::text FROM events WHERE kind = 'message' AND text = ''"))
		return after - before
	}

	partial := newPartialReplica(t, older)
	partial.copyAsBefore(partial.store, partial.others.said[:older])
	require.Greater(t, rowsRead(partial), older, "the count works")
	require.Less(t, rowsRead(newMovingReplica(t, older)), 20)
}

// newLateReplica returns a replica that lacks its only message. Its store is open, but doesn't write yet.
func newLateReplica(t *testing.T) *movingReplica {
	r := &movingReplica{url: storetest.Database(t)}
	migrate(t, r.url)
	r.testRegion = newTestRegion(t, "us-east", r.url)
	r.others, r.conv = introduce(r.testRegion, event.Event{Kind: event.KindMessage, Text: "older"})
	r.openStore()
	t.Cleanup(r.stopStore)
	return r
}

// runBackfills runs the region's backfills until the test ends.
func (r *movingReplica) runBackfills() {
	var running sync.WaitGroup
	running.Go(func() { r.History.Backfill(r.t.Context(), &job.Runner{Leadership: r.log.Leads, Logger: r.cfg.Logger}) })
	r.t.Cleanup(running.Wait)
}

// awaitBackfills waits until a shard has a number of pending backfills.
func (r *movingReplica) awaitBackfills(shard, want int) {
	require.Eventually(r.t, func() bool {
		s := r.History.Backfills(r.t.Context(), shard)
		return s.IsKnown && s.Pending() == want
	}, time.Minute, time.Millisecond)
}

func TestSweepDoesNotLookForTheEventsOfADroppedReplica(t *testing.T) {
	t.Parallel()
	r := newMovingReplica(t, 1)
	shard := r.conv.Shard(len(r.Shards()))
	r.runBackfills()
	r.awaitBackfills(shard, 0)
	r.drop()
	r.written(r.store)
	rows(t, r.url, "ALTER TABLE events RENAME TO unreadable")

	r.History.Sweep(shard)
	r.awaitBackfills(shard, 0)
}

func TestSweepStartsAgainAfterARestoreButNotAfterAnError(t *testing.T) {
	t.Parallel()
	r := newMovingReplica(t, 1)
	w := (*r.store.writers.Load())[r.conv.Shard(len(r.Shards()))]
	r.runBackfills()
	r.awaitBackfills(w.number, 0)

	rows(t, r.url, "ALTER TABLE events RENAME TO unwritable")
	r.say(r.conv, "ann", "four")
	require.Eventually(t, func() bool { return w.failure.Load() != nil }, time.Minute, time.Millisecond)
	r.awaitBackfills(w.number, 0)
	rows(t, r.url, "ALTER TABLE unwritable RENAME TO events")
	r.written(r.store)

	// A sweep can't end while it fails to look for this former replica.
	r.drop()
	r.written(r.store)
	rows(t, r.url, "ALTER TABLE conversations RENAME TO unreadable")
	rows(t, r.url, "DELETE FROM written")
	r.awaitBackfills(w.number, 1)
}

func TestNewAndReturningReplicasAreCopiedOnlyThroughTheLog(t *testing.T) {
	t.Parallel()
	r := newLateReplica(t)
	rows(t, r.url, "CREATE TABLE listed (conv text)")
	rows(t, r.url, "CREATE FUNCTION list() RETURNS trigger LANGUAGE plpgsql AS "+
		"$$ BEGIN INSERT INTO listed VALUES (NEW.conv); RETURN NEW; END $$")
	rows(t, r.url, "CREATE TRIGGER list AFTER INSERT ON older FOR EACH ROW EXECUTE FUNCTION list()")
	requireCopied := func() {
		r.written(r.store)
		r.backfill(r.conv)
		r.written(r.store)
		r.requireWhole()
		require.Empty(t, rows(t, r.url, "SELECT conv FROM listed"))
	}

	r.store.Follow(r.Region, r.log.Leads)
	requireCopied()

	regiontest.Execute(t, r.UserShard("ann"), &logpb.Command{RegisterUser: &logpb.UserHome{User: "ann", Home: "us-east"}})
	r.drop()
	r.written(r.store)
	require.Empty(t, rows(t, r.url, "SELECT text FROM events"))

	back := state.RecordItem(&logpb.UserHome{User: "ann", Home: "us-east", Moves: 4})
	r.take(r.conv, &logpb.ReplicationBatch{Origin: origin, After: 1, Upto: 2, Items: []*logpb.ReplicationItem{back}})
	requireCopied()
}

func TestPageThatWasReadBeforeADropDoesNotBringTheReplicaBack(t *testing.T) {
	t.Parallel()
	r := newLateReplica(t)
	shard := r.ShardOf(r.conv)
	before, err := shard.Conversation(t.Context(), r.conv)
	require.NoError(t, err)

	regiontest.Execute(t, r.UserShard("ann"), &logpb.Command{RegisterUser: &logpb.UserHome{User: "ann", Home: "us-east"}})
	r.drop()
	require.NoError(t, r.History.BackfillPage(t.Context(), shard, before))

	after, err := shard.Conversation(t.Context(), r.conv)
	require.NoError(t, err)
	require.True(t, isDropped(after))
}

func TestMetricShowsWhenTheBackfillsAreComplete(t *testing.T) {
	t.Parallel()
	r := newLateReplica(t)
	others := slowRegion{r.others, make(chan struct{})}
	r.Region = region.New("us-east", r.Shards(), others)
	r.History.SetDatabase(r.store)
	registry := prometheus.NewPedanticRegistry()
	registry.MustRegister(r.store)
	isComplete := func() bool {
		families, _ := registry.Gather()
		for _, f := range families {
			if shards := f.GetMetric(); f.GetName() == "parley_store_pending_backfills" && len(shards) == 2 {
				return shards[0].GetGauge().GetValue()+shards[1].GetGauge().GetValue() == 0
			}
		}
		return false
	}

	r.store.Follow(r.Region, r.log.Leads)
	r.runBackfills()
	r.awaitBackfills(1-r.conv.Shard(2), 0)
	r.awaitBackfills(r.conv.Shard(2), 1)
	require.False(t, isComplete())

	close(others.isReady)
	require.Eventually(t, isComplete, time.Minute, time.Millisecond)
	r.written(r.store)
	r.requireWhole()
}
