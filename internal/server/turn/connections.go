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
	// waitingPerAddress bounds the TCP connections of one address, or one IPv6 /64, that have no allocation.
	waitingPerAddress = 32
	// acceptPause is the pause after a listener fails, such as for lack of file descriptors.
	acceptPause = 100 * time.Millisecond
)

// connections bounds the TCP connections of clients, which pion would keep forever and in any number. Anyone can
// open one, so a full relay makes room for a newcomer by closing a connection that has no allocation.
type connections struct {
	max     int
	metrics *metrics

	mu       sync.Mutex
	isClosed bool
	open     map[client]*clientConn
	waiting  map[netip.Prefix][]*clientConn // those without an allocation, the oldest first
	turns    uint64                         // the latest clientConn.turn
}

func newConnections(ports int, m *metrics) *connections {
	return &connections{
		max: ports + waitingPerAddress, metrics: m,
		open: make(map[client]*clientConn), waiting: make(map[netip.Prefix][]*clientConn),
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
	admitted, evicted := c.add(conn)
	if evicted != nil {
		c.metrics.refuse(tooManyConnections)
		_ = evicted.Close() // its client may have closed it
	}
	return admitted
}

// add registers a connection, unless it returns nil. The caller closes the evicted one, if there is any.
func (c *connections) add(conn net.Conn) (admitted, evicted *clientConn) {
	c.mu.Lock()
	defer c.mu.Unlock()

	key, from := clientAt(conn.RemoteAddr()), networkOf(conn.RemoteAddr())
	if c.isClosed || len(c.waiting[from]) >= waitingPerAddress || c.open[key] != nil {
		return nil, nil
	}

	if len(c.open) >= c.max {
		evicted = c.nextToEvict()
		if evicted == nil {
			return nil, nil
		}
		c.remove(evicted)
	}

	added := &clientConn{Conn: conn, clients: c, key: key, from: from}
	added.expiry = time.AfterFunc(allocateWithin, func() { _ = added.Close() })
	c.open[key] = added
	c.setWaiting(added, true)
	return added, evicted
}

// nextToEvict returns the oldest waiting connection of the addresses that have the most, or nil if none is waiting.
// The caller holds c.mu.
func (c *connections) nextToEvict() (oldest *clientConn) {
	most := 0
	for _, conns := range c.waiting {
		if len(conns) > most || (len(conns) == most && conns[0].turn < oldest.turn) {
			most, oldest = len(conns), conns[0]
		}
	}
	return oldest
}

// remove frees the place of a connection, if it still has one. The caller holds c.mu.
func (c *connections) remove(conn *clientConn) {
	if c.open[conn.key] == conn {
		conn.expiry.Stop()
		c.setWaiting(conn, false)
		delete(c.open, conn.key)
	}
}

// networkOf returns the addresses that share a limit. For IPv6 that is a /64, the least that a customer gets.
func networkOf(a net.Addr) netip.Prefix {
	address := addrPortOf(a).Addr()
	network, _ := address.Prefix(min(address.BitLen(), 64)) // the length is valid
	return network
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
	conns := slices.DeleteFunc(c.waiting[conn.from], func(other *clientConn) bool { return other == conn })
	if isWaiting {
		c.turns++
		conn.turn, conns = c.turns, append(conns, conn)
	}
	c.waiting[conn.from] = conns
	if len(conns) == 0 {
		delete(c.waiting, conn.from)
	}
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
	clients *connections
	key     client
	from    netip.Prefix
	expiry  *time.Timer // guarded by clients.mu
	turn    uint64      // orders the waiting connections by age; guarded likewise
}

// Close implements net.Conn.
func (c *clientConn) Close() error {
	c.clients.mu.Lock()
	c.clients.remove(c)
	c.clients.mu.Unlock()
	return c.Conn.Close()
}
