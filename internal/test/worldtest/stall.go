package worldtest

import (
	"net"
	"sync"
	"sync/atomic"
	"time"
)

// Stall is a client that has stopped reading, and whose socket buffers are full.
//
// A node holds a mutex while it writes, and virtual time stands still while another goroutine waits for a mutex. So a
// Stall ends by itself when either side begins to close the connection. That doesn't cover a node that sends all its
// clients away: end the Stall before a node stops, or loses the rest of its region.
type Stall struct {
	isBlocking atomic.Bool
	once       sync.Once
	ended      chan struct{}
}

// Stall makes a node's next write to a client wait. client is the result of Dial.
func (w *World) Stall(client net.Conn) *Stall {
	s := &Stall{ended: make(chan struct{})}
	for _, n := range w.nodes() {
		if c := n.host.accepted(client); c != nil {
			c.stall.Store(s)
		}
	}
	return s
}

// IsBlocking reports whether a write is waiting.
func (s *Stall) IsBlocking() bool { return s != nil && s.isBlocking.Load() }

// End lets the client read again.
func (s *Stall) End() { s.once.Do(func() { close(s.ended) }) }

// accepted returns the host's end of a client's connection, or nil.
func (h *host) accepted(client net.Conn) *hostConn {
	h.mu.Lock()
	defer h.mu.Unlock()
	for c := range h.conns {
		if c.LocalAddr() == client.RemoteAddr() && c.RemoteAddr() == client.LocalAddr() {
			return c
		}
	}
	return nil
}

// Write implements net.Conn.
func (c *hostConn) Write(p []byte) (int, error) {
	if s := c.stall.Load(); s != nil {
		s.isBlocking.Store(true)
		<-s.ended
		s.isBlocking.Store(false)
		c.stall.CompareAndSwap(s, nil)
	}
	return c.Conn.Write(p)
}

// Read implements net.Conn. It returns during a Stall if the client sends a close frame, or the connection is closed.
func (c *hostConn) Read(p []byte) (int, error) {
	defer c.endStall()
	return c.Conn.Read(p)
}

// SetWriteDeadline implements net.Conn. A node calls it during a Stall before it sends a close frame.
func (c *hostConn) SetWriteDeadline(t time.Time) error {
	defer c.endStall()
	return c.Conn.SetWriteDeadline(t)
}

func (c *hostConn) endStall() {
	if s := c.stall.Load(); s.IsBlocking() {
		s.End()
	}
}
