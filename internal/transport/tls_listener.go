package transport

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"sync"
)

// maxHandshakes is the maximum number of concurrent handshakes. Further connections wait in the listener below.
const maxHandshakes = 256

// tlsListener returns connections after their TLS handshake. Each handshake has its own goroutine.
type tlsListener struct {
	net.Listener // accepts the connections without TLS
	network      *TLSNetwork
	ctx          context.Context // ends with the listener
	cancel       context.CancelFunc
	running      sync.WaitGroup
	slots        chan struct{} // one element for each handshake
	done         chan acceptResult
}

// acceptResult is the result of Accept.
type acceptResult struct {
	conn net.Conn
	err  error
}

func listenTLS(base net.Listener, n *TLSNetwork) *tlsListener {
	l := &tlsListener{
		Listener: base,
		network:  n,
		slots:    make(chan struct{}, maxHandshakes),
		done:     make(chan acceptResult),
	}
	l.ctx, l.cancel = context.WithCancel(context.Background())
	l.running.Go(l.run)
	return l
}

// Accept returns the next connection of a node.
func (l *tlsListener) Accept() (net.Conn, error) {
	select {
	case a := <-l.done:
		return a.conn, a.err
	case <-l.ctx.Done():
		return nil, net.ErrClosed
	}
}

// Close ends the listener and the connections that were not accepted.
func (l *tlsListener) Close() error {
	l.cancel()
	err := l.Listener.Close()
	l.running.Wait()
	return err
}

func (l *tlsListener) run() {
	for l.ctx.Err() == nil {
		conn, err := l.Listener.Accept()
		if err != nil {
			l.deliver(acceptResult{err: err}) // the caller of Accept decides how long to wait
			continue
		}

		select {
		case l.slots <- struct{}{}:
			l.running.Go(func() {
				l.admit(conn)
				<-l.slots
			})
		case <-l.ctx.Done():
			_ = conn.Close() // the listener is closed
		}
	}
}

// admit performs the handshake and passes the connection to Accept.
func (l *tlsListener) admit(conn net.Conn) {
	ctx, cancel := context.WithTimeout(l.ctx, DialTimeout)
	defer cancel()

	secured := tls.Server(conn, l.network.current.Load())
	err := secured.HandshakeContext(ctx)
	if err == nil && l.deliver(acceptResult{conn: secured}) {
		return
	}

	_ = conn.Close() // it was refused, or the listener is closed
	if err == nil || l.ctx.Err() != nil {
		return
	}

	from := conn.RemoteAddr()
	var network net.Error
	switch {
	case isAlert(err):
		l.network.logRefusal(refusedByPeer, "from", from, explainRefusal(err, l.network.current.Load()))
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF), errors.Is(err, context.DeadlineExceeded),
		errors.As(err, &network):
		// Load balancers check whether the port is open, and links fail.
		l.network.cfg.Logger.Debug("connection closed during the TLS handshake", "from", from, "err", err)
	case errors.As(err, new(*CertificateError)):
		l.network.logRefusal(refusedPeer, "from", from, err)
	default:
		l.network.logRefusal("rejected a connection to the peer port: the client is not using peer.tls",
			"from", from, err)
	}
}

// deliver passes a result to Accept. It returns false if the listener is closed first.
func (l *tlsListener) deliver(a acceptResult) bool {
	select {
	case l.done <- a:
		return true
	case <-l.ctx.Done():
		return false
	}
}
