package processtest

import (
	"archive/zip"
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/test/storetest"
)

// released is the folder with data from former versions: see the README there.
const released = "testdata/released"

// residents are the users in the released data, by region. Dora was removed from the room, and eve has left it.
var residents = [][]string{{"ada", "dora"}, {"ben", "eve"}, {"cem"}}

// Regions continue with the data of a former version: all messages, edits, deletions, read marks and members are
// kept, and new messages arrive in all regions.
func TestReleasedDataIsKept(t *testing.T) {
	t.Parallel()
	forEachRelease(t, "log", func(t *testing.T, name string) { requireReleasedDataServed(t, name) })
}

// forEachRelease runs a test with the name of each release's data of a kind, which is "log" or "database".
func forEachRelease(t *testing.T, kind string, test func(t *testing.T, name string)) {
	t.Helper()
	for _, name := range []string{kind, kind + "-824251b0"} { // the files without a commit in their name are of 4fd94ec
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, name)
		})
	}
}

func TestReleasedLogIsFinalizedAfterTheConfiguredTime(t *testing.T) {
	t.Parallel()
	forEachRelease(t, "log", requireFinalizedAtOnce)
}

func requireFinalizedAtOnce(t *testing.T, name string) {
	dir := filepath.Join(unpack(t, name), "us-east")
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
	forEachRelease(t, "database", func(t *testing.T, name string) {
		url := storetest.Database(t)
		conn, err := pgx.Connect(t.Context(), url)
		require.NoError(t, err)
		_, err = conn.PgConn().Exec(t.Context(), string(unzip(t, name, "parley.sql"))).ReadAll()
		require.NoError(t, err)
		require.NoError(t, conn.Close(t.Context()))
		requireReleasedDataServed(t, name, "--store", url)
	})
}

// unpack returns a new folder with released data.
func unpack(t *testing.T, name string) string {
	t.Helper()
	dir := t.TempDir()
	data, err := zip.OpenReader(filepath.Join(released, name+".zip"))
	require.NoError(t, err)
	require.NoError(t, os.CopyFS(dir, data))
	require.NoError(t, data.Close())
	return dir
}

// requireReleasedDataServed starts three regions with released data, compares what each user receives with what the
// former version sent, before and after the upgrade is finalized, and lets them talk.
func requireReleasedDataServed(t *testing.T, name string, args ...string) {
	t.Helper()
	want, err := os.ReadFile(filepath.Join(released, name+".txt"))
	require.NoError(t, err)
	d := startDev(t, append([]string{"--wan", "false", "--data", unpack(t, name)}, args...)...)
	users := d.residents()
	hasFeatures := strings.Contains(name, "-") // all releases but the first
	compare := func(when string) {
		got := transcript(t, users)
		if hasFeatures {
			got += d.featureTranscript(users)
		}
		require.Equal(t, string(want), got, when)
	}
	compare("before the upgrade is finalized")
	for _, r := range d.Regions {
		done := parley(t, "admin", "finalize-upgrade", "--admin", r.Nodes[0].Admin)
		require.Zero(t, done.Code, done.Errors)
	}
	compare("after the upgrade is finalized")
	if hasFeatures {
		d.requireTokensWork(t, name, users)
	}

	list, err := users[0].List(t.Context(), wire.List{Limit: 10})
	require.NoError(t, err)
	room := list.Conversations[slices.IndexFunc(list.Conversations, func(c *wire.Conversation) bool { return c.Name == "harbour" })]
	for i, from := range []string{"ada", "ben", "cem"} {
		users[slices.IndexFunc(users, func(p *testUser) bool { return p.name == from })].say(room.ID, "we go on")
		for _, to := range users {
			if !slices.Contains([]string{"dora", "eve"}, to.name) {
				heard := to.waitFor(room.ID, i+1)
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
func unzip(t *testing.T, name, file string) []byte {
	t.Helper()
	r, err := zip.OpenReader(filepath.Join(released, name+".zip"))
	require.NoError(t, err)
	defer func() { require.NoError(t, r.Close()) }()
	f, err := r.Open(file)
	require.NoError(t, err)
	var data bytes.Buffer
	_, err = data.ReadFrom(f)
	require.NoError(t, err)
	return data.Bytes()
}
