package tuning

import (
	"os"
	"strconv"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// setTimerSlack sets the timer slack of all threads; later ones inherit it. In a build with cgo this needs
// CAP_SYS_NICE, and without that the slack stays as it is.
func setTimerSlack(slack time.Duration) {
	ns := uintptr(slack)
	_, _, errno := syscall.AllThreadsSyscall(unix.SYS_PRCTL, unix.PR_SET_TIMERSLACK, ns, 0)
	if errno != syscall.ENOTSUP {
		return
	}
	threads, _ := os.ReadDir("/proc/self/task")
	for _, thread := range threads {
		_ = os.WriteFile("/proc/"+thread.Name()+"/timerslack_ns", strconv.AppendInt(nil, slack.Nanoseconds(), 10), 0)
	}
}
