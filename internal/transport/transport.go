package transport

import (
	"context"
	"net"
	"time"
)

// DialTimeout is the maximum duration of Dial. The context may end it sooner.
const DialTimeout = 10 * time.Second

// Network makes all connections between nodes, and the listeners for clients.
type Network interface {
	// Listen listens on a TCP address, "host:port".
	Listen(ctx context.Context, addr string) (net.Listener, error)
	// Dial connects to a TCP address, "host:port".
	Dial(ctx context.Context, addr string) (net.Conn, error)
}
