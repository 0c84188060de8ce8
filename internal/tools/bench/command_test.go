package bench_test

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/goccy/go-yaml"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/parleytest"
	"github.com/parley-chat/parley/internal/test/programtest"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/internal/tools/bench"
	"github.com/parley-chat/parley/internal/tools/bench/workload"
	"github.com/parley-chat/parley/internal/tools/localnode"
)

// report is what the tests read of the JSON of parley bench.
type report struct {
	bench.Result
	Server *struct {
		ResidentBytes     int `json:"resident_bytes"`
		PeakResidentBytes int `json:"peak_resident_bytes"`

		CPUSeconds        float64 `json:"cpu_seconds"`
		BusiestCPUSeconds float64 `json:"busiest_cpu_seconds"`
		BusiestDiskBytes  int     `json:"busiest_disk_bytes"`

		Nodes []workload.NodeUsage `json:"nodes"`
	} `json:"server"`
	Deployment *workload.DeploymentUsage `json:"deployment"`
	Units      *workload.UnitCosts       `json:"unit_costs"`
}

// runBench runs parley bench with flags that are separated by spaces.
func runBench(t *testing.T, program, flags string) (r report, err error) {
	t.Helper()
	command := exec.CommandContext(t.Context(), program, strings.Fields("bench "+flags+" --json -")...)
	var errs bytes.Buffer
	command.Stderr = &errs
	out, err := command.Output()
	if err != nil {
		return r, fmt.Errorf("%w: %s", err, &errs)
	}
	err = json.Unmarshal(out, &r)
	return r, err
}

// The subtests run one after the other: each takes free ports some time before its nodes listen there.
func TestCommand(t *testing.T) {
	dir := t.TempDir()
	program, err := parleytest.Build(dir)
	require.NoError(t, err)
	const messages = " --rate 200 --duration 300ms --connections 6"

	for _, test := range []struct {
		flags           string
		sent, delivered int64
		pairs           int
	}{
		{"rooms --members 3" + messages, 60, 180, 0},
		{"rooms --binary --members 3" + messages, 60, 180, 0},
		{"fanout --nodes 3 --search=false" + messages, 60, 360, 0},
		{"regions --wan 1ms --members 3" + messages, 60, 180, 9},
		{"regions --wan 1ms --regions 5 --span 2 --members 2" + messages, 60, 120, 10},
		{"resume --resumes 20 --members 3" + messages, 6, 180, 0},
		{"overload --queue-delay 0 --members 3" + messages, 60, 180, 0},
		{"connect --connections 6 --watch 2", 6, 0, 0},
		{"idle --connections 6 --duration 1ms", 6, 0, 0},
		{"storm --connections 6 --watch 2 --nodes 3 --kill", 6, 0, 0},
	} {
		t.Run(strings.Fields(test.flags)[0]+" starts nodes and counts everything", func(t *testing.T) {
			r, err := runBench(t, program, test.flags)
			require.NoError(t, err)
			require.Equal(t, test.sent, r.Sent)
			require.Equal(t, test.delivered, r.Delivered)
			require.Len(t, r.Pairs, test.pairs)
			require.Positive(t, r.Latency.P50)
			require.Positive(t, r.Server.ResidentBytes)
			require.LessOrEqual(t, r.Server.BusiestCPUSeconds, r.Server.CPUSeconds)
			require.Equal(t, test.pairs == 0, r.Server.BusiestDiskBytes > 0, "regions share a process")
		})
	}

	t.Run("event checks each guest's messages, and measures the quiet room", func(t *testing.T) {
		r, err := runBench(t, program, "event --connections 300 --rate 50 --duration 1s")
		require.NoError(t, err)
		require.EqualValues(t, 20*10, r.Event.Quiet.Count)
		require.EqualValues(t, 300, r.Event.Joins.Count)
		require.Positive(t, r.Event.JoinEvents)
		require.Equal(t, r.Delivered, r.Latency.Count)
		require.Positive(t, r.Server.PeakResidentBytes)
	})

	t.Run("web clients type in two regions", func(t *testing.T) {
		r, err := runBench(t, program, "web --nodes 1 --shards 1 --database=false --members 3"+messages)
		require.NoError(t, err)
		require.EqualValues(t, 180, r.Delivered)
		require.Len(t, r.Pairs, 4)
		require.Greater(t, r.Deployment.PerMessage.ClientFrames, 3.0)
		require.Greater(t, r.Deployment.PerMessage.ClientBytes, 3.0*bench.ShortPayload)
		require.Positive(t, r.Deployment.PerMessage.RaftEntries)
	})

	t.Run("web clients with accounts reconnect without losing a message", func(t *testing.T) {
		const accounts = " --connections 10 --conversations 5 --reconnect-every 1s --rate 50 --duration 1s"
		r, err := runBench(t, program, "web --nodes 1 --shards 1 --database=false"+accounts)
		require.NoError(t, err)
		require.EqualValues(t, 500, r.Delivered)
		require.EqualValues(t, 10, r.Reconnects.Count)
	})

	t.Run("a storm moves the clients of a killed edge node", func(t *testing.T) {
		r, err := runBench(t, program, "storm --connections 10 --conversations 5 --init --nodes 3 --shards 1 --edges 2 --kill")
		require.NoError(t, err)
		require.EqualValues(t, 10, r.Latency.Count)

		var running []string
		for _, node := range r.Server.Nodes {
			if node.ResidentBytes > 0 {
				running = append(running, node.Name+" "+node.Role)
			}
		}
		require.Equal(t, []string{"us-east-1 voter", "us-east-2 voter", "us-east-3 voter", "us-east-5 edge"}, running)
	})

	t.Run("the nodes run the binary in --server", func(t *testing.T) {
		_, err := runBench(t, program, "rooms --init --server "+filepath.Join(dir, "missing"))
		require.ErrorContains(t, err, "missing: no such file")
	})

	t.Run("--profiles is checked before the nodes start", func(t *testing.T) {
		_, err := runBench(t, program, "rooms --init --members 3 --profiles "+program+messages)
		require.ErrorContains(t, err, "--profiles: mkdir")
		require.NotContains(t, err.Error(), "starting nodes")
	})

	t.Run("SIGHUP stops the nodes and removes their data", func(t *testing.T) {
		_, stop := signal.NotifyContext(t.Context(), syscall.SIGHUP) // so that the command doesn't inherit nohup
		defer stop()
		temp := t.TempDir()
		command := exec.CommandContext(t.Context(), program, "bench", "rooms", "--connections", "10", "--rate", "10")
		command.Env = append(os.Environ(), "TMPDIR="+temp)
		progress, err := command.StderrPipe()
		require.NoError(t, err)
		require.NoError(t, command.Start())

		for lines := bufio.NewScanner(progress); !strings.Contains(lines.Text(), " sent "); {
			require.True(t, lines.Scan())
		}
		require.NoError(t, command.Process.Signal(syscall.SIGHUP))
		require.Error(t, command.Wait())

		left, err := os.ReadDir(temp)
		require.NoError(t, err)
		require.Empty(t, left)
	})

	t.Run("a running node gets the load, and a page shows it", func(t *testing.T) {
		nodes, err := localnode.New(t.Context(), "one")
		require.NoError(t, err)
		secret, config, page := filepath.Join(dir, "secret"), filepath.Join(dir, "one.yaml"), filepath.Join(dir, "page.html")
		settings, err := yaml.Marshal(nodes[0].Settings("aa", "data", secret, nodes))
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(config, settings, 0o600))
		require.NoError(t, os.WriteFile(secret, bytes.Repeat([]byte("s"), 32), 0o600))
		parleytest.Start(t, "one serves", program, "serve", "--config", config)
		r, err := runBench(t, program, fmt.Sprintf("rooms --members 3 --url http://%s --secret-file %s --html %s", nodes[0].Edge, secret, page)+messages)
		require.NoError(t, err)
		require.EqualValues(t, 180, r.Delivered)
		require.Nil(t, r.Server)
		html, err := os.ReadFile(page)
		require.NoError(t, err)
		require.Contains(t, string(html), "<polyline")
	})

	t.Run("errors name what would be right", func(t *testing.T) {
		for flags, want := range map[string]string{
			"rooms --url http://127.0.0.1:1":          "--url requires --secret-file",
			"connect --connections 7 --watch 2":       "want a multiple of 3",
			"rooms --nodes 4":                         "--nodes 4: want 1, 3 or 5",
			"rooms --replicas 3":                      "--nodes 1: want at least 3",
			"rooms --nodes 4 --replicas 2":            "--replicas 2: want 3 or 5",
			"rooms --shards 0":                        "--shards 0: want 1 to 64",
			"rooms --profiles p":                      "--profiles requires --init",
			"rooms --init --replicas 3":               "want no --url or --replicas",
			"web --nodes 2":                           "--nodes 2: want 1, 3 or 5",
			"storm --edges 2":                         "--edges requires --init",
			"web --conversations 151":                 "--conversations 151: want 0 to 150",
			"web --connections 30 --conversations 50": "want a multiple of 10 above 30",
			"web --reconnect-every 1ms":               "--reconnect-every 1ms: want at least 1s",
			"costs --accounts 3010":                   "--accounts 3010: want 1 to 3000",
			"costs --accounts 45":                     "--accounts 45: want a multiple of 10 above 30",
			"costs --resumes 0":                       "--resumes 0: want more than 0",
			"storm --kill":                            "--kill requires --nodes 3",
		} {
			_, err := runBench(t, program, flags)
			require.ErrorContains(t, err, "exit status 2")
			require.ErrorContains(t, err, want)
		}
	})
}

func TestWebMeasuresTheNodesAndTheDatabase(t *testing.T) {
	slowtest.Mark(t, "check-simulation")
	programtest.Need(t, "initdb")
	dir := t.TempDir()
	program, err := parleytest.Build(dir)
	require.NoError(t, err)

	r, err := runBench(t, program, "web --connections 30 --rate 2 --duration 10s --idle 1s --profiles "+dir)
	require.NoError(t, err)
	require.Positive(t, r.Deployment.PerMessage.NodeCPUMillis)
	require.Positive(t, r.Deployment.PerMessage.SQLTransactions)
	require.InDelta(t, 1+3+10, r.Deployment.WithoutIdle.ClientFrames, 5, "a message, typing signals and marks")
	require.Less(t, *r.Deployment.IndexLagSeconds, 10.0, "the whole duration would mean that no index was measured")
	require.FileExists(t, filepath.Join(dir, "node-6.pprof"))
}

func TestCostsSeparatesConnectionsMessagesAndReconnects(t *testing.T) {
	slowtest.Mark(t, "check-simulation")
	dir := t.TempDir()
	program, err := parleytest.Build(dir)
	require.NoError(t, err)

	const load = "costs --connections 300 --accounts 40 --conversations 10 --rate 5 --resumes 4 --database=false"
	r, err := runBench(t, program, load+" --shards 1 --profiles "+dir)
	require.NoError(t, err)
	require.InDelta(t, 0, r.Units.Connection.ClientFrames, 1, "heartbeats replace the pings")
	require.InDelta(t, 1+3+5, r.Units.Message.ClientFrames, 2, "a message, typing signals and the marks of visible pages")
	require.InDelta(t, 1+3, r.Units.Reconnect.ClientFrames, 1, "a sync and pings")
	// These are differences between two phases, which a busy machine can make negative at so small a load.
	require.NotZero(t, r.Units.Reconnect.EdgeCPUMillis)
	require.NotEqual(t, r.Units.Reconnect.EdgeCPUMillis, r.Units.Reconnect.NodeCPUMillis, "voters count too")
	require.FileExists(t, filepath.Join(dir, "reconnecting", "node-10.pprof"))
}

func TestPlacementSpreadsTheShardsBeforeTheLoad(t *testing.T) {
	slowtest.Mark(t, "check-placement")
	program, err := parleytest.Build(t.TempDir())
	require.NoError(t, err)
	const load = "rooms --members 3 --rate 200 --duration 300ms --connections 6 --shards 4 --replicas 3"
	three, err := runBench(t, program, load+" --nodes 3")
	require.NoError(t, err)
	six, err := runBench(t, program, load+" --nodes 6")
	require.NoError(t, err)
	require.EqualValues(t, 180, six.Delivered)
	require.Less(t, six.Server.BusiestCPUSeconds, six.Server.CPUSeconds)
	require.InDelta(t, 0.5, float64(six.Server.BusiestDiskBytes)/float64(three.Server.BusiestDiskBytes), 0.1)
}
