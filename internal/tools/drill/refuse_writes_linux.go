package drill

import (
	"context"
	"runtime"

	"golang.org/x/sys/unix"

	"github.com/parley-chat/parley/internal/util/retry"
)

// refuseWrites makes all writes to files fail at a node for a while, as a full disk does.
func refuseWrites(ctx context.Context, n *node) error {
	if n.group == 0 {
		return limitFileSize(ctx, n)
	}

	// Without CAP_SYS_RESOURCE, even root may change the limits only of processes in its own group.
	result := make(chan error)
	go func() {
		runtime.LockOSThread() // only this thread joins the group, and it ends with the goroutine
		group := uintptr(n.group)
		if _, _, errno := unix.RawSyscall(unix.SYS_SETRESGID, group, group, group); errno != 0 {
			result <- errno
			return
		}
		result <- limitFileSize(ctx, n)
	}()
	return <-result
}

func limitFileSize(ctx context.Context, n *node) error {
	var before unix.Rlimit
	if err := unix.Prlimit(n.process.Process.Pid, unix.RLIMIT_FSIZE, nil, &before); err != nil {
		return err
	}
	err := unix.Prlimit(n.process.Process.Pid, unix.RLIMIT_FSIZE, &unix.Rlimit{Cur: 0, Max: before.Max}, nil)
	if err != nil {
		return err
	}
	retry.Sleep(ctx, n.world.outage)
	return unix.Prlimit(n.process.Process.Pid, unix.RLIMIT_FSIZE, &before, nil)
}
