//go:build !linux

package connection

import "syscall"

// sentBytes can't tell what a peer has acknowledged, so an event stream reaches a checkpoint when it is written.
func sentBytes(syscall.RawConn) (acked, written uint64) { return 0, 0 }
