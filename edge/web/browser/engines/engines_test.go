// Package engines tests the core of the web client in Chromium, Firefox and WebKit: signing in, sending,
// threads, uploads, offline use and encrypted conversations.
package engines

import (
	"flag"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/web/browser"
	"github.com/parley-chat/parley/internal/test/parleytest"
	"github.com/parley-chat/parley/internal/test/programtest"
	"github.com/parley-chat/parley/internal/test/slowtest"
)

var pictures = flag.String("pictures", "", "write screenshots to this `folder`")

func TestCoreWorksInEveryEngine(t *testing.T) {
	slowtest.Mark(t, "check-engines")
	programtest.Need(t, "firefox-esr", "WebKitWebDriver", "Xvfb")
	program, err := parleytest.Build(t.TempDir())
	require.NoError(t, err)
	for _, engine := range []string{"chromium", "firefox", "webkit"} {
		t.Run(engine, func(t *testing.T) {
			browser.Run(t, "engines.test.mjs",
				"PARLEY_ENGINE="+engine,
				"PARLEY_FIREFOX="+programtest.Path(t, "firefox-esr"),
				"PARLEY_PROGRAM="+program,
				"PARLEY_PORT="+parleytest.FreePort(t),
				"PARLEY_DRIVER_PORT="+parleytest.FreePort(t),
				"PARLEY_FOLDER="+t.TempDir(),
				"PARLEY_PICTURES="+*pictures)
		})
	}
}
