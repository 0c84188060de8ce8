package link

import (
	"context"
	"log/slog"
	"net"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/transport/certs"
	"github.com/parley-chat/parley/internal/transport/rpc"
	"github.com/parley-chat/parley/internal/transport/transporttest"
	"github.com/parley-chat/parley/internal/transport/wan"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/link/linkpb"
)

// The regions of a detourWorld. The round trips are 70 ms from us to eu, and 306 ms through ap.
const us, eu, ap, sa = "us-east", "eu-west", "ap-south", "sa-east"

// The times that routing promises.
const (
	holdTime     = 10 * time.Second // for which a direct link must be good before traffic returns to it
	searchTime   = 5 * time.Second  // between two searches for a faster path
	drainTime    = time.Minute      // for which calls may continue on a replaced route
	spreadTime   = 3 * time.Second  // within which relays leave a replaced route
	alertTime    = 10 * time.Second // after which a link may go quiet
	quietProbing = 30 * time.Second // between the probes of a quiet link
)

// detourWorld has regions without logs, with mutual TLS and the delays of real regions. It needs virtual time.
type detourWorld struct {
	*wan.WAN
	t         *testing.T
	dir       string
	addresses map[string][]string
	nodes     map[string]*detourNode // the first node of each region

	mu      sync.Mutex
	detours []string          // all that have begun, as "from to via"
	dials   map[[2]string]int // by the dialing region and the address
}

// detourNode is a node that echoes the frames of roaming clients.
type detourNode struct {
	*Links
	service *Service
	stop    func()

	isCutOff atomic.Bool
}

// watchedNetwork calls onDial before each dial.
type watchedNetwork struct {
	transport.Network

	onDial func(address string)
}

func (n watchedNetwork) Dial(ctx context.Context, address string) (net.Conn, error) {
	n.onDial(address)
	return n.Network.Dial(ctx, address)
}

func (*detourNode) ServeRoaming(c *RoamingClient) {
	for {
		frames, err := c.Receive()
		if err != nil || c.Send(frames) != nil {
			return
		}
	}
}

// newDetourWorld returns regions of one node each. None runs yet.
func newDetourWorld(t *testing.T, regions ...string) *detourWorld {
	table, err := wan.Load("true", regions)
	require.NoError(t, err)
	w := &detourWorld{
		WAN: wan.New(transporttest.NewMemory(), table, wan.Config{}), t: t, dir: t.TempDir(),
		addresses: make(map[string][]string), nodes: make(map[string]*detourNode),
		dials: make(map[[2]string]int),
	}
	t.Cleanup(func() { require.NoError(t, w.Close()) })
	for _, name := range regions {
		w.addresses[name] = []string{name + ":1"}
		require.NoError(t, certs.MakeFor(w.dir, name, "", name))
	}
	return w
}

// startDetourWorld starts regions of one node each, and lets them measure their links.
func startDetourWorld(t *testing.T, regions ...string) *detourWorld {
	w := newDetourWorld(t, regions...)
	for _, name := range regions {
		w.start(name, 0)
	}
	w.settle()
	return w
}

func (w *detourWorld) settle() { time.Sleep(7 * time.Second) } // virtual time

// start starts a node of a region, by the index of its address.
func (w *detourWorld) start(name string, index int, checks ...rpc.Check) *detourNode {
	t, at := w.t, func(file string) string { return filepath.Join(w.dir, file) }
	countDial := func(address string) {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.dials[[2]string{name, address}]++
	}
	network, err := transport.TLS(watchedNetwork{w.Region(name), countDial}, transport.TLSConfig{
		CAFile: at("ca.pem"), CertFile: at(name + ".pem"), KeyFile: at(name + ".key"),
	})
	require.NoError(t, err)
	listener, err := network.Listen(t.Context(), w.addresses[name][index])
	require.NoError(t, err)
	links, err := New(Config{
		Peers: w.linksOf(name), Network: network, Logger: slog.New(slog.DiscardHandler),
		OnDetour: func(to, via string) func() {
			w.mu.Lock()
			defer w.mu.Unlock()
			w.detours = append(w.detours, name+" "+to+" "+via)
			return func() {}
		},
	})
	require.NoError(t, err)
	server, r := rpc.NewServer(checks...), region.New(name, nil, links)
	n := &detourNode{Links: links, service: Register(server)}
	n.service.Node = w.addresses[name][index]
	n.service.URL = "https://" + name + ".example.net"
	n.service.IsCutOff = n.isCutOff.Load
	n.service.Open(r, n)
	n.service.CarryDetours(links)
	links.Follow(r, nil)
	go func() { _ = server.Serve(listener) }() // until it is stopped
	n.stop = func() {
		server.Stop()
		require.NoError(t, links.Close())
	}
	t.Cleanup(n.stop)
	if index == 0 {
		w.nodes[name] = n
	}
	return n
}

func (w *detourWorld) linksOf(name string) map[string][]string {
	links := make(map[string][]string)
	for other, addresses := range w.addresses {
		if other != name {
			links[other] = addresses
		}
	}
	return links
}

// begunDetours returns the detours that have begun so far.
func (w *detourWorld) begunDetours() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.detours
}

// countDials returns how often a region has dialed an address so far.
func (w *detourWorld) countDials(from, address string) int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.dials[[2]string{from, address}]
}

// call makes a request to another region, as files and presence do.
func (w *detourWorld) call(from, to string, timeout time.Duration) error {
	conn, err := w.nodes[from].Conn(to)
	require.NoError(w.t, err)
	ctx, cancel := context.WithTimeout(w.t.Context(), timeout)
	defer cancel()
	_, err = linkpb.NewRegionClient(conn).Greet(ctx, &linkpb.GreetRequest{})
	return err
}

// within waits until a condition holds, and returns how long that took.
func (w *detourWorld) within(limit time.Duration, what string, holds func() bool) time.Duration {
	w.t.Helper()
	start := time.Now()
	for !holds() {
		require.Less(w.t, time.Since(start), limit, what)
		time.Sleep(50 * time.Millisecond) // virtual time
	}
	require.LessOrEqual(w.t, time.Since(start), limit, what)
	return time.Since(start)
}

// reaches waits until us and eu answer each other on a path.
func (w *detourWorld) reaches(via string, limit time.Duration) time.Duration {
	w.t.Helper()
	return w.within(limit, "a path via "+via, func() bool {
		return w.nodes[us].Via(eu) == via && w.nodes[eu].Via(us) == via &&
			w.call(us, eu, time.Second) == nil && w.call(eu, us, time.Second) == nil
	})
}
