package store

import (
	"errors"
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

func TestTheBacklogSaysWhyNothingIsWritten(t *testing.T) {
	t.Parallel()
	site := newTestRegion(t, "us-east", "postgres://parley@127.0.0.1:1/parley?sslmode=disable") // a port without a server
	st := site.open()
	defer func() { require.NoError(t, st.Close()) }()
	room := site.room("ada")
	site.say(room, "ada", "waits")
	require.Eventually(t, func() bool {
		for shard := range site.Shards() {
			b, known := st.Backlog(t.Context(), shard)
			if known && b.Rows > 0 && b.Bytes > 0 && b.Age > 0 && b.Err != nil {
				return true
			}
		}
		return false
	}, time.Minute, time.Millisecond)
	for { // until the database is not asked any more
		_, err := st.position(t.Context(), 0)
		require.ErrorContains(t, err, "connection refused")
		if errors.Is(err, shard.ErrUnavailable) {
			break
		}
	}
}

// A node that becomes the leader while the database is unavailable reports the rows and the age that the former one did.
func TestTheBacklogOutlastsALeader(t *testing.T) {
	t.Parallel()
	site := newTestRegion(t, "us-east", "postgres://parley@127.0.0.1:1/parley?sslmode=disable") // a port without a server
	room := site.room("ada")
	site.say(room, "ada", "is in the database")
	stored, err := site.ShardOf(room).LastRow(t.Context())
	require.NoError(t, err)
	site.do(room, &logpb.Command{TrimContent: &logpb.TrimContent{Upto: stored}})
	site.say(room, "ada", "waits")
	saidAt := time.Now()
	site.say(room, "ada", "waits too")
	site.restart()

	st := site.open()
	defer func() { require.NoError(t, st.Close()) }()
	require.EventuallyWithT(t, func(c *assert.CollectT) {
		_, known := st.Backlog(t.Context(), room.Shard(2))
		require.True(c, known)
	}, time.Minute, time.Millisecond)
	waited := time.Since(saidAt)
	b, _ := st.Backlog(t.Context(), room.Shard(2))
	require.Equal(t, uint64(2), b.Rows)
	require.GreaterOrEqual(t, b.Age, waited-time.Millisecond)
	require.Zero(t, st.WrittenUpTo(room.Shard(2)), "the log removes rows only when the database has confirmed them")
}

// waitForReason waits until the backlog of a room's shard has a reason with a text.
func waitForReason(t *testing.T, st *Store, room event.Conv, text string) {
	t.Helper()
	require.EventuallyWithT(t, func(c *assert.CollectT) {
		b, _ := st.Backlog(t.Context(), room.Shard(2))
		require.ErrorContains(c, b.Err, text)
	}, time.Minute, time.Millisecond)
}

func TestTheBacklogNamesTheHolderOfALock(t *testing.T) {
	t.Parallel()
	site := newTestRegion(t, "us-east", migratedDatabase(t))
	site.cfg.Timeout = shortTimeout
	holder := beginWith(t, site.cfg.URL+"&application_name=psql", "LOCK TABLE events")
	room := site.room("ann")
	st := site.open()
	defer st.Close()

	reason := fmt.Sprintf(`blocked by a lock of database process %d ("psql")`, holder.PgConn().PID())
	waitForReason(t, st, room, reason+" (last error: ")

	require.NoError(t, holder.Close(t.Context()))
	site.waitForEmptyBacklog(st)
}

func TestTheBacklogSaysThatAStatementHangs(t *testing.T) {
	t.Parallel()
	proxy := newSilencer(t, storetest.Database(t))
	proxy.upTo.Store(math.MaxInt64)
	site := newTestRegion(t, "us-east", proxy.url)
	site.cfg.Timeout = shortTimeout
	st := site.open()
	defer st.Close()

	waitForReason(t, st, site.room("ann"), "the database is not responding")
}

func TestTheBacklogNamesARestoreOrACopy(t *testing.T) {
	t.Parallel()
	for reason, cause := range map[string]func(*testRegion, event.Conv){
		"restoring the commit log": func(site *testRegion, _ event.Conv) {
			rows(site.t, site.cfg.URL, `INSERT INTO written (region, shard, origin, upto)
				VALUES ('us-east', 0, 'us-east.1', 1), ('us-east', 1, 'us-east.1', 1)`)
			rows(site.t, site.cfg.URL, `INSERT INTO claims (region, id, log, shards, renewals)
				VALUES ('us-east', 'id', 'us-east.1', 2, 0)`)
		},
		"copying the commit log's state": func(site *testRegion, room event.Conv) {
			last, err := site.ShardOf(room).LastRow(site.t.Context())
			require.NoError(site.t, err)
			site.do(room, &logpb.Command{TrimContent: &logpb.TrimContent{Upto: last, Before: math.MaxInt64}})
		},
	} {
		t.Run(reason, func(t *testing.T) {
			site := newTestRegion(t, "us-east", migratedDatabase(t))
			site.cfg.Timeout = shortTimeout
			room := site.room("ann")
			cause(site, room)
			site.say(room, "ann", "waits")
			beginWith(t, site.cfg.URL, "LOCK TABLE conversations")

			st := site.open()
			defer st.Close()
			waitForReason(t, st, room, reason)
		})
	}
}
