package main

import (
	"encoding/gob"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/releasetest"
)

// buildRelease builds this program with the state machine of a release, and runs it until the test ends.
func buildRelease(t *testing.T, r releasetest.Release) applier {
	t.Helper()
	sources := t.TempDir()
	run(t, exec.Command("git", "clone", "--quiet", "--shared", "--no-checkout", moduleRoot, sources))
	run(t, exec.Command("git", "-C", sources, "checkout", "--quiet", r.Commit))

	dir := filepath.Join(sources, "program")
	require.NoError(t, os.Mkdir(dir, 0o755))
	for _, name := range []string{"main.go", "apply.go"} {
		source, err := os.ReadFile(name)
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), source, 0o644))
	}
	run(t, exec.Command("go", "build", "-C", dir))

	program := exec.Command(filepath.Join(dir, "program"))
	program.Stderr = os.Stderr
	in, err := program.StdinPipe()
	require.NoError(t, err)
	out, err := program.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, program.Start())
	t.Cleanup(func() {
		require.NoError(t, in.Close())
		require.NoError(t, program.Wait())
	})

	requests, responses := gob.NewEncoder(in), gob.NewDecoder(out)
	return func(log commitLog) (keys contents) {
		require.NoError(t, requests.Encode(log))
		require.NoError(t, responses.Decode(&keys))
		return normalize(keys)
	}
}

// run runs a command, and fails with its output if it fails.
func run(t *testing.T, cmd *exec.Cmd) {
	t.Helper()
	output, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s\n%s", cmd, output)
}
