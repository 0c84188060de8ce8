package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
	"google.golang.org/grpc"

	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/cluster/internal/clusterpb"
	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/transport/rpc"
	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/job"
	"github.com/parley-chat/parley/region/shard"
)

// Config configures a node of a region.
type Config struct {
	Node     string
	Members  *gossip.Members
	Network  transport.Network
	Listener net.Listener // for other nodes and regions; the cluster closes it
	// Server serves gRPC on the port, with all services that are registered with it. The cluster stops it.
	Server *grpc.Server
	// Voters are the nodes that bootstrap the log together. Other nodes have no log until they are made voters. With
	// Replicas, only the Founders among them bootstrap it, and the others receive shards later.
	Voters []string
	// Replicas is the number of voters of each shard; 0 means that every voter has every shard.
	Replicas int
	// ReplaceAfter is how long a voter of a placed region may be down before its shards move to others; 0 means
	// forever.
	ReplaceAfter time.Duration
	// IndexProgress returns the fraction of a local shard's search index that is built, from 0 to 1. In a placed
	// region, a voter gets its vote only at 1. It must not block. Nil means that there is no index.
	IndexProgress func(shard int) float64
	Log           commitlog.Config // without Node and Peers
	// FinalizeAfter is how long all voters must support a newer version of the log's entries before the leader starts
	// to write it. 0 means at once.
	FinalizeAfter time.Duration
	// CheckRegions returns an error if another region is too old for this one's log to be converted. It may be nil.
	CheckRegions func(context.Context) error
	// MaxEntryVersion limits the version of the entries that this node writes, as if a voter ran an older binary. It is
	// for tests; 0 means no limit.
	MaxEntryVersion uint32
	// UploadReserve is the free space that uploads need, if they may go to the log's disk.
	UploadReserve uint64
	// FreeReserves replaces this node's part of LeastDiskSpace, for tests. It may be nil.
	FreeReserves func() float64
	// ManageInterval is how often the node checks its clock and its role as a voter; 0 means a second.
	ManageInterval time.Duration
	// OnStarting is called before the cluster waits for a leader of each shard. LocalShards and Conn can be used from
	// then on. It may be nil.
	OnStarting func(*Cluster)
	// Jobs runs the periodic work. Nil means a runner whose metrics are not exported.
	Jobs   *job.Runner
	Logger *slog.Logger

	beforeStep func(context.Context, *logpb.ReplicaMove) // called by the controller, for tests; may be nil
}

// Cluster gives a node access to the other nodes of its region, and to the region's log.
type Cluster struct {
	cfg            Config
	port           *port
	shards         []shard.Shard
	serving        sync.WaitGroup
	lifetime       context.Context    // ends when Close begins, which stops the goroutines in managing
	cancel         context.CancelFunc // ends lifetime
	managing       sync.WaitGroup
	opened         chan struct{} // closed when shards is complete
	superseded     chan struct{} // see Superseded
	supersededOnce sync.Once
	side           side
	sharedVersion  atomic.Uint32 // the version of entries that all voters can read
	clocks         *clocks
	loss           transport.LossMeter // watches the connections that this node opens to others

	diskSamples sync.Map // by shard, the latest diskSample

	table    atomic.Pointer[logpb.Placement] // see Placement
	learning sync.Mutex                      // serializes changes of table and its file
	absences absences
	moving   chan struct{} // signaled when the controller is waiting for this node to receive a shard
	copied   atomic.Uint64 // bytes of the snapshot that this node has sent to the target of a move

	mu            sync.Mutex
	log           *commitlog.Log          // this node's log, or nil if it is not a voter
	changed       chan struct{}           // closed and replaced when log or its set of shards changes
	conns         map[string]*conn        // by name and address
	windows       map[string]*sendWindow  // by name
	bootstrapping map[int]*shardBootstrap // shards without a log, by number
	declinedUntil map[int]time.Time       // by shard, see declineLeadership
}

type conn struct {
	*grpc.ClientConn
	client clusterpb.NodeClient
}

// Start connects a node to the others, and returns when each shard has a leader. In a placed region, it waits for
// leaders only as long as a request would. The caller must close the cluster.
func Start(ctx context.Context, cfg Config) (*Cluster, error) {
	cfg.ManageInterval = cmp.Or(cfg.ManageInterval, defaultManageInterval)
	cfg.Jobs = cmp.Or(cfg.Jobs, &job.Runner{Logger: cfg.Logger})

	access := Access{
		Region:  cfg.Log.Region,
		Members: cfg.Members,
		Voters:  cfg.Voters,
		Logger:  cfg.Logger,
		Refused: &transport.Refusals{},
	}
	c := &Cluster{
		cfg:           cfg,
		port:          newPort(cfg.Listener, access, cfg.Logger),
		opened:        make(chan struct{}),
		superseded:    make(chan struct{}),
		absences:      absences{replaceAfter: cfg.ReplaceAfter},
		moving:        make(chan struct{}, 1),
		changed:       make(chan struct{}),
		conns:         make(map[string]*conn),
		windows:       make(map[string]*sendWindow),
		bootstrapping: make(map[int]*shardBootstrap),
		declinedUntil: make(map[int]time.Time),
	}
	c.lifetime, c.cancel = context.WithCancel(context.WithoutCancel(ctx))
	c.sharedVersion.Store(state.MinVersion)

	if c.cfg.Log.Now == nil {
		c.cfg.Log.Now = time.Now
	}
	if c.cfg.Log.StampClock == nil {
		c.cfg.Log.StampClock = clock.NewSteady(c.cfg.Log.Now)
	}
	c.clocks = newClocks(c)
	c.cfg.Log.CheckFitness = c.ClockError

	ctx, refuse := context.WithCancelCause(ctx)
	c.cfg.Log.CheckConversion = checkOnce(func() error {
		err := c.checkConversion(c.lifetime)
		if err != nil {
			refuse(err)
		}
		return err
	})

	clusterpb.RegisterNodeServer(cfg.Server, &service{cluster: c})
	c.serving.Go(c.port.run)
	c.serving.Go(func() {
		if err := cfg.Server.Serve(c.port.grpc); err != nil && !errors.Is(err, net.ErrClosed) {
			cfg.Logger.Error("peer listener closed", "err", err)
		}
	})

	if cfg.OnStarting != nil {
		cfg.OnStarting(c)
	}
	if err := c.open(ctx); err != nil {
		if cause := context.Cause(ctx); errors.Is(cause, ErrTooOld) {
			err = cause
		}
		return nil, errors.Join(err, c.Close(), c.announceDamage(err))
	}
	return c, nil
}

func (c *Cluster) open(ctx context.Context) error {
	c.cfg.Log.Node = c.cfg.Node
	c.cfg.Log.SharedVersion = c.SharedVersion
	if c.cfg.Members.IsFixed() {
		c.sharedVersion.Store(state.Version)
	} else {
		c.cfg.Members.AwaitFirstJoin()
		if err := c.checkMembers(state.MinVersion); err != nil {
			return err
		}

		c.cfg.Log.Peers = raftPeers{c}
		c.loadTable()
		c.loadSide()
		if err := c.chooseFirstSide(); err != nil {
			return err
		}
	}

	err := commitlog.ErrNoVoter
	if slices.Contains(Founders(c.cfg.Voters, c.cfg.Replicas), c.cfg.Node) || commitlog.Exists(c.cfg.Log.Dir) {
		if err = c.openLog(ctx); errors.Is(err, commitlog.ErrNoVoter) && !errors.Is(err, errPlaced) {
			c.cfg.Logger.Warn("this node is a non-voter: it only serves clients")
		}
	}
	if errors.Is(err, commitlog.ErrNoVoter) {
		err = c.advertiseNoLog()
	}
	if err != nil {
		return err
	}

	c.managing.Go(func() { c.clocks.run(c.lifetime) })
	c.managing.Go(func() { c.autoFinalize(c.lifetime) })

	// The voter manager starts before the wait for leaders, because a shard may have none until this node votes again.
	if !c.cfg.Members.IsFixed() {
		m := &voterManager{
			cluster:          c,
			leaderlessChecks: make(map[int]int),
			handovers:        make(map[int]handoverWait),
			maxEntryVersions: make(map[string]uint32),
		}
		c.managing.Go(func() { m.run(c.lifetime) })
		c.managing.Go(func() { c.followTable(c.lifetime) })
		c.managing.Go(func() { c.control(c.lifetime) })
	}

	if err := c.awaitShards(ctx); err != nil {
		return err
	}
	if err := c.awaitSide(ctx); err != nil {
		return err
	}
	close(c.opened)

	if log := c.currentLog(); log != nil {
		if _, err := c.advertiseLog(log); err != nil {
			return err
		}
	}
	return nil
}

// awaitShards sets shards, and waits for their leaders.
func (c *Cluster) awaitShards(ctx context.Context) error {
	for {
		attempt, cancel := context.WithTimeout(ctx, c.leaderTimeout())
		err := c.findLeaders(attempt)
		isLate := attempt.Err() != nil && ctx.Err() == nil
		cancel()
		if err == nil || !isLate {
			return err
		}

		count := len(c.Placement().GetShards())
		if log := c.currentLog(); log != nil && log.IsSparse() {
			count = log.ShardCount()
		}
		if count > 0 {
			c.cfg.Logger.Warn("starting although a shard has no leader: its conversations and users are unavailable",
				"shard", len(c.shards))
			for i := len(c.shards); i < count; i++ {
				c.shards = append(c.shards, shard.Shard{Client: newRoutedShard(c, i)})
			}
			return nil
		}
	}
}

// findLeaders appends the shards to c.shards in order, waiting for each to have a leader.
func (c *Cluster) findLeaders(ctx context.Context) error {
	c.shards = nil
	for i, count := 0, 1; i < count; i++ {
		s := newRoutedShard(c, i)
		bootstrap, err := s.readBootstrap(ctx)
		if err == nil {
			err = checkLeader(bootstrap.GetInUse())
		}
		if err != nil {
			return fmt.Errorf("commit log shard %d: %w", i, err)
		}

		count = int(bootstrap.GetShards())
		c.shards = append(c.shards, shard.Shard{Client: s})
	}
	return nil
}

// Shards returns the shards of the region's log by number.
func (c *Cluster) Shards() []shard.Shard { return c.shards }

// Close hands leaderships to other voters, and closes the log and all connections.
func (c *Cluster) Close() error {
	c.cancel()
	c.managing.Wait()
	c.closeSide()
	c.cfg.Server.Stop()

	var errs []error
	if log := c.currentLog(); log != nil {
		errs = append(errs, log.CloseForExit(), c.announceDamage(log.Failure()))
	}
	errs = append(errs, c.cfg.Listener.Close())
	c.serving.Wait()

	c.mu.Lock()
	defer c.mu.Unlock()
	for _, conn := range c.conns {
		errs = append(errs, conn.Close())
	}
	return errors.Join(errs...)
}

// WaitLeadership waits until this node leads a shard. It returns a channel that is closed when the leadership ends.
func (c *Cluster) WaitLeadership(ctx context.Context, shardNum int) (<-chan struct{}, error) {
	for {
		c.mu.Lock()
		log := c.log
		changed := c.changed
		c.mu.Unlock()

		var local *commitlog.Shard
		if log != nil {
			local = log.Shard(shardNum)
		}
		if local != nil {
			// A replica that was dropped or has failed never leads again, but a new one may replace it.
			if leader, err := local.WaitLeadership(ctx); err == nil {
				return leader.Done(), nil
			}
		}

		select {
		case <-changed: // the node may have received the shard
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// localShard returns a shard of this node's own log.
func (c *Cluster) localShard(shard int) (*commitlog.Shard, error) {
	if log := c.currentLog(); log != nil {
		if s := log.Shard(shard); s != nil {
			return s, nil
		}
	}
	return nil, &commitlog.NotLeader{}
}

// address returns the peer address of a node.
func (c *Cluster) address(name string) (string, error) {
	n, ok := c.cfg.Members.Find(name)
	if !ok {
		return "", fmt.Errorf("%w: node %s is down or unreachable", shard.ErrUnavailable, name)
	}
	return n.Peer, nil
}

// client returns a client for the cluster service of another node.
func (c *Cluster) client(name string) (clusterpb.NodeClient, error) {
	conn, err := c.connect(name)
	if err != nil {
		return nil, err
	}
	return conn.client, nil
}

// Conn returns a connection to another node, for the other services on its port.
func (c *Cluster) Conn(name string) (grpc.ClientConnInterface, error) { return c.connect(name) }

func (c *Cluster) connect(name string) (*conn, error) {
	address, err := c.address(name)
	if err != nil {
		return nil, err
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	key := name + " " + address
	if existing := c.conns[key]; existing != nil {
		return existing, nil
	}

	network := c.loss.Watching(transport.Expect(c.cfg.Network, c.cfg.Log.Region, name), name)
	grpcConn, err := rpc.DialWithSilence(network, address, c.cfg.Log.ElectionTime()/2)
	if err != nil {
		return nil, fmt.Errorf("node %s: %w", name, err)
	}
	c.conns[key] = &conn{ClientConn: grpcConn, client: clusterpb.NewNodeClient(grpcConn)}
	return c.conns[key], nil
}

// raftPeers connects the voters of the log with each other.
type raftPeers struct{ cluster *Cluster }

var _ commitlog.Peers = raftPeers{}

// Transport implements commitlog.Peers.
func (p raftPeers) Transport(shard int, bootstrappedAt func() int64) commitlog.Transport {
	l := &raftLayer{
		portListener:   newPortListener(nodeAddr(p.cluster.cfg.Node)),
		region:         p.cluster.cfg.Log.Region,
		shard:          byte(shard),
		bootstrappedAt: bootstrappedAt,
		network:        p.cluster.cfg.Network,
		find:           p.cluster.address,
		checkDisk:      p.cluster.CheckDiskResponds,
		loss:           &p.cluster.loss,
		window:         p.cluster.windowTo,
	}

	p.cluster.port.mu.Lock()
	p.cluster.port.rafts[l.shard] = l
	p.cluster.port.mu.Unlock()

	pace := func(to string, snapshot io.Reader) io.Reader { return p.cluster.paceCopy(shard, to, snapshot) }
	return newRaftTransport(pace, raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
		Stream:  l,
		MaxPool: 3,
		Timeout: raftTimeout,
		Logger:  commitlog.Logger(p.cluster.cfg.Logger.With("shard", shard)),
	}))
}
