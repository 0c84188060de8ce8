package parleytest

import (
	"bufio"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/parley-chat/parley/internal/tools/localnode"
)

// Start runs the program for as long as the test runs. It returns the lines that the program has printed, up to the
// first one that begins with prefix. It fails the test if the program ends before, or later with an error.
func Start(t *testing.T, prefix, program string, args ...string) []string {
	t.Helper()
	process := exec.CommandContext(t.Context(), program, args...) //nolint:gosec // a program that the test has built
	process.Cancel = func() error { return process.Process.Signal(os.Interrupt) }
	var errs strings.Builder
	process.Stderr = &errs
	stdout, err := process.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}

	if err := process.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { // the test's context has ended by then
		if err := process.Wait(); err != nil && process.ProcessState.ExitCode() != 0 {
			t.Errorf("%s %s: %v", program, args[0], err)
		}
		if t.Failed() {
			t.Logf("%s %s: %s", program, args[0], &errs)
		}
	})

	var printed []string
	for lines := bufio.NewScanner(stdout); lines.Scan(); {
		printed = append(printed, lines.Text())
		if strings.HasPrefix(lines.Text(), prefix) {
			return printed
		}
	}

	t.Fatalf("%s %s has ended", program, args[0])
	return nil
}

// FreeAddresses returns n unused loopback addresses for the nodes of a test.
func FreeAddresses(t *testing.T, n int) []string {
	t.Helper()
	addrs, err := localnode.FreeAddresses(t.Context(), n)
	if err != nil {
		t.Fatal(err)
	}
	return addrs
}
