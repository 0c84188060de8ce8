package processtest

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/restart"
	"github.com/parley-chat/parley/region/event"
)

// openProcesses waits until a region has a number of nodes whose gates are open, and returns their processes.
func openProcesses(t *testing.T, url string, count int) (all []admin.ProcessState) {
	t.Helper()
	until(t, func() string {
		var err error
		all, err = adminAt(url).Processes(t.Context())
		for _, p := range all {
			if p.Why != "" || p.IsRestarting {
				return fmt.Sprint(p)
			}
		}
		if len(all) != count {
			return fmt.Sprint(all, err)
		}
		return ""
	})
	return all
}

func TestRestartReplacesEachNodeInTurn(t *testing.T) {
	t.Parallel()
	r := startProcesses(t, 1)
	r.start(6)
	ann := r.connect("ann", "us-east", 0, 1, 2)
	room, err := ann.Create(t.Context(), wire.Create{Kind: event.ConvRoom, Name: "ops"})
	require.NoError(t, err)
	ann.say(room.ID, "before")
	before := openProcesses(t, r.admin(0), 4)
	command := []string{"admin", "restart", "--admin", r.admin(0), "--pause", "0s"}

	config, err := os.ReadFile(r.config(2))
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(r.config(2), append(config, "serch: true\n"...), 0o600))
	got := parley(t, command...)
	require.Equal(t, exitFailed, got.Code)
	require.Regexp(t, `no node was restarted:\nus-east-3: .*serch`, got.Errors)
	require.NoError(t, os.WriteFile(r.config(2), append(config, "search: false\n"...), 0o600))
	require.Equal(t, before, openProcesses(t, r.admin(0), 4))

	got = parley(t, command...)
	require.Equal(t, "restarted: us-east-4, us-east-2, us-east-3, us-east-1\n", got.Out, got.Errors)
	for i, p := range openProcesses(t, r.admin(0), 4) {
		require.NotEqual(t, before[i].ID, p.ID, p.Node)
	}
	s, err := adminAt(r.admin(0)).Status(t.Context())
	require.NoError(t, err)
	require.Nil(t, s.Nodes[2].Search, "the new setting applies")
	ann.say(room.ID, "after")
	audit, err := adminAt(r.admin(1)).Audit(t.Context(), admin.PageRequest{Query: "/restart us-east-1"})
	require.NoError(t, err)
	require.Len(t, audit.Entries, 1)
	require.Equal(t, "ok", audit.Entries[0].Outcome, "the node has recorded its own restart")

	stale, err := adminAt(r.admin(0)).Restart(t.Context(), before[1])
	require.NoError(t, err)
	require.Contains(t, stale.Refusal, "it has restarted meanwhile")
}

// Each request goes to the node itself, so no single node sees both.
func TestTwoOperatorsNeverStopTwoNodesAtOnce(t *testing.T) {
	t.Parallel()
	r := startProcesses(t, 1)
	before := openProcesses(t, r.admin(0), 3)
	var replies [2]admin.RestartReply
	var asking sync.WaitGroup
	for i := range replies {
		asking.Go(func() { replies[i], _ = adminAt(r.admin(i)).Restart(t.Context(), before[i]) }) // it may stop first
	}
	asking.Wait()
	if refusals := replies[0].Refusal + replies[1].Refusal; refusals != "" {
		require.Contains(t, refusals, "someone else may be restarting the region")
	} else { // one request came so late that it has waited for the other node
		isBack := func(i int) bool { return strings.Count(r.logs[i].String(), "node starting") == 2 }
		require.True(t, isBack(0) || isBack(1), "both nodes are stopping")
	}
	openProcesses(t, r.admin(2), 3)
}

// soloConfig writes the configuration of a region with one node, and returns its file and the admin URL.
func soloConfig(t *testing.T) (file, url string) {
	t.Helper()
	file, port := filepath.Join(t.TempDir(), "node.yaml"), freePort(t)
	require.NoError(t, os.WriteFile(file, fmt.Appendf(nil, `
region: us-east
node: one
data_dir: data
edge: { listen: "127.0.0.1:0" }
admin: { listen: "127.0.0.1:%s" }
peer: { listen: "127.0.0.1:0" }
log: { shards: 1 }
auth: { keys: [ { secret_file: %s } ] }
`, port, secretFile(t)), 0o600))
	return file, "http://127.0.0.1:" + port
}

func TestRestartRunsTheBinaryOnDiskWithoutRepeatingARecovery(t *testing.T) {
	t.Parallel()
	config, url := soloConfig(t)
	first := program(t, "serve", "--config", config)
	require.NoError(t, first.Start())
	openProcesses(t, url, 1)
	require.NoError(t, first.Process.Signal(os.Interrupt))
	require.NoError(t, first.Wait())

	binary := filepath.Join(t.TempDir(), "parley")
	require.NoError(t, os.Symlink(build(t), binary))
	node := run(t, binary, "serve", "--config", config, "--recover")
	node.Env = append(os.Environ(), restart.SupervisedVariable+"=1") // a supervisor would repeat --recover
	out, err := node.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, node.Start())
	t.Cleanup(func() { _ = node.Wait() })
	openProcesses(t, url, 1)
	require.NoError(t, out.Close()) // like a script that has read the first line
	install := func(script string) result {
		// Another process writes it, or a fork in a parallel test could keep it open for writing.
		require.NoError(t, run(t, "sh", "-c", `rm "$0" && printf '#!/bin/sh\n%s\n' "$1" >"$0" && chmod +x "$0"`,
			binary, script).Run())
		return parley(t, "admin", "restart", "--admin", url)
	}
	require.Contains(t, install("exit 3").Errors, "one: "+binary+" would not start: exit status 3")

	got := install(`echo "$@" >"$0.args"; exec ` + strconv.Quote(build(t)) + ` "$@"`)
	require.Equal(t, "restarted: one\n", got.Out, got.Errors)
	require.Contains(t, got.Errors, "it is down while one restarts")
	args, err := os.ReadFile(binary + ".args")
	require.NoError(t, err)
	require.Equal(t, "serve --config "+config+"\n", string(args))
}

func TestSupervisedNodeExitsToRestart(t *testing.T) {
	t.Parallel()
	unit, err := os.ReadFile("../../../packaging/parley.service")
	require.NoError(t, err)
	require.Contains(t, string(unit), "\nEnvironment="+restart.SupervisedVariable+"=1\n")
	require.Contains(t, string(unit), fmt.Sprintf("\nRestartForceExitStatus=%d\n", restart.ExitStatus))

	config, url := soloConfig(t)
	node, next := program(t, "serve", "--config", config), program(t, "serve", "--config", config)
	node.Env = append(os.Environ(), restart.SupervisedVariable+"=1")
	require.NoError(t, node.Start())
	openProcesses(t, url, 1)
	var supervising sync.WaitGroup
	t.Cleanup(supervising.Wait)
	supervising.Go(func() {
		_ = node.Wait() // it has an exit status
		if assert.Equal(t, restart.ExitStatus, node.ProcessState.ExitCode()) {
			_ = next.Run() // until the test ends
		}
	})
	got := parley(t, "admin", "restart", "--admin", url)
	require.Equal(t, "restarted: one\n", got.Out, got.Errors)
}
