package routing

import (
	"context"
	"maps"
	"net"
	"slices"
	"sync/atomic"

	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// meter counts the bytes on the connections that this node dials to one other region, in both directions and below TLS.
// Accepted connections are not counted, because the region that dialed them does that. A tunnel needs no count of its
// own: its first leg is part of a connection to the third region, which dials the second.
type meter struct {
	network        transport.Network
	to             string
	loss           *transport.LossMeter
	sent, received atomic.Uint64
}

// dial connects without TLS.
func (m *meter) dial(ctx context.Context, addr string) (net.Conn, error) {
	conn, err := m.loss.Watching(transport.WithoutTLS(m.network), m.to).Dial(ctx, addr)
	if err != nil {
		return nil, err
	}

	transport.PreferBBR(conn)
	return &meteredConn{conn, m}, nil
}

// secured returns a network that connects with dial, and adds TLS if the node uses it.
func (m *meter) secured() transport.Network { return transport.Through(m.network, m.dial) }

// meteredConn is a connection of a meter.
type meteredConn struct {
	net.Conn

	meter *meter
}

// Read implements net.Conn.
func (c *meteredConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	c.meter.received.Add(uint64(max(0, n)))
	return n, err
}

// Write implements net.Conn.
func (c *meteredConn) Write(p []byte) (int, error) {
	n, err := c.Conn.Write(p)
	c.meter.sent.Add(uint64(max(0, n)))
	return n, err
}

// NetConn returns the underlying connection, for transport.IdentityOf.
func (c *meteredConn) NetConn() net.Conn { return c.Conn }

// TakeTraffic returns the bytes to and from each other region since the last call, on the connections that this node
// has dialed. The sum over the nodes of all regions counts each byte once. It returns nothing before SetRegion.
func (t *Table) TakeTraffic() []*logpb.Traffic {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.region == "" {
		return nil
	}

	var all []*logpb.Traffic
	for _, name := range slices.Sorted(maps.Keys(t.routers)) {
		m := t.routers[name].meter
		all = append(all,
			&logpb.Traffic{From: t.region, To: name, Bytes: m.sent.Swap(0)},
			&logpb.Traffic{From: name, To: t.region, Bytes: m.received.Swap(0)})
	}
	return all
}
