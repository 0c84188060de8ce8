// Package content tests code highlighting, emoji codes, forwarding and profiles in a browser.
package content

import (
	"testing"

	"github.com/parley-chat/parley/config/slowtest"
	"github.com/parley-chat/parley/edge/web/browser"
)

func TestContent(t *testing.T) {
	slowtest.Mark(t, "check-web")
	browser.RunWithPage(t, "content.test.mjs")
}
