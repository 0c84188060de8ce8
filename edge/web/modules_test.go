package web

import (
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/parley-chat/parley/config/programtest"
)

// TestModules runs the unit tests of the client's modules under Node's own test runner. Node is
// needed to test the client, never to build or serve it.
func TestModules(t *testing.T) {
	node := programtest.Path(t, "node")
	files, err := filepath.Glob("js_test/*.test.mjs")
	if err != nil || len(files) == 0 {
		t.Fatalf("no js_test/*.test.mjs found: %v", err)
	}
	out, err := exec.CommandContext(t.Context(), node, append([]string{"--test"}, files...)...).CombinedOutput()
	if err != nil {
		t.Fatalf("node --test: %v\n%s", err, out)
	}
}
