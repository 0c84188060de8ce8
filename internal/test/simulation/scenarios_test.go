package simulation

import (
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// These scenarios have their own tests.
var (
	everyRequest     = filepath.Join("testdata", "every_request.txt")
	databaseFaults   = filepath.Join("testdata", "database_faults.txt")
	scriptedRequests = filepath.Join("testdata", "scripted_requests.txt")
)

// requireOnlyKnown runs a scenario, and fails the test if it breaks a promise in a way that isn't listed.
func requireOnlyKnown(t *testing.T, s *Scenario, opts Options) Result {
	t.Helper()
	result, known := Run(t, s, opts), slices.Concat(s.Breaks, opts.Known)
	unknown := slices.DeleteFunc(slices.Clone(result.Violations), func(v Violation) bool {
		return slices.Contains(known, v.Signature())
	})
	if len(unknown) > 0 {
		t.Fatalf("%s\nScenario:\n%s\nOutcomes:\n%s", describe(unknown), s, strings.Join(result.Log, "\n"))
	}
	return result
}

// A scenario in testdata/known has to break the promises that it lists, so that it can't stay there once its fault is
// fixed.
func TestScenariosInTestdata(t *testing.T) {
	for _, file := range scenarioFiles(t) {
		if s := readScenario(t, file); file != everyRequest && file != databaseFaults && file != scriptedRequests {
			t.Run(strings.TrimSuffix(filepath.Base(file), ".txt"), func(t *testing.T) {
				require.Equal(t, filepath.Base(filepath.Dir(file)) == "known", len(s.Breaks) > 0,
					`want a line "breaks" in the scenarios in testdata/known, and in no others`)
				var found []string
				for _, v := range requireOnlyKnown(t, s, Options{}).Violations {
					found = append(found, v.Signature())
				}
				require.ElementsMatch(t, s.Breaks, found, "once its fault is fixed, move the scenario to testdata")
			})
		}
	}
}

// runSeeds runs the scenarios of seeds, which may cause the known failures.
func runSeeds(t *testing.T, hasDatabase bool, seeds ...uint64) {
	t.Helper()
	opts := Options{Known: knownSignatures(t)}
	for _, seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { requireOnlyKnown(t, Draw(seed, hasDatabase), opts) })
	}
}

func TestFixedSeedsKeepThePromises(t *testing.T) { runSeeds(t, false, 1, 2, 3, 4) }

func TestFixedSeedsKeepThePromisesWithADatabase(t *testing.T) { runSeeds(t, true, 5, 7, 9) }

func TestDatabaseSurvivesAnOutageAndARestore(t *testing.T) {
	result := requireOnlyKnown(t, readScenario(t, databaseFaults), Options{})

	for _, v := range databaseVerbs {
		assert.True(t, result.Acknowledged[v.name], "%s has no successful step with the verb %s", databaseFaults, v.name)
	}
	for _, stake := range []Stake{stakeTrimmed, stakeOutOfReach, stakeRestored, stakeDeletedData, stakeExpired} {
		assert.True(t, result.Stakes[stake], stake)
	}
}

func TestScriptedRequestsKeepThePromises(t *testing.T) {
	result := requireOnlyKnown(t, readScenario(t, scriptedRequests), Options{})

	for _, line := range result.Log {
		assert.NotContains(t, line, ": ", "want no step to fail")
	}
	for _, v := range scriptedVerbs {
		assert.True(t, result.Acknowledged[v.name], "%s has no step with the verb %s", scriptedRequests, v.name)
	}
}

// excludedCommands are the commands of the commit log that everyRequest doesn't cause, with the reasons.
var excludedCommands = map[string]string{
	"trim_content":  "needs a database, as the scenarios with one have",
	"use_partition": "likewise",
	"backlog_full":  "needs a database that is down for long, or a full disk",

	"empty_room": "needs a deleted room with over 1,000 events",

	"claim_account":   "needs an OpenID provider",
	"set_binding":     "needs an OpenID provider",
	"mail_quota":      "needs a mail server",
	"refund_mail":     "needs a mail server",
	"notices":         "needs a push service, a mail server or a webhook",
	"set_keys_in_use": "needs a rotation of the keys for encryption at rest",
	"keep_records":    "needs records in the format of end-to-end encryption, which the simulation leaves out",
	"set_placement":   "needs log.replicas, and more voters than a region has here",
	"put_errand":      "likewise, so that only some shards are unavailable",
	"end_errand":      "likewise",

	"upgrade": "needs a commit log of an earlier release, which make check-upgrade tests",
}

// verbsWithoutFacts are the requests that declare no fact, with the reasons.
var verbsWithoutFacts = map[string]string{
	"resend":         "must change nothing, which the fact of its message shows",
	"overreach":      "likewise",
	"download":       "changes nothing, and checks the content itself",
	"stall":          "must change nothing that a client receives",
	"resume":         "likewise",
	"disconnect":     "must change nothing that outlasts the next connection",
	"failover":       "must change nothing that a user sees, so their screens are compared",
	"drain":          "likewise, and it checks itself what the regions know",
	"first-password": "only tries a password, and checks the outcome itself",
	"take-name":      "can have any outcome but two holders of a name, which checkNames looks for",
	"travel":         "checks for itself whether its user would move",
}

// requireFacts fails the test unless each request has set a fact that a check has then found, or has a reason not to.
func requireFacts(t *testing.T, result Result) {
	t.Helper()
	assert.Subset(t, verbNames(), slices.Collect(maps.Keys(verbsWithoutFacts)))
	for _, v := range verbs {
		if _, isExcused := verbsWithoutFacts[v.name]; v.by != byNobody && v.topic != topicScripted {
			assert.NotEqual(t, isExcused, result.Checked[v.name], "want the verb %s either to set a fact that is still "+
				"there at a check in %s, or listed in verbsWithoutFacts", v.name, everyRequest)
		}
	}
}

func TestEveryInvariantOfRegionsHasACheck(t *testing.T) {
	page := readFile(t, filepath.Join(moduleRoot, "docs", "internals", "architecture.md"))
	_, section, _ := strings.Cut(page, "**Regions**\n\n")
	section, _, _ = strings.Cut(section, "\n\n")
	lines := strings.Split(section, "\n")
	require.Len(t, invariants, len(lines))
	for i, line := range lines {
		assert.True(t, strings.HasPrefix(line, "- "+invariants[i].beginning), "want a check for %q", line)
	}
}

func TestGuardsInTheManualExist(t *testing.T) {
	var sources strings.Builder
	for _, dir := range []string{"cluster", "edge", "internal", "region"} {
		require.NoError(t, filepath.WalkDir(filepath.Join(moduleRoot, dir), func(path string, _ fs.DirEntry, err error) error {
			if strings.HasSuffix(path, "_test.go") {
				sources.WriteString(readFile(t, path))
			}
			return err
		}))
	}

	page := readFile(t, filepath.Join(moduleRoot, "docs", "internals", "testing.md"))
	_, section, _ := strings.Cut(page, "## What guards each promise\n")
	section, _, _ = strings.Cut(section, "\n## ")
	guards := regexp.MustCompile("(?m)`(\\S+)` \\|$").FindAllStringSubmatch(section, -1)
	require.NotEmpty(t, guards)

	for _, match := range guards {
		isCheck := slices.ContainsFunc(Stakes, func(s Stake) bool { return string(s.Promise) == match[1] })
		isTest := strings.Contains(sources.String(), "\nfunc "+match[1]+"(")
		assert.True(t, isCheck || isTest, "%s: want a promise with a stake, or a test", match[1])
	}
}

func TestEveryCommandIsDrawnOrExcluded(t *testing.T) {
	result := requireOnlyKnown(t, readScenario(t, everyRequest), Options{})
	for _, name := range drawnVerbNames() {
		if findVerb(name).topic == topicDatabase {
			continue // see TestDatabaseSurvivesAnOutageAndARestore
		}
		assert.True(t, result.Acknowledged[name], "%s has no successful step with the verb %s", everyRequest, name)
	}
	requireFacts(t, result)
	assert.Equal(t, 7, result.Comparisons, "each move, failover and drain is compared")
	assert.True(t, result.Stakes[stakePinned], "the search of the disks can find a room")
	for _, stake := range []Stake{stakeData, stakeDownload, stakeFullQueue} {
		assert.True(t, result.Stakes[stake], stake)
	}
	all := commandNames(nil)
	assert.Subset(t, all, slices.Collect(maps.Keys(excludedCommands)))
	for _, name := range all {
		_, isExcluded := excludedCommands[name]
		assert.True(t, isExcluded || result.Commands[name],
			"want the command %s either caused by a verb in %s, or listed in excludedCommands", name, everyRequest)
	}
	if t.Failed() {
		t.Log(strings.Join(result.Log, "\n"))
	}
}
