// Package habits tests in a browser what people expect from other chat apps.
package habits

import (
	"testing"

	"github.com/parley-chat/parley/edge/web/browser"
	"github.com/parley-chat/parley/internal/test/slowtest"
)

func TestHabits(t *testing.T) {
	slowtest.Mark(t, "check-web")
	browser.RunWithPage(t, "habits.test.mjs")
}
