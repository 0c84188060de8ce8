// Package rooms tests the directory and the settings of rooms in a browser.
package rooms

import (
	"testing"

	"github.com/parley-chat/parley/edge/web/browser"
	"github.com/parley-chat/parley/internal/test/slowtest"
)

func TestRooms(t *testing.T) {
	slowtest.Mark(t, "check-web")
	browser.RunWithPage(t, "rooms.test.mjs")
}
