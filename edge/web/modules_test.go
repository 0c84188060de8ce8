package web

import (
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/parley-chat/parley/internal/test/programtest"
	"github.com/parley-chat/parley/internal/test/slowtest"
)

// attacks are the tests that create thousands of keys, which takes Node.js milliseconds each.
var attacks = []string{"js_test/e2e_removal.test.mjs", "js_test/e2e_roots.test.mjs"}

// TestModules runs the unit tests of the client's modules under Node's own test runner. Node is
// needed to test the client, never to build or serve it.
func TestModules(t *testing.T) {
	files, err := filepath.Glob("js_test/*.test.mjs")
	if err != nil || len(files) == 0 {
		t.Fatalf("no js_test/*.test.mjs found: %v", err)
	}
	runModules(t, slices.DeleteFunc(files, func(file string) bool { return slices.Contains(attacks, file) }))
}

func TestModulesWithstandAttacksOnKeys(t *testing.T) {
	slowtest.Mark(t, "check-threats")
	runModules(t, attacks)
}

func runModules(t *testing.T, files []string) {
	t.Helper()
	node := programtest.Path(t, "node")
	out, err := exec.CommandContext(t.Context(), node, append([]string{"--test"}, files...)...).CombinedOutput()
	if err != nil {
		t.Fatalf("node --test: %v\n%s", err, out)
	}
}
