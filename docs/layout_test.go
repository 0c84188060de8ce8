package docs

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// layers lists directories from the top of the import graph to the bottom. A package belongs to the longest entry that
// contains it, and may import its own layer and those below.
var layers = [][]string{
	{"cmd", "internal", "packaging", "terraform"},
	{"internal/server", "internal/terminal", "internal/transfer"},
	{"internal/slo/probe", "internal/slo/sloreport", "internal/slo/slorules"},
	{"edge"},
	{"cluster"},
	{
		"region/backup", "region/export", "region/files", "region/link",
		"region/notify", "region/purge", "region/retention", "region/search", "region/store",
	},
	{"region"},
	{"region/feature", "region/job", "region/problem", "region/querypb", "region/regioncall", "region/shard"},
	{"region/commitlog", "region/internal/disk", "region/internal/lsm"},
	{"config", "docs", "internal/slo", "internal/transport", "internal/util/s3", "region/keyring"},
	{"region/commitlog/logpb", "region/residency"},
	{"internal/test/programtest", "internal/text", "internal/util", "region/event"},
}

// withoutInlining is the flag of QUICK_BUILD in the Makefile, so that go list reuses that build.
const withoutInlining = "-gcflags=" + module + "...=-l -dwarf=false"

// goPackage is a package of this module, with paths relative to the module's root.
type goPackage struct {
	ImportPath, Name          string
	GoFiles                   []string
	TestGoFiles, XTestGoFiles []string
	Imports, Deps             []string
	TestImports, XTestImports []string
}

var listPackages = sync.OnceValues(func() ([]byte, error) {
	const fields = "ImportPath,Name,GoFiles,TestGoFiles,XTestGoFiles,Imports,Deps,TestImports,XTestImports"
	return exec.Command("go", "list", "-json="+fields, "../...").Output()
})

// packages returns the module's packages. Their imports from other modules are left out.
func packages(t *testing.T) (all []goPackage) {
	t.Helper()
	listed, err := listPackages()
	require.NoError(t, err)
	own := func(paths []string) (found []string) {
		for _, p := range paths {
			if p, ok := strings.CutPrefix(p, module); ok {
				found = append(found, p)
			}
		}
		return found
	}
	for d := json.NewDecoder(bytes.NewReader(listed)); d.More(); {
		var p goPackage
		require.NoError(t, d.Decode(&p))
		p.ImportPath = strings.TrimPrefix(p.ImportPath, module)
		p.Imports, p.Deps = own(p.Imports), own(p.Deps)
		p.TestImports = own(slices.Concat(p.TestImports, p.XTestImports))
		all = append(all, p)
	}
	require.NotEmpty(t, all)
	return all
}

func isWithin(pkg, dir string) bool { return pkg == dir || strings.HasPrefix(pkg, dir+"/") }

func layerOf(t *testing.T, pkg string) int {
	t.Helper()
	for dir := pkg; dir != "."; dir = path.Dir(dir) {
		if i := slices.IndexFunc(layers, func(l []string) bool { return slices.Contains(l, dir) }); i >= 0 {
			return i
		}
	}
	require.FailNow(t, pkg+" is in no layer")
	return 0
}

func TestImportsPointDownward(t *testing.T) {
	for _, p := range packages(t) {
		for _, imported := range p.Imports {
			assert.LessOrEqual(t, layerOf(t, p.ImportPath), layerOf(t, imported), "%s imports %s", p.ImportPath, imported)
		}
	}
}

// A client that uses the public API links neither Raft nor Pebble.
func TestPublicPackagesImportNothingOfTheServer(t *testing.T) {
	allowed := []string{"edge/wire/wirepb", "internal/text/textfile", "internal/text/markdown"}
	allowed = append(allowed, publicPackages...)
	for _, p := range packages(t) {
		if slices.Contains(publicPackages, p.ImportPath) {
			assert.Subset(t, allowed, p.Deps, p.ImportPath)
		}
	}
}

// Go allows an internal package only where all of its importers share a directory.
func TestPackagesAreInternalWhereGoAllowsIt(t *testing.T) {
	// These directories are mostly not Go: a schema for integrators, the JavaScript client, and test scripts.
	exempt := []string{"edge/wire/wirepb", "edge/client/js", "edge/client/conformance", "edge/web/browser"}
	exempt = append(exempt, publicPackages...)
	exempt = append(exempt, "terraform/awstest") // only tests, so nothing to import
	all := packages(t)
	for _, p := range all {
		top, _, _ := strings.Cut(p.ImportPath, "/")
		if strings.Contains("/"+p.ImportPath+"/", "/internal/") || slices.Contains(exempt, p.ImportPath) ||
			p.Name == "main" || len(p.GoFiles) == 0 {
			continue
		}
		isShared := slices.ContainsFunc(all, func(q goPackage) bool {
			return !isWithin(q.ImportPath, top) && slices.Contains(slices.Concat(q.Imports, q.TestImports), p.ImportPath)
		})
		assert.True(t, isShared, "only %s imports %s: move it to an internal directory", top, p.ImportPath)
	}
}

func TestTestsGetCommitLogsFromTheSharedFixtures(t *testing.T) {
	for _, p := range packages(t) {
		for _, name := range slices.Concat(p.TestGoFiles, p.XTestGoFiles) {
			if file := path.Join(p.ImportPath, name); !isWithin(file, "region/commitlog") {
				source, err := os.ReadFile("../" + file)
				require.NoError(t, err)
				assert.False(t, regexp.MustCompile(`\bcommitlog\.Open\b`).Match(source),
					"%s opens a commit log: use regiontest for a component, or worldtest for whole nodes", file)
			}
		}
	}
}

func TestCmdHoldsOnlyCommands(t *testing.T) {
	for _, p := range packages(t) {
		if isWithin(p.ImportPath, "cmd") {
			assert.Equal(t, "main", p.Name, "move %s to internal", p.ImportPath)
			assert.False(t, slices.ContainsFunc(p.Deps, func(dep string) bool { return isWithin(dep, "internal/test") }),
				"%s contains test support", p.ImportPath)
		}
	}
}

// listedDirs returns the directories that a section of a file lists, relative to the module's root. A row's first
// group is a directory relative to base, and the section ends with the next heading of its kind.
func listedDirs(t *testing.T, file, heading, title, base string, row *regexp.Regexp) (dirs []string) {
	t.Helper()
	text, err := os.ReadFile("../" + file)
	require.NoError(t, err)
	_, section, _ := strings.Cut(string(text), heading+title+"\n")
	section, _, _ = strings.Cut(section, heading)
	for _, match := range row.FindAllStringSubmatch(section, -1) {
		dirs = append(dirs, path.Join(base, match[1]))
		assert.DirExists(t, "../"+path.Join(base, match[1]), "%s lists it", file)
	}
	return dirs
}

// A package is in the code map, or in the list "Packages" in the doc.go of a directory above it. Generated code and
// the tests of Terraform are left out.
func TestEveryPackageIsListed(t *testing.T) {
	mapRow, docRow := regexp.MustCompile("(?m)^\\| `(.+?)`"), regexp.MustCompile(`(?m)^//\t(\S+)`)
	listed := listedDirs(t, "docs/internals/architecture.md", "\n## ", "Code map", ".", mapRow)
	all := slices.DeleteFunc(packages(t), func(p goPackage) bool {
		return len(p.GoFiles) == 0 || strings.HasSuffix(p.Name, "pb") || isWithin(p.ImportPath, "terraform")
	})
	for _, p := range all {
		listed = append(listed, listedDirs(t, p.ImportPath+"/doc.go", "\n// # ", "Packages", p.ImportPath, docRow)...)
	}
	for _, p := range all {
		assert.True(t, p.ImportPath == "internal" || slices.Contains(listed, p.ImportPath),
			"add %s to the list of packages in the doc.go of its directory", p.ImportPath)
	}
}

// A node reaches almost all of our types, so it shows whether any of them exposes Pebble's.
func TestOnlyPackagesThatStoreDataCompilePebblesGenerics(t *testing.T) {
	compilesGenerics := func(pkg string) bool {
		name, err := exec.Command("go", "list", withoutInlining, "-export", "-f={{.Export}}", module+pkg).Output()
		require.NoError(t, err)
		compiled, err := os.ReadFile(strings.TrimSpace(string(name)))
		require.NoError(t, err)
		return bytes.Contains(compiled, []byte("pebble/v2/internal/manifest.(*"))
	}
	require.True(t, compilesGenerics("region/search"), "the symbol that this test looks for has changed")
	require.False(t, compilesGenerics("internal/server/node"), "see region/commitlog/engine/reader.go")
}

func TestOnlyTheNodeImportsTheServerOfTheAdminAPI(t *testing.T) {
	for _, p := range packages(t) {
		if p.ImportPath != "internal/server/node" {
			assert.NotContains(t, p.Imports, "internal/server/adminserver", p.ImportPath)
		}
	}
}
