package slorules

import (
	"bytes"
	"flag"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/test/programtest"
	"github.com/parley-chat/parley/internal/test/slowtest"
)

var update = flag.Bool("update", false, "write the golden files again")

// The rules of the objectives that are built in.
func TestRulesMatchGoldenFiles(t *testing.T) {
	o, err := config.LoadObjectives("")
	require.NoError(t, err)
	var got bytes.Buffer
	require.NoError(t, Write(&got, Config{Objectives: o, Shorten: 1}))
	if *update {
		require.NoError(t, os.WriteFile("testdata/rules.yml", got.Bytes(), 0o600))
	}
	want, err := os.ReadFile("testdata/rules.yml")
	require.NoError(t, err)
	require.True(t, bytes.Equal(want, got.Bytes()), "rules.yml has changed: run the test with -update, look at the difference, and run make check-slo")
}

// Prometheus's own tool tries them on series that are made up.
func TestPromtoolAcceptsTheRules(t *testing.T) {
	slowtest.Mark(t, "check-slo")
	programtest.Need(t, "promtool")
	out, err := exec.Command("promtool", "test", "rules", "testdata/tests.yml", "testdata/slow.yml").CombinedOutput()
	require.NoError(t, err, "%s", out)
}

func TestEachAlertLeadsToASectionOfTheManual(t *testing.T) {
	o, err := config.LoadObjectives("")
	require.NoError(t, err)
	text, err := os.ReadFile("../../../docs/alerts.md")
	require.NoError(t, err)
	w := &writer{Config{Objectives: o}}
	for _, r := range slices.Concat(w.alerts(), w.nodes(page), w.nodes(ticket), w.withKnownCauses(nil)) {
		if r.Alert == "" {
			continue
		}
		_, section, found := strings.Cut(string(text), "\n## "+r.Alert+"\n")
		require.True(t, found, r.Alert)
		section, _, _ = strings.Cut(section, "\n## ")
		require.Contains(t, section, "`"+r.Labels["severity"]+"`", r.Alert)
		require.Equal(t, manual+strings.ToLower(r.Alert), r.Annotations["runbook_url"])
	}
}

// Whatever times are made of it, Prometheus reads them.
func TestShortenedRulesAreValid(t *testing.T) {
	programtest.Need(t, "promtool")
	o, err := config.LoadObjectives("")
	require.NoError(t, err)
	o.List[0].Window, o.List[2].Within.Plus = time.Hour, time.Second
	for _, shorten := range []int{1, 7, 60} {
		file := t.TempDir() + "/rules.yml"
		var text bytes.Buffer
		require.NoError(t, Write(&text, Config{Objectives: o, Shorten: shorten, Receiver: "on-call"}))
		require.Contains(t, text.String(), `le=~\"1|1[.]0\"`)
		require.NoError(t, os.WriteFile(file, text.Bytes(), 0o600))
		out, err := exec.Command("promtool", "check", "rules", file).CombinedOutput()
		require.NoError(t, err, "%s", out)
	}
}
