package programtest

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// outcome records how Need ends a test.
type outcome struct {
	testing.TB

	text string
}

func (o *outcome) Skip(args ...any)       { o.text += "skip: " + fmt.Sprintln(args...) }
func (o *outcome) Fatal(args ...any)      { o.text += "fail: " + fmt.Sprintln(args...) }
func (o *outcome) Attr(key, value string) { o.text += fmt.Sprintln(key, value) }

// need returns what Need does for a program.
func need(t *testing.T, name string) string {
	o := &outcome{TB: t}
	Need(o, name)
	return o.text
}

func TestMissingProgramSkipsATestAndFailsItInTheGate(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("PATH", dir)
	t.Setenv(QuickVariable, "")

	t.Setenv("REQUIRE_PROGRAMS", "")
	require.Equal(t, "missing-program jq\nskip: needs jq (on Debian: sudo apt-get install jq)\n", need(t, "jq"))
	t.Setenv("REQUIRE_PROGRAMS", "1")
	require.Equal(t, "missing-program jq\nfail: needs jq (on Debian: sudo apt-get install jq)\n", need(t, "jq"))

	require.NoError(t, os.WriteFile(filepath.Join(dir, "jq"), nil, 0o700))
	require.Empty(t, need(t, "jq"))
}

func TestMakeTestSkipsEvenInstalledProgramsButNotThePlatform(t *testing.T) {
	Need(t, "Linux")
	dir := t.TempDir()
	t.Setenv("PATH", dir)
	t.Setenv(QuickVariable, "1")
	require.NoError(t, os.WriteFile(filepath.Join(dir, "jq"), nil, 0o700))

	require.Equal(t, "skip: needs jq: run make test-all\n", need(t, "jq"))
	require.Empty(t, need(t, "Linux"))
}

func TestProgramThatFailsItsProbeIsMissing(t *testing.T) {
	require.NotEmpty(t, Program{Name: "go", Probe: []string{"version"}}.Find())
	require.Empty(t, Program{Name: "go", Probe: []string{"no-such-command"}}.Find())
}

func TestModulesAreMissingUntilTheCurrentLockFileIsInstalled(t *testing.T) {
	dir := t.TempDir()
	write := func(name string, at int64) {
		file := filepath.Join(dir, name)
		require.NoError(t, os.MkdirAll(filepath.Dir(file), 0o700))
		require.NoError(t, os.WriteFile(file, nil, 0o600))
		require.NoError(t, os.Chtimes(file, time.Time{}, time.Unix(at, 0)))
	}
	write("go.mod", 1)
	write("web/package-lock.json", 1)
	t.Chdir(filepath.Join(dir, "web"))
	modules := Program{Name: "modules", NPM: "web"}

	require.Empty(t, modules.Find())
	write("web/node_modules/.package-lock.json", 2)
	require.NotEmpty(t, modules.Find())
	write("web/package-lock.json", 3)
	require.Empty(t, modules.Find())
}
