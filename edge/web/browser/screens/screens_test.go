// Package screens tests the accessibility and the speed of the web client. It takes minutes.
package screens

import (
	"testing"

	"github.com/parley-chat/parley/edge/web/browser"
	"github.com/parley-chat/parley/internal/test/slowtest"
)

func TestScreens(t *testing.T) {
	slowtest.Mark(t, "check-web")
	t.Logf("%s", browser.RunWithPage(t, "screens.test.mjs"))
}
