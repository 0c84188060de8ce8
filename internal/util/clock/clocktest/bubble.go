package clocktest

import (
	"runtime"
	"sync"
	"testing"
	"testing/synctest"
)

var bubble sync.Mutex // held while a bubble runs, since GOMAXPROCS counts for the whole process

// Bubble runs synctest.Test on a single processor, one bubble at a time. When two timers of a bubble fire on two
// processors at once, the race detector crashes: https://github.com/golang/go/issues/78156.
func Bubble(t *testing.T, f func(*testing.T)) {
	t.Helper()
	bubble.Lock()
	defer bubble.Unlock()
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	synctest.Test(t, f) //nolint:forbidigo // here it is safe
}
