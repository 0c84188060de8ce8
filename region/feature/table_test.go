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

func readOperatorsPage(t *testing.T, name string) string {
	t.Helper()
	page, err := os.ReadFile("../../docs/operate/" + name)
	require.NoError(t, err)
	return string(page)
}

func TestUpgradeNotesCoverEveryEntryVersion(t *testing.T) {
	page := readOperatorsPage(t, "upgrade-notes.md")
	has := func(format string, version int) bool {
		return regexp.MustCompile(fmt.Sprintf(format, version)).MatchString(page)
	}

	for version := state.VersionFirstRelease; version <= state.Version; version++ {
		assert.True(t, has(`(?m)^\| [^|]+ \| %d \|`, version), "no release in the table has entry version %d", version)
	}
	for version := state.VersionFirstRelease; version < state.Version; version++ {
		assert.True(t, has(`(?m)^## From .*entry version %d\b`, version), "no section for entry version %d", version)
	}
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

	_, section, _ := strings.Cut(readOperatorsPage(t, "upgrades.md"), "\n## Features that need every region\n")
	section, _, _ = strings.Cut(section, "\n## ")
	section = strings.ToLower(strings.ReplaceAll(section, "`", ""))
	assert.ElementsMatch(t, declared, regexp.MustCompile(`(?m)^\| .+ \| \d+ \| .+$`).FindAllString(section, -1))
}
