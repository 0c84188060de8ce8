//go:build !linux

package connection

import "syscall"

// poller watches no sockets on this system, so each idle one has a goroutine.
type poller struct{}

func (*poller) add(*Socket)    {}
func (*poller) remove(*Socket) {}
func (*poller) close()         {}

// isReadable is needed only for sockets that the poller watches.
func isReadable(syscall.RawConn) bool { return true }
