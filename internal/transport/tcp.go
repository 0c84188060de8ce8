package transport

import (
	"context"
	"net"
	"time"
)

// TCP returns the operating system's network.
func TCP() Network {
	// A silent peer is detected after 35 s. This is sooner than the system's default of two hours, and later than the
	// heartbeats of the protocols above.
	alive := net.KeepAliveConfig{Enable: true, Idle: 15 * time.Second, Interval: 5 * time.Second, Count: 4}
	return &tcp{
		dialer: net.Dialer{Timeout: DialTimeout, KeepAliveConfig: alive},
		listen: net.ListenConfig{KeepAliveConfig: alive},
	}
}

// tcp sends small writes at once, because Go sets TCP_NODELAY on every connection.
type tcp struct {
	dialer net.Dialer
	listen net.ListenConfig
}

func (t *tcp) Listen(ctx context.Context, addr string) (net.Listener, error) {
	return t.listen.Listen(ctx, "tcp", addr)
}

func (t *tcp) Dial(ctx context.Context, addr string) (net.Conn, error) {
	return t.dialer.DialContext(ctx, "tcp", addr)
}
