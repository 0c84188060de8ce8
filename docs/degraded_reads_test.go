package docs

import (
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const historyPackage = "region/history"

// degradedReads are the names in region/history whose results may leave out what is unavailable.
var degradedReads = []string{
	"Activity", "ForPerson", "LastMessage", "Read", "ReadLocal", "ReadPromptly", "Search",
	"reachableSources", "readFromAnyReplica",
}

// readersForPeople are the directories and files that may use degradedReads.
var readersForPeople = []string{
	"edge/internal/hub",
	"edge/internal/request",
	"region/history/activity.go",
	"region/history/answer.go",
	"region/history/current.go",
	"region/history/local.go",
	"region/history/page.go",
	"region/history/reactions.go",
	"region/history/read.go",
	"region/history/restoring.go",
	"region/history/search.go",
	"region/history/stand_ins.go",
	"region/history/search_call.go", // for a person in another region
	"region/history/page_call.go",   // likewise
}

// A backfill, move, export, erasure or recovery could take a degraded result for all that there is.
func TestOnlyReadsForPeopleAreDegraded(t *testing.T) {
	readers := slices.DeleteFunc(packages(t), func(p goPackage) bool {
		reachesHistory := p.ImportPath == historyPackage || slices.Contains(p.Deps, historyPackage)
		return !reachesHistory || isWithin(p.ImportPath, "internal/test") || isWithin(p.ImportPath, "internal/tools")
	})
	files := token.NewFileSet()
	imports := compiledImports(t, files, readers)

	var used []string
	for _, p := range readers {
		for name, object := range usesIn(t, files, imports, p) {
			if !isDegradedRead(object) {
				continue
			}

			at := files.Position(name.Pos())
			isAllowed := slices.ContainsFunc(readersForPeople, func(r string) bool { return isWithin(at.Filename, "../"+r) })
			assert.True(t, isAllowed, "%s uses %s: use History.Page, or add it to readersForPeople", at, name)
			used = append(used, name.Name)
		}
	}
	assert.Subset(t, used, degradedReads, "a name that this test looks for has changed")
}

// isDegradedRead also recognizes the methods of other packages that implement or wrap one, by their signatures.
func isDegradedRead(o types.Object) bool {
	if !slices.Contains(degradedReads, o.Name()) {
		return false
	}
	return o.Pkg().Path() == module+historyPackage || strings.Contains(o.Type().String(), module+historyPackage+".")
}

// compiledImports returns an importer for the dependencies of some packages.
func compiledImports(t *testing.T, files *token.FileSet, of []goPackage) types.Importer {
	t.Helper()
	args := []string{"list", withoutInlining, "-deps", "-export", "-f={{.ImportPath}} {{.Export}}"}
	for _, p := range of {
		args = append(args, module+p.ImportPath)
	}
	listed, err := exec.Command("go", args...).Output()
	require.NoError(t, err)

	compiled := make(map[string]string)
	for line := range strings.Lines(string(listed)) {
		pkg, file, _ := strings.Cut(strings.TrimSpace(line), " ")
		compiled[pkg] = file
	}
	return importer.ForCompiler(files, "gc", func(pkg string) (io.ReadCloser, error) { return os.Open(compiled[pkg]) })
}

// usesIn returns what each identifier in a package refers to. The package's tests are left out.
func usesIn(t *testing.T, files *token.FileSet, imports types.Importer, p goPackage) map[*ast.Ident]types.Object {
	t.Helper()
	var parsed []*ast.File
	for _, name := range p.GoFiles {
		file, err := parser.ParseFile(files, path.Join("..", p.ImportPath, name), nil, parser.SkipObjectResolution)
		require.NoError(t, err)
		parsed = append(parsed, file)
	}

	info := &types.Info{Uses: make(map[*ast.Ident]types.Object)}
	_, err := (&types.Config{Importer: imports}).Check(module+p.ImportPath, files, parsed, info)
	require.NoError(t, err)
	return info.Uses
}
