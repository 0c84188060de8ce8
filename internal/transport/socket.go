package transport

import (
	"net"
	"syscall"
	"time"
)

// tcpCounters are the kernel's counters of a connection.
type tcpCounters struct {
	sent, retransmitted uint32
	duplicates          uint32 // retransmitted segments that the peer already had
	bytesWritten        uint64 // including those that wait in the send buffer
	bytesAcked          uint64
	outOfOrder          uint32 // received segments that had to wait for a lost one
	queueDelay          time.Duration
}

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

// PreferBBR makes a connection send with BBR congestion control, if the kernel is Linux and offers it. CUBIC, the usual
// default, takes each lost packet for congestion, and so sends very little over a long link with random loss.
func PreferBBR(conn net.Conn) {
	if socket := socketOf(conn); socket != nil {
		preferBBR(socket)
	}
}
