package presence

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/test/bufconn"

	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/cluster/presence/presencepb"
	"github.com/parley-chat/parley/internal/transport/rpc"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

// testRegions has regions with some nodes, in memory and in virtual time.
type testRegions struct {
	mu    sync.Mutex
	nodes []*node
	cut   bool       // regions cannot reach each other
	far   []net.Conn // connections between regions
}

// node is a Tracker with its environment. It implements Members and SessionHost.
type node struct {
	*Tracker
	w      *testRegions
	server *grpc.Server
	port   *bufconn.Listener

	mu      sync.Mutex
	conns   map[string]*grpc.ClientConn
	sees    []gossip.Node
	changed chan struct{}
	signals []string // "kind from > users", in order of arrival
}

// runRegions starts nodes with names such as us-east-1, and runs a test in virtual time.
func runRegions(t *testing.T, names []string, test func(t *testing.T, w *testRegions)) {
	clocktest.Bubble(t, func(t *testing.T) {
		w := &testRegions{}
		defer func() {
			for _, n := range w.nodes {
				n.stop()
			}
		}()
		for _, name := range names {
			w.start(name)
		}
		pass(2 * downgradeDelay)
		test(t, w)
	})
}

// pass advances the virtual time, and waits for the effects.
func pass(d time.Duration) {
	time.Sleep(d) // virtual time
	synctest.Wait()
}

func (w *testRegions) start(name string) *node {
	n := &node{
		w: w, server: rpc.NewServer(), port: bufconn.Listen(64 << 10), conns: make(map[string]*grpc.ClientConn), changed: make(chan struct{}),
	}
	n.Tracker = New(n.server, Config{Region: name[:strings.LastIndex(name, "-")], Node: name, Members: n, Logger: slog.New(slog.DiscardHandler)})
	go func() { _ = n.server.Serve(n.port) }() // until it is stopped
	w.mu.Lock()
	w.nodes = append(w.nodes, n)
	w.mu.Unlock()
	w.gossip()
	n.Start(n.conn, n.conn, n)
	return n
}

// gossip gives all nodes the present list of members.
func (w *testRegions) gossip() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, n := range w.nodes {
		var sees []gossip.Node
		for _, other := range w.nodes {
			if other.cfg.Region == n.cfg.Region {
				sees = append(sees, gossip.Node{Name: other.cfg.Node})
			}
		}
		n.see(sees)
	}
}

// see gives a node a list of members.
func (n *node) see(nodes []gossip.Node) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.sees = nodes
	close(n.changed)
	n.changed = make(chan struct{})
}

// die stops a node without an announcement. The others notice it after three seconds.
func (n *node) die() {
	n.stop()
	pass(3 * time.Second)
	n.w.mu.Lock()
	n.w.nodes = slices.DeleteFunc(n.w.nodes, func(other *node) bool { return other == n })
	n.w.mu.Unlock()
	n.w.gossip()
	synctest.Wait()
}

func (n *node) stop() {
	n.server.Stop()
	n.Close()
	for _, c := range n.conns {
		_ = c.Close()
	}
}

// find returns the node with this name, or the first one of a region.
func (w *testRegions) find(name string) *node {
	w.mu.Lock()
	defer w.mu.Unlock()
	i := slices.IndexFunc(w.nodes, func(n *node) bool { return n.cfg.Node == name || n.cfg.Region == name })
	if i < 0 {
		return nil
	}
	return w.nodes[i]
}

// separate cuts the connections between regions, or restores them.
func (w *testRegions) separate(cut bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.cut = cut
	for _, c := range w.far {
		_ = c.Close()
	}
	w.far = nil
}

// conn implements Conn for nodes and regions.
func (n *node) conn(name string) (grpc.ClientConnInterface, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if c := n.conns[name]; c != nil {
		return c, nil
	}
	c, err := rpc.Dial(n, name)
	n.conns[name] = c
	return c, err
}

// Dial implements transport.Network.
func (n *node) Dial(ctx context.Context, name string) (net.Conn, error) {
	to := n.w.find(name)
	if to == nil {
		return nil, errors.New("nobody is there")
	}
	conn, err := to.port.DialContext(ctx)
	n.w.mu.Lock()
	defer n.w.mu.Unlock()
	if err == nil && to.cfg.Region != n.cfg.Region {
		if n.w.cut {
			return nil, errors.Join(errors.New("there is no way"), conn.Close())
		}
		n.w.far = append(n.w.far, conn)
	}
	return conn, err
}

// Listen implements transport.Network.
func (*node) Listen(context.Context, string) (net.Listener, error) { return nil, errors.ErrUnsupported }

// Nodes implements Members.
func (n *node) Nodes() []gossip.Node {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.sees
}

// Changed implements Members.
func (n *node) Changed() <-chan struct{} {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.changed
}

// Signal implements SessionHost.
func (n *node) Signal(s *presencepb.Signal) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.signals = append(n.signals, s.GetKind()+" "+s.GetFrom()+" > "+strings.Join(slices.Sorted(slices.Values(s.GetUsers())), " "))
}

// heard returns the signals since the last call.
func (n *node) heard() []string {
	synctest.Wait()
	n.mu.Lock()
	defer n.mu.Unlock()
	all := n.signals
	n.signals = nil
	return all
}

// Disconnect implements SessionHost.
func (n *node) Disconnect(string) int { return 1 }

// watcher is a session that records the statuses it receives.
type watcher struct {
	*Session
	mu   sync.Mutex
	told []Status
}

func (n *node) watcher(user string) *watcher {
	w := &watcher{}
	w.Session = n.AddSession(user, func(u *Update) {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.told = append(w.told, u.Status)
	})
	return w
}

// news returns the statuses since the last call.
func (w *watcher) news() []Status {
	synctest.Wait()
	w.mu.Lock()
	defer w.mu.Unlock()
	all := w.told
	w.told = nil
	return all
}
