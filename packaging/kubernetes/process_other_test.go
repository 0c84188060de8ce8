//go:build !linux

package kubernetes

import "syscall"

// endWithTheTest has no effect on this system, where startCluster skips the test.
func endWithTheTest() *syscall.SysProcAttr { return nil }
