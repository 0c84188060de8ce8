package simulation

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/replay"
	"github.com/parley-chat/parley/internal/test/storetest"
)

// make simulate plays each history in a process of its own. A replay then starts from the same state as the original,
// histories run on all cores, and a node's panic ends only one of them.

var playDir = flag.String("play", "", "the directory with the request and the response of TestPlay")

const (
	requestFile, responseFile = "request.json", "response.json"
	// maxCrashOutput is how much of a failed process's output a violation has.
	maxCrashOutput = 4 << 10
)

// crashReport finds where Go has begun to say why a process has failed.
var crashReport = regexp.MustCompile(`(?m)^(panic: |fatal error: |--- FAIL)`)

// playRequest is the input of TestPlay.
type playRequest struct {
	Scenario  string // its text, with the schedule
	Options   Options
	IsVerbose bool // as in replay.Options
}

// playResponse is the output of TestPlay.
type playResponse struct {
	Result Result
	Trace  replay.Trace // zero without the overlay
}

// player plays scenarios in new processes. It is safe for concurrent use.
type player struct {
	binary    string    // of this package's tests
	env       []string  // is added to this process's environment
	output    io.Writer // gets the standard error of the processes; may be nil
	isVerbose bool
}

// newPlayer returns a player that uses the running binary.
func newPlayer(t *testing.T) player {
	t.Helper()
	binary, err := os.Executable()
	require.NoError(t, err)
	return player{binary: binary}
}

// play is Run in a new process. If that process fails, the result has a violation with its report.
func (p player) play(ctx context.Context, s *Scenario, opts Options) (response playResponse, err error) {
	dir, err := os.MkdirTemp("", "play")
	if err != nil {
		return response, err
	}
	defer func() { _ = os.RemoveAll(dir) }()     // it also ends a PostgreSQL that a failed process has left there
	if err := os.Chmod(dir, 0o711); err != nil { // PostgreSQL may run as another user
		return response, err
	}

	request, err := json.Marshal(playRequest{Scenario: s.String(), Options: opts, IsVerbose: p.isVerbose})
	if err != nil {
		return response, err
	}
	if err := os.WriteFile(filepath.Join(dir, requestFile), request, 0o600); err != nil {
		return response, err
	}

	output, err := p.runProcess(ctx, dir)
	if _, hasRun := errors.AsType[*exec.ExitError](err); hasRun && ctx.Err() == nil {
		response.Result.Violations = []Violation{crashOf(output, err)}
		return response, nil
	}
	if err != nil {
		return response, err
	}

	text, err := os.ReadFile(filepath.Join(dir, responseFile))
	if err != nil {
		return response, fmt.Errorf("the history was skipped: %w: %s", err, output)
	}
	return response, json.Unmarshal(text, &response)
}

// runProcess runs TestPlay, and returns its output unless p.output has it.
func (p player) runProcess(ctx context.Context, dir string) ([]byte, error) {
	process := exec.CommandContext(ctx, p.binary, "-test.run=^TestPlay$", "-test.timeout="+playTimeout, "-play="+dir)
	process.Env = slices.Concat(os.Environ(), p.env, []string{"GOMAXPROCS=1", "TMPDIR=" + dir})

	var output bytes.Buffer
	process.Stdout = &output
	process.Stderr = cmp.Or[io.Writer](p.output, &output)
	err := process.Run()
	return output.Bytes(), err
}

// playTimeout ends a history that hangs, with the stacks of its goroutines. Most take a few seconds.
const playTimeout = "10m"

// crashOf describes the failure of a process.
func crashOf(output []byte, err error) Violation {
	if at := crashReport.FindIndex(output); at != nil {
		output = output[at[0]:]
	}
	detail := fmt.Sprintf("%v\n%s", err, output[:min(len(output), maxCrashOutput)])
	return Violation{Promise: workFinishes, Case: "process fails", Detail: detail}
}

// TestPlay is the process that a player starts.
func TestPlay(t *testing.T) {
	if *playDir == "" {
		t.Skip("run make simulate")
	}

	var request playRequest
	require.NoError(t, json.Unmarshal([]byte(readFile(t, filepath.Join(*playDir, requestFile))), &request))
	s, err := Parse(request.Scenario)
	require.NoError(t, err)

	var response playResponse
	if replay.IsAvailable() {
		response = playExactly(t, s, request)
	} else {
		response.Result = Run(t, s, request.Options)
	}

	text, err := json.Marshal(response)
	require.NoError(t, err)
	writeFile(t, filepath.Join(*playDir, responseFile), string(text))
}

// playExactly is Run with the scenario's schedule, and without what differs between processes and machines.
func playExactly(t *testing.T, s *Scenario, request playRequest) playResponse {
	t.Helper()
	if s.HasDatabase {
		request.Options.DatabaseHost = startDatabase(t)
	}
	vfs.Default = constantDisk{vfs.Default}
	t.Chdir(*playDir)
	t.Setenv("TMPDIR", ".")           // nodes report their paths to each other
	t.Setenv("PWD", "/proc/self/cwd") // and the absolute path of their credential to operators

	recorder := replay.Start(t, replay.Options{Schedule: s.Schedule, IsVerbose: request.IsVerbose})
	request.Options.ObserveWrite = recorder.ObserveWrite
	result := Run(t, s, request.Options)
	return playResponse{Result: result, Trace: recorder.Stop()}
}

// startDatabase starts PostgreSQL, and returns a path to its socket that is the same in each process, because nodes
// report it in errors. Only Linux has such a path, so elsewhere it returns "".
func startDatabase(t *testing.T) string {
	t.Helper()
	server := storetest.ForVirtualTime(t)
	if runtime.GOOS != "linux" {
		return ""
	}

	dir, err := server.AddUnnamedSocket(t.Context())
	require.NoError(t, err)
	require.NoError(t, os.Symlink(dir, filepath.Join(*playDir, "database")))
	return "/proc/self/cwd/database"
}

// constantDisk is a file system whose free space never changes.
type constantDisk struct{ vfs.FS }

// GetDiskUsage implements vfs.FS.
func (constantDisk) GetDiskUsage(string) (vfs.DiskUsage, error) {
	return vfs.DiskUsage{AvailBytes: 90 << 30, TotalBytes: 100 << 30, UsedBytes: 10 << 30}, nil
}
