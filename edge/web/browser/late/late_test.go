// Package late tests in a browser that no message is marked as read unseen.
package late

import (
	"testing"

	"github.com/parley-chat/parley/config/slowtest"
	"github.com/parley-chat/parley/edge/web/browser"
)

func TestLateMessages(t *testing.T) {
	slowtest.Mark(t, "check-web")
	browser.RunWithPage(t, "late.test.mjs")
}
