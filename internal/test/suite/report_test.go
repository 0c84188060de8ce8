package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/programtest"
)

var errExit = errors.New("exit status 1")

// reportOn returns the report on one command that tests package p, and whether it counts as passed. The command prints
// the events, and ends with exit, which is io.EOF for a success.
func reportOn(t *testing.T, s scope, exit error, events ...testEvent) (text string, hasPassed bool) {
	t.Helper()
	var lines bytes.Buffer
	for _, e := range events {
		if e.Action != "build-output" {
			e.Package = module + "p"
		}
		require.NoError(t, json.NewEncoder(&lines).Encode(e))
	}

	var out strings.Builder
	r := newReport(&out, 2, false)
	r.read(io.MultiReader(&lines, iotest.ErrReader(exit)))
	hasPassed = r.printSummary(s)
	return out.String(), hasPassed
}

func printed(test, line string) testEvent {
	return testEvent{Action: "output", Test: test, Output: line + "\n"}
}

func TestMakeTestShowsProgressAndEndsWithOneLine(t *testing.T) {
	text, hasPassed := reportOn(t, scopeQuick, io.EOF,
		printed("TestA/x", "    a_test.go:1: logged"),
		testEvent{Action: "pass", Test: "TestA/x"},
		testEvent{Action: "pass", Test: "TestA"},
		testEvent{Action: "pass", Test: "TestB"},
		testEvent{Action: "skip", Test: "TestC"},
		testEvent{Action: "pass", Elapsed: 1.5},
	)

	require.True(t, hasPassed)
	require.Regexp(t, `^\[  1/2\] ok      1.5s  p\n\nPassed 2 tests in \w+\. make test-all adds .*\n$`, text)
}

func TestFailureShowsItsOwnOutputAndIsNamedAtTheEnd(t *testing.T) {
	text, hasPassed := reportOn(t, scopeAll, errExit,
		printed("TestA", "=== RUN   TestA"),
		printed("TestA", "    a_test.go:1: fine"),
		printed("TestB", "    b_test.go:1: wrong"),
		printed("TestA", "--- PASS: TestA (0.00s)"),
		testEvent{Action: "pass", Test: "TestA"},
		printed("TestB", "--- FAIL: TestB (0.00s)"),
		testEvent{Action: "fail", Test: "TestB"},
		testEvent{Action: "fail"},
	)

	require.False(t, hasPassed)
	require.Regexp(t, `^    b_test.go:1: wrong\n--- FAIL: TestB .*\n\[  1/2\] FAIL .*\n\nFAILED after \w+: p \(TestB\)\n$`, text)
}

func TestPanicIsShownEvenIfItCountsAsTheOutputOfAPassedTest(t *testing.T) {
	text, hasPassed := reportOn(t, scopeAll, errExit,
		printed("TestUnfinished", "    b_test.go:1: waiting"),
		printed("TestA", "--- PASS: TestA (0.00s)"),
		printed("TestA", "panic: oops"),
		testEvent{Action: "pass", Test: "TestA"},
		testEvent{Action: "fail"},
	)

	require.False(t, hasPassed)
	require.Contains(t, text, "    b_test.go:1: waiting\npanic: oops\n")
}

func TestCommandThatFailsWithoutAPackageFailsTheRun(t *testing.T) {
	text, hasPassed := reportOn(t, scopeAll, errExit, testEvent{Action: "build-output", Output: "a.go:1: undefined: x\n"})

	require.False(t, hasPassed)
	require.Regexp(t, `^a.go:1: undefined: x\n\nFAILED after \w+: go test \(exit status 1\)\n$`, text)
}

func TestSkipsAreListedByProgramWithHowToInstallIt(t *testing.T) {
	lacks := func(test, program string) testEvent {
		return testEvent{Action: "attr", Test: test, Key: programtest.MissingAttribute, Value: program}
	}
	text, hasPassed := reportOn(t, scopeAll, io.EOF,
		lacks("TestB/x", "node"), lacks("TestC", "initdb"), lacks("TestA", "node"), lacks("TestB/y", "node"))

	require.True(t, hasPassed)
	require.Contains(t, text, `
Skipped without initdb (on Debian: sudo apt-get install postgresql):
  TestC

Skipped without node 20 or later (from https://nodejs.org; on Debian 13 or later: sudo apt-get install nodejs npm):
  TestA
  TestB
`)
}

func TestQuietRunSaysWhatItWaitsFor(t *testing.T) {
	var out strings.Builder
	r := newReport(&out, 2, false)
	r.add(testEvent{Action: "start", Package: module + "p"})

	r.printRunning()
	require.Empty(t, out.String())
	r.printRunning()
	require.Equal(t, "[  0/2] 0 tests have passed; running p\n", out.String())
}
