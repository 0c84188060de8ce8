package transport

import (
	"context"
	"errors"
	"net"
)

// DialFunc is a Network that can only dial.
type DialFunc func(ctx context.Context, addr string) (net.Conn, error)

// Dial implements Network.
func (f DialFunc) Dial(ctx context.Context, addr string) (net.Conn, error) { return f(ctx, addr) }

// Listen implements Network. It is not supported.
func (DialFunc) Listen(context.Context, string) (net.Listener, error) {
	return nil, errors.ErrUnsupported
}

// WithoutTLS returns the network below a TLSNetwork, and any other network unchanged. It is for a node that carries the
// TLS connection of two others.
func WithoutTLS(network Network) Network {
	if secured, ok := network.(*TLSNetwork); ok {
		return secured.base
	}
	return network
}

// Through returns a network that connects with tunnel, and secures its connections as network does.
func Through(network Network, tunnel DialFunc) Network {
	secured, ok := network.(*TLSNetwork)
	if !ok {
		return tunnel
	}
	return DialFunc(func(ctx context.Context, addr string) (net.Conn, error) {
		return secured.dialOver(ctx, tunnel, addr)
	})
}
