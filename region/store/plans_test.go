package store

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/internal/test/storetest"
)

func TestStatementsReadOnlyWhatTheyNeed(t *testing.T) {
	t.Parallel()
	checkPlans(t, 20_000)
}

func TestStatementsReadOnlyWhatTheyNeedOfAMillionRows(t *testing.T) {
	slowtest.Mark(t, "check-plans")
	checkPlans(t, 1_000_000)
}

// planRows has the columns of row s of each table, without the region. In the first half of the rows, each room and
// each user has ten. In the second half, room 0 has all the events, and ann has written them. That room also has
// half of those memberships, and ann has the others.
var planRows = map[string]string{
	"events": "room, s, 0, 'a.' || s % 2, s, CASE WHEN is_late THEN 'ann' ELSE author END, '', " +
		"CASE s % 5 WHEN 4 THEN 'delete' ELSE 'message' END, 'x', NULL, NULL, 'a.' || s % 2, s - 2",
	"members":       "CASE WHEN is_anns THEN id ELSE room END, CASE WHEN is_anns THEN 'ann' ELSE name END, 'us-east', 'member'",
	"marks":         "room, name, 'a.0', 1",
	"conversations": "id, 'room', ''",
	"older":         "s % 2, id, ''",
	"users":         "name",
	"records":       "s % 2, int4send(s), '', CASE WHEN is_late THEN s ELSE 0 END",
	"speed":         "to_timestamp(s / 10 * 60), 'delivery', 'r' || s % 10, 1, 0, 0, 0, 0, 0, ''",
}

// fillHalf adds the first or the second half of planRows.
func fillHalf(t *testing.T, url string, size, half int) {
	t.Helper()
	const numbered = `SELECT s, is_late, is_late AND s % 2 = 1 AS is_anns,
			lpad(to_hex(s), 32, '0')::uuid AS id,
			lpad(to_hex(CASE WHEN is_late THEN 0 ELSE s / 10 + 1 END), 32, '0')::uuid AS room,
			'u' || lpad(s::text, 7, '0') AS name, 'u' || lpad((s / 10)::text, 7, '0') AS author
		FROM generate_series($1::int, $2::int) AS s, (SELECT $1::int > 0 AS is_late) AS half`
	for table, columns := range planRows {
		rows(t, url, fmt.Sprintf("INSERT INTO %s SELECT 'us-east', %s FROM (%s) AS numbered", table, columns, numbered),
			half*size/2, (half+1)*size/2-1)
	}
}

// planCase is one run of a statement.
type planCase struct {
	name string
	rows int   // how many it has to read, to return or change them
	args []any // after the region
}

// planCases returns cases for all statements, for tables that have size rows.
func planCases(size int) []planCase {
	const null = "{NULL}"
	page := max(20, size/2000)
	room := func(s int) string { return fmt.Sprintf("%032x", s) }
	user := func(s int) string { return fmt.Sprintf("u%07d", s) }
	key := func(s int) []byte { return binary.BigEndian.AppendUint32(nil, uint32(s)) }
	minute := func(s int) time.Time { return time.Unix(int64(s/10*60), 0) }
	c := func(name string, rows int, args ...any) planCase { return planCase{name, rows, args} }

	huge, small := room(0), room(7)
	onlyHuge, onlySmall := []string{huge}, []string{small}
	mid := size * 3 / 4 // a row in the middle of the huge room
	var (
		seqs  []int
		users []string
		keys  [][]byte
	)
	for s := mid; len(seqs) < page; s += 2 {
		seqs = append(seqs, s)
		users = append(users, user(s))
		keys = append(keys, key(s))
	}
	repeat := func(value string) []string { return slices.Repeat([]string{value}, page) }

	return []planCase{
		c("claim", 1),
		c("claim_renew", 1, "id", "log"),
		c("claim_renewals", 1),
		c("claim_write", 1, "id", "log", 4, "id", "log", 0),
		c("positions", 64),
		c("position_reads", 64),
		c("conversations", 1, onlyHuge, "{room}", "{name}", `{""}`, `{""}`, null),
		c("conversations_among", 1, onlyHuge),
		c("delete_conversations", 1, onlyHuge),
		c("delete_events", 10, onlySmall),
		c("delete_events_batch", page, huge, mid, mid+page),
		c("delete_events_page", page, huge, mid, math.MaxInt64, page),
		c("delete_marks", 10, onlySmall),
		c("delete_marks_batch", page, huge, user(mid), user(mid+page)),
		c("delete_marks_page", page, huge, user(mid), "z", page),
		c("delete_members", 10, onlySmall),
		c("delete_members_batch", page, huge, user(mid), user(mid+page)),
		c("delete_members_page", page, huge, user(mid), "z", page),
		c("delete_older", 1, 1, onlySmall),
		c("delete_records", page, 0, keys),
		c("delete_records_batch", page, 0, key(mid), key(mid+page)),
		c("delete_records_page", page, 0, key(mid), key(size), page),
		c("erased", 12, onlySmall, rowsAtOnce), // reads its rooms, because no index finds deletions
		c("erased", size, onlyHuge, page),
		c("events", 1, onlyHuge, []int{mid}, "{0}", "{a.0}", []int{mid}, "{ann}", "{k}", "{message}", "{y}",
			null, null, null, null, null, null, null, true),
		c("expired_batch", page, huge, "a.0", mid, mid+page, size),
		c("expired_page", page, huge, "a.0", mid, size, page),
		c("homes", page, users, repeat("eu-west")),
		c("homes_batch", page, "ann", room(mid), room(mid+page), "eu-west"),
		c("homes_page", page, "ann", room(mid), room(size), page),
		c("latest", 10, user(7)), // reads the user's events, which locate_user has just counted
		c("latest_in_room", 1, huge),
		c("leavers", 3, []string{huge, small, room(mid + 1)}, []string{user(mid), user(60), "ann"}),
		c("leavers", page, repeat(huge), users),
		c("locate_records", 4, "{0,1}", [][]byte{key(size), key(mid)}),
		c("locate_room", 11, small),
		c("locate_user", 11, user(7)),
		c("lock_conversations", 2, room(mid), room(mid+1), scanRows),
		c("lock_events", 2, huge, mid, 0, "a.0", huge, mid+1, 0, "a.1", scanRows),
		c("lock_events", 20, small, 0, 0, "", room(8), size, 0, "", scanRows),
		c("lock_records", 2, 0, key(mid), 0, key(mid+2), scanRows),
		c("marks", 1, onlyHuge, []string{user(mid)}, "{a.0}", "{2}"),
		c("members", 1, onlyHuge, []string{user(mid)}, "{us-east}", "{owner}"),
		c("older_add", 1, 0, onlyHuge),
		c("older_again", 1, 0, onlyHuge),
		c("older_done", 1, 0, room(mid), nil, "done", nil),
		c("older_has", 1, 0, room(mid)),
		c("older_next", page, 0, room(mid), page),
		c("older_remove", 1, 0, room(mid), nil),
		c("older_accepted", 1, 0, room(mid)),
		c("older_wait", 1, 1, onlySmall),
		c("position", 1, 0),
		c("read", page, huge, repeat("a.0"), seqs, 1<<20),
		c("records", 1, 0, [][]byte{key(mid)}, "{item}", "{0}"),
		c("records_expired", 0, 0, 1, restoreRows),
		c("records_expired", page, 0, size, page),
		c("restore_conversation", 1, room(mid)),
		c("restore_conversations", page, room(mid), page),
		c("restore_events", page, huge, "a.0", mid, page),
		c("restore_heads", 1, huge, "z"),
		c("restore_heads", 1, huge, "a.1"),
		c("restore_heads", 0, huge, "a.0"),
		c("restore_marks", 10, small),
		c("restore_member_events", page, huge, "a.0", mid, mid+page),
		c("restore_members", 10, small),
		c("restore_older", page, huge, mid, "{a.0,a.1}", []int{mid, mid}, page),
		c("restore_records", page, 0, key(mid), key(size), page),
		c("restore_users", page, user(mid), page),
		c("scan_conversations", page, room(mid), page),
		c("scan_events", page, huge, mid, 0, "a.0", page),
		c("scan_records", page, 0, key(mid), page),
		c("speed", 1, []time.Time{minute(mid)}, "{delivery}", "{r0}", "{2}", "{0}", "{0}", "{0}", "{0}", "{0}", "{x}"),
		c("speed_last", 1),
		c("speed_old", 0, minute(0), rowsAtOnce),
		c("speed_old", page, minute(mid), page),
		c("users", 1, []string{user(mid)}),
		c("users_gone", page, users),
		c("written", 1, 0, "a.0", 2, "a.0", 1, 1, ""),
	}
}

// needStatistics lists the statements that may read a table once if it has never been analyzed. PostgreSQL then takes
// the region for 0.5% of its own partition, and sees no need for the other columns of an index.
var needStatistics = []string{
	"delete_events_batch", "delete_older", "delete_records", "delete_records_batch", "homes", "leavers",
	"locate_records", "older_wait", "speed_old", "users_gone",
}

// checkPlans runs every statement on tables with size rows each.
func checkPlans(t *testing.T, size int) {
	queries, err := postgres.queries()
	require.NoError(t, err)
	cases := planCases(size)
	unchecked := maps.Clone(queries)
	for _, c := range cases {
		delete(unchecked, c.name)
	}
	require.Equal(t, []string{"custom_plans", "region_type"}, slices.Sorted(maps.Keys(unchecked)),
		"add the new statement to planCases")

	url := storetest.Database(t)
	migrate(t, url)
	tables := rows(t, url, `SELECT oid::regclass::text FROM pg_class
		WHERE relkind = 'r' AND relnamespace = 'public'::regnamespace`)
	for _, table := range tables {
		rows(t, url, "ALTER TABLE "+table+" SET UNLOGGED, SET (autovacuum_enabled = false)")
	}
	analyze := "ANALYZE " + strings.Join(tables, ", ") // like autovacuum, which skips partitioned tables

	fillHalf(t, url, size, 0)
	rows(t, url, analyze)
	fillHalf(t, url, size, 1)
	t.Run("statistics from before the huge room", func(t *testing.T) { checkCases(t, url, queries, cases) })

	rows(t, url, "DELETE FROM pg_statistic WHERE starelid = ANY ($1::text[]::regclass[])", tables)
	rows(t, url, "UPDATE pg_class SET reltuples = -1, relpages = 0 WHERE oid = ANY ($1::text[]::regclass[])", tables)
	lenient := slices.Clone(cases)
	for i, c := range lenient {
		if slices.Contains(needStatistics, c.name) {
			lenient[i].rows = size / 2
		}
	}
	t.Run("no statistics", func(t *testing.T) { checkCases(t, url, queries, lenient) })

	rows(t, url, analyze)
	t.Run("fresh statistics", func(t *testing.T) { checkCases(t, url, queries, cases) })
}

// checkCases lets each case read twice the rows that it needs, in one partition, with every plan that it can get.
func checkCases(t *testing.T, url string, queries map[string]string, cases []planCase) {
	conn, err := connect(t.Context(), url)
	require.NoError(t, err)
	defer func() { require.NoError(t, conn.Close(t.Context())) }()
	explain(t, conn, "", queries[cases[0].name], cases[0].args) // the first statement also reads the catalog

	for _, c := range cases {
		settings := map[string]string{
			"custom":  "SET LOCAL plan_cache_mode = force_custom_plan",
			"generic": "SET LOCAL plan_cache_mode = force_generic_plan",
		}
		if followsCustomPlans(c.name, queries[c.name]) {
			settings = map[string]string{"custom": queries["custom_plans"]}
		}

		for kind, setting := range settings {
			plan := explain(t, conn, setting, queries[c.name], c.args)
			pages := plan.Hit + plan.Read
			if plan.rowsRead() > 2*c.rows+2 || pages > 20*c.rows+30 {
				t.Errorf("%s needs %d rows, but its %s plan read %d rows and %d pages: %s",
					c.name, c.rows, kind, plan.rowsRead(), pages, plan)
			}
			assert.NotContains(t, plan.String(), "eu-west", c.name)
		}
	}
}

// followsCustomPlans reports whether the store runs custom_plans before a statement.
func followsCustomPlans(name, statement string) bool {
	isOfSpan := strings.HasSuffix(name, "_page") || strings.HasSuffix(name, "_batch")
	task, _, _ := strings.Cut(name, "_")
	return isOfSpan || (isPaged(statement) && slices.Contains([]string{"restore", "scan", "lock"}, task))
}

// explain runs a statement for us-east, rolls it back, and returns its plan.
func explain(t *testing.T, conn *pgx.Conn, setting, statement string, args []any) planNode {
	t.Helper()
	parameters := "'us-east'"
	for i := range args {
		parameters += ", $" + strconv.Itoa(i+1)
	}
	args = append([]any{pgx.QueryExecModeSimpleProtocol}, args...)

	tx, err := conn.Begin(t.Context())
	require.NoError(t, err)
	defer func() { require.NoError(t, tx.Rollback(t.Context())) }()
	_, err = tx.Exec(t.Context(), setting+"; DEALLOCATE ALL; PREPARE checked AS "+statement)
	require.NoError(t, err, statement)

	var output []struct{ Plan planNode }
	err = tx.QueryRow(t.Context(), "EXPLAIN (ANALYZE, BUFFERS, TIMING OFF, FORMAT JSON) EXECUTE checked ("+parameters+")",
		args...).Scan(&output)
	require.NoError(t, err, statement)
	return output[0].Plan
}

// planNode is a step in the output of EXPLAIN ANALYZE. Its rows are per loop, and its pages include those of Plans.
type planNode struct {
	Type     string  `json:"Node Type"`
	Table    string  `json:"Relation Name"`
	Index    string  `json:"Index Name"`
	Rows     float64 `json:"Actual Rows"`
	Filtered float64 `json:"Rows Removed by Filter"`
	Loops    float64 `json:"Actual Loops"`
	Hit      int     `json:"Shared Hit Blocks"`
	Read     int     `json:"Shared Read Blocks"`
	Plans    []planNode
}

// rowsRead returns how many rows the plan has read from tables. Index entries that it skipped show only as pages.
func (p planNode) rowsRead() (n int) {
	if p.Table != "" {
		n = int((p.Rows + p.Filtered) * p.Loops)
	}
	for _, child := range p.Plans {
		n += child.rowsRead()
	}
	return n
}

func (p planNode) String() string {
	return strings.TrimSuffix(fmt.Sprint(strings.TrimSpace(p.Type+" "+cmp.Or(p.Index, p.Table)), " ", p.Plans), " []")
}

func TestOnlyPagesAreReadWithoutSorting(t *testing.T) {
	t.Parallel()
	url := storetest.Database(t)
	region, _ := migrate(t, url)
	st, err := Open(Config{URL: url + "&pool_max_conns=1", Region: region})
	require.NoError(t, err)
	defer func() { require.NoError(t, st.Close()) }()
	queries, err := st.prepare(t.Context())
	require.NoError(t, err)

	maySort := func(limit string) []bool {
		queries["setting"] = "SELECT current_setting('enable_sort')::bool WHERE $1 <> '' " + limit
		found, err := queryPage(t.Context(), st, "setting", pgx.RowTo[bool])
		require.NoError(t, err)
		return found
	}
	require.Equal(t, []bool{false}, maySort("LIMIT 1"))
	require.Equal(t, []bool{true}, maySort(""))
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
