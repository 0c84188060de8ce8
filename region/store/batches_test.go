package store

import (
	"context"
	"encoding/binary"
	"fmt"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// measured records the size of the largest message that a PostgreSQL client sends on a connection.
type measured struct {
	net.Conn
	largest *atomic.Int64
	header  []byte // type and length of the next message
	rest    int    // bytes of the current message that are still to come
	started bool   // the first message has no type
}

func (c *measured) Write(data []byte) (int, error) {
	for left := data; len(left) > 0; {
		if c.rest > 0 {
			n := min(c.rest, len(left))
			c.rest, left = c.rest-n, left[n:]
			continue
		}
		c.header, left = append(c.header, left[0]), left[1:]
		skip := 0
		if c.started {
			skip = 1
		}
		if len(c.header) == skip+4 {
			size := int(binary.BigEndian.Uint32(c.header[skip:]))
			c.largest.Store(max(c.largest.Load(), int64(size)))
			c.rest, c.header, c.started = size-4, nil, true
		}
	}
	return c.Conn.Write(data)
}

// A room of 200,000 members with the longest names is written and deleted by statements below CockroachDB's limit of
// 16 MiB.
func TestStatementsOfLargeRoomsStayBelow16MiB(t *testing.T) {
	t.Parallel()
	url := storetest.Database(t)
	migrate(t, url)
	rows(t, url, "DROP INDEX members_by_name") // would only take time in this test
	st, err := Open(Config{URL: url, Region: "us-east", Timeout: 10 * time.Minute})
	require.NoError(t, err)
	defer func() { require.NoError(t, st.Close()) }()
	var largest atomic.Int64
	config, err := parse(url)
	require.NoError(t, err)
	config.ConnConfig.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := (&net.Dialer{}).DialContext(ctx, network, address)
		return &measured{Conn: conn, largest: &largest}, err
	}
	st.pool.Close()
	st.pool, err = pgxpool.NewWithConfig(t.Context(), config)
	require.NoError(t, err)

	const members = 200_000
	c, room := newChanges("us-east"), event.NewRoom()
	for i := range members {
		user := fmt.Sprintf("%0*d", event.MaxUser, i)
		c.members[memberID{room, user}] = &event.Member{User: user, Home: "us-east", Role: event.RoleMember}
	}
	for i := range 100 { // texts count too
		e := &event.Event{Conv: room, Origin: "us-east.1", Seq: uint64(i + 1), Kind: event.KindMessage, Text: strings.Repeat("x", 200_000)}
		e.Stamp.TS = int64(i)
		c.events[eventID{room, e.ID()}] = e
	}
	us := newTestRegion(t, "us-east", url)
	w := &writer{s: st, region: us.Region, shard: us.Shards()[0]}
	require.NoError(t, w.writeCopy(t.Context(), c, position{}, position{origin: "us-east.1", row: 1}))
	require.Equal(t, []string{fmt.Sprint(members)}, rows(t, url, "SELECT count(*)::text FROM members"))
	require.Equal(t, []string{"100"}, rows(t, url, "SELECT count(*)::text FROM events"))
	require.Less(t, largest.Load(), int64(16<<20))
	require.Greater(t, largest.Load(), int64(1<<20)) // ensures that it was measured
}

// A long conversation that leaves the region is deleted in transactions of limited size. They stop when another node
// writes.
func TestLongConversationIsDeletedInBatches(t *testing.T) {
	t.Parallel()
	url := storetest.Database(t)
	migrate(t, url)
	room, other := event.NewRoom(), event.NewRoom()
	for conv, n := range map[event.Conv]int{room: 2*rowsAtOnce + 5, other: 7} {
		rows(t, url, `INSERT INTO events (region, conv, ts, n, origin, seq, author, key, kind, text)
			SELECT 'us-east', $1, s, 0, 'us-east.1', s, 'ann', s::text, 'message', 'x' FROM generate_series(1, $2::int) AS s RETURNING ''`, conv, n)
		rows(t, url, `INSERT INTO members (region, conv, member, home, role)
			SELECT 'us-east', $1, s::text, 'us-east', 'member' FROM generate_series(1, $2::int) AS s RETURNING ''`, conv, n)
		rows(t, url, `INSERT INTO marks (region, conv, member, origin, seq)
			SELECT 'us-east', $1, s::text, 'us-east.1', 1 FROM generate_series(1, $2::int) AS s RETURNING ''`, conv, n)
	}
	rows(t, url, "CREATE TABLE deleted (n bigint)")
	rows(t, url, `CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
		INSERT INTO deleted SELECT count(*) FROM gone; RETURN NULL; END $$`)
	for _, table := range []string{"events", "members", "marks"} {
		rows(t, url, "CREATE TRIGGER note AFTER DELETE ON "+table+" REFERENCING OLD TABLE AS gone FOR EACH STATEMENT EXECUTE FUNCTION note()")
	}
	st, err := Open(Config{URL: url, Region: "us-east"})
	require.NoError(t, err)
	defer func() { require.NoError(t, st.Close()) }()
	us := newTestRegion(t, "us-east", url)
	w := &writer{s: st, region: us.Region, shard: us.Shards()[0]}
	c := newChanges("us-east")
	c.dropReplica(room)
	require.NoError(t, st.transact(t.Context(), func(b *pgx.Batch, queries map[string]string) {
		w.queuePosition(b, queries, position{}, position{origin: "us-east.1", row: 3})
	}))
	require.ErrorIs(t, w.writeCopy(t.Context(), c, position{origin: "us-east.1", row: 2}, position{origin: "us-east.1", row: 4}), errPositionMoved)
	require.Empty(t, rows(t, url, "SELECT n::text FROM deleted"))

	require.NoError(t, w.writeCopy(t.Context(), c, position{origin: "us-east.1", row: 3}, position{origin: "us-east.1", row: 4}))
	for _, table := range []string{"events", "members", "marks"} {
		require.Equal(t, []string{"7"}, rows(t, url, "SELECT count(*)::text FROM "+table))
	}
	require.Equal(t, []string{"true"},
		rows(t, url, "SELECT (sum(n) <= $1)::text FROM deleted GROUP BY xmin::text ORDER BY 1 LIMIT 1", rowsAtOnce))
}

// The edits of a deleted message, and the memberships of a user who moves, are updated in transactions of limited
// size.
func TestManyRowsAreUpdatedInBatches(t *testing.T) {
	t.Parallel()
	url := storetest.Database(t)
	migrate(t, url)
	room, n := event.NewRoom(), 2*rowsAtOnce+5
	rows(t, url, `INSERT INTO events (region, conv, ts, n, origin, seq, author, key, kind, text, ref_origin, ref_seq)
		SELECT 'us-east', $1, s, 0, 'us-east.1', s, 'ann', s::text, 'edit', 'x', 'us-east.1', 1 FROM generate_series(1, $2::int) AS s RETURNING ''`, room, n)
	rows(t, url, `INSERT INTO members (region, conv, member, home, role)
		SELECT 'us-east', gen_random_uuid(), name, 'us-east', 'member' FROM generate_series(1, $1::int), (VALUES ('ann'), ('ben')) AS u (name) RETURNING ''`, n)
	rows(t, url, "CREATE TABLE updated (n bigint)")
	rows(t, url, `CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
		INSERT INTO updated SELECT count(*) FROM changed; RETURN NULL; END $$`)
	for _, table := range []string{"events", "members"} {
		rows(t, url, "CREATE TRIGGER note AFTER UPDATE ON "+table+" REFERENCING NEW TABLE AS changed FOR EACH STATEMENT EXECUTE FUNCTION note()")
	}
	st, err := Open(Config{URL: url, Region: "us-east"})
	require.NoError(t, err)
	defer func() { require.NoError(t, st.Close()) }()

	c := newChanges("us-east")
	deletion := &event.Event{Conv: room, Origin: "us-east.1", Seq: uint64(n + 1), Kind: event.KindDelete, Ref: event.ID{Origin: "us-east.1", Seq: 1}}
	c.events[eventID{room, deletion.ID()}] = deletion
	c.withDeletions = append(c.withDeletions, room)
	c.homes["ann"] = &logpb.UserHome{User: "ann", Home: "eu-west", Moves: 1}
	us := newTestRegion(t, "us-east", url)
	w := &writer{s: st, region: us.Region, shard: us.Shards()[0]}
	require.NoError(t, w.writeCopy(t.Context(), c, position{}, position{origin: "us-east.1", row: 1}))
	require.Equal(t, []string{"0"}, rows(t, url, "SELECT count(*)::text FROM events WHERE text <> ''"))
	require.Equal(t, []string{fmt.Sprintf("ann eu-west %d", n), fmt.Sprintf("ben us-east %d", n)},
		rows(t, url, "SELECT member || ' ' || home || ' ' || count(*) FROM members GROUP BY member, home ORDER BY 1"))
	require.Equal(t, []string{fmt.Sprint(rowsAtOnce)}, rows(t, url, "SELECT max(n)::text FROM updated"))
}
