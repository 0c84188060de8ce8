package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
)

func main() {
	err := run(os.Args[1:])
	if err == nil {
		return
	}
	if !errors.Is(err, errReported) {
		fmt.Fprintln(os.Stderr, err)
	}
	os.Exit(1)
}

func run(args []string) error {
	if len(args) >= 2 {
		switch args[0] {
		case "install":
			return install(args[1])
		case "test":
			return runTests(scope(args[1]), args[2:])
		case "spread":
			return spread(os.Stdout, args[1], args[2:])
		case "slow":
			return runSlowTests(args[1], args[2:])
		case "all":
			all := checkAll{dir: ".tools/check-all", out: os.Stdout, make: makeTarget, commit: currentCommit}
			if args[1] == "-resume" {
				return all.resume(args[2:])
			}
			return all.start(args[1:])
		}
	}
	return errors.New("want install, test, spread, slow or all, and its arguments: see go doc ./internal/test/suite")
}

// command returns a command that writes to this program's output. Ctrl-C ends both, as they share a process group.
func command(name string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(context.Background(), name, args...) //nolint:gosec // from the Makefile
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	return cmd
}
