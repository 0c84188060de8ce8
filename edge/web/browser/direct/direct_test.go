// Package direct tests direct connections between browsers in three regions, and measures the latency that they gain.
package direct

import (
	"flag"
	"testing"

	"github.com/parley-chat/parley/edge/web/browser"
	"github.com/parley-chat/parley/internal/test/parleytest"
	"github.com/parley-chat/parley/internal/test/slowtest"
)

var pictures = flag.String("pictures", "", "write screenshots to this `folder`")

func TestFilesAndMessagesInBrowsers(t *testing.T) {
	slowtest.Mark(t, "check-calls")
	run(t, "direct.test.mjs", "PARLEY_FOLDER="+t.TempDir(), "PARLEY_PICTURES="+*pictures)
}

func TestLatencyOfBothPaths(t *testing.T) {
	slowtest.Mark(t, "check-calls")
	run(t, "latency.test.mjs")
}

// run runs a script against new regions, and logs what it has measured.
func run(t *testing.T, script string, env ...string) {
	t.Helper()
	program, people, admin := parleytest.StartDev(t)
	env = append(env, browser.LinksOf(t, people), "PARLEY_PROGRAM="+program, "PARLEY_ADMIN="+admin)
	t.Logf("%s", browser.Run(t, script, env...))
}
