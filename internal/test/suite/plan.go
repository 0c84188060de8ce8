package main

import (
	"regexp"
	"slices"
	"strings"
)

// scope says which of the tests that aren't slow a run has.
type scope string

const (
	scopeQuick      scope = "quick"       // make test
	scopeAll        scope = "all"         // make test-all
	scopeRaceOthers scope = "race-others" // make check-races: the race detector where RACE=1 leaves it out
	scopeScenarios  scope = "scenarios"   // make check-eager
)

var scopes = []scope{scopeQuick, scopeAll, scopeRaceOthers, scopeScenarios}

const (
	processPackage   = "internal/test/processtest"
	scenariosPackage = "internal/test/scenarios"
	statePackage     = "region/commitlog/state"

	// quickProcessTest is the only test of processPackage in make test.
	quickProcessTest = "^TestClientsLoseNothingWhileNodesRestart$"
)

// virtual has the long packages whose tests run in virtual time, and so don't notice when they wait for a processor.
var virtual = []string{scenariosPackage, "internal/test/simulation"}

// longest has the other packages that take long, in the order in which they start, so that none of them runs alone at
// the end.
var longest = []string{
	"edge/web/browser/model", "edge/web", "edge/web/browser/languages", "edge/web/browser/page", "region/store",
	"edge/web/browser/signin", "edge/web/browser/regions", "internal/test/oldentries", "cluster", statePackage, "edge",
	"edge/client/e2e", "region/link", "internal/tools/bench",
}

// needsOtherPrograms matches the packages in which every test needs more than Go, so that make test doesn't build them.
var needsOtherPrograms = regexp.MustCompile(`^edge/web/browser/`)

// concurrent has the packages for which RACE=1 uses the race detector, which makes tests about three times as
// expensive: those that carry messages between goroutines, and worldtest, whose tests run whole nodes.
var concurrent = []string{
	"edge", "edge/client",
	"edge/internal/connection", "edge/internal/hub", "edge/internal/sendqueue", "edge/internal/workers",
	"cluster", "cluster/gossip", "cluster/presence",
	"region/commitlog", "region/commitlog/internal/raftlog",
	"region/job", "region/link", "region/link/internal/routing", "region/shard",
	"internal/test/worldtest",
	"internal/transport", "internal/transport/certs", "internal/transport/rpc", "internal/transport/transporttest",
	"internal/transport/wan",
	"internal/util/fanout", "internal/util/share",
}

// tooSlowForRace matches the tests of tooSlowPackages that simulate minutes of probes or heartbeats.
const tooSlowForRace = "TestDetour|TestAQuietLink|TestMoreBrokenLinks|TestOldOffers|TestANodeWhoseLinks|" +
	"TestOthersLeadWhileADiskHangs|TestSlowDiskHandsOver|TestEquallySlowDisks"

var tooSlowPackages = []string{"cluster", "region/link", "region/link/internal/routing"}

// sequential matches the packages whose tests only compute, or wait for other programs. Only make soak uses the race
// detector there.
var sequential = regexp.MustCompile(`(^|/)(docs|e2e|oldentries|processtest|slorules|state|suite|web|wire)$|` +
	`^(edge/web/browser|packaging|terraform)(/|$)`)

// step is one go test command.
type step struct {
	packages  []string // directories, relative to the repository
	run, skip string   // patterns for the flags of those names, or ""
	hasRace   bool
}

// plan is what a run does. The two parts run at the same time.
type plan struct {
	// foreground runs one step after another.
	foreground []step
	// background has a low priority and a process for each core, so it uses whatever time the foreground leaves.
	background step
}

// newPlan returns the plan for a scope. packages are all those that have tests.
func newPlan(s scope, hasRace bool, packages []string) plan {
	others := longestFirst(without(packages, append([]string{processPackage}, virtual...)))

	p := plan{background: step{packages: virtual}}
	switch s {
	case scopeScenarios:
		return plan{background: step{packages: []string{scenariosPackage}}}
	case scopeRaceOthers:
		p.background.hasRace = true
		others = slices.DeleteFunc(without(others, concurrent), sequential.MatchString)
		p.foreground = []step{{packages: others, hasRace: true}}
		return p
	case scopeQuick:
		others = slices.DeleteFunc(others, needsOtherPrograms.MatchString)
		p.foreground = []step{{packages: []string{processPackage}, run: quickProcessTest}}
	case scopeAll:
		// It is a step by itself, because its dozens of nodes fill two cores at times, and lose their leaders if they
		// have to share them.
		p.foreground = []step{{packages: []string{processPackage}}}
	}

	if !hasRace {
		p.foreground = append(p.foreground, step{packages: others})
		return p
	}
	p.foreground = append(p.foreground,
		step{packages: without(others, concurrent)},
		step{packages: tooSlowPackages, run: tooSlowForRace},
		step{packages: []string{statePackage}, run: "TestReadDuringRestore", hasRace: true},
		step{packages: concurrent, skip: tooSlowForRace, hasRace: true},
	)
	return p
}

// size returns the number of test binaries that the plan runs.
func (p plan) size() int {
	total := len(p.background.packages)
	for _, s := range p.foreground {
		total += len(s.packages)
	}
	return total
}

func without(packages, unwanted []string) []string {
	return slices.DeleteFunc(slices.Clone(packages), func(p string) bool { return slices.Contains(unwanted, p) })
}

func longestFirst(packages []string) []string {
	return slices.Concat(longest, without(packages, longest))
}

// listPackages returns the directories of the packages that have tests.
func listPackages() ([]string, error) {
	var listed strings.Builder
	cmd := command("go", "list", "-f={{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}", module+"...")
	cmd.Stdout = &listed
	if err := cmd.Run(); err != nil {
		return nil, err
	}
	return strings.Fields(strings.ReplaceAll(listed.String(), module, "")), nil
}
