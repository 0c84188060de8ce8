package processtest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/server/admin"
)

// A probe sends a message from each region to every other one, in the same rooms each time, and names those that do
// not arrive.
func TestProbeNamesWhatDoesNotArrive(t *testing.T) {
	t.Parallel()
	d := startDev(t, "--regions", "us-east,eu-west", "--nodes", "1", "--wan", "false")
	probe := func(more ...string) result {
		return parley(t, append([]string{"probe", "--secret-file", d.SecretFile, "--admin", d.Regions[0].Nodes[0].Admin}, more...)...)
	}
	for range 2 {
		r := probe()
		require.Equal(t, exitDone, r.Code, r.Errors)
		require.Regexp(t, `^FROM +TO +AFTER +STATE\neu-west +us-east +\d+ ms +arrived\nus-east +eu-west +\d+ ms +arrived\n$`, r.Out)
	}
	d.admin(admin.WANChange{From: "us-east", To: "eu-west", Cut: true})
	r := probe("--within", "1s")
	require.Equal(t, exitFailed, r.Code)
	require.Regexp(t, `(?m)^us-east +eu-west +- +`, r.Out)
	require.Equal(t, exitUsage, probe("--every", "1ms").Code)
	require.Equal(t, exitUsage, parley(t, "probe").Code)
}

// A probe takes its key from the configuration of a node. It continues with the next key when the first one is removed.
func TestProbeUsesTheKeyOfANode(t *testing.T) {
	t.Parallel()
	former, next := secretFile(t), filepath.Join(t.TempDir(), "next")
	require.NoError(t, os.WriteFile(next, []byte(strings.Repeat("n", 32)), 0o600))
	form := `
region: us-east
node: one
data_dir: data
edge: { listen: "127.0.0.1:0" }
admin: { listen: "127.0.0.1:` + freePort(t) + `" }
peer: { listen: "127.0.0.1:0" }
log: { shards: 1 }
auth: { keys: [ %s ] }
`
	key := func(id, file string) string { return fmt.Sprintf("{ id: %s, secret_file: %s }", id, file) }
	n := startSoloNode(t, fmt.Sprintf(form, key("k1", former)+", "+key("k2", next)))
	expect := func() {
		t.Helper()
		r := parley(t, "probe", "--config", n.file)
		require.Equal(t, exitDone, r.Code, r.Out+r.Errors)
		require.Contains(t, r.Out, "arrived")
	}
	expect()
	n.change(fmt.Sprintf(form, key("k2", next)), "configuration reloaded")
	expect()
}
