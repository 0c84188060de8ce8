package outage

import (
	"testing"

	"github.com/parley-chat/parley/internal/test/slowtest"
)

func TestPeopleForwardAndStartConversationsDuringAnOutage(t *testing.T) {
	slowtest.Mark(t, "check-web")
	runEach(t, "sending.test.mjs", partition, database)
}
