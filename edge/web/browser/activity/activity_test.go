// Package activity tests the activity view in a browser.
package activity

import (
	"testing"

	"github.com/parley-chat/parley/edge/web/browser"
	"github.com/parley-chat/parley/internal/test/slowtest"
)

func TestActivity(t *testing.T) {
	slowtest.Mark(t, "check-web")
	browser.RunWithPage(t, "activity.test.mjs")
}
