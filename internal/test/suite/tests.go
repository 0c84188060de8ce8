package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/parley-chat/parley/internal/test/programtest"
)

const module = "github.com/parley-chat/parley/"

// quietPeriod is how often a run says what it is waiting for, if no package has ended meanwhile.
const quietPeriod = 30 * time.Second

// errReported ends the program after a failure that it has already printed.
var errReported = errors.New("failed")

// runTests runs the tests of a scope. If the first flag is -race, it applies only to the concurrent packages. The
// others are for go test.
func runTests(s scope, flags []string) error {
	if !slices.Contains(scopes, s) {
		return fmt.Errorf("scope %q: want one of %v", s, scopes)
	}
	hasRace := len(flags) > 0 && flags[0] == "-race"
	if hasRace {
		flags = flags[1:]
	}

	packages, err := listPackages()
	if err != nil {
		return fmt.Errorf("go list: %w", err)
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}

	p := newPlan(s, hasRace, packages)
	r := newReport(os.Stdout, p.size(), slices.Contains(flags, "-v"))
	go func() {
		for range time.Tick(quietPeriod) { // until the program ends
			r.printRunning()
		}
	}()

	var background sync.WaitGroup
	background.Go(func() {
		// Its timeout is long because it may have to wait for the whole foreground.
		args := p.background.arguments(append([]string{"-timeout=1h", "-exec", "'" + self + "' spread"}, flags...))
		r.follow(p.background.command(s, "nice", append([]string{"-n", "10", "go"}, args...)))
	})
	for _, step := range p.foreground {
		r.follow(step.command(s, "go", step.arguments(flags)))
	}
	background.Wait()

	if !r.printSummary(s) {
		return errReported
	}
	return nil
}

// arguments returns the arguments of the go command for a step.
func (s step) arguments(flags []string) []string {
	args := []string{"test", "-json", "-vet=off", "-count=1", "-timeout=15m"}
	args = append(args, "-p="+os.Getenv("PARALLEL"), "-parallel="+os.Getenv("TESTS")) // from the Makefile
	args = append(args, "-run="+s.run, "-skip="+s.skip)
	if s.hasRace {
		args = append(args, "-race")
	}
	if s.hasRace && runtime.GOOS == "linux" {
		args = append(args, "-ldflags=-linkmode=internal") // a fifth faster than the C toolchain
	}

	for _, dir := range s.packages {
		args = append(args, "./"+dir)
	}
	return append(args, flags...)
}

// command returns a command with the environment for a step.
func (s step) command(in scope, name string, args []string) *exec.Cmd {
	cmd := command(name, args...)
	cmd.Env = os.Environ()
	if s.hasRace {
		cmd.Env = append(cmd.Env, "CGO_ENABLED=1", "GORACE=atexit_sleep_ms=0")
	}
	if in == scopeQuick {
		cmd.Env = append(cmd.Env, programtest.QuickVariable+"=1")
	}
	return cmd
}
