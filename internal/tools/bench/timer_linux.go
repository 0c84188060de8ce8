package bench

import (
	"fmt"
	"os"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// preciseTimer wakes a goroutine within some microseconds. On Linux, the timers of the Go runtime fire up to a
// millisecond late in an idle process, which would be half of the latency that is measured.
type preciseTimer struct {
	file *os.File // a timerfd
	raw  syscall.RawConn
}

func newPreciseTimer() (*preciseTimer, error) {
	fd, err := unix.TimerfdCreate(unix.CLOCK_MONOTONIC, unix.TFD_NONBLOCK|unix.TFD_CLOEXEC)
	if err != nil {
		return nil, fmt.Errorf("create a timer: %w", err)
	}
	t := &preciseTimer{file: os.NewFile(uintptr(fd), "timer")}
	if t.raw, err = t.file.SyscallConn(); err != nil {
		t.close()
		return nil, err
	}
	return t, nil
}

// sleep waits for a time above 0. It returns an error at once if the timer is closed meanwhile.
func (t *preciseTimer) sleep(d time.Duration) error {
	var setErr error
	isSet := false
	err := t.raw.Read(func(fd uintptr) (isDone bool) {
		if !isSet {
			isSet = true
			setErr = unix.TimerfdSettime(int(fd), 0, &unix.ItimerSpec{Value: unix.NsecToTimespec(d.Nanoseconds())}, nil)
			return setErr != nil
		}

		var expirations [8]byte
		_, err := unix.Read(int(fd), expirations[:])
		return err == nil
	})
	if setErr != nil {
		return fmt.Errorf("set a timer: %w", setErr)
	}
	return err
}

// close may be called several times, and by any goroutine.
func (t *preciseTimer) close() { _ = t.file.Close() }
