package store

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/region/event"
)

// With 100,000 events in three regions, each frequent statement uses one region's partition and an index.
func TestQueriesUseOnePartitionAndAnIndex(t *testing.T) {
	t.Parallel()
	url := storetest.Database(t)
	_, err := Migrate(t.Context(), url, Regions{Names: []string{"ap-south", "eu-west", "us-east"}})
	require.NoError(t, err)
	for _, region := range []string{"ap-south", "eu-west", "us-east"} {
		rows(t, url, fmt.Sprintf(`
			INSERT INTO events (region, conv, ts, n, origin, seq, author, key, kind, text)
			SELECT '%s', md5((s / 100)::text)::uuid, s, 0, 'us-east.1', s, 'ann', s::text, 'message', repeat('x', 100) FROM generate_series(1, 33334) AS s
			RETURNING ''`, region))
		rows(t, url, fmt.Sprintf(`
			INSERT INTO members (region, conv, member, home, role)
			SELECT '%s', md5((s / 10)::text)::uuid, 'user' || s, 'us-east', 'member' FROM generate_series(1, 10000) AS s RETURNING ''`, region))
	}
	rows(t, url, `
		INSERT INTO records (region, shard, key, item, expires)
		SELECT 'us-east', s % 2, int4send(s), '', s FROM generate_series(1, 10000) AS s RETURNING ''`)
	rows(t, url, `
		INSERT INTO conversations (region, conv, kind, name)
		SELECT 'us-east', md5(s::text)::uuid, 'room', '' FROM generate_series(1, 1000) AS s RETURNING ''`)
	rows(t, url, "ANALYZE records, events, members, conversations")
	queries, err := postgres.queries()
	require.NoError(t, err)
	conv := event.NewRoom()
	for name, args := range map[string][]any{
		"read":            {"us-east", conv, []string{"us-east.1", "us-east.1"}, []int64{5, 6}},
		"leavers":         {"us-east", []event.Conv{conv}, []string{"ann"}},
		"delete_members":  {"us-east", []event.Conv{conv}},
		"delete_events":   {"us-east", []event.Conv{conv}},
		"erased":          {"us-east", []event.Conv{conv}, rowsAtOnce},
		"scan_events":     {"us-east", conv, 0, 0, "", scanRows},
		"lock_events":     {"us-east", conv, 0, 0, "", conv, 100, 0, "", scanRows},
		"records_expired": {"us-east", 0, 10, restoreRows},
		"locate_records":  {"us-east", []int{0, 1}, [][]byte{[]byte("ann")}},
		"locate_user":     {"us-east", "user1"},
		"locate_room":     {"us-east", conv},
		"homes":           {"us-east", []string{"user1"}, []string{"eu-west"}},
	} {
		plan := strings.Join(rows(t, url, "EXPLAIN "+queries[name], args...), "\n")
		require.Contains(t, plan, "us-east", name)
		require.NotContains(t, plan, "ap-south", name)
		require.NotContains(t, plan, "eu-west", name)
		require.Contains(t, plan, "Index", "%s:\n%s", name, plan)
		require.NotContains(t, plan, "Seq Scan", "%s:\n%s", name, plan)
	}
}

func TestCockroachConnectionsUseCustomPlans(t *testing.T) {
	t.Parallel()
	url := storetest.Database(t)
	migrate(t, url)
	planMode := func() (mode string) {
		st, err := Open(Config{URL: url, Region: "us-east"})
		require.NoError(t, err)
		defer func() { require.NoError(t, st.Close()) }()
		require.NoError(t, st.pool.QueryRow(t.Context(), "SHOW plan_cache_mode").Scan(&mode))
		return mode
	}
	require.Equal(t, "auto", planMode())
	disguise(t, url)
	require.Equal(t, "force_custom_plan", planMode())
}
