package parleytest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// Build returns the path of the program: that in $TESTED_PARLEY, which `make test` builds once for all packages, or one
// that it builds in dir. The program has no race detector, unless GOFLAGS sets one: a dozen nodes with it are too much
// for a small machine.
func Build(dir string) (string, error) {
	// `make test` sets GOGC for the tests. Nodes would inherit it, and not tune their garbage collector as they do in
	// production.
	if err := os.Unsetenv("GOGC"); err != nil {
		return "", err
	}

	if program := os.Getenv("TESTED_PARLEY"); program != "" {
		return program, nil
	}

	program := filepath.Join(dir, "parley")
	args := []string{"build", "-ldflags=-s -w", "-o", program, "github.com/parley-chat/parley/cmd/parley"}
	out, err := exec.Command("go", args...).CombinedOutput() //nolint:gosec,noctx // ends by itself
	if err != nil {
		return "", fmt.Errorf("build parley: %w\n%s", err, out)
	}
	return program, nil
}
