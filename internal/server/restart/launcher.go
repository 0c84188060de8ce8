package restart

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"
)

const (
	// SupervisedVariable is set to 1 by a supervisor that starts the node again when it exits with ExitStatus.
	SupervisedVariable = "EXIT_TO_RESTART"
	// ExitStatus is EX_TEMPFAIL of sysexits.h.
	ExitStatus = 75
	// CheckFlag makes parley serve only read its configuration. Versions without parley admin restart reject it.
	CheckFlag = "check-restart"

	checkTimeout = 20 * time.Second
)

// ErrExit is returned by Launch if the process must exit with ExitStatus.
var ErrExit = errors.New("exiting to be restarted")

// Launcher starts the next process of a node.
type Launcher struct {
	binary       string
	args         []string
	isSupervised bool
}

// NewLauncher returns a Launcher that runs this process's binary with the given arguments. It must be called at the
// start, before an upgrade can replace the binary. A supervisor would repeat the flags of a recovery, so a node that
// has them never exits to restart.
func NewLauncher(args []string, hasRecoveryFlags bool) *Launcher {
	return &Launcher{ownBinary(), args, os.Getenv(SupervisedVariable) == "1" && !hasRecoveryFlags}
}

// ownBinary returns the path by which the process was started. It keeps symbolic links, which an upgrade may redirect.
func ownBinary() string {
	running, runningErr := os.Executable()
	named, err := exec.LookPath(os.Args[0])
	if err == nil {
		named, err = filepath.Abs(named)
	}
	if runningErr != nil || (err == nil && isSameFile(named, running)) {
		return named
	}
	return running
}

func isSameFile(a, b string) bool {
	infoA, errA := os.Stat(a)
	infoB, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(infoA, infoB)
}

// Check returns an error unless the binary on disk runs, accepts the configuration, and can report that it has started.
func (l *Launcher) Check(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()

	cmd := exec.CommandContext(ctx, l.binary, append(slices.Clip(l.args), "--"+CheckFlag)...) //nolint:gosec // its own
	cmd.WaitDelay = time.Second
	out, err := cmd.CombinedOutput()
	switch text := strings.TrimSpace(string(out)); {
	case err == nil:
		return nil
	case text != "":
		return fmt.Errorf("%s would not start: %.2000s", l.binary, strings.TrimPrefix(text, "parley: "))
	}
	return fmt.Errorf("%s would not start: %w", l.binary, err)
}

// Launch replaces this process, in which the node has stopped. It returns only with an error, such as ErrExit.
// It calls beforeExec if it gets as far as replacing the process, which runs no deferred functions.
func (l *Launcher) Launch(beforeExec func()) error {
	if l.isSupervised {
		return ErrExit
	}
	beforeExec()
	err := syscall.Exec(l.binary, append([]string{l.binary}, l.args...), os.Environ()) //nolint:gosec // its own
	return fmt.Errorf("restart %s: %w", l.binary, err)
}
