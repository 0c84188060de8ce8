package processtest

import (
	"fmt"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/parleytest"
	"github.com/parley-chat/parley/region/event"
)

// The commands of the manual move one region's partition out of a shared database. Until its last step, parley admin
// where shows the stale partition, in which an erasure leaves the text.
func TestRunbookGivesARegionItsOwnDatabase(t *testing.T) {
	t.Parallel()
	b, as := openDatabaseRunbook(t)
	b.run("create-database")
	history(t, as("postgres", "postgres"), "CREATE DATABASE eu OWNER parley")
	shared, own := as("parley", "parley"), as("parley", "eu")
	b.text = regexp.MustCompile(`postgres://parley@db\.eu\.example\.net/parley(\?sslmode=verify-full)?`).
		ReplaceAllLiteralString(b.text, own)

	key, addresses := secretFile(t), parleytest.FreeAddresses(t, 3)
	secret, err := auth.ReadSecret(key)
	require.NoError(t, err)
	usPeer, euPeer, admin := addresses[0], addresses[1], "http://"+addresses[2]
	const form = `
region: %s
node: one
data_dir: %s
edge: { listen: "127.0.0.1:0" }
admin: { listen: %q }
peer: { listen: %q }
links: { %s: [%q] }
log: { shards: 2 }
auth: { keys: [ { secret_file: %s } ] }
store: { url: %q }
`
	euDir := t.TempDir()
	startEU := func(database string) *soloNode {
		return startSoloNode(t, fmt.Sprintf(form, "eu-west", euDir, "127.0.0.1:0", euPeer, "us-east", usPeer, key, database))
	}
	us := startSoloNode(t, fmt.Sprintf(form, "us-east", t.TempDir(), addresses[2], usPeer, "eu-west", euPeer, key, shared))
	eu := startEU(shared)
	whereShows := func(pattern string, args ...string) {
		t.Helper()
		until(t, func() string {
			got := parley(t, append([]string{"admin", "where", "--admin", admin, "--user", "eve"}, args...)...)
			if got.Code != 0 || !regexp.MustCompile(pattern).MatchString(got.Out) {
				return got.Out + got.Errors
			}
			return ""
		})
	}

	ann, eve := connect(t, secret, "ann", "us-east", us.url), connect(t, secret, "eve", "eu-west", eu.url)
	usRoom, err := ann.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: "us"})
	require.NoError(t, err)
	euRoom, err := eve.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: "eu"})
	require.NoError(t, err)
	ann.say(usRoom.ID, "zqstays")
	eve.say(euRoom.ID, "zqbefore")
	awaitInRows(t, shared, []string{"zqstays", "zqbefore"}, 2)
	history(t, shared, "INSERT INTO speed VALUES ('eu-west', '2020-01-01', 'kept', '', 1, 0, 0, 0, 0, 0, '')")
	whereShows(`^REGION.*\neu-west +2 +1\n$`)

	b.run("dump-partition")
	b.run("restore-partition")
	awaitInRows(t, own, []string{"zqstays", "zqbefore"}, 1)
	require.Equal(t, []string{"eu-west"}, history(t, own, "SELECT region FROM speed WHERE what = 'kept'"))
	eve.say(euRoom.ID, "zqmeanwhile")
	awaitInRows(t, shared, []string{"zqmeanwhile"}, 1)

	// The pause in the command ends with the next renewal, or at once if there will be none.
	dropRows := func(pause string) (string, error) {
		commands := strings.Replace(b.commands("drop-region-rows"), ", pg_sleep(15)", "", 1)
		out, err := b.shell(strings.Replace(commands, `\gset`, `\gset`+"\n"+pause, 1)).CombinedOutput()
		return string(out), err
	}
	out, err := dropRows(`DO $$ DECLARE seen bigint := (SELECT renewals FROM "claims_eu-west"); BEGIN
		WHILE seen = (SELECT renewals FROM "claims_eu-west") LOOP PERFORM pg_sleep(0.05); END LOOP; END $$;`)
	require.Error(t, err, out)
	require.Contains(t, out, "The region still writes to this database")

	eve.Close()
	require.NoError(t, eu.signal(syscall.SIGTERM))
	require.NoError(t, eu.Wait())
	incomplete := parley(t, "admin", "where", "--admin", admin, "--user", "eve")
	require.Equal(t, 1, incomplete.Code)
	require.Regexp(t, `eu-west +no response`, incomplete.Out)
	require.NotContains(t, incomplete.Out, "stale")

	startEU(own)
	awaitInRows(t, own, []string{"zqbefore", "zqmeanwhile"}, 2)
	whereShows(`\neu-west +3 +1\neu-west +3 +1 +\(stale: no region writes this partition of .*/parley\)\n$`)

	until(t, func() string { return parley(t, "admin", "erase", "--admin", admin, "--user", "eve").Failure() })
	awaitInRows(t, own, []string{"zqbefore", "zqmeanwhile"}, 0)
	require.NotEmpty(t, findInDatabase(t, shared, "zqbefore"))
	whereShows(`/parley +partition eu-west: 3 events, account records \(stale`, "--all")
	whereShows(`"stale": true`, "--json")

	out, err = dropRows("")
	require.NoError(t, err, out)
	require.Empty(t, findInDatabase(t, shared, "zqbefore"))
	require.Empty(t, history(t, shared, "SELECT relname::text FROM pg_class WHERE relname LIKE '%eu-west%'"))
	require.NotContains(t, parley(t, "admin", "where", "--admin", admin, "--user", "eve", "--all").Out, "stale")

	ann.say(usRoom.ID, "zqlater")
	awaitInRows(t, shared, []string{"zqstays", "zqlater"}, 2)
}
