// Package accounts tests built-in accounts in a browser, with Chromium's virtual authenticator.
package accounts

import (
	"flag"
	"testing"

	"github.com/parley-chat/parley/config/slowtest"
	"github.com/parley-chat/parley/edge/web/browser"
)

var pictures = flag.String("pictures", "", "write screenshots to this `folder`")

func TestScreens(t *testing.T) {
	slowtest.Mark(t, "check-web")
	browser.RunWithPage(t, "screens.test.mjs", "PARLEY_PICTURES="+*pictures)
}
