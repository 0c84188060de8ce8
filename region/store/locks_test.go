package store

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/storetest"
)

func TestWritesResumeAfterALeaderDiesInATransaction(t *testing.T) {
	t.Parallel()
	for name, before := range map[string]string{"within a batch": "last words", "before the commit": "commit\x00"} {
		t.Run(name, func(t *testing.T) { testDeadLeader(t, migratedDatabase(t), "", before) })
	}
}

// testDeadLeader lets a leader die just before a text reaches the database. options are added to its URL.
func testDeadLeader(t *testing.T, url, options, before string) {
	proxy := newSilencer(t, url)
	site := newTestRegion(t, "us-east", proxy.url+options+"&pool_max_conns=1")
	site.cfg.Timeout = shortTimeout
	dead := site.open()
	defer dead.Close()
	room := site.room("ann")
	site.waitForEmptyBacklog(dead)

	proxy.before.Store(&before)
	site.say(room, "ann", "last words")
	require.Eventually(t, func() bool { return proxy.before.Load() == nil }, time.Minute, time.Millisecond)
	proxy.upTo.Store(math.MaxInt64) // a dead node cancels nothing
	require.NoError(t, dead.Close())

	site.cfg.URL = url + options + "&pool_max_conns=1"
	next := site.open()
	defer next.Close()
	site.waitForEmptyBacklog(next)
	require.Equal(t, []string{"last words"}, rows(t, url+options, "SELECT text FROM events WHERE kind = 'message'"))
}

// This is all that ends it on CockroachDB.
func TestTheServerEndsAnIdleTransaction(t *testing.T) {
	t.Parallel()
	storetest.Each(t, func(t *testing.T, url string) {
		near, _ := migrate(t, url)
		update := "UPDATE written SET upto = upto + 1 RETURNING upto::text"
		rows(t, url, "INSERT INTO written (region, shard, origin, upto) VALUES ('"+near+"', 0, '', 0)")

		err := openReader(t, url, shortTimeout).inTransaction(t.Context(), func(tx pgx.Tx) error {
			_, err := tx.Exec(t.Context(), update)
			require.Equal(t, []string{"1"}, rows(t, url, update))
			return err
		})
		require.Error(t, err)
	})
}

func TestOnlyTheOldTransactionsOfNodesAreEnded(t *testing.T) {
	t.Parallel()
	url := migratedDatabase(t)
	const lock = "LOCK TABLE written IN SHARE MODE"
	node := beginWith(t, url+"&application_name=parley", lock) // of an earlier version, without a limit
	operator := beginWith(t, url+"&application_name=psql", lock)
	migration, err := connect(t.Context(), url)
	require.NoError(t, err)
	defer migration.Close(t.Context())
	_, err = migration.Exec(t.Context(), "BEGIN; "+lock)
	require.NoError(t, err)

	site := newTestRegion(t, "us-east", url)
	site.cfg.Timeout = time.Hour
	st := site.open()
	defer st.Close()
	site.room("ann")
	require.Eventually(t, func() bool { return st.checkLocks(t.Context()) != nil }, time.Minute, 10*time.Millisecond)
	require.NoError(t, node.Ping(t.Context()), "its transaction is recent")

	impatient := openReader(t, url, shortTimeout)
	require.Eventually(t, func() bool {
		areOld := rows(t, url, "SELECT (now() - xact_start > $1)::text FROM pg_stat_activity WHERE pid = $2",
			shortTimeout, migration.PgConn().PID())
		impatient.checkLocks(t.Context())
		return !slices.Contains(areOld, "false") && node.Ping(t.Context()) != nil
	}, time.Minute, 100*time.Millisecond)
	require.NoError(t, operator.Ping(t.Context()))
	require.NoError(t, migration.Ping(t.Context()))
}
