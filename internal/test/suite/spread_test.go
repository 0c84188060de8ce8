package main

import (
	"os"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// The tests whose names begin with TestSpreadSample are what spread runs in the tests below.
func TestSpreadSampleA(t *testing.T) { sample(t) }
func TestSpreadSampleB(t *testing.T) { sample(t) }
func TestSpreadSampleC(t *testing.T) { sample(t) }

func sample(t *testing.T) {
	t.Log("process", os.Getpid())
	require.NotEqual(t, t.Name(), os.Getenv("FAILING_SAMPLE"))
}

// spreadSamples runs the samples on two cores, and returns those that have passed.
func spreadSamples(t *testing.T, flags ...string) (passed []string, output string, err error) {
	t.Helper()
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(2))
	var out strings.Builder
	err = spread(&out, os.Args[0], append([]string{"-test.v", "-test.run=^TestSpreadSample"}, flags...))

	for _, match := range regexp.MustCompile(`--- PASS: TestSpreadSample(\w+)`).FindAllStringSubmatch(out.String(), -1) {
		passed = append(passed, match[1])
	}
	return passed, out.String(), err
}

func TestSpreadRunsEachSelectedTestOnceInAProcessForEachCore(t *testing.T) {
	passed, output, err := spreadSamples(t)
	require.NoError(t, err)
	require.ElementsMatch(t, []string{"A", "B", "C"}, passed)

	processes := map[string]bool{}
	for _, process := range regexp.MustCompile(`process \d+`).FindAllString(output, -1) {
		processes[process] = true
	}
	require.Len(t, processes, 2)

	passed, _, err = spreadSamples(t, "-test.skip=SampleB")
	require.NoError(t, err)
	require.ElementsMatch(t, []string{"A", "C"}, passed)
}

func TestSpreadFailsIfAnyPartFails(t *testing.T) {
	for _, failing := range []string{"TestSpreadSampleA", "TestSpreadSampleB"} {
		t.Setenv("FAILING_SAMPLE", failing)
		passed, output, err := spreadSamples(t)
		require.Error(t, err)
		require.Len(t, passed, 2)
		require.Contains(t, output, "--- FAIL: "+failing)
	}
}
