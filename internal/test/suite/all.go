package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// checkAll makes targets one after the other, whether or not they pass.
type checkAll struct {
	dir    string // has a log for each target, and the results so far
	out    io.Writer
	make   func(target string, log io.Writer) error
	commit func() string // names what is checked out
}

type result struct {
	Passed   bool
	Duration time.Duration
	Commit   string // checked out when the target began; "" if unknown
}

// dirtySuffix follows the hash of a commit with uncommitted changes.
const dirtySuffix = "-dirty"

// currentCommit returns the hash of the commit that is checked out, or "" outside a git repository.
func currentCommit() string {
	var hash strings.Builder
	cmd := command("git", "describe", "--always", "--exclude=*", "--abbrev=12", "--dirty="+dirtySuffix)
	cmd.Stdout = &hash
	if cmd.Run() != nil { // git has printed the reason
		return ""
	}
	return strings.TrimSpace(hash.String())
}

func makeTarget(target string, log io.Writer) error {
	cmd := command("make", "--no-print-directory", "--keep-going", target)
	cmd.Stdout, cmd.Stderr = log, log
	return cmd.Run()
}

func (c checkAll) resultsFile() string          { return filepath.Join(c.dir, "results.json") }
func (c checkAll) logFile(target string) string { return filepath.Join(c.dir, target+".log") }

// start discards the logs and results of the targets, and makes them all. Other targets keep their logs and results.
func (c checkAll) start(targets []string) error {
	results, err := c.load()
	if err != nil {
		return err
	}
	for _, target := range targets {
		delete(results, target)
		if err := os.Remove(c.logFile(target)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	if err := c.save(results); err != nil {
		return err
	}
	return c.resume(targets)
}

// resume makes the targets that haven't passed on any commit, and prints the results of all.
func (c checkAll) resume(targets []string) error {
	results, err := c.load()
	if err != nil {
		return err
	}

	for i, target := range targets {
		if results[target].Passed {
			continue
		}

		fmt.Fprintf(c.out, "[%d/%d] %s: ", i+1, len(targets), target)
		if results[target], err = c.run(target); err != nil {
			return err
		}
		fmt.Fprintln(c.out, results[target].verdict())

		if err := c.save(results); err != nil {
			return err
		}
	}

	return c.printTable(targets, results)
}

// run makes one target. The error is about its log: a target that fails is a result.
func (c checkAll) run(target string) (result, error) {
	log, err := os.Create(c.logFile(target))
	if err != nil {
		return result{}, err
	}

	commit := c.commit()
	began := time.Now()
	if err = c.make(target, log); err != nil {
		fmt.Fprintln(log, err)
	}
	return result{Passed: err == nil, Duration: time.Since(began).Round(time.Second), Commit: commit}, log.Close()
}

// load returns the saved results. If there are none, it creates their directory.
func (c checkAll) load() (map[string]result, error) {
	results := map[string]result{}
	saved, err := os.ReadFile(c.resultsFile())
	if err == nil {
		err = json.Unmarshal(saved, &results)
	} else if errors.Is(err, fs.ErrNotExist) {
		err = os.MkdirAll(c.dir, 0o750)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", c.resultsFile(), err)
	}
	return results, nil
}

func (c checkAll) save(results map[string]result) error {
	text, err := json.Marshal(results)
	if err != nil {
		return err
	}
	return os.WriteFile(c.resultsFile(), text, 0o600)
}

func (r result) verdict() string {
	if r.Passed {
		return "ok"
	}
	return "FAILED"
}

// isFrom reports whether a result is known to be from a commit's code.
func (r result) isFrom(commit string) bool {
	return r.Commit == commit && commit != "" && !strings.HasSuffix(commit, dirtySuffix)
}

// printTable prints the results, and returns an error if a target failed.
func (c checkAll) printTable(targets []string, results map[string]result) error {
	const row = "%-22s %-7s %9v"
	current := c.commit()
	var total time.Duration
	var failed, outdated []string

	fmt.Fprintf(c.out, "\n"+row+"  COMMIT\n", "CHECK", "RESULT", "DURATION")
	for _, target := range targets {
		r := results[target]
		total += r.Duration
		fmt.Fprintf(c.out, row+"  %s", target, r.verdict(), r.Duration, cmp.Or(r.Commit, "unknown"))
		if !r.Passed {
			failed = append(failed, target)
			fmt.Fprint(c.out, "  ", c.logFile(target))
		} else if !r.isFrom(current) {
			outdated = append(outdated, target)
		}
		fmt.Fprintln(c.out)
	}
	fmt.Fprintf(c.out, row+"\n", "total", "", total)

	if len(outdated) > 0 {
		fmt.Fprintln(c.out, "\nSome checks passed on another commit, or with uncommitted changes. To repeat them, run:")
		fmt.Fprintf(c.out, "  make check-all CHECKS=%q\n", strings.Join(outdated, " "))
	}
	if len(failed) > 0 {
		return fmt.Errorf("failed: %s. To repeat only these, run make check-all RESUME=1", strings.Join(failed, ", "))
	}
	return nil
}
