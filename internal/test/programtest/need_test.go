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

func (o *outcome) Skip(args ...any)  { o.text = "skip: " + fmt.Sprintln(args...) }
func (o *outcome) Fatal(args ...any) { o.text = "fail: " + fmt.Sprintln(args...) }

func TestMissingProgramSkipsATestAndFailsItInTheGate(t *testing.T) {
	dir := t.TempDir()
	skipped := filepath.Join(dir, "skipped")
	t.Setenv("PATH", dir)
	t.Setenv("SKIPPED_TESTS", skipped)
	need := func(required string) string {
		t.Setenv("REQUIRE_PROGRAMS", required)
		o := &outcome{TB: t}
		Need(o, "jq")
		return o.text
	}

	require.Equal(t, "skip: needs jq (on Debian: sudo apt-get install jq)\n", need(""))
	recorded, err := os.ReadFile(skipped)
	require.NoError(t, err)
	require.Equal(t, "jq "+t.Name()+"\n", string(recorded))
	require.Equal(t, "fail: needs jq (on Debian: sudo apt-get install jq)\n", need("1"))

	require.NoError(t, os.WriteFile(filepath.Join(dir, "jq"), nil, 0o700))
	require.Empty(t, need("1"))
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
