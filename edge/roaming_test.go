package edge

import (
	"context"
	"log/slog"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/link"
	"github.com/parley-chat/parley/region/regioncall"
)

// port makes the node accessible to other regions, and returns its address.
func (n *node) port() string {
	n.t.Helper()
	calls, server := regioncall.NewServer()
	n.server.region.ServeCalls(calls)
	link.Register(server).Open(n.server.region, n.server)
	port, err := transport.TCP().Listen(n.t.Context(), "127.0.0.1:0")
	require.NoError(n.t, err)
	go func() { _ = server.Serve(port) }() // until it is stopped
	n.t.Cleanup(server.Stop)
	return port.Addr().String()
}

// startRoamingNode starts a node of another region, which relays clients to nodes of us-east.
func startRoamingNode(t *testing.T, homes ...*node) *node {
	t.Helper()
	addresses := make([]string, len(homes))
	for i, n := range homes {
		addresses[i] = n.port()
	}
	return startRoamingNodeAt(t, addresses...)
}

// startRoamingNodeAt is startRoamingNode with the addresses of the nodes.
func startRoamingNodeAt(t *testing.T, addresses ...string) *node {
	t.Helper()
	links, err := link.New(link.Config{Peers: map[string][]string{"us-east": addresses}, Network: transport.TCP(), Logger: slog.New(slog.DiscardHandler)})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, links.Close()) })
	return start(t, func(c *Config) {
		c.Region, c.Links, c.Node = region.New("eu-west", c.Region.Shards(), links), links, "eu-west-1"
		links.Follow(c.Region, func(ctx context.Context, _ int) (<-chan struct{}, error) { // the other log is not read
			<-ctx.Done()
			return nil, ctx.Err()
		})
		// A sign-in is refused as unavailable until the link has found an address that answers.
		require.Eventually(t, func() bool { return links.Info("us-east").IsKnown }, time.Minute, 5*time.Millisecond)
	})
}

// A roaming client is sent to another node if either the node of its entry point or that of its home region drains.
// After the next hello, another node of its home region serves it.
func TestDrainMovesRoamingClientsToAnotherNode(t *testing.T) {
	t.Parallel()
	first := start(t, nil)
	second := start(t, func(c *Config) { c.Region, c.Node = first.server.region, "us-east-2" })
	first.connect("ann")
	away := startRoamingNode(t, first, second)

	ann, w := away.connect("ann")
	require.Equal(t, "us-east", w.Home)
	go first.server.Close()
	require.Equal(t, drainReason, next[*wire.Goaway](ann).Reason)
	require.Equal(t, wire.CloseGoingAway, ann.closed())
	ann, _ = away.connect("ann")
	require.Equal(t, 1, second.server.Sessions())

	go away.server.Close()
	require.Equal(t, drainReason, next[*wire.Goaway](ann).Reason)
	require.Equal(t, wire.CloseGoingAway, ann.closed())
}

// A roaming client reaches its home region through another node if the first one has crashed behind a proxy, which accepts
// connections and closes them.
func TestRoamingClientIsRelayedPastACrashedNode(t *testing.T) {
	t.Parallel()
	home := start(t, nil)
	home.connect("ann")
	proxy, err := transport.TCP().Listen(t.Context(), "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { _ = proxy.Close() }) // ends the goroutine
	go func() {
		for {
			conn, err := proxy.Accept()
			if err != nil {
				return
			}
			_ = conn.Close()
		}
	}()
	away := startRoamingNodeAt(t, proxy.Addr().String(), home.port())
	_, w := away.connect("ann")
	require.Equal(t, "us-east", w.Home)
}

// hangingConn passes nothing on once its node hangs.
type hangingConn struct {
	net.Conn
	hangs *atomic.Bool
}

func (c hangingConn) Write(b []byte) (int, error) {
	if c.hangs.Load() {
		return len(b), nil
	}
	return c.Conn.Write(b)
}

// hangingListener accepts connections also while its node hangs, as the kernel does.
type hangingListener struct {
	net.Listener
	hangs *atomic.Bool
}

func (l hangingListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	return hangingConn{conn, l.hangs}, err
}

func TestRoamingClientLeavesAHomeNodeThatHangs(t *testing.T) {
	t.Parallel()
	first := start(t, nil)
	second := start(t, func(c *Config) { c.Region, c.Node = first.server.region, "us-east-2" })
	first.connect("ann")
	var hangs atomic.Bool
	calls, server := regioncall.NewServer()
	first.server.region.ServeCalls(calls)
	link.Register(server).Open(first.server.region, first.server)
	port, err := transport.TCP().Listen(t.Context(), "127.0.0.1:0")
	require.NoError(t, err)
	go func() { _ = server.Serve(hangingListener{port, &hangs}) }() // until it is stopped
	t.Cleanup(server.Stop)
	away := startRoamingNodeAt(t, port.Addr().String(), second.port())
	ann, _ := away.connect("ann")

	hangs.Store(true)
	next[*wire.Goaway](ann)
	require.Equal(t, wire.CloseGoingAway, ann.closed())
	for isServed := false; !isServed; { // the link may still be looking for another node
		ann = away.dial()
		ann.send(&wire.Hello{ID: 1, Token: token(t, "ann")})
		_, isServed = ann.read().(*wire.Welcome)
	}
	require.Equal(t, 1, second.server.Sessions())
}
