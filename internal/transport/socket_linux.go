package transport

import (
	"cmp"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

func readTCPCounters(conn syscall.RawConn) (tcpCounters, error) {
	var (
		info               *unix.TCPInfo
		buffered           int // unsent or unacknowledged bytes
		infoErr, bufferErr error
	)
	err := conn.Control(func(fd uintptr) {
		info, infoErr = unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO)
		buffered, bufferErr = unix.IoctlGetInt(int(fd), unix.SIOCOUTQ) // second, so that no byte counts twice
	})
	if err := cmp.Or(err, infoErr, bufferErr); err != nil {
		return tcpCounters{}, err
	}

	return tcpCounters{
		sent:          info.Data_segs_out,
		retransmitted: info.Total_retrans,
		duplicates:    info.Dsack_dups,
		bytesWritten:  info.Bytes_acked + uint64(max(buffered, 0)),
		bytesAcked:    info.Bytes_acked,
		outOfOrder:    info.Rcv_ooopack,
		queueDelay:    time.Duration(info.Rtt-min(info.Min_rtt, info.Rtt)) * time.Microsecond,
	}, nil
}

func limitUnsent(conn syscall.RawConn, bytes int) {
	_ = conn.Control(func(fd uintptr) { // the connection also works without the limit
		_ = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_NOTSENT_LOWAT, bytes)
	})
}

func preferBBR(conn syscall.RawConn) {
	_ = conn.Control(func(fd uintptr) { // Loss.LacksBBR reports a failure when it matters
		_ = unix.SetsockoptString(int(fd), unix.IPPROTO_TCP, unix.TCP_CONGESTION, "bbr")
	})
}

func usesBBR(conn syscall.RawConn) bool {
	name := "bbr"
	_ = conn.Control(func(fd uintptr) { // a connection that has just closed lacks nothing
		name, _ = unix.GetsockoptString(int(fd), unix.IPPROTO_TCP, unix.TCP_CONGESTION)
	})
	return strings.HasPrefix(name, "bbr")
}
