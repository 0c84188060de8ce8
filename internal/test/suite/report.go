package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/parley-chat/parley/internal/test/programtest"
)

// testEvent is a line that go test -json prints: see go doc cmd/test2json.
type testEvent struct {
	Action     string
	Package    string
	Test       string // "" in an event about the whole package
	Elapsed    float64
	Output     string
	Key, Value string // of an attribute
}

// framing matches the lines that go test prints only with -v.
var framing = regexp.MustCompile(`^(=== [A-Z]+ |\s*--- (PASS|SKIP): |PASS\n)`)

// report prints the progress of a run, its failures and its result. Several goroutines may use it.
type report struct {
	total     int // test binaries
	isVerbose bool
	start     time.Time

	mu       sync.Mutex
	out      io.Writer
	running  map[string][]testEvent // the events so far, by package
	ended    int                    // test binaries
	isQuiet  bool                   // no package has ended since printRunning
	passed   int                    // tests, without their subtests
	failures []string               // what has failed, for the summary
	skipped  map[string][]string    // the tests that lack a program, by its name
}

func newReport(out io.Writer, total int, isVerbose bool) *report {
	return &report{
		total:     total,
		isVerbose: isVerbose,
		start:     time.Now(),
		out:       out,
		running:   map[string][]testEvent{},
		skipped:   map[string][]string{},
	}
}

// follow runs a go test -json command, and reports on its events.
func (r *report) follow(cmd *exec.Cmd) {
	events, writer := io.Pipe()
	cmd.Stdout = writer
	go func() { writer.CloseWithError(cmd.Run()) }()
	r.read(events)
}

// read reports on the events of one command. An error from the reader means that the command has failed.
func (r *report) read(events io.Reader) {
	var hasFailedPackage bool
	for lines := bufio.NewReader(events); ; {
		line, err := lines.ReadString('\n')
		if err == io.EOF || (err != nil && hasFailedPackage) {
			return
		}
		if err != nil {
			r.fail(fmt.Sprintf("go test (%v)", err))
			return
		}

		var e testEvent
		if json.Unmarshal([]byte(line), &e) != nil { // a message from the go command itself
			e = testEvent{Action: "build-output", Output: line}
		}
		hasFailedPackage = hasFailedPackage || (e.Action == "fail" && e.Test == "")
		r.add(e)
	}
}

func (r *report) fail(what string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.failures = append(r.failures, what)
}

func (r *report) add(e testEvent) {
	r.mu.Lock()
	defer r.mu.Unlock()

	if r.isVerbose || e.Action == "build-output" {
		r.printf("%s", e.Output)
	}
	if e.Package == "" {
		return
	}

	dir := strings.TrimPrefix(e.Package, module)
	r.running[dir] = append(r.running[dir], e)
	switch test, subtest, _ := strings.Cut(e.Test, "/"); {
	case e.Action == "attr" && e.Key == programtest.MissingAttribute:
		r.skipped[e.Value] = append(r.skipped[e.Value], test)
	case e.Action == "pass" && test != "" && subtest == "":
		r.passed++
	case test == "" && slices.Contains([]string{"pass", "fail", "skip"}, e.Action):
		r.endPackage(dir, e)
	}
}

// endPackage prints the result of a package. The caller holds mu.
func (r *report) endPackage(dir string, last testEvent) {
	events := r.running[dir]
	delete(r.running, dir)
	r.ended++
	r.isQuiet = false

	result := "ok"
	if last.Action == "fail" {
		result = "FAIL"
		r.failures = append(r.failures, describeFailure(dir, events))
		if !r.isVerbose {
			r.printf("%s", outputOfFailures(events))
		}
	}
	r.printf("[%3d/%d] %-4s %6.1fs  %s\n", r.ended, r.total, result, last.Elapsed, dir)
}

// describeFailure returns a failed package's directory, with the names of its failed tests if there are any.
func describeFailure(dir string, events []testEvent) string {
	var tests []string
	for _, e := range events {
		if e.Action == "fail" && e.Test != "" && !strings.Contains(e.Test, "/") {
			tests = append(tests, e.Test)
		}
	}
	if len(tests) == 0 {
		return dir
	}
	return dir + " (" + strings.Join(tests, ", ") + ")"
}

// outputOfFailures returns a package's output, without the logging of tests that passed or were skipped. A panic or a
// data race may count as the output of any test, so a test with a line that isn't indented keeps all of its output.
func outputOfFailures(events []testEvent) string {
	isFine, hasRawOutput := map[string]bool{}, map[string]bool{}
	for _, e := range events {
		switch {
		case e.Action == "pass" || e.Action == "skip":
			isFine[e.Test] = true
		case e.Action == "output" && !framing.MatchString(e.Output) && !strings.HasPrefix(e.Output, "    "):
			hasRawOutput[e.Test] = true
		}
	}

	var text strings.Builder
	for _, e := range events {
		isWanted := !isFine[e.Test] || hasRawOutput[e.Test]
		if isWanted && !framing.MatchString(e.Output) {
			text.WriteString(e.Output)
		}
	}
	return text.String()
}

// printRunning names the packages that run, unless one has ended since the previous call.
func (r *report) printRunning() {
	r.mu.Lock()
	defer r.mu.Unlock()

	switch {
	case !r.isQuiet:
		r.isQuiet = true
	case len(r.running) == 0:
		r.printf("[%3d/%d] building\n", r.ended, r.total)
	default:
		packages := strings.Join(slices.Sorted(maps.Keys(r.running)), ", ")
		r.printf("[%3d/%d] %d tests have passed; running %s\n", r.ended, r.total, r.passed, packages)
	}
}

// printSummary lists the tests that lacked a program, and ends with one line for the result. It reports whether all
// tests have passed.
func (r *report) printSummary(s scope) bool {
	r.mu.Lock()
	defer r.mu.Unlock()

	for _, name := range slices.Sorted(maps.Keys(r.skipped)) {
		p, _ := programtest.Named(name)
		tests := slices.Compact(slices.Sorted(slices.Values(r.skipped[name])))
		r.printf("\nSkipped without %s (%s):\n  %s\n", p, p.InstallHint(), strings.Join(tests, "\n  "))
	}

	took := time.Since(r.start).Round(time.Second)
	switch {
	case len(r.failures) > 0:
		r.printf("\nFAILED after %v: %s\n", took, strings.Join(r.failures, ", "))
	case s == scopeQuick:
		r.printf("\nPassed %d tests in %v. make test-all adds PostgreSQL, browsers, Node.js and other programs, "+
			"all process tests, and the older releases.\n", r.passed, took)
	default:
		r.printf("\nPassed %d tests in %v.\n", r.passed, took)
	}
	return len(r.failures) == 0
}

// printf writes to the report. The caller holds mu.
func (r *report) printf(format string, args ...any) {
	_, _ = fmt.Fprintf(r.out, format, args...) // the exit code still has the result
}
