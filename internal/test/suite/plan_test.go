package main

import (
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func testedPackages(t *testing.T) []string {
	t.Helper()
	t.Chdir("../../..")
	packages, err := listPackages()
	require.NoError(t, err)
	return packages
}

// timesRun returns how often a plan runs a test, without and with the race detector.
func timesRun(p plan, dir, test string) (times [2]int) {
	for _, s := range append([]step{p.background}, p.foreground...) {
		isSkipped := s.skip != "" && regexp.MustCompile(s.skip).MatchString(test)
		if !slices.Contains(s.packages, dir) || !regexp.MustCompile(s.run).MatchString(test) || isSkipped {
			continue
		}
		if s.hasRace {
			times[1]++
		} else {
			times[0]++
		}
	}
	return times
}

// testsIn returns the names of a package's tests.
func testsIn(t *testing.T, dir string) (names []string) {
	t.Helper()
	files, err := os.ReadDir(dir)
	require.NoError(t, err)
	declaration := regexp.MustCompile(`(?m)^func (Test\w+)\(`)
	for _, file := range files {
		if !strings.HasSuffix(file.Name(), "_test.go") {
			continue
		}
		text, err := os.ReadFile(path.Join(dir, file.Name()))
		require.NoError(t, err)
		for _, match := range declaration.FindAllSubmatch(text, -1) {
			names = append(names, string(match[1]))
		}
	}
	return names
}

func TestEveryTestRunsInTheGateAndInMakeTestAll(t *testing.T) {
	packages := testedPackages(t)
	require.Subset(t, packages, slices.Concat(virtual, longest, concurrent, tooSlowPackages))
	plain, gate := newPlan(scopeAll, false, packages), newPlan(scopeAll, true, packages)

	for _, dir := range packages {
		for _, test := range testsIn(t, dir) {
			assert.Equal(t, [2]int{1, 0}, timesRun(plain, dir, test), "%s %s", dir, test)
			assert.Contains(t, [][2]int{{1, 0}, {0, 1}, {1, 1}}, timesRun(gate, dir, test), "%s %s", dir, test)
		}
	}
}

func TestMakeTestHasOneProcessTestAndNoBrowser(t *testing.T) {
	packages := testedPackages(t)
	quick := newPlan(scopeQuick, false, packages)

	run := map[string]int{}
	for _, dir := range packages {
		for _, test := range testsIn(t, dir) {
			run[dir] += timesRun(quick, dir, test)[0]
		}
	}

	assert.Equal(t, 1, run[processPackage])
	assert.Zero(t, run["edge/web/browser/page"])
	for _, dir := range []string{"edge", "edge/web", scenariosPackage, statePackage} {
		assert.Len(t, testsIn(t, dir), run[dir], dir)
	}
}
