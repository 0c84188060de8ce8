package store

import (
	"context"
	"fmt"
	"strconv"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// Each row is read twice: to find the end of its page, and to change it. An open snapshot keeps PostgreSQL from
// skipping the old versions of rows, which CockroachDB also keeps for hours.
func TestBatchesDoNotRereadEarlierRows(t *testing.T) {
	t.Parallel()
	const n, limit = 5050, 100
	room := event.NewRoom()
	from, _ := state.ThreadCopiesRange(room)
	c := newChanges("us-east")
	c.dropReplica(room)
	c.homes["ann"] = &logpb.UserHome{User: "ann", Home: "eu-west", Moves: 1}
	spans := map[string]span{}
	older := state.Expiring{Conv: room, Before: n + 1, Older: event.Cursor{{Origin: "us-east.1", Seq: n}}}
	for _, s := range append(c.spans(0), expiredSpans(older)...) {
		spans[s.name] = s
	}
	events := fmt.Sprintf("'%s', s, 0, 'us-east.1', s, 'ann', '', 'message', 'x'", room)
	cases := map[string]struct{ table, values, unchanged string }{
		"delete_events":  {"events", events, "true"},
		"delete_members": {"members", fmt.Sprintf("'%s', s, 'us-east', 'member'", room), "true"},
		"delete_marks":   {"marks", fmt.Sprintf("'%s', s, 'us-east.1', 1", room), "true"},
		"delete_records": {"records", fmt.Sprintf(`0, '\x%x'::bytea || int4send(s), '', 0`, from), "true"},
		"homes":          {"members", "md5(s::text)::uuid, 'ann', 'us-east', 'member'", "home = 'us-east'"},
		"expired":        {"events", events, "text <> ''"},
	}
	require.Len(t, spans, len(cases))
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			url := storetest.Database(t)
			migrate(t, url)
			rows(t, url, fmt.Sprintf("INSERT INTO %s SELECT 'us-east', %s FROM generate_series(1, %d) AS s",
				c.table, c.values, n))
			rows(t, url, "ANALYZE "+c.table)
			snapshot, err := pgx.Connect(t.Context(), url)
			require.NoError(t, err)
			defer func() { require.NoError(t, snapshot.Close(t.Context())) }()
			_, err = snapshot.Exec(t.Context(), "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1")
			require.NoError(t, err)

			// The session's counters are about to be read, so it must be the only one. PostgreSQL turns to
			// generic plans by itself when a table is large.
			st, err := Open(Config{URL: url + "&pool_max_conns=1&plan_cache_mode=force_generic_plan", Region: "us-east"})
			require.NoError(t, err)
			defer func() { require.NoError(t, st.Close()) }()
			require.NoError(t, st.changeSpans(t.Context(), []span{spans[name]}, limit, func(queue queueFunc) error {
				return st.runBatch(t.Context(), queue)
			}))
			_, err = st.pool.Exec(t.Context(), "SELECT pg_stat_force_next_flush()")
			require.NoError(t, err)
			read := 0
			require.NoError(t, st.pool.QueryRow(t.Context(), `SELECT
				(SELECT sum(idx_tup_read) FROM pg_stat_user_indexes WHERE relname = $1) +
				(SELECT seq_tup_read FROM pg_stat_user_tables WHERE relname = $1)`, c.table+"_us-east").Scan(&read))
			require.InDelta(t, 2*n, read, n/10)
			generic := 0
			require.NoError(t, st.pool.QueryRow(t.Context(),
				"SELECT sum(generic_plans) FROM pg_prepared_statements WHERE statement IN ($1, $2)",
				st.queries[name+"_page"], st.queries[name+"_batch"]).Scan(&generic))
			require.Zero(t, generic, "a generic plan can sort the rest of the span for each page")
			require.Empty(t, rows(t, url, "SELECT '' FROM "+c.table+" WHERE "+c.unchanged))
		})
	}
}

// More spans than fit into a transaction: some are empty, some end with a page, and some take several pages.
func TestManyConversationsAreDroppedAtOnce(t *testing.T) {
	t.Parallel()
	url := storetest.Database(t)
	migrate(t, url)
	c := newChanges("us-east")
	for range spansAtOnce {
		c.dropReplica(event.NewRoom())
	}
	rows(t, url, `INSERT INTO marks SELECT 'us-east', conv, s, 'us-east.1', 1
		FROM unnest($1::uuid[]) WITH ORDINALITY AS c (conv, i), generate_series(1, i % 4 * $2) AS s`,
		append([]event.Conv{event.NewRoom()}, c.dropped...), rowsAtOnce/spansAtOnce)
	st, err := Open(Config{URL: url, Region: "us-east"})
	require.NoError(t, err)
	defer func() { require.NoError(t, st.Close()) }()
	require.NoError(t, (&writer{s: st}).applyInBatches(t.Context(), c, position{}))
	require.Equal(t, []string{strconv.Itoa(rowsAtOnce / spansAtOnce)}, rows(t, url, "SELECT count(*)::text FROM marks"))
}

// batchTracer records a connection's transaction status before each batch: T after BEGIN, and I otherwise.
type batchTracer struct{ statuses string }

func (b *batchTracer) TraceBatchStart(ctx context.Context, conn *pgx.Conn, _ pgx.TraceBatchStartData) context.Context {
	b.statuses += string(conn.PgConn().TxStatus())
	return ctx
}

func (*batchTracer) TraceBatchQuery(context.Context, *pgx.Conn, pgx.TraceBatchQueryData) {}
func (*batchTracer) TraceBatchEnd(context.Context, *pgx.Conn, pgx.TraceBatchEndData)     {}
func (*batchTracer) TraceQueryEnd(context.Context, *pgx.Conn, pgx.TraceQueryEndData)     {}
func (*batchTracer) TraceQueryStart(ctx context.Context, _ *pgx.Conn, _ pgx.TraceQueryStartData) context.Context {
	return ctx
}

// CockroachDB ignores custom_plans in the implicit transaction of a batch.
func TestSpansAreCutAndChangedInExplicitTransactions(t *testing.T) {
	t.Parallel()
	url := storetest.Database(t)
	migrate(t, url)
	st, err := Open(Config{URL: url, Region: "us-east"})
	require.NoError(t, err)
	defer func() { require.NoError(t, st.Close()) }()
	tracer, config := &batchTracer{}, st.pool.Config()
	config.ConnConfig.Tracer = tracer
	st.pool.Close()
	st.pool, err = pgxpool.NewWithConfig(t.Context(), config)
	require.NoError(t, err)
	older := state.Expiring{Conv: event.NewRoom(), Before: 1, Older: event.Cursor{{Origin: "us-east.1", Seq: 1}}}
	require.NoError(t, (&writer{s: st}).expire(t.Context(), older))
	require.Equal(t, "TT", tracer.statuses)
}
