package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/hashicorp/memberlist"
	"golang.org/x/sync/singleflight"
	"google.golang.org/grpc"

	"github.com/parley-chat/parley/cluster"
	"github.com/parley-chat/parley/cluster/encryption"
	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/cluster/latency"
	"github.com/parley-chat/parley/cluster/presence"
	"github.com/parley-chat/parley/cluster/report"
	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge"
	"github.com/parley-chat/parley/edge/signin"
	"github.com/parley-chat/parley/internal/server/adminserver"
	"github.com/parley-chat/parley/internal/server/turn"
	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/transport/wan"
	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/files"
	"github.com/parley-chat/parley/region/job"
	"github.com/parley-chat/parley/region/keyring"
	"github.com/parley-chat/parley/region/link"
	"github.com/parley-chat/parley/region/notify"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/search"
	"github.com/parley-chat/parley/region/store"
)

// Options has what a configuration file cannot express.
type Options struct {
	Logger *slog.Logger
	Now    func() time.Time // nil means time.Now
	// Recovery makes Start recover the region, as parley serve --recover does.
	Recovery Recovery
	Dev      DevOptions
	// LoadNext reads the configuration that the next start would use. It may be nil.
	LoadNext func() (*config.Config, error)
}

// DevOptions adapt a node to sharing a process with other nodes. Each zero value means the behavior of parley serve.
type DevOptions struct {
	// Listeners replace the listen addresses, and are used as they are. The node owns them, even if New fails.
	Listeners *Listeners
	// WAN is the emulated network to other nodes. The admin API can change it.
	WAN *wan.WAN
	// Network replaces the network of WAN or the operating system, for peers and for probes.
	Network transport.Network
	// Gossip replaces the sockets at gossip.listen.
	Gossip memberlist.Transport
	// RegionURL is the region's URL for clients, if it differs from the node's.
	RegionURL string
	// FileStorage replaces files.to.
	FileStorage files.Bucket
	// SegmentBytes is the size of the commit log's preallocated files.
	SegmentBytes int
	// MeasureInterval is how often latency measurements are written.
	MeasureInterval time.Duration
	// StoreNotificationSettings lets users save notification settings although no channel is configured.
	StoreNotificationSettings bool
	// ForgetGossipAddresses keeps the node from saving the addresses of other nodes for its next start.
	ForgetGossipAddresses bool
	// MaxEntryVersion keeps the region at the previous entry version, as if a voter ran the previous release.
	MaxEntryVersion uint32
	// FreeReserves is as in cluster.Config.
	FreeReserves func() float64
	// ObserveCommand is as in commitlog.Config.
	ObserveCommand func(*logpb.Command)
	// Load is as in commitlog.Config.
	Load func() float64
}

// network returns the network between the nodes of a region and their peers.
func (d DevOptions) network(region string) transport.Network {
	switch {
	case d.Network != nil:
		return d.Network
	case d.WAN != nil:
		return d.WAN.Region(region)
	}
	return transport.TCP()
}

// Node serves the users of a region.
type Node struct {
	// The core, set by New.
	cfg        *config.Config // as of the start
	loaded     *configFiles
	dev        DevOptions
	log        *slog.Logger
	now        func() time.Time
	steady     *clock.Steady // now without its jumps
	url        string        // of the region, for clients
	listeners  Listeners
	limiter    *clientLimiter // nil with DevOptions.Listeners
	http       httpServers
	members    *gossip.Members
	metrics    metrics
	jobs       *job.Runner
	peerServer *grpc.Server // for other nodes and regions
	report     *report.Reporter
	calls      *regioncall.Server // on peerServer
	nodeCalls  *adminserver.NodeService
	commitLog  commitlog.Config
	recovery   recovery
	keyring    *keyring.Keyring                  // also without keys
	storage    atomic.Pointer[declaredStorage]   // changes with a reload
	inUse      atomic.Pointer[config.Config]     // cfg, with the changes that reloads have applied
	shared     atomic.Pointer[map[string]string] // inUse.Shared(), which every status needs
	gossipKeys atomic.Pointer[[][]byte]          // in use; change with a reload
	pending    atomic.Pointer[[]string]          // the reloaded settings that need a restart

	loadNext      func() (*config.Config, error) // may be nil
	restartChecks singleflight.Group
	checkBinary   func(context.Context) error // nil unless Serve runs the node
	isAskedToStop func() bool                 // likewise
	crashes       crashRecord                 // see crashesPart
	restarts      chan string                 // to Serve: the node that has asked for a restart

	parts      []*part
	background background

	// What parts provide to each other.
	cluster    *cluster.Cluster
	links      *link.Links
	region     *region.Region
	encryption *encryption.Manager
	files      *files.Files     // nil without file storage
	database   *store.Store     // nil without a database
	notifier   *notify.Notifier // nil without notifications
	search     search.Indexes   // nil without search
	latency    *latency.Recorder
	edge       *edge.Server
	turn       *turn.Service
	presence   *presence.Tracker
	admin      *adminserver.Backend
	issuer     *signin.Issuer         // nil without single sign-on; changes with a reload
	signInPage atomic.Pointer[string] // changes with a reload

	stopListing context.CancelFunc // ends the job of targetsPart; nil before that has started

	startedSearch atomic.Pointer[search.Indexes] // search, for goroutines that began before it started
	checkedRegion atomic.Pointer[region.Region]  // region, for the peer port, once rollbackPart has started
}

// New reads the files that a configuration names, opens the listeners, and starts gossip. The caller must close the
// node, and must not change cfg.
func New(ctx context.Context, cfg *config.Config, opts Options) (_ *Node, err error) {
	n := &Node{cfg: cfg, dev: opts.Dev, log: opts.Logger, now: opts.Now, recovery: recovery{Recovery: opts.Recovery}}
	if n.now == nil {
		n.now = time.Now
	}
	n.loadNext = opts.LoadNext
	n.steady = clock.NewSteady(n.now)
	if n.dev.Listeners != nil {
		n.listeners = *n.dev.Listeners
	}
	defer func() {
		if err != nil {
			n.loaded.acme.Close()
			err = errors.Join(err, n.listeners.Close())
		}
	}()

	if n.loaded, err = readConfigFiles(cfg, n.dev.network(cfg.Region), n.log); err != nil {
		return nil, err
	}
	n.keyring = keyring.New(n.loaded.encryptionKeys, n.loaded.lostKeys...)
	if n.dev.FileStorage != nil {
		n.loaded.fileStorage = n.dev.FileStorage
	}

	if n.dev.Listeners == nil {
		if err := n.listen(ctx); err != nil {
			return nil, err
		}
	}
	n.url = cmp.Or(n.dev.RegionURL, n.ownURL())

	if n.members, err = n.startGossip(); err != nil {
		return nil, err
	}

	n.storage.Store(storageOf(cfg))
	n.commitLog = n.commitLogConfig()
	n.metrics = newMetrics(cfg.Region, cfg.Node, n.loaded.certificateValidities)
	n.jobs = &job.Runner{Logger: n.log, Leadership: n.waitForLeadership}
	n.metrics.register(n.jobs)

	n.calls, n.peerServer = n.newPeerServer()
	n.report = report.Register(n.peerServer, cfg.Node, n.members)
	n.setInUse(cfg)
	n.nodeCalls = adminserver.RegisterNodeService(n.peerServer, process{n})

	n.background.ctx, n.background.cancel = context.WithCancel(context.Background())
	n.startHTTP()
	return n, nil
}

// Start returns when the node serves clients, which requires a majority of the region's voters.
func (n *Node) Start(ctx context.Context) error {
	if err := n.startParts(ctx); err != nil {
		return fmt.Errorf("node %s: %w", n.cfg.Node, err)
	}
	n.members.MarkServing()
	n.publishStatus()
	n.runParts()
	n.admin.ServeCalls(n.calls)
	n.calls.Complete()
	n.nodeCalls.SetBackend(n.admin, n.cluster.Conn)
	n.http.clients.set(n.clientHandler())
	n.http.admin.set(adminserver.Handler(n.admin, n.metrics.handler()))
	return nil
}

// leaveTimeout limits the wait for other nodes to acknowledge that this one is leaving.
const leaveTimeout = time.Second

// Close shuts the node down. Requests stop before the parts that serve them do. Gossip stops last, because the commit
// log needs the other voters' addresses to hand over its shards.
func (n *Node) Close() error {
	n.members.MarkStopping()
	if n.edge != nil {
		n.drainClients()
	}
	n.loaded.acme.Close()
	errs := []error{n.http.close(), n.closeParts()}
	if n.listeners.Peer != nil { // the cluster has not taken it over
		errs = append(errs, n.listeners.Peer.Close())
	}
	ctx, cancel := context.WithTimeout(context.Background(), leaveTimeout)
	defer cancel()
	n.members.Leave(ctx)
	n.members.Close()
	return errors.Join(errs...)
}

// Members returns the node's view of the nodes in its region.
func (n *Node) Members() *gossip.Members { return n.members }

// Cluster returns the node's access to the region's commit log. It is nil before Start.
func (n *Node) Cluster() *cluster.Cluster { return n.cluster }

// Region returns the node's region. It is nil before Start.
func (n *Node) Region() *region.Region { return n.region }

// Links returns the node's links to other regions. It is nil before Start.
func (n *Node) Links() *link.Links { return n.links }
