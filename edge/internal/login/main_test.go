package login

import (
	"os"
	"testing"
)

// releasedCost is hashCost outside tests.
var releasedCost = hashCost

func TestMain(m *testing.M) {
	hashCost = cost{memory: 8, passes: 1, lanes: 1}
	os.Exit(m.Run())
}
