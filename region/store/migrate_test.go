package store

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"io/fs"
	"path"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/releasetest"
	"github.com/parley-chat/parley/internal/test/storetest"
)

// releasedMigrations has the hashes of migrations that databases in use have run. Their content never changes.
var releasedMigrations = map[string]string{
	"postgres/00001_history.sql":                  "cd1f217a3da35664",
	"postgres/00002_users.sql":                    "bd97c4a9c702e6e0",
	"postgres/00020_speed.sql":                    "7fc4ef1771ee5159",
	"postgres/00022_mentions.sql":                 "206bd31a940b8956",
	"postgres/00023_records.sql":                  "5b6d3e7b2bf1cdaa",
	"postgres/00024_records_by_expiry.sql":        "bec5f8e42d6fb310",
	"postgres/00025_zone.sql":                     "19433ad2a48be888",
	"postgres/00026_zone_regions.sql":             "5091616eb979c910",
	"postgres/00027_sealed_events.sql":            "1ab0008b57d7484f",
	"postgres/00028_sealed_names.sql":             "8c2b06d05763dc24",
	"postgres/00029_tenure.sql":                   "cdaec4d2ccff17b1",
	"postgres/00030_tenures.sql":                  "7af74b3bb62169dc",
	"postgres/00031_missing.sql":                  "7b1391ef36e6609f",
	"postgres/00032_claims.sql":                   "d2a40487bf37868d",
	"cockroach/00001_history.sql":                 "2770b9f732e4b1e7",
	"cockroach/00002_users.sql":                   "0496f1d33441915a",
	"cockroach/00020_speed.sql":                   "d07a15d23d98a29d",
	"cockroach/00021_unlock_conversations.sql":    "752ab1d9f9a63acf",
	"cockroach/00022_unlock_members.sql":          "23ee4a4c343f6cfd",
	"cockroach/00023_unlock_events.sql":           "981976f2f35b22e2",
	"cockroach/00024_unlock_marks.sql":            "5c67b58a11fe762f",
	"cockroach/00025_unlock_written.sql":          "110f89e193033e51",
	"cockroach/00026_unlock_older.sql":            "b4987fc4905cac1f",
	"cockroach/00027_unlock_users.sql":            "4e39d05340bb3239",
	"cockroach/00028_unlock_speed.sql":            "14f92033d06a1869",
	"cockroach/00030_mentions.sql":                "c4a3061d50918b56",
	"cockroach/00031_records.sql":                 "fd91cdd88301dc83",
	"cockroach/00035_zone.sql":                    "8ce022362e53c2c1",
	"cockroach/00036_zone_regions.sql":            "ca441dccf4b92fb1",
	"cockroach/00037_sealed_events.sql":           "a5f46f16369a9551",
	"cockroach/00038_sealed_names.sql":            "5768d5ee8a5f39a9",
	"cockroach/00039_unsampled_conversations.sql": "1e1d740d70f3d772",
	"cockroach/00040_unsampled_events.sql":        "0a94bbc11049dcaf",
	"cockroach/00041_unsampled_records.sql":       "74481ce2a4e88b7d",
	"cockroach/00042_tenure.sql":                  "c669d8f644685db1",
	"cockroach/00043_tenures.sql":                 "fb3ad12a042d194b",
	"cockroach/00044_older_requested.sql":         "9264b48dbb7a4ea8",
	"cockroach/00045_older_missing.sql":           "5c43313bdc5e00c7",
	"cockroach/00046_older_accepted.sql":          "4b76a61f742bcc63",
	"cockroach/00047_claims.sql":                  "96a5839b3c862c5a",
}

// Released migrations stay unchanged. In all others each statement makes one change of the schema, outside a
// transaction, and can be repeated after an interruption. Later migrations have one statement.
func TestMigrationsCanBeInterrupted(t *testing.T) {
	t.Parallel()
	repeatable := regexp.MustCompile(`(?i)^\w+ (TABLE|INDEX) IF (NOT )?EXISTS\b|^ALTER TABLE \w+ (SET \(|ADD COLUMN IF NOT EXISTS\b)`)
	comment := regexp.MustCompile(`(?m)^--.*$`)
	releases := releasetest.All(t)
	latest := releases[len(releases)-1]
	lastReleased := map[string]int{"postgres": latest.Postgres, "cockroach": latest.Cockroach}

	released := 0
	require.NoError(t, fs.WalkDir(migrations, "migrations", func(file string, entry fs.DirEntry, err error) error {
		require.NoError(t, err)
		if entry.IsDir() {
			return nil
		}
		data, err := fs.ReadFile(migrations, file)
		require.NoError(t, err)
		name := strings.TrimPrefix(file, "migrations/")
		number, _, _ := strings.Cut(path.Base(file), "_")
		n, err := strconv.Atoi(number)
		require.NoError(t, err)

		if n <= lastReleased[path.Dir(name)] {
			sum := sha256.Sum256(data)
			require.Equal(t, releasedMigrations[name], hex.EncodeToString(sum[:8]), "%s in releasedMigrations", name)
			released++
			return nil
		}

		require.Contains(t, string(data), "-- +goose NO TRANSACTION\n", name)
		statements := strings.Split(strings.TrimSuffix(strings.TrimSpace(comment.ReplaceAllString(string(data), "")), ";"), ";")
		for _, statement := range statements {
			require.Regexp(t, repeatable, strings.TrimSpace(statement), name)
		}
		if n > 20 {
			require.Len(t, statements, 1, name)
		}
		return nil
	}))
	require.Len(t, releasedMigrations, released)
}

// likeCockroach returns the URL of a PostgreSQL database that answers queries for its version, regions and migrations
// like CockroachDB.
func likeCockroach(t *testing.T, regions ...string) string {
	t.Helper()
	url := storetest.Database(t)
	conn, err := pgx.Connect(t.Context(), url)
	require.NoError(t, err)
	defer func() { require.NoError(t, conn.Close(t.Context())) }()
	run := func(statement string) {
		_, err := conn.Exec(t.Context(), statement)
		require.NoError(t, err, statement)
	}
	run("CREATE FUNCTION public.version() RETURNS text LANGUAGE sql AS $$ SELECT 'CockroachDB CCL v25.4.0' $$")
	run("ALTER DATABASE " + conn.Config().Database + " SET search_path = public, pg_catalog")
	if len(regions) > 0 {
		run("CREATE TYPE crdb_internal_region AS ENUM ('" + strings.Join(regions, "', '") + "')")
	}
	run("CREATE TABLE goose_db_version (id int GENERATED ALWAYS AS IDENTITY, version_id bigint NOT NULL, is_applied bool NOT NULL, tstamp timestamp NOT NULL DEFAULT now())")
	files, err := fs.Glob(migrations, "migrations/cockroach/*.sql")
	require.NoError(t, err)
	run("INSERT INTO goose_db_version (version_id, is_applied) VALUES (0, true)")
	for _, file := range files {
		number, _, _ := strings.Cut(path.Base(file), "_")
		run("INSERT INTO goose_db_version (version_id, is_applied) VALUES (" + number + ", true)")
	}
	return url
}

// An administrator sets the regions of CockroachDB. The user of the nodes can migrate and write without SHOW REGIONS,
// and gets an error that names a missing statement.
func TestAdministratorSetsRegionsOfCockroachDB(t *testing.T) {
	t.Parallel()
	url := likeCockroach(t, "us-east", "eu-west")
	for _, regions := range [][]string{nil, {"us-east", "eu-west"}} {
		names, err := Migrate(t.Context(), url, Regions{Names: regions})
		require.NoError(t, err)
		require.Empty(t, names)
	}
	_, err := Migrate(t.Context(), url, Regions{Names: []string{"us-east", "ap-south"}})
	require.ErrorContains(t, err, `ADD REGION IF NOT EXISTS "ap-south"`)
	_, err = Migrate(t.Context(), likeCockroach(t), Regions{})
	require.ErrorContains(t, err, `SET PRIMARY REGION "us-east"`)

	for name, want := range map[string]string{"eu-west": "", "ap-south": `ADD REGION "ap-south"`} {
		st, err := Open(Config{URL: url, Region: name})
		require.NoError(t, err)
		_, err = st.prepare(t.Context())
		if want == "" {
			require.NoError(t, err)
		} else {
			require.ErrorContains(t, err, want)
		}
		require.NoError(t, st.Close())
	}
}

// After an upgrade without a migration, the error names the command.
func TestMissingMigrationIsNamed(t *testing.T) {
	t.Parallel()
	url := storetest.Database(t)
	_, err := Migrate(t.Context(), url, Regions{})
	require.NoError(t, err)
	st, err := Open(Config{URL: url, Region: "us-east"})
	require.NoError(t, err)
	for _, column := range []string{"mentions", "column_of_a_later_version"} {
		err := st.query(t.Context(), func(ctx context.Context, _ map[string]string) error {
			_, err := st.pool.Exec(ctx, "SELECT "+column+" FROM events")
			return err
		})
		if column == "mentions" {
			require.NoError(t, err)
		} else {
			require.ErrorContains(t, err, "run parley store migrate")
		}
	}
	require.NoError(t, st.Close())
}

// Connections end after about five minutes, at different times, unless the URL has other settings.
func TestConnectionsExpireOneByOne(t *testing.T) {
	t.Parallel()
	c, err := parse("postgres://parley@db.example.net/parley")
	require.NoError(t, err)
	require.Equal(t, 5*time.Minute, c.MaxConnLifetime)
	require.Positive(t, c.MaxConnLifetimeJitter)
	c, err = parse("postgres://parley@db.example.net/parley?pool_max_conn_lifetime=1h&pool_max_conn_lifetime_jitter=1m")
	require.NoError(t, err)
	require.Equal(t, time.Hour, c.MaxConnLifetime)
	require.Equal(t, time.Minute, c.MaxConnLifetimeJitter)
}
