package h2

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"time"
)

// NewListener is like tls.NewListener, but also offers HTTP/2. Its server must be set up with Configure. timeout
// limits the handshake, and then the wait for the first request.
func NewListener(below net.Listener, config *tls.Config, timeout time.Duration) *Listener {
	config.NextProtos = []string{"h2", "http/1.1", "http/1.0"} // a client that lists none of these is refused
	ctx, cancel := context.WithCancel(context.Background())
	l := &Listener{
		below:    below,
		config:   config,
		timeout:  timeout,
		accepted: make(chan accepted),
		closed:   ctx.Done(),
		cancel:   cancel,
	}
	go l.run(ctx)
	return l
}

// Listener accepts TLS connections, and finishes their handshakes concurrently.
type Listener struct {
	below    net.Listener
	config   *tls.Config
	timeout  time.Duration
	accepted chan accepted
	closed   <-chan struct{}
	cancel   context.CancelFunc // ends run and the handshakes
}

// accepted is a result of Accept.
type accepted struct {
	conn net.Conn
	err  error
}

// Accept implements net.Listener.
func (l *Listener) Accept() (net.Conn, error) {
	select {
	case a := <-l.accepted:
		return a.conn, a.err
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

// Addr implements net.Listener.
func (l *Listener) Addr() net.Addr { return l.below.Addr() }

// Close implements net.Listener. It also closes the connections that Accept hasn't returned.
func (l *Listener) Close() error {
	l.cancel()
	return l.below.Close()
}

// run accepts connections until ctx ends. Each error waits for Accept, so the server's backoff also slows this loop.
func (l *Listener) run(ctx context.Context) {
	for ctx.Err() == nil {
		conn, err := l.below.Accept()
		if err != nil {
			l.handOver(accepted{err: err})
			continue
		}
		go func() {
			secured := l.handshake(ctx, conn)
			if !l.handOver(accepted{conn: secured}) {
				_ = secured.Close() // no request was read
			}
		}()
	}
}

// handOver waits for Accept, and reports whether it has taken a result.
func (l *Listener) handOver(a accepted) bool {
	select {
	case l.accepted <- a:
		return true
	case <-l.closed:
		return false
	}
}

// handshake returns the connection for the server. After a failure, the server gets the same error from it, and logs
// that, or tells a client without TLS what is wrong.
func (l *Listener) handshake(ctx context.Context, conn net.Conn) net.Conn {
	secured := tls.Server(conn, l.config)
	_ = conn.SetDeadline(time.Now().Add(l.timeout)) // fails only as the handshake does
	err := secured.HandshakeContext(ctx)
	_ = conn.SetDeadline(time.Time{})
	state := secured.ConnectionState()
	if err != nil || state.NegotiatedProtocol != "h2" {
		return secured
	}
	return &undecidedConn{
		Conn:   secured,
		state:  &state,
		unused: time.AfterFunc(l.timeout, func() { _ = secured.Close() }),
	}
}

// undecidedConn is a connection that has negotiated HTTP/2, but may speak HTTP/1.1. A layer 4 load balancer that
// terminates TLS negotiates with the node by itself, and then passes on whatever its client speaks, which is HTTP/1.1
// for a WebSocket. This type hides TLS from net/http, which then chooses the protocol by the first bytes.
type undecidedConn struct {
	net.Conn // a *tls.Conn

	state  *tls.ConnectionState // for its requests
	unused *time.Timer          // closes it unless a request arrives; net/http would wait for its idle timeout
}

// NetConn returns the connection below.
func (c *undecidedConn) NetConn() net.Conn { return c.Conn }

// CloseWrite lets net/http close the connection without a reset, which could discard its last response.
func (c *undecidedConn) CloseWrite() error {
	if secured, ok := c.Conn.(*tls.Conn); ok {
		return secured.CloseWrite()
	}
	return errors.ErrUnsupported
}
