// Package scripts tests in a browser how people write in scripts without spaces, and in those that run right to left.
package scripts

import (
	"testing"

	"github.com/parley-chat/parley/edge/web/browser"
)

func TestScripts(t *testing.T) {
	browser.RunWithPage(t, "scripts.test.mjs")
}
