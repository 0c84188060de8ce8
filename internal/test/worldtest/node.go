package worldtest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/node"
	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/files"
)

// Each node has these ports, at a loopback address of its own.
const (
	edgePort   = "8080"
	adminPort  = "9080"
	peerPort   = "7946"
	gossipPort = "7947"
)

// Node is a machine of a Region. Its name, addresses, disk and clock outlast its process.
type Node struct {
	Name string
	// Clock is the machine's wall clock.
	Clock clock.Settable

	reserves atomic.Pointer[float64] // nil until SetFreeReserves

	region   *Region
	ip       string
	isClone  bool
	recovery node.Recovery // for the next start
	running  *node.Node    // nil while it is stopped
	host     *host         // the connections of running
}

// IsRunning reports whether the node has started and not stopped since.
func (n *Node) IsRunning() bool { return n.running != nil }

// Running returns the node, or nil while it is stopped.
func (n *Node) Running() *node.Node { return n.running }

// URL returns the node's URL for clients.
func (n *Node) URL() string { return "http://" + n.address(edgePort) }

// Admin returns an operator's client for the node.
func (n *Node) Admin() *admin.Client {
	return &admin.Client{URL: "http://" + n.address(adminPort), HTTP: n.region.world.HTTP}
}

// AdminHeader returns the header with which a request that bypasses Admin presents the node's own credential.
func (n *Node) AdminHeader() http.Header {
	text, _ := os.ReadFile(filepath.Join(n.dir(), "admin.credential")) // without it, the node refuses the request
	_, secret, _ := strings.Cut(strings.TrimSpace(string(text)), "\n")
	return http.Header{"Authorization": {"Bearer " + secret}}
}

// PeerAddress returns the node's address for other nodes and regions.
func (n *Node) PeerAddress() string { return n.address(peerPort) }

func (n *Node) address(port string) string { return net.JoinHostPort(n.ip, port) }

func (n *Node) dir() string {
	if n.isClone {
		return filepath.Join(n.region.Dir(), n.Name+"-clone")
	}
	return filepath.Join(n.region.Dir(), n.Name)
}

// Start starts the node, and returns when it serves clients. That needs a majority of the region's voters.
func (n *Node) Start() {
	n.region.world.t.Helper()
	n.region.world.startNodes([]*Node{n})
}

// Stop shuts the node down in order: it hands over its clients and its shards.
func (n *Node) Stop() {
	n.region.world.t.Helper()
	require.NoError(n.region.world.t, closeNodes([]*Node{n}, false))
}

// Crash breaks all the node's connections before it stops, so that it tells nobody and hands nothing over.
func (n *Node) Crash() {
	n.region.world.t.Helper()
	require.NoError(n.region.world.t, closeNodes([]*Node{n}, true))
}

// startNodes starts those nodes that aren't running in parallel, because the voters of a region wait for each other.
func (w *World) startNodes(nodes []*Node) {
	w.t.Helper()
	ctx, cancel := context.WithTimeout(w.t.Context(), Patience)
	defer cancel()
	nodes = slices.DeleteFunc(slices.Clone(nodes), (*Node).IsRunning)
	for _, n := range nodes {
		require.NoError(w.t, n.create(ctx), n.Name)
	}
	var starting errgroup.Group
	for _, n := range nodes {
		starting.Go(func() error { return n.running.Start(ctx) })
	}
	require.NoError(w.t, starting.Wait())
}

// closeNodes stops those nodes that run, in parallel.
func closeNodes(nodes []*Node, isCrash bool) error {
	var closing errgroup.Group
	nodes = slices.DeleteFunc(slices.Clone(nodes), func(n *Node) bool { return !n.IsRunning() })
	for _, n := range nodes {
		if isCrash {
			n.host.unplug()
		}
	}

	for _, n := range nodes {
		running := n.running
		n.running = nil
		closing.Go(func() error {
			defer n.host.unplug() // as the end of a process does
			if !isCrash {
				running.Retire()
			}
			return running.Close()
		})
	}
	return closing.Wait()
}

// create opens the node's listeners, and sets running.
func (n *Node) create(ctx context.Context) error {
	r, w := n.region, n.region.world
	cfg := n.config()
	if err := os.MkdirAll(cfg.Files.To, 0o750); err != nil {
		return err
	}

	storage := files.NewFolder(cfg.Files.To, 0) // works even if the disk is nearly full
	storage.Now = time.Now

	n.host = newHost(w.WAN.Region(r.Name))
	dev := node.DevOptions{
		Listeners:                 &node.Listeners{},
		WAN:                       w.WAN,
		Network:                   n.host,
		FileStorage:               storage,
		SegmentBytes:              cmp.Or(w.cfg.SegmentBytes, 256<<10),
		StoreNotificationSettings: true,
		MaxEntryVersion:           r.EntryVersion,
		FreeReserves:              n.freeReserves,
		Load:                      func() float64 { return 1 }, // the machine's would differ between runs of one seed
	}
	if cfg.FilesTo() == "" {
		dev.FileStorage = nil
	}
	if observe := w.cfg.ObserveCommand; observe != nil {
		dev.ObserveCommand = func(command *logpb.Command) { observe(r.Name, command) }
	}

	var errs [4]error
	dev.Listeners.Edge, errs[0] = n.host.Listen(ctx, cfg.Edge.Listen)
	dev.Listeners.Admin, errs[1] = n.host.Listen(ctx, cfg.Admin.Listen)
	dev.Listeners.Peer, errs[2] = n.host.Listen(ctx, cfg.Peer.Listen)
	if cfg.Gossip.Enabled() {
		dev.Gossip, errs[3] = w.packets.Listen(ctx, n.host, cfg.Gossip.Listen, n.host.reaches)
	}
	if err := errors.Join(errs[:]...); err != nil {
		return fmt.Errorf("listen: %w", err)
	}

	opts := node.Options{Logger: w.cfg.Logger.With("node", n.Name), Now: n.Clock.Now, Recovery: n.recovery, Dev: dev}
	n.recovery = node.Recovery{}
	var err error
	n.running, err = node.New(ctx, cfg, opts)
	return err
}

// config returns the node's configuration: the defaults of parley serve, and what links the World.
func (n *Node) config() *config.Config {
	r, w := n.region, n.region.world
	c := config.Defaults()
	c.Region, c.Node, c.DataDir = r.Name, n.Name, n.dir()
	c.Edge.Listen, c.Admin.Listen, c.Peer.Listen = n.address(edgePort), n.address(adminPort), n.address(peerPort)
	c.Standby, c.Zones = w.cfg.Standbys[r.Name], w.cfg.Zones

	c.Auth.Keys = []config.Key{
		{SecretFile: w.secretFile()},
		{SecretFile: w.participantSecretFile(), Role: string(w.ParticipantKey.Role)},
		{SecretFile: w.serviceSecretFile(), Role: string(w.ServiceKey.Role)},
	}
	c.Log.Shards, c.Log.FinalizeAfter, c.Log.ReserveBytes = w.cfg.Shards, 0, 1
	c.Store.URL, c.Store.Zone = w.cfg.Database, r.Name
	c.Files.To, c.Files.Zone = r.filesDir(), r.Name

	for _, voter := range r.Nodes {
		c.Log.Voters = append(c.Log.Voters, voter.Name)
		if voter.Name != n.Name {
			c.Gossip.Listen, c.Gossip.Join = n.address(gossipPort), append(c.Gossip.Join, voter.address(gossipPort))
		}
	}

	c.Links = make(map[string][]string)
	for _, other := range w.nodes() {
		if name := other.region.Name; name != r.Name {
			c.Links[name] = append(c.Links[name], other.address(peerPort))
		}
	}

	for _, configure := range []func(*config.Config){w.cfg.Configure, r.Configure} {
		if configure != nil {
			configure(c)
		}
	}
	return c
}

// SetTightDisk sets whether the node reports too little disk space for the backfills that nothing depends on.
func (n *Node) SetTightDisk(isTight bool) { n.SetFreeReserves(reservesIf(isTight)) }

// SetFreeReserves sets the free disk space that the node reports, in multiples of log.reserve_bytes.
func (n *Node) SetFreeReserves(reserves float64) { n.reserves.Store(&reserves) }

// freeReserves stands in for the machine's free disk space.
func (n *Node) freeReserves() float64 {
	return *cmp.Or(n.reserves.Load(), new(reservesIf(n.region.world.cfg.HasTightDisks)))
}

func reservesIf(isTight bool) float64 {
	if isTight {
		return 4
	}
	return 50
}
