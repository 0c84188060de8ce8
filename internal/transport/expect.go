package transport

import (
	"context"
	"fmt"
	"net"
)

// Expect returns a network that connects only to nodes of a region, or to a single node; "" accepts any. It closes
// connections to other nodes.
func Expect(network Network, region, node string) Network {
	return expectingNetwork{network, region, node}
}

type expectingNetwork struct {
	Network

	region, node string
}

// Dial implements Network.
func (e expectingNetwork) Dial(ctx context.Context, addr string) (net.Conn, error) {
	conn, err := e.Network.Dial(ctx, addr)
	if err != nil {
		return nil, err
	}
	if err := IdentityOf(conn).Check(e.region, e.node); err != nil {
		_ = conn.Close() // the caller cannot use it
		return nil, fmt.Errorf("%s: %w", addr, err)
	}
	return conn, nil
}
