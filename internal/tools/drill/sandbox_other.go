//go:build !linux

package drill

import "errors"

var errNeedsLinux = errors.New("requires Linux")

// EnterSandbox does nothing: the faults that need a sandbox also need Linux.
func EnterSandbox(Config) error { return nil }

func isSandboxed() bool { return false }

func checkSandbox() error { return errNeedsLinux }

func shutDownFileSystem(string) error { return errNeedsLinux }
