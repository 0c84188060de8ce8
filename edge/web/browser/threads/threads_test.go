// Package threads tests the threads of the web client in a browser.
package threads

import (
	"testing"

	"github.com/parley-chat/parley/edge/web/browser"
	"github.com/parley-chat/parley/internal/test/slowtest"
)

func TestThreads(t *testing.T) {
	slowtest.Mark(t, "check-web")
	browser.RunWithPage(t, "threads.test.mjs")
}
