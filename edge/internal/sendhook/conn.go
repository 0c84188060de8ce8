package sendhook

import (
	"context"
	"errors"
	"net"
	"syscall"
)

// earlyResponseConn is a connection whose peer may respond and close before it has read the whole request, as servers
// do with status 413. net/http drops such a response if it notices the failed write first.
type earlyResponseConn struct{ net.Conn }

// dial opens an earlyResponseConn.
func dial(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := new(net.Dialer).DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return earlyResponseConn{conn}, nil
}

// Write discards p if the peer has closed the connection. Read reports the closing, after any response.
func (c earlyResponseConn) Write(p []byte) (int, error) {
	n, err := c.Conn.Write(p)
	if errors.Is(err, syscall.ECONNRESET) || errors.Is(err, syscall.EPIPE) {
		return len(p), nil
	}
	return n, err
}
