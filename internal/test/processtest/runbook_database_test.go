package processtest

import (
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/region/event"
)

// The commands of the manual create a database for the history, back it up, restore it with its owner and grants on
// another server, and delete the data of a removed region.
func TestRunbookRestoresTheDatabase(t *testing.T) {
	t.Parallel()
	server := storetest.New(t)
	u, err := url.Parse(server.Database(t))
	require.NoError(t, err)
	as := func(user, database string) string { return "postgres://" + user + "@/" + database + "?" + u.RawQuery }
	history(t, as("parley", "postgres"), "CREATE ROLE postgres SUPERUSER LOGIN")
	history(t, as("postgres", "postgres"), "ALTER ROLE parley RENAME TO installer") // the manual creates its own role
	b := openRunbook(t)
	b.text = regexp.MustCompile(`@db\.example\.net/(\w+)`).ReplaceAllString(b.text, "@/$1?"+u.RawQuery)

	b.run("create-database")
	database := as("parley", "parley")
	migrated := parley(t, "store", "migrate", "--store", database, "--region", "us-east,sa-east")
	require.Zero(t, migrated.Code, migrated.Errors)
	history(t, as("postgres", "postgres"), "CREATE ROLE reporting LOGIN")
	history(t, database, "GRANT SELECT ON users TO reporting")
	history(t, database, "INSERT INTO users (region, name) VALUES ('us-east', 'ann'), ('sa-east', 'ben')")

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
	b.run("restore-database")
	eve.say(room.ID, "after the restore")
	written("before the backup", "after it", "after the restore")
	require.Equal(t, []string{"ann", "ben"}, history(t, as("reporting", "parley"), "SELECT name FROM users WHERE name IN ('ann', 'ben') ORDER BY name"))
	require.Equal(t, []string{"parley"}, history(t, database, "SELECT pg_get_userbyid(datdba)::text FROM pg_database WHERE datname = 'parley'"))

	b.run("drop-region-rows")
	require.Equal(t, []string{"ann"}, history(t, database, "SELECT name FROM users WHERE name IN ('ann', 'ben')"))
	migrated = parley(t, "store", "migrate", "--store", database)
	require.Equal(t, "nothing to do\n", migrated.Out, migrated.Errors)
}
