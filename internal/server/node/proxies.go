package node

import (
	"bytes"
	"errors"
	"log/slog"
	"net"
	"slices"
	"time"

	"github.com/pires/go-proxyproto"
	"golang.org/x/time/rate"
)

// proxyListener accepts connections through proxies and others, and logs those that wrongly have or lack a PROXY
// header.
type proxyListener struct {
	net.Listener
	log     *slog.Logger
	refused *rate.Limiter // limits the log lines
}

// behindProxies returns a listener for connections through proxies. Connections from the given addresses or networks
// must name their client by the PROXY protocol. All others are accepted as they are.
func behindProxies(l net.Listener, from []string, log *slog.Logger) (net.Listener, error) {
	policy, err := proxyproto.PolicyFromRanges(from, proxyproto.REQUIRE, proxyproto.SKIP)
	return &proxyListener{
		Listener: &proxyproto.Listener{Listener: l, ConnPolicy: policy, ReadHeaderTimeout: 5 * time.Second},
		log:      log, refused: rate.NewLimiter(rate.Every(time.Minute), 5),
	}, err
}

// Accept implements net.Listener.
func (l *proxyListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if proxied, ok := conn.(*proxyproto.Conn); ok {
		return &proxiedConn{proxied, l}, nil
	}
	if err != nil {
		return nil, err
	}
	return &directConn{Conn: conn, listener: l}, nil
}

// directConn is a connection from an address that is not in edge.proxies.
type directConn struct {
	net.Conn
	listener *proxyListener
	hasBegun bool // something was read
}

// NetConn returns the connection below, whose send buffer the server limits.
func (c *directConn) NetConn() net.Conn { return c.Conn }

// proxyHeaders are the first bytes of both versions of the PROXY header. No request and no TLS connection begins so.
var proxyHeaders = [][]byte{[]byte("PROXY"), []byte("\r\n\r\n\x00")}

// Read implements net.Conn.
func (c *directConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if !c.hasBegun && n > 0 {
		c.hasBegun = true
		isProxied := slices.ContainsFunc(proxyHeaders, func(h []byte) bool { return bytes.HasPrefix(b[:n], h) })
		if isProxied && c.listener.refused.Allow() {
			c.listener.log.Warn("connection rejected: it starts with a PROXY header, but its address is not in "+
				"edge.proxies. If this is your load balancer, add the address", "from", c.RemoteAddr().String())
		}
	}
	return n, err
}

// proxiedConn is a connection from an address in edge.proxies.
type proxiedConn struct {
	*proxyproto.Conn
	listener *proxyListener
}

// NetConn returns the connection below, whose send buffer the server limits.
func (c *proxiedConn) NetConn() net.Conn { return c.Raw() }

// Read implements net.Conn. It fails if the connection does not begin with a PROXY header.
func (c *proxiedConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if errors.Is(err, proxyproto.ErrNoProxyProtocol) && c.listener.refused.Allow() {
		c.listener.log.Warn("connection rejected: its address is in edge.proxies, but it does not start with a "+
			"PROXY header. Configure the proxy to send one, or remove the address", "from", c.RemoteAddr().String())
	}
	return n, err
}
