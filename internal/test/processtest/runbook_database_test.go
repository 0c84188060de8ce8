package processtest

import (
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/region/event"
)

// openDatabaseRunbook returns a runbook whose db.example.net is a new PostgreSQL server, and a function that returns
// that server's URLs.
func openDatabaseRunbook(t *testing.T) (*runbook, func(user, database string) string) {
	t.Helper()
	u, err := url.Parse(storetest.New(t).URL("postgres"))
	require.NoError(t, err)
	as := func(user, database string) string { return "postgres://" + user + "@/" + database + "?" + u.RawQuery }
	history(t, as("parley", "postgres"), "CREATE ROLE postgres SUPERUSER LOGIN")
	history(t, as("postgres", "postgres"), "ALTER ROLE parley RENAME TO installer") // the manual creates its own role

	b := openRunbook(t)
	b.text = regexp.MustCompile(`@db\.example\.net/(\w+)(\?sslmode=verify-full)?`).ReplaceAllString(b.text, "@/$1?"+u.RawQuery)
	return b, as
}

// The commands of the manual create a database for the history, back it up, restore it with its owner and grants on
// another server, and delete the data of a removed region.
func TestRunbookRestoresTheDatabase(t *testing.T) {
	t.Parallel()
	b, as := openDatabaseRunbook(t)

	b.run("create-database")
	database := as("parley", "parley")
	migrated := parley(t, "store", "migrate", "--store", database, "--region", "us-east,eu-west")
	require.Zero(t, migrated.Code, migrated.Errors)
	history(t, as("postgres", "postgres"), "CREATE ROLE reporting LOGIN")
	history(t, database, "GRANT SELECT ON users TO reporting")
	history(t, database, "INSERT INTO users (region, name) VALUES ('us-east', 'ann'), ('eu-west', 'ben')")

	d := startDev(t, "--regions", "us-east", "--nodes", "1", "--store", database)
	eve := d.connect(0, "eve")
	room, err := eve.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: "a room"})
	require.NoError(t, err)
	written := func(texts ...string) {
		t.Helper()
		until(t, func() string {
			found := history(t, as("postgres", "parley"), "SELECT text FROM events WHERE kind = 'message' ORDER BY ts, n")
			if !slices.Equal(found, texts) {
				return fmt.Sprintf("the database has %q, not %q", found, texts)
			}
			return ""
		})
	}
	eve.say(room.ID, "before the backup")
	written("before the backup")
	b.run("back-up-database")
	eve.say(room.ID, "after it")
	written("before the backup", "after it")
	requireStops := func(marker, why string) {
		t.Helper()
		out, err := b.shell(b.commands(marker)).CombinedOutput() // without set -e, as in a terminal
		require.Error(t, err, "%s", out)
		require.Contains(t, string(out), why)
	}
	administer := func(statement string) []string { return history(t, as("postgres", "postgres"), statement) }
	const canLogIn = "SELECT rolcanlogin::text FROM pg_roles WHERE rolname = 'parley'"

	b.run("set-database-aside")
	administer("ALTER ROLE reporting RENAME TO forgotten")
	requireStops("restore-database", `role "reporting" does not exist`)
	require.Equal(t, []string{"false"}, administer(canLogIn))
	requireStops("drop-damaged-database", "still catching up")
	administer("ALTER ROLE forgotten RENAME TO reporting")
	administer("DROP DATABASE parley")
	b.run("restore-database")

	requireStops("set-database-aside", "use another name")
	requireStops("restore-database", "already exists")
	require.Equal(t, []string{"true"}, administer(canLogIn))
	eve.say(room.ID, "after the restore")
	written("before the backup", "after it", "after the restore")
	require.Equal(t, []string{"ann", "ben"}, history(t, as("reporting", "parley"), "SELECT name FROM users WHERE name IN ('ann', 'ben') ORDER BY name"))
	require.Equal(t, []string{"parley"}, history(t, database, "SELECT pg_get_userbyid(datdba)::text FROM pg_database WHERE datname = 'parley'"))

	history(t, database, "INSERT INTO older (region, shard, conv, done, missing) VALUES ('eu-west', 0, gen_random_uuid(), '', 1)")
	until(t, func() string {
		out, err := b.shell(b.commands("drop-damaged-database")).CombinedOutput()
		require.Error(t, err, "%s", out)
		if !strings.Contains(string(out), "Messages are missing") {
			return string(out)
		}
		return ""
	})
	history(t, database, "UPDATE older SET accepted = true WHERE missing > 0")
	b.run("drop-damaged-database")
	require.Empty(t, administer("SELECT datname::text FROM pg_database WHERE datname = 'parley_damaged'"))

	b.output(strings.Replace(b.commands("drop-region-rows"), "pg_sleep(15)", "pg_sleep(0)", 1))
	require.Equal(t, []string{"ann"}, history(t, database, "SELECT name FROM users WHERE name IN ('ann', 'ben')"))
	migrated = parley(t, "store", "migrate", "--store", database)
	require.Equal(t, "nothing to do\n", migrated.Out, migrated.Errors)
}
