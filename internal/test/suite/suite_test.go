package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/programtest"
)

func source(files map[string]string) fstest.MapFS {
	all := fstest.MapFS{}
	for name, text := range files {
		all[name] = &fstest.MapFile{Data: []byte("package p\n" + text)}
	}
	return all
}

func TestSlowTestsAreFoundByTheirMarks(t *testing.T) {
	found, err := findSlowTests(source(map[string]string{
		"a/a_test.go": `
			func TestQuick(t *testing.T) { recurse() }
			func TestMarked(t *testing.T) { slowtest.Mark(t, "check-a") }
			func TestSlowPart(t *testing.T) { if slowtest.Enabled("check-b") {} }
			func TestHelper(t *testing.T) { t.Run("s3", stores["s3"]) }
			func TestMethod(t *testing.T) { newWorld().start(t) }
			func BenchmarkMarked(b *testing.B) { slowtest.Mark(b, "check-a") }`,
		"a/helpers_test.go": `
			var stores = map[string]func(*testing.T){"s3": startS3}
			func startS3(t *testing.T) { slowtest.Mark(t, "check-a") }
			func (w *world) start(t *testing.T) { startS3(t); startS3(t) }
			func recurse() { recurse() }`,
		"b/c/c_test.go":        `func TestMarked(t *testing.T) { slowtest.Mark(t, "check-b") }`,
		"d/d_test.go":          `func TestSameHelperName(t *testing.T) { startS3(t) }`,
		"d/testdata/d_test.go": `func TestIgnored(t *testing.T) { slowtest.Mark(t, "check-a") }`,
	}))
	require.NoError(t, err)
	require.Equal(t, slowTests{
		"check-a": {"a": {"TestMarked", "TestHelper", "TestMethod"}},
		"check-b": {"a": {"TestSlowPart"}, "b/c": {"TestMarked"}},
	}, found)
}

func TestMarkThatNoTargetWouldFindIsAnError(t *testing.T) {
	for file, text := range map[string]string{
		"a/a_test.go": `func TestMarked(t *testing.T) { slowtest.Mark(t, name) }`,
		"a/helper.go": `import "github.com/parley-chat/parley/internal/test/slowtest"`,
	} {
		_, err := findSlowTests(source(map[string]string{file: text}))
		assert.ErrorContains(t, err, file)
	}
}

func TestMarkThatNoTestReachesIsAnError(t *testing.T) {
	for name, text := range map[string]string{
		"unused":     `func unused(t *testing.T) { slowtest.Mark(t, "check-a") }`,
		"FuzzMarked": `func FuzzMarked(f *testing.F) { slowtest.Mark(f, "check-a") }`,
		"TestMain":   `func TestMain(m *testing.M) { if slowtest.Enabled("check-a") {} }`,
	} {
		_, err := findSlowTests(source(map[string]string{"a/a_test.go": text + "\nfunc TestQuick(t *testing.T) {}"}))
		assert.ErrorContains(t, err, "a: "+name+" calls slowtest")
	}
}

func TestAliasForSlowtestIsAnError(t *testing.T) {
	for _, alias := range []string{"slow", "."} {
		text := "import " + alias + ` "github.com/parley-chat/parley/internal/test/slowtest"`
		_, err := findSlowTests(source(map[string]string{"a/a_test.go": text}))
		assert.ErrorContains(t, err, "a/a_test.go: want slowtest imported without an alias")
	}
}

func TestMakefileRunsEverySlowTest(t *testing.T) {
	makefile, err := os.ReadFile("../../../Makefile")
	require.NoError(t, err)
	found, err := findSlowTests(os.DirFS("../../.."))
	require.NoError(t, err)
	require.NotEmpty(t, found)
	for target, tests := range found {
		// check-all takes its targets from the lines that make help prints.
		assert.Regexp(t, `(?m)^`+target+`:.*## `, string(makefile), "%v", tests)
		assert.Regexp(t, `\$\(SLOW\) '?`+target+`[ /\n]`, string(makefile), "%v", tests)
	}
	for _, p := range programtest.Programs {
		for target := range strings.FieldsSeq(p.Only) {
			assert.Regexp(t, `(?m)^`+target+`:.*## `, string(makefile), p.Name)
		}
	}
}

// A check passes its flags to each of its packages, and a test binary refuses a flag that it doesn't define.
func TestCheckWithItsOwnFlagsHasOnePackage(t *testing.T) {
	makefile, err := os.ReadFile("../../../Makefile")
	require.NoError(t, err)
	found, err := findSlowTests(os.DirFS("../../.."))
	require.NoError(t, err)

	recipes := regexp.MustCompile(`(?m)^\t.*\$\(SLOW\) '?(check-[\w-]+)(.*)`).FindAllStringSubmatch(string(makefile), -1)
	require.Len(t, recipes, len(found))
	for _, recipe := range recipes {
		target, arguments := recipe[1], recipe[2]
		for _, flag := range regexp.MustCompile(`[ ,]-([\w-]+)`).FindAllStringSubmatch(arguments, -1) {
			if isOfGoTest := slices.Contains([]string{"parallel", "race", "timeout"}, flag[1]); !isOfGoTest {
				assert.Len(t, found[target], 1, "the packages of %s, which passes -%s", target, flag[1])
			}
		}
	}
}

func TestCheckAllContinuesAfterAFailureAndResumes(t *testing.T) {
	targets, broken := []string{"check-a", "check-b", "check-c"}, "check-b"
	var made []string
	var out strings.Builder
	commit := "first"
	all := checkAll{dir: filepath.Join(t.TempDir(), "results"), out: &out, commit: func() string { return commit }}
	all.make = func(target string, log io.Writer) error {
		made = append(made, target)
		fmt.Fprintln(log, "output of", target)
		if target == broken {
			return errors.New("exit status 2")
		}
		return nil
	}

	require.ErrorContains(t, all.start(targets), "failed: check-b.")
	require.Equal(t, targets, made)
	require.Regexp(t, `check-a +ok +\w+  first\ncheck-b +FAILED +\w+  first  \S+check-b.log\ncheck-c +ok +\w+  first\ntotal`, out.String())
	log, err := os.ReadFile(all.logFile("check-b"))
	require.NoError(t, err)
	require.Equal(t, "output of check-b\nexit status 2\n", string(log))
	require.NotContains(t, out.String(), "another commit")

	made, broken = nil, ""
	commit = "second"
	require.NoError(t, all.resume(targets))
	require.Equal(t, []string{"check-b"}, made)
	require.Regexp(t, `check-a +ok +\w+  first\ncheck-b +ok +\w+  second\ncheck-c +ok +\w+  first\ntotal`, out.String())
	require.Contains(t, out.String(), `make check-all CHECKS="check-a check-c"`)

	made = nil
	commit = "second-dirty"
	require.NoError(t, all.start(targets))
	require.Equal(t, targets, made)
	require.Contains(t, out.String(), `make check-all CHECKS="check-a check-b check-c"`)
}

func TestCheckAllKeepsTheResultsOfOtherChecks(t *testing.T) {
	targets := []string{"check-a", "check-b"}
	var made []string
	all := checkAll{dir: filepath.Join(t.TempDir(), "results"), out: io.Discard, commit: func() string { return "" }}
	all.make = func(target string, _ io.Writer) error {
		made = append(made, target)
		return nil
	}
	require.NoError(t, all.start(targets))

	made = nil
	require.NoError(t, all.start([]string{"check-b"}))
	require.FileExists(t, all.logFile("check-a"))
	require.NoError(t, all.resume(targets))
	require.Equal(t, []string{"check-b"}, made)
}

func TestDebianPackageThatIsTooOldIsNotInstalled(t *testing.T) {
	node, _ := programtest.Named("node")
	jq, _ := programtest.Named("jq")
	for version, want := range map[string][]string{
		"":            nil,
		"12.11\n":     {"jq"},
		"13.0\n":      {"jq", "nodejs"},
		"forky/sid\n": {"jq", "nodejs"},
	} {
		assert.Equal(t, want, debianPackages([]programtest.Program{node, jq}, version), version)
	}
}

func TestOnlyMakeTestAllDoesWithoutItsPrograms(t *testing.T) {
	common, special := programtest.Program{}, programtest.Program{Only: "check-a check-b"}
	assert.False(t, isRequired(common, "test-all"))
	assert.True(t, isRequired(common, "gate"))
	assert.True(t, isRequired(special, "check-b"))
	assert.False(t, isRequired(special, "gate"))
}
