// Package admin tests the admin console in a browser, against scripted responses.
package admin

import (
	"flag"
	"testing"

	"github.com/parley-chat/parley/edge/web/browser"
	"github.com/parley-chat/parley/internal/test/slowtest"
)

var pictures = flag.String("pictures", "", "write screenshots to this `folder`")

func TestConsole(t *testing.T) {
	slowtest.Mark(t, "check-web")
	browser.RunWithPage(t, "console.test.mjs", "PARLEY_PICTURES="+*pictures)
}
