package h2

import (
	"net"

	"golang.org/x/sys/unix"
)

// limitUnsent keeps the kernel from queuing much more than the network takes. Otherwise a small response would wait
// behind megabytes of a download, and a write could block for minutes on a link that has become slow.
func limitUnsent(conn net.Conn) {
	switch c := conn.(type) {
	case *net.TCPConn:
		raw, err := c.SyscallConn()
		if err != nil {
			return
		}
		_ = raw.Control(func(fd uintptr) { // the connection also works without the option
			_ = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_NOTSENT_LOWAT, 2*frameBytes)
		})
	case interface{ NetConn() net.Conn }: // TLS, or a wrapper of the listener
		limitUnsent(c.NetConn())
	}
}
