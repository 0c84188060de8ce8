package transport_test

import (
	"context"
	"net"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/net/nettest"

	"github.com/parley-chat/parley/internal/transport"
)

func TestTCPPassesNettest(t *testing.T) {
	network := transport.TCP()
	l, err := network.Listen(t.Context(), "127.0.0.1:0")
	require.NoError(t, err)
	nettest.TestConn(t, func() (c1, c2 net.Conn, stop func(), err error) {
		if c1, err = network.Dial(context.Background(), l.Addr().String()); err != nil {
			return nil, nil, nil, err
		}
		c2, err = l.Accept()
		return c1, c2, func() { _ = c1.Close(); _ = c2.Close() }, err
	})
	require.NoError(t, l.Close())
}
