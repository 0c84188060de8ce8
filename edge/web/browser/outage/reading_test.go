package outage

import (
	"flag"
	"testing"

	"github.com/parley-chat/parley/internal/test/slowtest"
)

var pictures = flag.String("pictures", "", "write pictures of the notices to this `folder`")

func TestRoomOpensInAPartition(t *testing.T) {
	run(t, "reading.test.mjs", outage{source: partition})
}

func TestPeopleReadWhatTheirRegionHas(t *testing.T) {
	slowtest.Mark(t, "check-web")
	t.Setenv("PARLEY_ALL", "true")
	t.Setenv("PARLEY_PICTURES", *pictures)
	runEach(t, "reading.test.mjs", partition, database)
}

func TestRoomsOpenWithoutTheStandby(t *testing.T) {
	slowtest.Mark(t, "check-web")
	runEach(t, "standby.test.mjs", standby)
}
