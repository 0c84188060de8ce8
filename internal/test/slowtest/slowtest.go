package slowtest

import (
	"os"
	"testing"
)

// Enabled reports whether the slow part of a test runs. Its argument is the make target that runs that part.
func Enabled(string) bool { return os.Getenv("SLOW_TESTS") != "" }

// Mark skips a test unless slow tests are enabled. target is the make target that runs the test.
func Mark(t testing.TB, target string) {
	t.Helper()
	if !Enabled(target) {
		t.Skipf("slow test: run make %s, or set SLOW_TESTS=1", target)
	}
}
