package worldtest

import (
	"context"
	"net"
	"sync"
	"syscall"

	"github.com/parley-chat/parley/region/transport"
)

// host is the network of one run of a node. It knows the node's connections, so that a crash can break them.
type host struct {
	base transport.Network

	mu    sync.Mutex
	conns map[*hostConn]bool // nil once the host is unplugged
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

func (h *host) isUnplugged() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.conns == nil
}

// adopt returns a connection that unplug closes, or closes it and returns nil if the host is unplugged.
func (h *host) adopt(conn net.Conn) net.Conn {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.conns == nil {
		_ = conn.Close() // nothing was written
		return nil
	}
	c := &hostConn{Conn: conn, host: h}
	h.conns[c] = true
	return c
}

// Dial implements transport.Network.
func (h *host) Dial(ctx context.Context, address string) (net.Conn, error) {
	conn, err := h.base.Dial(ctx, address)
	if err != nil {
		return nil, err
	}
	if conn = h.adopt(conn); conn == nil {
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
		if conn = l.host.adopt(conn); conn != nil {
			return conn, nil
		}
	}
}

type hostConn struct {
	net.Conn

	host *host
}

// Close implements net.Conn.
func (c *hostConn) Close() error {
	c.host.mu.Lock()
	delete(c.host.conns, c)
	c.host.mu.Unlock()
	return c.Conn.Close()
}
