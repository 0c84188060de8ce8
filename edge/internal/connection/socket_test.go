package connection

import (
	"crypto/tls"
	"net"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// The kernel stores little for a client that reads nothing, with and without TLS.
func TestUnreadDataIsBounded(t *testing.T) {
	t.Parallel()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer l.Close()
	const receiveBuffer = 64 << 10
	for name, wrap := range map[string]func(net.Conn) net.Conn{
		"plain": func(c net.Conn) net.Conn { return c },
		"TLS":   func(c net.Conn) net.Conn { return tls.Server(c, nil) },
	} {
		t.Run(name, func(t *testing.T) {
			client, err := net.Dial("tcp", l.Addr().String())
			require.NoError(t, err)
			defer client.Close()
			require.NoError(t, client.(*net.TCPConn).SetReadBuffer(receiveBuffer))
			conn, err := l.Accept()
			require.NoError(t, err)
			defer conn.Close()
			limitSendBuffer(wrap(conn))
			require.NoError(t, conn.SetWriteDeadline(time.Now().Add(300*time.Millisecond)))
			n, err := conn.Write(make([]byte, 16<<20))
			require.ErrorIs(t, err, os.ErrDeadlineExceeded)
			require.Less(t, n, 3*(sendBufferBytes+receiveBuffer)) // the kernel doubles both, and has some packets on their way
		})
	}
}
