package kubernetes

import "syscall"

// endWithTheTest returns the attributes of a process that is killed if the test's own process dies.
func endWithTheTest() *syscall.SysProcAttr { return &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL} }
