package wan

import (
	"context"
	"errors"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// conn is the dialling side of a connection between two regions. It delays both directions, because the accepting
// side uses the other end of base directly. Pipes connect the user with the two directions, and implement the
// deadlines.
type conn struct {
	base   net.Conn
	reader net.Conn    // the user reads from it
	writer net.Conn    // the user writes to it
	err    error       // why reading ended early; set before reader ends
	closed atomic.Bool // by the user, or with the network
}

// connect dials the network below and delays the connection.
func (w *WAN) connect(ctx context.Context, addr string, to, from *route) (net.Conn, error) {
	base, err := w.base.Dial(ctx, addr)
	if err != nil {
		return nil, err
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	if w.ctx.Err() != nil {
		return nil, errors.Join(net.ErrClosed, base.Close())
	}

	in, remoteIn := net.Pipe()
	out, remoteOut := net.Pipe()
	c := &conn{base: base, reader: in, writer: out}
	w.running.Go(func() {
		c.run(w.ctx, newDirection(to, w.cfg.BufferBytes), newDirection(from, w.cfg.BufferBytes), remoteIn, remoteOut)
	})

	return c, nil
}

// run copies data between base and the pipes, until the user has closed the connection and all written data has
// arrived.
func (c *conn) run(ctx context.Context, to, from *direction, in, out net.Conn) {
	defer context.AfterFunc(ctx, func() {
		_ = c.Close()
		_ = c.base.Close()
	})()

	var receiving sync.WaitGroup
	receiving.Go(func() {
		err := from.copy(ctx, in, c.base, func() {})
		if !errors.Is(err, io.EOF) {
			c.err = err
		}
		_ = in.Close()
	})

	err := to.copy(ctx, c.base, out, func() {
		// The other side has closed the connection. This information is delayed as well.
		_ = from.route.waitArrival(ctx, from.route.nextDeparture())
		_ = out.Close()
		if from.route.isLimited() {
			_ = in.Close() // as after a TCP reset, what the other side hadn't sent yet is lost
		}
	})
	if errors.Is(err, io.EOF) {
		_ = c.base.Close() // the user's Close has arrived
	}

	receiving.Wait()
	_ = c.base.Close()
}

// Read reads data that has arrived from the other region.
func (c *conn) Read(p []byte) (int, error) {
	n, err := c.reader.Read(p)
	switch {
	case errors.Is(err, io.ErrClosedPipe):
		err = net.ErrClosed
	case errors.Is(err, io.EOF) && c.err != nil:
		err = c.err
	}
	return n, err
}

// Write sends data and returns without waiting for its arrival. It blocks only if too much data is in flight.
func (c *conn) Write(p []byte) (int, error) {
	n, err := c.writer.Write(p)
	if errors.Is(err, io.ErrClosedPipe) {
		err = syscall.EPIPE
		if c.closed.Load() {
			err = net.ErrClosed
		}
	}
	return n, err
}

// Close returns at once. Data that was written before still arrives.
func (c *conn) Close() error {
	c.closed.Store(true)
	return errors.Join(c.reader.Close(), c.writer.Close())
}

func (c *conn) LocalAddr() net.Addr  { return c.base.LocalAddr() }
func (c *conn) RemoteAddr() net.Addr { return c.base.RemoteAddr() }

func (c *conn) SetDeadline(t time.Time) error {
	return errors.Join(c.SetReadDeadline(t), c.SetWriteDeadline(t))
}

func (c *conn) SetReadDeadline(t time.Time) error  { return c.set(c.reader.SetReadDeadline, t) }
func (c *conn) SetWriteDeadline(t time.Time) error { return c.set(c.writer.SetWriteDeadline, t) }

// set ignores the error of a stream that the other side has ended, because Read and Write report it.
func (c *conn) set(deadline func(time.Time) error, t time.Time) error {
	if err := deadline(t); err != nil && c.closed.Load() {
		return net.ErrClosed
	}
	return nil
}
