package main

import (
	"bytes"
	"context"
	"debug/buildinfo"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/parley-chat/parley/internal/tools/bench/workload"
	"github.com/parley-chat/parley/internal/tools/localnode"
)

// sides names the binaries.
var sides = [2]string{"old", "new"}

// comparison is the command line.
type comparison struct {
	binaries [2]string // by side
	rounds   int
	profiles string
	workload []string // with its flags
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "compare:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context) error {
	ctx, stop := localnode.CancelOnHangup(ctx)
	defer stop()

	var c comparison
	flag.StringVar(&c.binaries[0], "old", "", "path to the baseline's binary")
	flag.StringVar(&c.binaries[1], "new", "", "path to the binary to compare with it")
	flag.IntVar(&c.rounds, "rounds", 3, "number of runs per binary and rate")
	flag.StringVar(&c.profiles, "profiles", "", "directory for CPU profiles of the nodes")
	rates := flag.String("rates", "20", "comma-separated message rates (per second)")
	flag.Parse()
	c.workload = flag.Args()
	if c.rounds < 1 || len(c.workload) == 0 {
		return errors.New("want at least one round, and a workload such as web")
	}

	for side, binary := range c.binaries {
		build, err := describeBuild(binary)
		if err != nil {
			return fmt.Errorf("-%s: %w", sides[side], err)
		}
		fmt.Fprintf(os.Stdout, "%s: %s (%s)\n", sides[side], binary, build)
	}

	var failures error
	for rate := range strings.SplitSeq(*rates, ",") {
		failures = errors.Join(failures, c.compareAt(ctx, rate))
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
	}
	return failures
}

// describeBuild returns the build settings that affect a binary's speed.
func describeBuild(binary string) (string, error) {
	info, err := buildinfo.ReadFile(binary)
	if err != nil {
		return "", err
	}

	words := []string{info.GoVersion}
	for _, s := range info.Settings {
		if slices.Contains([]string{"-gcflags", "-pgo", "-race", "CGO_ENABLED"}, s.Key) {
			words = append(words, s.Key+"="+s.Value)
		}
	}
	return strings.Join(words, " "), nil
}

// compareAt runs all rounds at one rate, and prints their table.
func (c *comparison) compareAt(ctx context.Context, rate string) error {
	var all [2]runs
	for round := range c.rounds {
		for _, side := range sideOrder(round) {
			name := fmt.Sprintf("%s-%s-%d", sides[side], rate, round+1)
			fmt.Fprintf(os.Stderr, "%s per second, round %d: %s\n", rate, round+1, sides[side])
			report, err := c.measure(ctx, c.binaries[side], rate, name)
			if err != nil {
				return fmt.Errorf("%s binary at %s per second: %w", sides[side], rate, err)
			}
			all[side] = append(all[side], figuresOf(report))
		}
	}

	fmt.Fprintf(os.Stdout, "\nparley bench %s --rate %s\n", strings.Join(c.workload, " "), rate)
	return writeTable(os.Stdout, all[0], all[1])
}

// sideOrder returns the sides in the order in which a round runs them. It alternates, so that a drift in the machine's
// speed doesn't always favor the same side.
func sideOrder(round int) [2]int { return [2]int{round % 2, 1 - round%2} }

// measure runs the workload once. name is the directory of the run's profiles.
func (c *comparison) measure(ctx context.Context, server, rate, name string) (*workload.Report, error) {
	args := slices.Concat([]string{"bench"}, c.workload, []string{"--server", server, "--rate", rate, "--json", "-"})
	if c.profiles != "" {
		args = append(args, "--profiles", filepath.Join(c.profiles, name))
	}

	var progress bytes.Buffer
	command := localnode.Command(ctx, c.binaries[1], args...)
	command.Stderr = &progress
	out, err := command.Output()
	if err != nil {
		return nil, fmt.Errorf("%w: %s", err, &progress)
	}

	report := &workload.Report{}
	return report, json.Unmarshal(out, report)
}
