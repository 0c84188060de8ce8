// Package activity tests the activity view in a browser.
package activity

import (
	"testing"

	"github.com/parley-chat/parley/config/slowtest"
	"github.com/parley-chat/parley/edge/web/browser"
)

func TestActivity(t *testing.T) {
	slowtest.Mark(t, "check-web")
	browser.RunWithPage(t, "activity.test.mjs")
}
