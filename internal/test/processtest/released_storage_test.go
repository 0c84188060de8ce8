package processtest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// The first entry versions whose releases can pin rooms to a zone, and encrypt their storage.
const (
	entriesWithZones      = 4
	entriesWithEncryption = 4
)

// A node serves the messages and files of a release from its data directory, from its backup and from its database,
// with the release's encryption key.
func TestReleasedStorageIsKept(t *testing.T) {
	t.Parallel()
	forEachRelease(t, "storage", func(t *testing.T, r releasedData) {
		database := func(t *testing.T) string {
			url := restoreDump(t, r)
			mustRun(t, "store", "migrate", "--store", url)
			return url
		}

		t.Run("upgrade", func(t *testing.T) {
			n := startStorageNode(t, r, unpack(t, r), database(t), "")
			status, err := adminAt(n.adminURL).Status(t.Context())
			require.NoError(t, err)
			require.Equal(t, max(r.Entries, state.MinVersion), status.Shards[0].Format.InUse)
			require.Equal(t, r.transcript(t), n.describe(), "before the upgrade is finalized")

			mustRun(t, "admin", "finalize-upgrade", "--admin", n.adminURL)
			require.Equal(t, r.transcript(t), n.describe(), "after the upgrade is finalized")
		})

		t.Run("backup", func(t *testing.T) {
			dir := unpack(t, r)
			require.NoError(t, os.RemoveAll(filepath.Join(dir, "data")))
			if r.Entries >= 4 { // earlier backups have no files
				require.NoError(t, os.RemoveAll(filepath.Join(dir, "files")))
			}

			n := startStorageNode(t, r, dir, "", fmt.Sprintf("recover: { node: us-east-1, backup: %s/backup }", dir))
			n.awaitTranscript(r.transcript(t))
		})

		t.Run("database", func(t *testing.T) {
			dir := unpack(t, r)
			require.NoError(t, os.RemoveAll(filepath.Join(dir, "data")))
			n := startStorageNode(t, r, dir, database(t), "")
			if r.Entries < 4 { // the partition doesn't show whether its region is still running
				until(t, func() string {
					return parley(t, "admin", "adopt-database", "--yes", "--admin", n.adminURL).Failure()
				})
			}
			n.awaitTranscript(r.transcript(t))
		})
	})
}

// storageNode is a region of one node, with ada as its user. Unlike parley dev, it can encrypt its storage and pin
// rooms to a zone.
type storageNode struct {
	*soloNode
	adminURL string
	ada      *testUser
}

// startStorageNode starts a node whose data, files and keys are in dir. The database and the further settings are
// optional.
func startStorageNode(t *testing.T, r releasedData, dir, database, settings string) *storageNode {
	t.Helper()
	require.NoError(t, os.MkdirAll(filepath.Join(dir, "files"), 0o700))

	var zone string
	if r.Entries >= entriesWithZones {
		zone = ", zone: us"
		settings += "\nzones: { us: [us-east] }"
	}
	if database != "" {
		settings += fmt.Sprintf("\nstore: { url: %q%s }", database, zone)
	}
	if r.Entries >= entriesWithEncryption {
		settings += fmt.Sprintf("\nencryption: { key_file: %s/encryption.keys }", dir)
	}

	file := secretFile(t)
	secret, err := auth.ReadSecret(file)
	require.NoError(t, err)

	adminAddress := "127.0.0.1:" + freePort(t)
	n := startSoloNode(t, fmt.Sprintf(`
region: us-east
node: us-east-1
data_dir: %[1]s/data
files: { to: %[1]s/files%[5]s }
edge: { listen: "127.0.0.1:0" }
admin: { listen: %[2]q }
peer: { listen: "127.0.0.1:0" }
log: { shards: 1 }
auth: { keys: [ { alg: HS256, secret_file: %[3]s } ] }
%[4]s
`, dir, adminAddress, file, settings, zone))
	return &storageNode{soloNode: n, adminURL: "http://" + adminAddress, ada: connect(t, secret, "ada", "", n.url)}
}

// describe returns ada's conversations and their files.
func (n *storageNode) describe() string {
	var text strings.Builder
	text.WriteString(transcript(n.t, []*testUser{n.ada}))

	list, err := n.ada.List(n.t.Context(), wire.List{})
	require.NoError(n.t, err)
	for _, c := range list.Conversations {
		fmt.Fprintf(&text, "  %q in zone %q\n", c.Name, c.Zone)
		describeMessages(&text, n.ada, c.ID)
	}
	return text.String()
}

// awaitConversations waits until ada has a number of conversations, and can read each. A list can name a restored
// conversation before her node accepts requests for it.
func (n *storageNode) awaitConversations(count int) {
	until(n.t, func() string {
		list, err := n.ada.List(n.t.Context(), wire.List{})
		require.NoError(n.t, err)
		if len(list.Conversations) != count {
			return fmt.Sprintf("ada has %d conversations: want %d", len(list.Conversations), count)
		}

		for _, c := range list.Conversations {
			if _, err := n.ada.Members(n.t.Context(), wire.Members{Conv: c.ID, Limit: 1}); err != nil {
				return err.Error()
			}
		}
		return ""
	})
}

// awaitTranscript waits until a recovery has restored everything.
func (n *storageNode) awaitTranscript(want string) {
	n.awaitConversations(strings.Count(want, ", read up to "))
	until(n.t, func() string {
		if got := n.describe(); got != want {
			return fmt.Sprintf("want\n%s\ngot\n%s", want, got)
		}
		return ""
	})
}

// writeStorage fills dir with a node's data, files, backup and dump, and returns its transcript.
func writeStorage(t *testing.T, r releasedData, dir string) string {
	ctx := t.Context()
	isEncrypted := r.Entries >= entriesWithEncryption
	if isEncrypted {
		mustRun(t, "keyring", "create", filepath.Join(dir, "encryption.keys"))
	}
	url := migratedDatabase(t)
	n := startStorageNode(t, r, dir, url, "")
	until(t, func() string {
		if !isEncrypted {
			return ""
		}
		s, err := adminAt(n.adminURL).Status(ctx)
		if err != nil || s.Encryption == nil || s.Encryption.Primary.String() == "plaintext" {
			return fmt.Sprintf("the key isn't primary: %+v, %v", s, err)
		}
		return ""
	})

	backup := []string{"admin", "backup", "--out", filepath.Join(dir, "backup"), "--admin", n.adminURL}
	if r.Entries >= entriesWithZones {
		pinned, err := n.ada.Create(ctx, wire.Create{Kind: event.ConvRoom, Name: "local", Zone: "us"})
		require.NoError(t, err)
		n.ada.say(pinned.ID, "this stays here")
		backup = append(backup, "--zone", "us")
	}

	room, err := n.ada.Create(ctx, wire.Create{Kind: event.ConvRoom, Name: "treasure"})
	require.NoError(t, err)
	const content = "the treasure is under the pier"
	file, err := n.ada.Upload(ctx, event.File{Name: "map.txt", Type: "text/plain", Size: int64(len(content))}, strings.NewReader(content))
	require.NoError(t, err)
	_, err = n.ada.Send(ctx, wire.Send{Conv: room.ID, Kind: event.KindMessage, Key: "the-map", Text: "a treasure map", Files: []string{file}})
	require.NoError(t, err)

	until(t, func() string {
		if len(findInDatabase(t, url, "the-map")) == 0 {
			return "the message is not in the database"
		}
		return ""
	})
	require.Equal(t, isEncrypted, len(findInDatabase(t, url, "treasure")) == 0, "whether the database is encrypted")

	text := n.describe()
	mustRun(t, backup...)
	n.ada.Close()
	require.NoError(t, n.signal(os.Interrupt))
	require.NoError(t, n.Wait())
	writeDump(t, url, dir)
	return text
}
