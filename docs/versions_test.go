package docs

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/releasetest"
	"github.com/parley-chat/parley/region/commitlog/state"
)

// versionHandlers are the files that compare entry versions to report, raise or copy them, and not to use a feature.
var versionHandlers = []string{"cluster/upgrade.go", "internal/server/status/table.go", "region/compact.go"}

// A feature's version is named only in region/feature, so that all of its checks agree on the version and the scope.
func TestOnlyTheFeatureTableSaysWhatNeedsAnEntryVersion(t *testing.T) {
	namesVersion := regexp.MustCompile(`^state\.(Version\w+|SettingsVersion|Supports)$`)
	isInUse := regexp.MustCompile(`\.(GetInUse\(\)|InUse|Version\(\))$|[iI]nfo(\(.*\))?\.Version$`)
	orders := []token.Token{token.LSS, token.LEQ, token.GTR, token.GEQ}
	isAdHoc := func(n ast.Node) bool {
		switch x := n.(type) {
		case *ast.SelectorExpr:
			return namesVersion.MatchString(types.ExprString(x))
		case *ast.BinaryExpr:
			return slices.Contains(orders, x.Op) &&
				(isInUse.MatchString(types.ExprString(x.X)) || isInUse.MatchString(types.ExprString(x.Y)))
		}
		return false
	}

	var exempted []string
	for _, p := range packages(t) {
		if isWithin(p.ImportPath, "region/commitlog") || p.ImportPath == "region/feature" {
			continue
		}
		for _, name := range p.GoFiles {
			file, positions := path.Join(p.ImportPath, name), token.NewFileSet()
			parsed, err := parser.ParseFile(positions, "../"+file, nil, parser.SkipObjectResolution)
			require.NoError(t, err)
			for n := range ast.Preorder(parsed) {
				switch {
				case !isAdHoc(n):
				case slices.Contains(versionHandlers, file):
					exempted = append(exempted, file)
				default:
					t.Errorf("%s:%d checks an entry version: declare a feature in region/feature, and use Peers.Check",
						file, positions.Position(n.Pos()).Line)
				}
			}
		}
	}
	assert.ElementsMatch(t, versionHandlers, slices.Compact(exempted), "versionHandlers has a file that needs no exemption")
}

func TestMinVersionIsThatOfThePreviousRelease(t *testing.T) {
	var previous uint32
	for _, r := range releasetest.All(t) {
		if r.Entries < state.Version {
			previous = r.Entries
		}
	}
	require.EqualValues(t, state.MinVersion, previous, `see "Start an entry version" in CONTRIBUTING.md`)
}

// Other packages can name a version only through these constants.
func TestNoFeatureIsOlderThanMinVersion(t *testing.T) {
	source, err := os.ReadFile("../region/commitlog/state/versions.go")
	require.NoError(t, err)

	for _, constant := range regexp.MustCompile(`(?m)^\t(Version\w+) += (.*)$`).FindAllStringSubmatch(string(source), -1) {
		version, err := strconv.Atoi(constant[2])
		require.NoError(t, err)
		assert.Greater(t, version, state.MinVersion, "delete the feature of %s, and unexport that constant", constant[1])
	}
}

func TestUpgradeNotesCoverEveryEntryVersion(t *testing.T) {
	page, err := os.ReadFile("operate/upgrade-notes.md")
	require.NoError(t, err)
	has := func(format string, version uint32) bool {
		return regexp.MustCompile(fmt.Sprintf(format, version)).Match(page)
	}

	for version := releasetest.All(t)[0].Entries; version <= state.Version; version++ {
		assert.True(t, has(`(?m)^\| [^|]+ \| %d \|`, version), "no release in the table has entry version %d", version)
		if version < state.Version {
			assert.True(t, has(`(?m)^## From .*entry version %d\b`, version), "no section for entry version %d", version)
		}
	}
}
