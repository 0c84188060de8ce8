package store

import (
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// eventsRead returns how many rows of events all sessions have read. They report that as they end, so the store must be
// stopped.
func (r *movingReplica) eventsRead() int {
	const others = "SELECT '' FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid()"
	for len(rows(r.t, r.url, others)) > 0 { // polls the view
	}

	n, err := strconv.Atoi(rows(r.t, r.url,
		"SELECT (seq_tup_read + idx_tup_fetch)::text FROM pg_stat_user_tables WHERE relname = 'events_us-east'")[0])
	require.NoError(r.t, err)
	return n
}

func TestDeletingAnOlderMessageReadsFewRows(t *testing.T) {
	t.Parallel()
	const older = 2000
	rowsRead := func(version uint32) int {
		r := newMovingReplica(t, version, older)
		r.stopStore()
		before := r.eventsRead()

		r.do(r.conv, &logpb.Command{PostEvent: &logpb.Event{
			Conv: r.conv[:], From: "ann", Key: "deletion", Kind: event.KindDelete, RefOrigin: origin, RefSeq: 7,
		}})
		r.startStore()
		r.stopStore()
		after := r.eventsRead()

		require.Equal(t, []string{"7"}, rows(t, r.url, "SELECT seq::text FROM events WHERE kind = 'message' AND text = ''"))
		t.Logf("version %d reads %d rows", version, after-before)
		return after - before
	}

	require.Greater(t, rowsRead(state.VersionDatabaseBackfill-1), older, "the count works")
	require.Less(t, rowsRead(state.Version), 20)
}
