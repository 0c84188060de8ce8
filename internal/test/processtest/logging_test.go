package processtest

import (
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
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
	n.change(fmt.Sprintf(form, dir, "debug", secret), "configuration reloaded")
	n.end(os.Interrupt)
	said := n.log.String()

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

func TestANodeServesRestartsAndExitsWhileNobodyReadsItsOutput(t *testing.T) {
	t.Parallel()
	config, url := soloConfig(t)
	// start runs a node whose standard output and error are a full pipe.
	start := func() (*exec.Cmd, *os.File) {
		unread, pipe, err := os.Pipe()
		require.NoError(t, err)
		t.Cleanup(func() { _ = unread.Close() })
		raw, err := pipe.SyscallConn()
		require.NoError(t, err)
		require.NoError(t, raw.Control(func(fd uintptr) {
			for err == nil {
				_, err = syscall.Write(int(fd), []byte(strings.Repeat("\n", 512)))
			}
		}))
		require.ErrorIs(t, err, syscall.EAGAIN)

		node := program(t, "serve", "--config", config)
		node.Env = append(os.Environ(), "PARLEY_LOG_FORMAT=json", "GRPC_GO_LOG_SEVERITY_LEVEL=info")
		node.Stdout, node.Stderr = pipe, pipe
		require.NoError(t, node.Start())
		require.NoError(t, pipe.Close())
		stop := endAfter(node)
		t.Cleanup(func() { stop() })
		return node, unread
	}

	node, unread := start()
	openProcesses(t, url, 1)
	duplicate, _ := start()
	require.EqualError(t, duplicate.Wait(), "exit status 1")
	got := parley(t, "admin", "restart", "--admin", url)
	require.Equal(t, "restarted: one\n", got.Out, got.Errors)

	read := func(r *http.Response, err error) string {
		require.NoError(t, err)
		defer r.Body.Close()
		text, err := io.ReadAll(r.Body)
		require.NoError(t, err)
		return string(text)
	}
	request := `{"user":"bob"` + strings.Repeat("\t", 1000) + "}" // its audit line has over 2 KiB
	credential, err := os.ReadFile(filepath.Join(filepath.Dir(config), "data", "admin.credential"))
	require.NoError(t, err)
	_, secret, _ := strings.Cut(strings.TrimSpace(string(credential)), "\n")
	for range 600 {
		r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, url+"/disconnect", strings.NewReader(request))
		require.NoError(t, err)
		r.Header = http.Header{"Content-Type": {"application/json"}, "Authorization": {"Bearer " + secret}}
		read(http.DefaultClient.Do(r))
	}
	require.Regexp(t, `parley_logging_dropped_lines_total\{.*\} [1-9]`, read(http.Get(url+"/metrics")))

	require.NoError(t, node.Process.Signal(os.Interrupt))
	text, err := io.ReadAll(unread)
	require.NoError(t, err)
	require.NoError(t, node.Wait())
	for _, want := range []string{`"msg":"log lines dropped","node":"one","lines":`, "one serves", "node stopping"} {
		require.Positive(t, strings.Count(string(text), want), want)
	}
}
