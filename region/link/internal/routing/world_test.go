package routing

import (
	"context"
	"log/slog"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/transport/certs"
	"github.com/parley-chat/parley/internal/transport/rpc"
	"github.com/parley-chat/parley/internal/transport/transporttest"
	"github.com/parley-chat/parley/internal/transport/wan"
	"github.com/parley-chat/parley/region/link/linkpb"
)

// The regions of a world. The round trips are 70 ms from us to eu, and 306 ms through ap.
const us, eu, ap, sa = "us-east", "eu-west", "ap-south", "sa-east"

// world has regions that only route, with mutual TLS and the delays of real regions. It needs virtual time.
type world struct {
	*wan.WAN
	t         *testing.T
	dir       string
	addresses map[string][]string
	nodes     map[string]*node // the first node of each region

	mu      sync.Mutex
	detours []string // all that have begun, as "from to via"
}

// node has routers, carries detours, and answers greetings.
type node struct {
	*Table
	linkpb.UnimplementedRegionServer

	service *TunnelService
	stop    func()
}

func (*node) Greet(context.Context, *linkpb.GreetRequest) (*linkpb.GreetReply, error) {
	return &linkpb.GreetReply{}, nil
}

// newWorld returns regions of one node each. None runs yet.
func newWorld(t *testing.T, regions ...string) *world {
	table, err := wan.Load("true", regions)
	require.NoError(t, err)
	w := &world{
		WAN: wan.New(transporttest.NewMemory(), table, wan.Config{}), t: t, dir: t.TempDir(),
		addresses: make(map[string][]string), nodes: make(map[string]*node),
	}
	t.Cleanup(func() { require.NoError(t, w.Close()) })
	for _, name := range regions {
		w.addresses[name] = []string{name + ":1"}
		require.NoError(t, certs.MakeFor(w.dir, name, "", name))
	}
	return w
}

// startWorld starts regions of one node each, and lets them measure their links.
func startWorld(t *testing.T, regions ...string) *world {
	w := newWorld(t, regions...)
	for _, name := range regions {
		w.start(name, 0)
	}
	w.settle()
	return w
}

func (w *world) settle() { time.Sleep(7 * time.Second) } // virtual time

// start starts a node of a region, by the index of its address.
func (w *world) start(name string, index int, checks ...rpc.Check) *node {
	t, at := w.t, func(file string) string { return filepath.Join(w.dir, file) }
	network, err := transport.TLS(w.Region(name), transport.TLSConfig{
		CAFile: at("ca.pem"), CertFile: at(name + ".pem"), KeyFile: at(name + ".key"),
	})
	require.NoError(t, err)
	listener, err := network.Listen(t.Context(), w.addresses[name][index])
	require.NoError(t, err)

	table := NewTable(Options{
		Network: network, Logger: slog.New(slog.DiscardHandler),
		OnDetour: func(to, via string) func() {
			w.mu.Lock()
			defer w.mu.Unlock()
			w.detours = append(w.detours, name+" "+to+" "+via)
			return func() {}
		},
	})
	table.SetRegion(name)
	routers, err := table.SetAddresses(w.linksOf(name))
	require.NoError(t, err)

	server := rpc.NewServer(checks...)
	n := &node{Table: table, service: RegisterTunnelService(server)}
	n.service.Carry(table)
	linkpb.RegisterRegionServer(server, n)
	go func() { _ = server.Serve(listener) }() // until it is stopped

	n.stop = func() {
		server.Stop()
		table.Clear()
		for _, r := range routers {
			r.Close()
		}
	}
	t.Cleanup(n.stop)
	if index == 0 {
		w.nodes[name] = n
	}
	return n
}

func (w *world) linksOf(name string) map[string][]string {
	links := make(map[string][]string)
	for other, addresses := range w.addresses {
		if other != name {
			links[other] = addresses
		}
	}
	return links
}

// begunDetours returns the detours that have begun so far.
func (w *world) begunDetours() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.detours
}

func (w *world) router(from, to string) *Router { return w.nodes[from].all()[to] }

// via returns the region through which one region reaches another, or "" for the direct link.
func (w *world) via(from, to string) string { return w.router(from, to).Route().Via() }

// call makes a request to another region.
func (w *world) call(from, to string, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(w.t.Context(), timeout)
	defer cancel()
	_, err := linkpb.NewRegionClient(w.router(from, to)).Greet(ctx, &linkpb.GreetRequest{})
	return err
}

// within waits until a condition holds, and returns how long that took.
func (w *world) within(limit time.Duration, what string, holds func() bool) time.Duration {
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
func (w *world) reaches(via string, limit time.Duration) time.Duration {
	w.t.Helper()
	return w.within(limit, "a path via "+via, func() bool {
		return w.via(us, eu) == via && w.via(eu, us) == via &&
			w.call(us, eu, time.Second) == nil && w.call(eu, us, time.Second) == nil
	})
}
