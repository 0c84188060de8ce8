package cluster

import (
	"log/slog"
	"net"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

func TestConnectionThatMayBeALinkUsesBBRBeforeItsFirstCall(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer l.Close()
	client, err := net.Dial("tcp", l.Addr().String())
	require.NoError(t, err)
	defer client.Close()
	server, err := l.Accept()
	require.NoError(t, err)
	defer server.Close()

	raw, err := server.(*net.TCPConn).SyscallConn()
	require.NoError(t, err)
	var socket int
	require.NoError(t, raw.Control(func(fd uintptr) { socket = int(fd) }))
	want := "bbr"
	if unix.SetsockoptString(socket, unix.IPPROTO_TCP, unix.TCP_CONGESTION, want) != nil {
		want = "reno" // the connection must also work on a kernel without BBR
	}
	require.NoError(t, unix.SetsockoptString(socket, unix.IPPROTO_TCP, unix.TCP_CONGESTION, "reno"))

	p := newPort(l, Access{Region: "aa"}, slog.New(slog.DiscardHandler))
	go p.dispatch(server)
	_, err = client.Write([]byte("PRI"))
	require.NoError(t, err)
	_, err = p.grpc.Accept()
	require.NoError(t, err)

	have, err := unix.GetsockoptString(socket, unix.IPPROTO_TCP, unix.TCP_CONGESTION)
	require.NoError(t, err)
	require.Equal(t, want, have)
}
