package transport

import (
	"net"
	"syscall"
	"time"
)

// socketOf returns the kernel's socket below a connection, or nil.
func socketOf(conn net.Conn) syscall.RawConn {
	for layer := range layersOf(conn) {
		if socket, ok := layer.(syscall.Conn); ok {
			raw, _ := socket.SyscallConn() // nil after an error
			return raw
		}
	}
	return nil
}

// countersOf returns the kernel's counters of a connection, or zeros.
func countersOf(conn net.Conn) (counters tcpCounters) {
	if socket := socketOf(conn); socket != nil {
		counters, _ = readTCPCounters(socket)
	}
	return counters
}

// QueueDelay returns by how much a connection's recent round trips have exceeded its shortest one, which is the time
// that its packets spend in the queues of routers. It returns 0 on systems other than Linux.
func QueueDelay(conn net.Conn) time.Duration { return countersOf(conn).queueDelay }

// LimitUnsent makes writes wait while the kernel holds a number of bytes that it hasn't sent yet, so that urgent data
// doesn't queue behind megabytes. The data in flight, and thus the throughput, isn't limited. It needs Linux.
func LimitUnsent(conn net.Conn, bytes int) {
	if socket := socketOf(conn); socket != nil {
		limitUnsent(socket, bytes)
	}
}
