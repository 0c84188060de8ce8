package link

import (
	"context"
	"errors"

	"google.golang.org/grpc"

	"github.com/parley-chat/parley/region/link/internal/routing"
	"github.com/parley-chat/parley/region/link/linkpb"
)

// relayConn is a connection for relays to one node of another region. When that node drains or the route is
// replaced, new relays use another connection, and this one is closed after its last relay.
type relayConn struct {
	conn   *grpc.ClientConn
	client linkpb.RegionClient
	route  *routing.Route

	// Guarded by peer.mu.
	relays       int         // in progress
	retired      bool        // not used for new relays
	stopWatching func() bool // stops watching for the end of the route
}

// acquireRelayConn returns the connection for a new relay, on the current route. The caller must call releaseRelayConn.
func (p *peer) acquireRelayConn() (*relayConn, error) {
	p.mu.Lock()
	defer p.mu.Unlock()

	if route := p.conn.Route(); p.relayConn == nil || p.relayConn.route != route {
		conn, err := route.DialForRelays() // does not wait for the connection
		if err != nil {
			return nil, err
		}
		c := &relayConn{conn: conn, client: linkpb.NewRegionClient(conn), route: route}
		c.stopWatching = context.AfterFunc(route.Replaced(), func() { _ = p.retireRelayConn(c) }) // not used again
		p.relayConn = c
	}

	p.relayConn.relays++
	return p.relayConn, nil
}

// releaseRelayConn records the end of a relay.
func (p *peer) releaseRelayConn(conn *relayConn) error {
	p.mu.Lock()
	conn.relays--
	isUnused := conn.retired && conn.relays == 0
	p.mu.Unlock()
	if isUnused {
		return conn.conn.Close()
	}
	return nil
}

// retireRelayConn stops the use of conn for new relays. The next relay connects to the region's next address.
func (p *peer) retireRelayConn(conn *relayConn) error {
	p.mu.Lock()
	if conn == nil || conn.retired {
		p.mu.Unlock()
		return nil
	}

	conn.retired = true
	if p.relayConn == conn {
		p.relayConn = nil
	}
	conn.stopWatching()
	isUnused := conn.relays == 0
	p.mu.Unlock()

	if isUnused {
		return conn.conn.Close()
	}
	return nil
}

// isDraining reports whether a relay has ended because the node at its other end drains.
func isDraining(err error) bool {
	var c *CloseError
	return errors.As(err, &c) && c.Draining
}
