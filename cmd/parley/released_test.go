package main

import (
	"archive/zip"
	"bytes"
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
	"github.com/parley-chat/parley/region/store/storetest"
)

// released is the folder with data from former versions: see the README there.
const released = "testdata/released"

// residents are the users in the released data, by region. Dora was removed from the room, and eve has left it.
var residents = [][]string{{"ada", "dora"}, {"ben", "eve"}, {"cem"}}

// Regions continue with the data of a former version: all messages, edits, deletions, read marks and members are
// kept, and new messages arrive in all regions.
func TestReleasedDataIsKept(t *testing.T) {
	t.Parallel()
	requireReleasedDataServed(t, "log")
}

func TestReleasedLogIsFinalizedAfterTheConfiguredTime(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	data, err := zip.OpenReader(filepath.Join(released, "log.zip"))
	require.NoError(t, err)
	own, err := fs.Sub(data, "us-east")
	require.NoError(t, err)
	require.NoError(t, os.CopyFS(dir, own))
	require.NoError(t, data.Close())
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
	if testing.Short() {
		t.Skip("needs PostgreSQL")
	}
	t.Parallel()
	url := storetest.Database(t)
	conn, err := pgx.Connect(t.Context(), url)
	require.NoError(t, err)
	_, err = conn.PgConn().Exec(t.Context(), string(unzip(t, "database", "parley.sql"))).ReadAll()
	require.NoError(t, err)
	require.NoError(t, conn.Close(t.Context()))
	requireReleasedDataServed(t, "database", "--store", url)
}

// requireReleasedDataServed starts three regions with released data, compares what each user receives with what the
// former version sent, and lets them talk.
func requireReleasedDataServed(t *testing.T, name string, args ...string) {
	t.Helper()
	dir := t.TempDir()
	data, err := zip.OpenReader(filepath.Join(released, name+".zip"))
	require.NoError(t, err)
	require.NoError(t, os.CopyFS(dir, data))
	require.NoError(t, data.Close())
	want, err := os.ReadFile(filepath.Join(released, name+".txt"))
	require.NoError(t, err)
	d := startDev(t, append([]string{"--wan", "false", "--data", dir}, args...)...)
	users := d.residents()
	require.Equal(t, string(want), transcript(t, users))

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
