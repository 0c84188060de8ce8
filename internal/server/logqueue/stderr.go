//go:build unix

package logqueue

import (
	"errors"
	"os"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// divertAfter is how long a write must be blocked before a crash gives up its stack trace.
const divertAfter = time.Second

// Stderr writes to a copy of standard error, and points the original at the null device while a write is blocked. The
// runtime prints a panic directly to the original, with all goroutines stopped, so the process would never exit.
type Stderr struct {
	out, null *os.File
	outFD     int

	mu       sync.Mutex // guards descriptor 2
	isPinned bool
}

// OpenStderr returns a Stderr whose files stay open until the process exits or is replaced.
func OpenStderr() (*Stderr, error) {
	null, err := os.OpenFile(os.DevNull, os.O_WRONLY, 0)
	if err != nil {
		return nil, err
	}
	fd, err := unix.FcntlInt(uintptr(unix.Stderr), unix.F_DUPFD_CLOEXEC, 0)
	if err != nil {
		return nil, errors.Join(err, null.Close())
	}
	return &Stderr{out: os.NewFile(uintptr(fd), os.Stderr.Name()), null: null, outFD: fd}, nil
}

// Write implements io.Writer, for one goroutine at a time.
func (s *Stderr) Write(text []byte) (int, error) {
	diverted := make(chan struct{})
	timer := time.AfterFunc(divertAfter, func() {
		s.pointAt(int(s.null.Fd()))
		close(diverted)
	})

	n, err := s.out.Write(text)

	if !timer.Stop() {
		<-diverted
		s.pointAt(s.outFD)
	}
	return n, err
}

func (s *Stderr) pointAt(fd int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.isPinned {
		_ = unix.Dup2(fd, unix.Stderr) // there is nowhere to report an error
	}
}

// Restore ends diversions for good, so that the process that replaces this one inherits the real standard error.
func (s *Stderr) Restore() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.isPinned = true
	_ = unix.Dup2(s.outFD, unix.Stderr) // there is nowhere to report an error
}
