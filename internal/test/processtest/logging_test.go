package processtest

import (
	"encoding/json"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestTheLogSaysHowANodeRunsAndWhyItStops(t *testing.T) {
	t.Parallel()
	const form = `
region: us-east
node: one
data_dir: %s
edge: { listen: "127.0.0.1:0" }
admin: { listen: "127.0.0.1:0" }
peer: { listen: "127.0.0.1:0" }
log: { shards: 1, format: json, level: %s }
store: { url: "postgres://parley:hushhush@127.0.0.1:1/parley?sslmode=disable" }
auth: { keys: [ { alg: HS256, secret_file: %s } ] }
`
	dir, secret := t.TempDir(), secretFile(t)
	n := startSoloNode(t, fmt.Sprintf(form, dir, "info", secret))
	said := n.change(fmt.Sprintf(form, dir, "debug", secret), "configuration reloaded")
	require.NoError(t, n.signal(os.Interrupt))
	rest, err := io.ReadAll(n.log)
	require.NoError(t, err)
	said += string(rest)

	lines := make(map[string]map[string]any) // by message
	for line := range strings.Lines(said) {
		var fields map[string]any
		require.NoError(t, json.Unmarshal([]byte(line), &fields), line)
		require.Equal(t, "one", fields["node"], line)
		lines[fmt.Sprint(fields["msg"])] = fields
	}
	require.Contains(t, strings.SplitN(said, "\n", 2)[0], `"msg":"node starting"`)
	start := lines["node starting"]
	printed, err := output(t, program(t, "version")) // unlike this test, the program may be built with its commit
	require.NoError(t, err)
	require.Contains(t, printed, fmt.Sprintf("parley %s,", start["version"]))
	require.Equal(t, "us-east", start["region"])
	require.Equal(t, "127.0.0.1:1/parley", start["database"])
	require.NotContains(t, said, "hushhush")
	require.Equal(t, []any{"log.level"}, lines["configuration reloaded"]["changed"])
	require.Contains(t, lines["node stopping: sending its clients to other nodes"]["reason"], "interrupt")
}

func TestAFatalErrorKeepsTheLogJSON(t *testing.T) {
	t.Parallel()
	taken, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer func() { require.NoError(t, taken.Close()) }()
	file := filepath.Join(t.TempDir(), "node.yaml")
	require.NoError(t, os.WriteFile(file, fmt.Appendf(nil, `
region: us-east
node: one
data_dir: %s
edge: { listen: %q }
log: { format: json }
auth: { keys: [ { alg: HS256, secret_file: %s } ] }
`, t.TempDir(), taken.Addr(), secretFile(t)), 0o600))
	cmd := program(t, "serve", "--config", file)
	said, err := cmd.CombinedOutput()
	require.Error(t, err)
	require.Equal(t, exitFailed, cmd.ProcessState.ExitCode())
	require.Contains(t, string(said), `"msg":"node stopped","node":"one","err":"edge.listen: `)
	for line := range strings.Lines(string(said)) {
		require.True(t, json.Valid([]byte(line)), line)
	}
}

func TestALostVoterIsLoggedByNameAndNotAgainAndAgain(t *testing.T) {
	t.Parallel()
	r := startProcesses(t, 1)
	r.kill(2)
	warned := regexp.MustCompile(`level=WARN msg="voter is unreachable.* node=us-east-[12] shard=[01] voter=us-east-3 `)
	said := func() string { return r.logs[0].String() + r.logs[1].String() }
	until(t, func() string {
		if len(warned.FindAllString(said(), -1)) >= 2 { // by the leader of each shard
			return ""
		}
		return said()
	})
	require.NotContains(t, said(), "failed to heartbeat")
	require.NotContains(t, said(), "failed to appendEntries")
}
