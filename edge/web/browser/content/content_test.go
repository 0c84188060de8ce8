// Package content tests code highlighting, emoji codes, forwarding and profiles in a browser.
package content

import (
	"testing"

	"github.com/parley-chat/parley/edge/web/browser"
	"github.com/parley-chat/parley/internal/test/slowtest"
)

func TestContent(t *testing.T) {
	slowtest.Mark(t, "check-web")
	browser.RunWithPage(t, "content.test.mjs")
}
