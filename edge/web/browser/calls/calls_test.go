// Package calls tests calls between browsers in three regions, with Chromium's fake microphone and camera.
package calls

import (
	"flag"
	"testing"

	"github.com/parley-chat/parley/edge/web/browser"
	"github.com/parley-chat/parley/internal/test/parleytest"
	"github.com/parley-chat/parley/internal/test/slowtest"
)

var pictures = flag.String("pictures", "", "write screenshots to this `folder`")

func TestCallsInBrowsers(t *testing.T) {
	slowtest.Mark(t, "check-calls")
	program, people, admin := parleytest.StartDev(t)
	output := browser.Run(t, "calls.test.mjs",
		browser.LinksOf(t, people), "PARLEY_PROGRAM="+program, "PARLEY_ADMIN="+admin, "PARLEY_PICTURES="+*pictures)
	t.Logf("%s", output)
}

func TestRingingWithoutAnOpenPage(t *testing.T) {
	slowtest.Mark(t, "check-calls")
	_, people, _ := parleytest.StartDev(t)
	browser.Run(t, "push.test.mjs", browser.LinksOf(t, people))
}
