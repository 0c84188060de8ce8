package drill

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"
)

const (
	// sandboxVariable names the network namespace that EnterSandbox has created.
	sandboxVariable = "DRILL_SANDBOX"
	ownNamespace    = "/proc/thread-self/ns/net"
	namespaces      = unix.CLONE_NEWNET | unix.CLONE_NEWNS
)

// EnterSandbox restarts this process in network and mount namespaces of its own if the faults of a drill need them.
// Packet filters and mounts then affect nothing else on the machine, and end with the drill. It returns nil if no
// restart is needed.
func EnterSandbox(cfg Config) error {
	kinds, _, err := chosen(cfg)
	if err != nil || !needSandbox(kinds) || isSandboxed() {
		return err
	}

	runtime.LockOSThread() // namespaces belong to a thread, and exec keeps the calling thread's namespaces
	if err := unix.Unshare(namespaces); err != nil {
		return fmt.Errorf("create namespaces: %w", err)
	}
	if err := unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""); err != nil {
		return fmt.Errorf("make mounts private: %w", err)
	}

	namespace, err := os.Readlink(ownNamespace)
	if err != nil {
		return err
	}
	if err := os.Setenv(sandboxVariable, namespace); err != nil {
		return err
	}

	return unix.Exec(cfg.Program, os.Args, os.Environ())
}

// isSandboxed reports whether this process runs in the namespaces of EnterSandbox.
func isSandboxed() bool {
	namespace, err := os.Readlink(ownNamespace)
	return err == nil && namespace == os.Getenv(sandboxVariable)
}

// checkSandbox returns an error if this machine cannot filter packets in a sandbox.
var checkSandbox = sync.OnceValue(func() error {
	if os.Geteuid() != 0 {
		return errors.New("requires root")
	}
	if err := lookUpTools("ip", "nft"); err != nil {
		return err
	}
	probe := exec.CommandContext(context.Background(), "nft", "list", "ruleset")
	probe.SysProcAttr = &syscall.SysProcAttr{Cloneflags: namespaces}
	if err := probe.Run(); err != nil {
		return fmt.Errorf("requires network namespaces and nftables: %w", err)
	}
	return nil
})

// shutDownFileSystem stops the ext4 file system of a folder at once. Whatever was not synced is lost.
func shutDownFileSystem(dir string) error {
	const (
		shutdown   = 0x8004587d // EXT4_IOC_SHUTDOWN
		noLogFlush = 2          // EXT4_GOING_FLAGS_NOLOGFLUSH
	)
	folder, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(unix.IoctlSetPointerInt(int(folder.Fd()), shutdown, noLogFlush), folder.Close())
}
