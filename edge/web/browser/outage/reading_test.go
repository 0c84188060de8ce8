package outage

import (
	"testing"

	"github.com/parley-chat/parley/internal/test/slowtest"
)

func TestOldMessagesAreUnavailableDuringAnOutage(t *testing.T) {
	slowtest.Mark(t, "check-web")
	runEach(t, "harness.test.mjs", partition, database)
}
