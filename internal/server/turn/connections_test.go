package turn

import (
	"fmt"
	"net"
	"net/netip"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"
)

// fakeConn is a connection that only has an address.
type fakeConn struct {
	net.Conn
	from     net.Addr
	isClosed bool
}

func (c *fakeConn) RemoteAddr() net.Addr { return c.from }

func (c *fakeConn) Close() error {
	c.isClosed = true
	return nil
}

// arrivals returns the connections of a relay with 1,000 ports, and a function by which a client connects to it.
func arrivals(t *testing.T) (*connections, func(address string, port int) *fakeConn) {
	t.Helper()
	c := newConnections(1000, newMetrics(prometheus.NewRegistry()))
	t.Cleanup(c.closeConnections)
	return c, func(address string, port int) *fakeConn {
		conn := &fakeConn{from: &net.TCPAddr{IP: netip.MustParseAddr(address).AsSlice(), Port: port}}
		conn.isClosed = c.admit(conn) == nil
		return conn
	}
}

func TestStrangersCannotKeepUsersOutOfTheRelay(t *testing.T) {
	c, arrive := arrivals(t)
	flood := func(firstPort int) {
		for i := range 40 * waitingPerAddress {
			arrive(fmt.Sprint("192.0.2.", i%40), firstPort+i)
		}
	}
	inCall := arrive("192.0.2.1", 1)
	c.keep(inCall.from)
	flood(10_000)
	require.Len(t, c.open, c.max)

	signingIn := arrive("198.51.100.1", 1)
	require.False(t, signingIn.isClosed)
	flood(20_000)
	require.False(t, signingIn.isClosed, "the busiest addresses lose their connections first")
	require.False(t, inCall.isClosed, "one with an allocation stays, whatever else its address does")
	require.Len(t, c.open, c.max)
}

func TestOldestConnectionYieldsAmongEqualAddresses(t *testing.T) {
	c, arrive := arrivals(t)
	var all []*fakeConn
	for i := range c.max + 2 {
		all = append(all, arrive(fmt.Sprintf("2001:db8:%x::1", i), 1))
	}
	for i, conn := range all {
		require.Equal(t, i < 2, conn.isClosed, i)
	}
}

func TestIPv6NetworkCountsAsOneAddress(t *testing.T) {
	_, arrive := arrivals(t)
	for i := range waitingPerAddress {
		require.False(t, arrive(fmt.Sprintf("2001:db8::%x", i), 1).isClosed)
	}
	require.True(t, arrive("2001:db8::ffff", 1).isClosed)
	require.False(t, arrive("2001:db8:0:1::1", 1).isClosed)
}
