package worldtest

import (
	"context"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"

	"github.com/parley-chat/parley/internal/transport"
)

// host is the network of one run of a node. It knows the node's connections, so that a crash can break them.
type host struct {
	base transport.Network

	mu      sync.Mutex
	conns   map[*hostConn]bool // nil once the host is unplugged
	blocked []string           // the IP addresses that it cannot reach
}

func newHost(base transport.Network) *host {
	return &host{base: base, conns: make(map[*hostConn]bool)}
}

// unplug closes all connections, and every later one.
func (h *host) unplug() {
	h.mu.Lock()
	conns := h.conns
	h.conns = nil
	h.mu.Unlock()
	for c := range conns {
		_ = c.Conn.Close() // it may be closed already
	}
}

// block replaces the IP addresses that the host cannot reach, and closes the connections that it has dialed to them.
func (h *host) block(ips []string) {
	h.mu.Lock()
	h.blocked = ips
	var broken []*hostConn
	for c := range h.conns {
		if !h.reachesLocked(c.dialed) {
			broken = append(broken, c)
		}
	}
	h.mu.Unlock()
	for _, c := range broken {
		_ = c.Close() // it may be closed already
	}
}

// reaches reports whether the host can send to an address.
func (h *host) reaches(address string) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.reachesLocked(address)
}

func (h *host) reachesLocked(address string) bool {
	ip, _, _ := net.SplitHostPort(address) // an accepted connection has no address
	return h.conns != nil && !slices.Contains(h.blocked, ip)
}

// adopt returns a connection that unplug closes, or closes it and returns nil if the host cannot use it. dialed is ""
// for one that the host has accepted.
func (h *host) adopt(conn net.Conn, dialed string) net.Conn {
	h.mu.Lock()
	defer h.mu.Unlock()
	if !h.reachesLocked(dialed) {
		_ = conn.Close() // nothing was written
		return nil
	}
	c := &hostConn{Conn: conn, host: h, dialed: dialed}
	h.conns[c] = true
	return c
}

// Dial implements transport.Network.
func (h *host) Dial(ctx context.Context, address string) (net.Conn, error) {
	conn, err := h.base.Dial(ctx, address)
	if err != nil {
		return nil, err
	}
	conn = h.adopt(conn, address)
	if conn == nil {
		return nil, syscall.ENETDOWN
	}
	return conn, nil
}

// Listen implements transport.Network.
func (h *host) Listen(ctx context.Context, address string) (net.Listener, error) {
	l, err := h.base.Listen(ctx, address)
	if err != nil {
		return nil, err
	}
	return hostListener{l, h}, nil
}

type hostListener struct {
	net.Listener

	host *host
}

// Accept implements net.Listener.
func (l hostListener) Accept() (net.Conn, error) {
	for {
		conn, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		conn = l.host.adopt(conn, "")
		if conn != nil {
			return conn, nil
		}
	}
}

type hostConn struct {
	net.Conn

	host   *host
	dialed string // the address; "" if the host has accepted the connection
	stall  atomic.Pointer[Stall]
}

// Close implements net.Conn.
func (c *hostConn) Close() error {
	c.host.mu.Lock()
	delete(c.host.conns, c)
	c.host.mu.Unlock()
	c.endStall()
	return c.Conn.Close()
}
