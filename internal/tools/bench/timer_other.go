//go:build !linux

package bench

import (
	"os"
	"sync"
	"time"
)

// preciseTimer is a timer of the Go runtime, which waits with a resolution below a millisecond on BSD and macOS.
type preciseTimer struct {
	once   sync.Once
	closed chan struct{}
}

func newPreciseTimer() (*preciseTimer, error) { return &preciseTimer{closed: make(chan struct{})}, nil }

// sleep waits for a time above 0. It returns an error at once if the timer is closed meanwhile.
func (t *preciseTimer) sleep(d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-t.closed:
		return os.ErrClosed
	}
}

// close may be called several times, and by any goroutine.
func (t *preciseTimer) close() { t.once.Do(func() { close(t.closed) }) }
