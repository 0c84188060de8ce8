package processtest

import (
	"archive/zip"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/releasetest"
	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/region/commitlog/state"
)

// released is the folder with data from former versions: see the README there.
const released = "testdata/released"

// residents are the users in the released data, by region. Dora was removed from the room, and eve has left it.
var residents = [][]string{{"ada", "dora"}, {"ben", "eve"}, {"cem"}}

// Regions continue with the data of a former version: all messages, edits, deletions, read marks and members are
// kept, and new messages arrive in all regions.
func TestReleasedDataIsKept(t *testing.T) {
	t.Parallel()
	forEachRelease(t, "log", func(t *testing.T, r releasedData) { requireReleasedDataServed(t, r) })
}

// releasedData is one kind of data that a release has written.
type releasedData struct {
	releasetest.Release
	kind string // log, database, storage, voters or placed
}

// dataOf returns the data that is stored for a release.
func dataOf(r releasetest.Release) []releasedData {
	all := []releasedData{{r, "log"}, {r, "database"}}
	if r.Entries >= 3 { // the first version with files and backups
		all = append(all, releasedData{r, "storage"})
	}

	// These kinds need several processes, so only the oldest release that supports each has it, and a recent one.
	if r.Entries == 2 || r.Entries == 9 {
		all = append(all, releasedData{r, "voters"})
	}
	if r.Entries == 4 || r.Entries == 10 {
		all = append(all, releasedData{r, "placed"})
	}
	return all
}

func (r releasedData) path(extension string) string {
	return filepath.Join(released, r.kind+"-"+r.Commit+extension)
}

// transcript returns what users received from the release.
func (r releasedData) transcript(t *testing.T) string {
	t.Helper()
	text, err := os.ReadFile(r.path(".txt"))
	require.NoError(t, err)
	return string(text)
}

// forEachRelease runs a test with each release's data of a kind.
func forEachRelease(t *testing.T, kind string, test func(*testing.T, releasedData)) {
	t.Helper()
	for _, release := range releasetest.All(t) {
		r := releasedData{release, kind}
		if !slices.Contains(dataOf(release), r) {
			continue
		}

		t.Run(r.Commit, func(t *testing.T) {
			t.Parallel()
			require.FileExists(t, r.path(".zip"), "run make released-data")
			test(t, r)
		})
	}
}

func TestReleasedLogIsFinalizedAfterTheConfiguredTime(t *testing.T) {
	t.Parallel()
	forEachRelease(t, "log", requireFinalizedAtOnce)
}

func requireFinalizedAtOnce(t *testing.T, r releasedData) {
	if r.Entries == state.Version {
		t.Skip("the release already writes the newest entries")
	}

	dir := filepath.Join(unpack(t, r), "us-east")
	config := fmt.Sprintf(`
region: us-east
node: us-east-1
data_dir: %s
edge: { listen: "127.0.0.1:0" }
admin: { listen: "127.0.0.1:0" }
peer: { listen: "127.0.0.1:0" }
log: { shards: 1, finalize_after: 0s }
auth: { keys: [ { alg: HS256, secret_file: %s } ] }
`, dir, secretFile(t))
	startSoloNode(t, config).change(config, "upgrade finalized")
}

// A region can read the history in a database of a former version after the present migrations, including texts that
// the log has trimmed.
func TestReleasedDatabaseIsKept(t *testing.T) {
	t.Parallel()
	forEachRelease(t, "database", func(t *testing.T, r releasedData) {
		requireReleasedDataServed(t, r, "--store", restoreDump(t, r))
	})
}

// restoreDump returns the URL of a new database with released data.
func restoreDump(t *testing.T, r releasedData) string {
	t.Helper()
	url := storetest.Database(t)
	conn, err := pgx.Connect(t.Context(), url)
	require.NoError(t, err)
	defer func() { require.NoError(t, conn.Close(t.Context())) }()

	_, err = conn.PgConn().Exec(t.Context(), string(unzip(t, r, "parley.sql"))).ReadAll()
	require.NoError(t, err)

	var migration int
	require.NoError(t, conn.QueryRow(t.Context(), "SELECT max(version_id) FROM public.goose_db_version").Scan(&migration))
	require.Equal(t, r.Postgres, migration, "the last migration in the table of releases")
	return url
}

// unpack returns a new folder with released data.
func unpack(t *testing.T, r releasedData) string {
	t.Helper()
	dir := t.TempDir()
	extract(t, r, dir)
	return dir
}

// extract adds released data to a folder.
func extract(t *testing.T, r releasedData, dir string) {
	t.Helper()
	data, err := zip.OpenReader(r.path(".zip"))
	require.NoError(t, err)
	require.NoError(t, os.CopyFS(dir, data))
	require.NoError(t, data.Close())
}

// requireReleasedDataServed starts three regions with released data, compares what each user receives with what the
// former version sent, and lets them talk.
func requireReleasedDataServed(t *testing.T, r releasedData, args ...string) {
	t.Helper()
	dir := unpack(t, r)
	d := startDev(t, append([]string{"--wan", "false", "--data", dir}, args...)...)
	users := d.residents()
	w := &releasedWorld{devProcess: d, t: t, data: r, dir: dir, users: users}
	require.Equal(t, r.transcript(t), w.describe(), "right after the start")

	for _, region := range d.Regions {
		mustRun(t, "admin", "finalize-upgrade", "--admin", region.Nodes[0].Admin)
	}
	require.Equal(t, r.transcript(t), w.describe(), "after the upgrade is finalized")

	for _, f := range w.features() {
		if f.check != nil {
			f.check(w)
		}
	}

	room := w.room("harbour")
	for i, from := range []string{"ada", "ben", "cem"} {
		w.user(from).say(room, "we go on")
		for _, to := range users {
			if !slices.Contains([]string{"dora", "eve"}, to.name) {
				heard := to.waitFor(room, i+1)
				require.Equal(t, from, heard[i].From)
			}
		}
	}
}

// residents connects every user of the released data in their home region.
func (d *devProcess) residents() (all []*testUser) {
	d.t.Helper()
	for region, names := range residents {
		for _, name := range names {
			all = append(all, d.connect(region, name))
		}
	}
	return all
}

// transcript returns everything that users receive about their conversations.
func transcript(t *testing.T, users []*testUser) string {
	t.Helper()
	var text strings.Builder
	for _, p := range users {
		welcome, err := p.Connected(t.Context())
		require.NoError(t, err)
		fmt.Fprintf(&text, "%s at home in %s\n", p.name, welcome.Home)
		list, err := p.List(t.Context(), wire.List{Limit: 100})
		require.NoError(t, err)
		require.False(t, list.More)
		for _, c := range list.Conversations {
			fmt.Fprintf(&text, "  %s %s %q, read up to %s\n", c.Kind, c.ID, c.Name, c.Read)
			members, err := p.Members(t.Context(), wire.Members{Conv: c.ID, Limit: 100})
			require.NoError(t, err)
			for _, m := range members.Members {
				fmt.Fprintf(&text, "    %s of %s, %s\n", m.User, m.Home, m.Role)
			}
			page, err := p.History(t.Context(), wire.History{Conv: c.ID, Onward: true, Limit: wire.MaxPage})
			require.NoError(t, err)
			require.False(t, page.More)
			for _, e := range page.Events {
				fmt.Fprintf(&text, "    %d.%d %s %s: %s %q %q %s\n", e.Stamp.TS, e.Stamp.N, e.ID(), e.From, e.Kind, e.Text, e.Data, e.Ref)
			}
		}
	}
	return text.String()
}

// unzip returns a file of the released data.
func unzip(t *testing.T, r releasedData, file string) []byte {
	t.Helper()
	data, err := zip.OpenReader(r.path(".zip"))
	require.NoError(t, err)
	defer func() { require.NoError(t, data.Close()) }()

	content, err := fs.ReadFile(data, file)
	require.NoError(t, err)
	return content
}

// mustRun runs a command of the program that must succeed, and returns its output.
func mustRun(t *testing.T, args ...string) string {
	t.Helper()
	done := parley(t, args...)
	require.Zero(t, done.Code, "parley %q: %s", args, done.Errors)
	return done.Out
}
