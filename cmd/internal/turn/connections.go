package turn

import (
	"errors"
	"maps"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"
)

const (
	// allocateWithin is how long a TCP connection may be without an allocation.
	allocateWithin = 10 * time.Second
	// waitingPerAddress bounds the TCP connections of one address that have no allocation.
	waitingPerAddress = 32
	// acceptPause is the pause after a listener fails, such as for lack of file descriptors.
	acceptPause = 100 * time.Millisecond
)

// connections bounds the TCP connections of clients, which pion would keep forever and in any number.
type connections struct {
	max     int
	metrics *metrics

	mu       sync.Mutex
	isClosed bool
	open     map[client]*clientConn
	waiting  map[netip.Addr]int // connections without an allocation
}

func newConnections(ports int, m *metrics) *connections {
	return &connections{
		max: ports + waitingPerAddress, metrics: m,
		open: make(map[client]*clientConn), waiting: make(map[netip.Addr]int),
	}
}

// limit returns a listener whose connections count toward the limits.
func (c *connections) limit(l net.Listener) net.Listener { return limitedListener{l, c} }

type limitedListener struct {
	net.Listener
	clients *connections
}

// Accept implements net.Listener. It fails only when the listener is closed, because pion stops at the first error.
func (l limitedListener) Accept() (net.Conn, error) {
	for {
		conn, err := l.Listener.Accept()
		switch {
		case errors.Is(err, net.ErrClosed):
			return nil, err
		case err != nil:
			<-time.After(acceptPause)
			continue
		}
		if admitted := l.clients.admit(conn); admitted != nil {
			return admitted, nil
		}
		l.clients.metrics.refuse(tooManyConnections)
		_ = conn.Close() // nothing was sent
	}
}

// admit returns nil if there are too many connections.
func (c *connections) admit(conn net.Conn) *clientConn {
	c.mu.Lock()
	defer c.mu.Unlock()
	key, from := clientAt(conn.RemoteAddr()), addrPortOf(conn.RemoteAddr()).Addr()
	if c.isClosed || len(c.open) >= c.max || c.waiting[from] >= waitingPerAddress || c.open[key] != nil {
		return nil
	}
	admitted := &clientConn{Conn: conn, clients: c, key: key, from: from}
	admitted.expiry = time.AfterFunc(allocateWithin, func() { _ = admitted.Close() })
	c.open[key] = admitted
	c.setWaiting(admitted, true)
	return admitted
}

// keep lets the connection from an address stay, because it has an allocation. It ignores UDP addresses.
func (c *connections) keep(from net.Addr) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if conn := c.open[clientAt(from)]; conn != nil {
		conn.expiry.Stop()
		c.setWaiting(conn, false)
	}
}

// release undoes keep.
func (c *connections) release(from net.Addr) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if conn := c.open[clientAt(from)]; conn != nil {
		conn.expiry.Reset(allocateWithin)
		c.setWaiting(conn, true)
	}
}

// setWaiting records whether a connection lacks an allocation. The caller holds c.mu.
func (c *connections) setWaiting(conn *clientConn, isWaiting bool) {
	switch {
	case conn.isWaiting == isWaiting:
	case isWaiting:
		c.waiting[conn.from]++
	case c.waiting[conn.from] == 1:
		delete(c.waiting, conn.from)
	default:
		c.waiting[conn.from]--
	}
	conn.isWaiting = isWaiting
}

func (c *connections) closeConnections() {
	c.mu.Lock()
	c.isClosed = true
	open := slices.Collect(maps.Values(c.open))
	c.mu.Unlock()
	_ = closeAll(open) // pion may have closed some
}

// clientConn is a client's TCP connection.
type clientConn struct {
	net.Conn
	clients   *connections
	key       client
	from      netip.Addr
	expiry    *time.Timer // guarded by clients.mu
	isWaiting bool        // likewise
}

// Close implements net.Conn.
func (c *clientConn) Close() error {
	c.clients.mu.Lock()
	if c.clients.open[c.key] == c {
		c.expiry.Stop()
		c.clients.setWaiting(c, false)
		delete(c.clients.open, c.key)
	}
	c.clients.mu.Unlock()
	return c.Conn.Close()
}
