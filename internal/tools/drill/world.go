package drill

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/goccy/go-yaml"
	"golang.org/x/sync/errgroup"

	"github.com/parley-chat/parley/internal/tools/dev"
	"github.com/parley-chat/parley/internal/tools/localnode"
	"github.com/parley-chat/parley/internal/tools/pgserver"
	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/transport/wan"
	"github.com/parley-chat/parley/region/store"
)

// world is a service on this machine.
type world struct {
	program string
	dir     string
	secret  []byte
	regions []*region
	wan     *wan.WAN
	log     *slog.Logger // of the users' clients

	outage   time.Duration // how long a fault lasts
	patience time.Duration // how long a service may take to recover after a fault

	usersPerNode int // 0 means perRegion users on each region's first node

	ctx        context.Context // of all connections between regions
	cancel     context.CancelFunc
	forwarding sync.WaitGroup
	listeners  []net.Listener
	logFile    *os.File
}

type region struct {
	name    string
	standby string // the region that serves its users while it is lost, or ""
	nodes   []*node
	// spare runs only while a fault makes it a voter. A region with a spare has log.replicas, set to its number of
	// nodes, so that at all other times each node has every shard. It is nil if no fault needs it.
	spare *node

	dir       string // has the data of its nodes, and its file storage
	isMounted bool   // whether dir is a disk of its own

	database    *pgserver.Server // nil if no fault needs it
	databaseURL string
}

// newWorld prepares the nodes of some regions, and the network between the regions. It starts no node.
func newWorld(ctx context.Context, cfg Config, dir string) (*world, error) {
	names := dev.RegionNames(cfg.Regions)
	table, err := wan.Load("true", names)
	if err != nil {
		return nil, err
	}

	secret := make([]byte, 32)
	_, _ = rand.Read(secret) // never fails
	w := &world{
		program:  cfg.Program,
		dir:      dir,
		secret:   []byte(hex.EncodeToString(secret)),
		wan:      wan.New(transport.TCP(), table, wan.Config{}),
		outage:   cmp.Or(cfg.Outage, 10*time.Second),
		patience: 2 * time.Minute,
	}
	w.ctx, w.cancel = context.WithCancel(ctx)

	if err := os.WriteFile(filepath.Join(dir, "secret"), w.secret, 0o600); err != nil {
		return w, err
	}
	if w.logFile, err = os.Create(filepath.Join(dir, "clients.log")); err != nil {
		return w, err
	}
	w.log = slog.New(slog.NewTextHandler(w.logFile, nil))

	var nodeNames []string
	for _, name := range names {
		for i := range cfg.Nodes {
			nodeNames = append(nodeNames, fmt.Sprint(name, "-", i+1))
		}
	}
	nodes, err := localnode.New(ctx, append(nodeNames, fmt.Sprint(names[0], "-", cfg.Nodes+1))...)
	if err != nil {
		return w, err
	}

	for _, name := range names {
		r := &region{name: name, dir: filepath.Join(dir, name)}
		for _, n := range nodes[:cfg.Nodes] {
			r.nodes = append(r.nodes, &node{world: w, Node: n, dataDir: filepath.Join(r.dir, n.Name)})
		}
		nodes = nodes[cfg.Nodes:]
		w.regions = append(w.regions, r)
	}

	if err := w.prepareFaults(ctx, cfg, nodes[0]); err != nil {
		return w, err
	}

	for i, r := range w.regions {
		if cfg.Standby {
			r.standby = names[(i+1)%len(names)]
		}
		links, err := w.linksOf(r)
		if err != nil {
			return w, err
		}
		for _, n := range r.nodesAndSpare() {
			if err := os.WriteFile(n.file(".yaml"), n.config(r, links), 0o600); err != nil {
				return w, err
			}
		}
	}

	return w, nil
}

// prepareFaults creates the regions' folders, and what the chosen faults need: a packet filter, disks, databases and
// a spare node.
func (w *world) prepareFaults(ctx context.Context, cfg Config, spare localnode.Node) error {
	kinds, _, err := chosen(cfg)
	if err != nil {
		return err
	}

	if r := w.regions[0]; slices.ContainsFunc(kinds, func(f fault) bool { return f.movesShards }) {
		r.spare = &node{world: w, Node: spare, dataDir: filepath.Join(r.dir, spare.Name)}
	}
	if needSandbox(kinds) {
		if err := w.setUpNetwork(ctx); err != nil {
			return err
		}
	}

	for _, r := range w.regions {
		if err := os.Mkdir(r.dir, 0o700); err != nil {
			return err
		}
		if includes(kinds, "power") {
			if err := r.createDisk(ctx); err != nil {
				return err
			}
		}
		if err := os.Mkdir(r.fileStorage(), 0o700); err != nil {
			return err
		}
	}

	if includes(kinds, "database") {
		return w.startDatabases(ctx)
	}
	return nil
}

// fileStorage returns the folder for the files that users send.
func (r *region) fileStorage() string { return filepath.Join(r.dir, "files") }

// startDatabases gives each region a database.
func (w *world) startDatabases(ctx context.Context) error {
	starting, ctx := errgroup.WithContext(ctx)
	for _, r := range w.regions {
		starting.Go(func() (err error) {
			if r.database, err = pgserver.New(ctx); err != nil {
				return err
			}
			if r.databaseURL, err = r.database.CreateDatabase(ctx, "parley"); err != nil {
				return err
			}
			_, err = store.Migrate(ctx, r.databaseURL, store.Regions{Names: []string{r.name}})
			return err
		})
	}
	return starting.Wait()
}

// linksOf opens addresses through which a region's nodes reach the nodes in other regions.
func (w *world) linksOf(from *region) (map[string][]string, error) {
	links := make(map[string][]string)
	for _, to := range w.regions {
		if to == from {
			continue
		}

		for _, n := range to.nodes {
			// The network recognises a region by its listeners, so the last step is a connection of its own.
			arrival, err := w.forward(w.wan.Region(to.name), transport.TCP(), n.Peer)
			if err != nil {
				return nil, err
			}
			departure, err := w.forward(transport.TCP(), w.wan.Region(from.name), arrival)
			if err != nil {
				return nil, err
			}
			links[to.name] = append(links[to.name], departure)
		}
	}

	return links, nil
}

// forward listens in one network, and connects each client to an address in another one. It returns the address of the
// listener.
func (w *world) forward(in, out transport.Network, to string) (string, error) {
	l, err := in.Listen(w.ctx, "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	w.listeners = append(w.listeners, l)

	w.forwarding.Go(func() {
		for {
			client, err := l.Accept()
			if err != nil {
				return // closed
			}

			w.forwarding.Go(func() {
				defer client.Close()
				server, err := out.Dial(w.ctx, to)
				if err != nil {
					return
				}
				defer context.AfterFunc(w.ctx, func() { _ = client.Close() })()

				done := make(chan struct{})
				go func() {
					_, _ = io.Copy(server, client)
					_ = server.Close()
					close(done)
				}()
				_, _ = io.Copy(client, server) // the ends of both connections are the only errors
				_ = client.Close()
				<-done
			})
		}
	})

	return l.Addr().String(), nil
}

// start starts all nodes and waits until all regions work.
func (w *world) start(ctx context.Context) error {
	for _, n := range w.nodes() {
		if err := n.start(); err != nil {
			return err
		}
	}
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	return w.settle(ctx)
}

// nodes returns all nodes.
func (w *world) nodes() (all []*node) {
	for _, r := range w.regions {
		all = append(all, r.nodes...)
	}
	return all
}

// nodesAndSpare returns the region's nodes, and its spare if it has one.
func (r *region) nodesAndSpare() []*node {
	if r.spare == nil {
		return r.nodes
	}
	return append(slices.Clone(r.nodes), r.spare)
}

// close ends all processes and connections.
func (w *world) close() error {
	for _, r := range w.regions {
		for _, n := range r.nodesAndSpare() {
			n.kill()
		}
	}
	w.cancel()

	var errs []error
	for _, l := range w.listeners {
		errs = append(errs, l.Close())
	}
	for _, r := range w.regions {
		errs = append(errs, r.unmount(w.ctx))
		if r.database != nil {
			errs = append(errs, r.database.Remove())
		}
	}

	errs = append(errs, w.wan.Close())
	w.forwarding.Wait()
	if w.logFile != nil {
		errs = append(errs, w.logFile.Close())
	}
	return errors.Join(errs...)
}

// config returns the configuration of a node.
func (n *node) config(r *region, links map[string][]string) []byte {
	all := make([]localnode.Node, len(r.nodes))
	for i, other := range r.nodes {
		all[i] = other.Node
	}

	settings := n.Settings(r.name, n.dataDir, filepath.Join(n.world.dir, "secret"), all)
	settings["links"] = links
	settings["files"] = map[string]any{"to": r.fileStorage()}
	if r.standby != "" {
		settings["standby"] = r.standby
	}
	if r.spare != nil {
		localnode.LogSettings(settings)["replicas"] = len(r.nodes)
	}
	if r.database != nil {
		// The shortest retention, so that the final histories come from the databases.
		localnode.LogSettings(settings)["keep"] = "1m"
		settings["store"] = map[string]any{"url": r.databaseURL}
	}

	text, err := yaml.Marshal(settings)
	if err != nil {
		panic(err) // the configuration is valid
	}
	return text
}
