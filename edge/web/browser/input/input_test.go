// Package input tests in a browser what typing, clicking and doing nothing lead to, with 300 ms of delay.
package input

import (
	"testing"

	"github.com/parley-chat/parley/edge/web/browser"
	"github.com/parley-chat/parley/internal/test/slowtest"
)

func TestInput(t *testing.T) {
	slowtest.Mark(t, "check-web")
	browser.RunWithPage(t, "input.test.mjs")
}
