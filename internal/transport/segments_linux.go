package transport

import (
	"cmp"
	"syscall"

	"golang.org/x/sys/unix"
)

func readTCPCounters(conn syscall.RawConn) (tcpCounters, error) {
	var (
		info    *unix.TCPInfo
		infoErr error
	)
	err := conn.Control(func(fd uintptr) {
		info, infoErr = unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO)
	})
	if err := cmp.Or(err, infoErr); err != nil {
		return tcpCounters{}, err
	}
	return tcpCounters{sent: info.Data_segs_out, retransmitted: info.Total_retrans, bytesAcked: info.Bytes_acked}, nil
}
