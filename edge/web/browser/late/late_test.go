// Package late tests in a browser that no message is marked as read unseen.
package late

import (
	"testing"

	"github.com/parley-chat/parley/edge/web/browser"
	"github.com/parley-chat/parley/internal/test/slowtest"
)

func TestLateMessages(t *testing.T) {
	slowtest.Mark(t, "check-web")
	browser.RunWithPage(t, "late.test.mjs")
}

func TestAnswersBeforeCatchingUp(t *testing.T) {
	slowtest.Mark(t, "check-web")
	browser.RunWithPage(t, "answers.test.mjs")
}

func TestPlaceInTheTimeline(t *testing.T) {
	slowtest.Mark(t, "check-web")
	browser.RunWithPage(t, "place.test.mjs")
}
