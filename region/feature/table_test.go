package feature

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/state"
)

func TestEachFeatureHasItsOwnNameAndAVersionThatExists(t *testing.T) {
	var names []string
	for _, f := range all {
		assert.NotContains(t, names, f.name)
		assert.False(t, f.IsIn(state.VersionFirstRelease), "every region has %s", f)
		assert.True(t, f.IsIn(state.Version), "no region can have %s", f)
		names = append(names, f.name)
	}
}

func TestFeatureOfACommandHasTheCommandsVersion(t *testing.T) {
	assert.EqualValues(t, 4, ProfileStatus.since)
	assert.EqualValues(t, 4, LastSeen.since)
	assert.EqualValues(t, 5, ReportedTexts.since)
}

func readUpgradesPage(t *testing.T) string {
	t.Helper()
	page, err := os.ReadFile("../../docs/operate/upgrades.md")
	require.NoError(t, err)
	return string(page)
}

func TestManualDescribesEveryEntryVersion(t *testing.T) {
	var want []string
	for version := state.VersionFirstRelease + 1; version <= state.Version; version++ {
		want = append(want, fmt.Sprintf("| [%d](#version-%[1]d) |", version), fmt.Sprint("### Version ", version))
	}

	rowOrHeading := regexp.MustCompile(`\| \[\d+\]\(#version-\d+\) \||### Version \d+`)
	assert.ElementsMatch(t, want, rowOrHeading.FindAllString(readUpgradesPage(t), -1))
}

func TestManualListsTheFeaturesThatNeedEveryRegion(t *testing.T) {
	var declared []string
	for _, f := range all {
		switch f.scope {
		case AllRegions:
			declared = append(declared, fmt.Sprintf("| %s | %d | no |", f, f.since))
		case AllRegionsConfirmed:
			declared = append(declared, fmt.Sprintf("| %s | %d | yes |", f, f.since))
		}
	}

	_, section, _ := strings.Cut(readUpgradesPage(t), "\n## Features that need every region\n")
	section, _, _ = strings.Cut(section, "\n## ")
	section = strings.ToLower(strings.ReplaceAll(section, "`", ""))
	assert.ElementsMatch(t, declared, regexp.MustCompile(`(?m)^\| .+ \| \d+ \| .+$`).FindAllString(section, -1))
}
