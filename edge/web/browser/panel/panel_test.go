// Package panel tests the details panel and the settings in a browser.
package panel

import (
	"flag"
	"testing"

	"github.com/parley-chat/parley/edge/web/browser"
	"github.com/parley-chat/parley/internal/test/slowtest"
)

var pictures = flag.String("pictures", "", "write screenshots to this `folder`")

func TestPanel(t *testing.T) {
	slowtest.Mark(t, "check-web")
	browser.RunWithPage(t, "panel.test.mjs", "PARLEY_PICTURES="+*pictures)
}
