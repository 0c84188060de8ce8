package routing

import (
	"context"
	"fmt"
	"net"
	"sync/atomic"

	"google.golang.org/grpc"

	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/region/link/linkpb"
)

// tunnelChunk is the maximum amount of data in one message of a tunnel.
const tunnelChunk = 32 << 10

// dialTunnel asks the node at the other end of conn for a tunnel. ctx bounds only the dialing. label is the remote
// address of the result.
func dialTunnel(
	ctx context.Context, conn grpc.ClientConnInterface, q *linkpb.TunnelRequest, label string,
) (net.Conn, error) {
	arrivals := new(atomic.Uint64)
	streamCtx, cancel := context.WithCancel(progress.WithObserver(context.Background(), func() { arrivals.Add(1) }))
	defer context.AfterFunc(ctx, cancel)()

	stream, err := linkpb.NewDetourClient(conn).Tunnel(streamCtx)
	if err == nil {
		_ = stream.Send(q) // Recv returns the error
		_, err = stream.Recv()
	}
	if err != nil {
		cancel()
		return nil, fmt.Errorf("tunnel to %s: %w", label, err)
	}

	// The pipe provides the deadlines. Both goroutines end when the pipe or the stream ends.
	near, far := net.Pipe()
	go func() {
		defer cancel()
		copyToStream(far, func(data []byte) error { return stream.Send(&linkpb.TunnelRequest{Data: data}) })
	}()
	go func() {
		defer far.Close()
		copyFromStream(far, stream.Recv)
	}()

	return tunnelConn{near, tunnelAddr(label), cancel, arrivals}, nil
}

// copyToStream sends what it reads from conn, until either fails.
func copyToStream(conn net.Conn, send func([]byte) error) {
	for buffer := make([]byte, tunnelChunk); ; {
		n, err := conn.Read(buffer)
		if (n > 0 && send(buffer[:n]) != nil) || err != nil {
			return
		}
	}
}

// copyFromStream writes what it receives to conn, until either fails.
func copyFromStream[M interface{ GetData() []byte }](conn net.Conn, receive func() (M, error)) {
	for {
		m, err := receive()
		if err == nil {
			_, err = conn.Write(m.GetData())
		}
		if err != nil {
			return
		}
	}
}

// tunnelConn is the caller's end of a tunnel.
type tunnelConn struct {
	net.Conn

	remote   tunnelAddr
	cancel   context.CancelFunc // ends the stream
	arrivals *atomic.Uint64
}

// Arrivals is for transport.Progress. It counts the stream's progress on a low-bandwidth link to the third region.
func (c tunnelConn) Arrivals() uint64 { return c.arrivals.Load() }

// RemoteAddr implements net.Conn.
func (c tunnelConn) RemoteAddr() net.Addr { return c.remote }

// Close implements net.Conn.
func (c tunnelConn) Close() error {
	c.cancel()
	return c.Conn.Close()
}

// tunnelAddr describes the other end of a tunnel.
type tunnelAddr string

// Network implements net.Addr.
func (tunnelAddr) Network() string { return "tunnel" }

// String implements net.Addr.
func (a tunnelAddr) String() string { return string(a) }
