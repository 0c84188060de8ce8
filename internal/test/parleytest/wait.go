package parleytest

import (
	"testing"
	"time"
)

// Patience is how long tests wait for a single event. After that the test fails.
const Patience = time.Minute

// Until calls ask until it returns "". After Patience the test fails with the last result of ask, which describes the
// present state. ask may use require.
func Until(t testing.TB, ask func() (instead string)) {
	t.Helper()
	for start := time.Now(); ; <-time.After(50 * time.Millisecond) {
		instead := ask()
		if instead == "" {
			return
		}
		if time.Since(start) > Patience {
			t.Fatalf("it is still like this after %v: %s", Patience, instead)
		}
	}
}
