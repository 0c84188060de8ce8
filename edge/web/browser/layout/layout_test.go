// Package layout tests the layouts of messages, the sidebar and the welcome screen in a browser.
package layout

import (
	"flag"
	"testing"

	"github.com/parley-chat/parley/edge/web/browser"
	"github.com/parley-chat/parley/internal/test/slowtest"
)

var pictures = flag.String("pictures", "", "write pictures of the screens to this `folder`")

func TestLayout(t *testing.T) {
	slowtest.Mark(t, "check-web")
	browser.RunWithPage(t, "layout.test.mjs", "PARLEY_PICTURES="+*pictures)
}

func TestDirection(t *testing.T) {
	slowtest.Mark(t, "check-web")
	browser.RunWithPage(t, "direction.test.mjs")
}

func TestTimeZone(t *testing.T) {
	slowtest.Mark(t, "check-web")
	browser.RunWithPage(t, "time_zone.test.mjs")
}
