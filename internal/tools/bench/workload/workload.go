package workload

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/parley-chat/parley/config"
	"github.com/parley-chat/parley/edge/auth"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/tools/bench"
	"github.com/parley-chat/parley/internal/tools/dev"
)

// Config configures a run. Each workload uses some of the fields.
type Config struct {
	Name        string // a key of loads
	Rate        float64
	Resumes     float64 // interrupted connections per second
	Duration    time.Duration
	Connections int
	Members     int  // per room; 0 for a workload without messages
	Span        int  // regions per room; 0 for as many as possible
	Payload     int  // bytes per message
	Watch       int  // users whose presence each client watches
	Binary      bool // clients use protobuf frames

	Conversations  int           // in each user's account, besides the room with the load
	Accounts       int           // users who get those conversations; 0 for all
	ReconnectEvery time.Duration // for each client of web; 0 for never
	HalfHidden     bool          // half of the web clients' pages are hidden
	Warmup         time.Duration // before each measurement of costs

	// A service that is already running.
	URLs       []string
	SecretFile string

	// Nodes to start, without URLs.
	Server     string // their binary; "" for this one
	Nodes      int
	Shards     int           // log.shards
	Replicas   int           // log.replicas
	WAN        string        // the delay between regions; "" for a single region
	Regions    int           // with WAN or Init
	Period     time.Duration // with WAN: homes.period; 0 for its default
	Search     bool
	Kill       bool          // in a storm, the node that has all clients fails
	Reconnects int           // limits.reconnects_per_second; 0 means no limit
	QueueDelay time.Duration // limits.queue_delay
	Idle       time.Duration // how long to measure the nodes before the load; 0 for not at all

	// A deployment: the nodes to start get their configuration from parley init, and Nodes is per region.
	Init       bool
	Edges      int    // nodes per region that don't vote. If there are any, only they have clients
	Database   bool   // adds PostgreSQL and encryption at rest
	ProfileDir string // for CPU profiles of the nodes; "" for none
}

// maxEdges bounds Config.Edges, whose processes all run on one machine.
const maxEdges = 16

// loads are the workloads, by name.
var loads = map[string]func(*run, context.Context) (*bench.Result, error){
	"rooms":    (*run).rooms,
	"fanout":   (*run).rooms,
	"regions":  (*run).rooms,
	"web":      (*run).web,
	"costs":    (*run).costs,
	"event":    (*run).event,
	"homes":    (*run).homes,
	"resume":   (*run).resume,
	"connect":  (*run).connect,
	"idle":     (*run).connect,
	"storm":    (*run).storm,
	"overload": (*run).overload,
}

// Check returns an error that names the flag of an invalid field.
func (c *Config) Check() error {
	switch {
	case len(c.URLs) > 0 && c.SecretFile == "":
		return errors.New("--url requires --secret-file, to sign users in")
	case len(c.URLs) == 0 && c.SecretFile != "":
		return errors.New("--secret-file requires --url: without it, the command generates its own secret")
	case len(c.URLs) > 0 && (c.Server != "" || c.ProfileDir != ""):
		return errors.New("--server and --profiles apply to nodes that the command starts: want no --url")
	case c.Name != "web" && c.Init && (len(c.URLs) > 0 || c.Replicas != 0):
		return errors.New("--init starts nodes that store every shard: want no --url or --replicas")
	case c.ProfileDir != "" && !c.Init:
		return errors.New("--profiles requires --init")
	case c.Init && c.Nodes != 1 && c.Nodes != 3 && c.Nodes != 5:
		return fmt.Errorf("--nodes %d: want 1, 3 or 5", c.Nodes)
	case c.Edges < 0 || c.Edges > maxEdges:
		return fmt.Errorf("--edges %d: want 0 to %d", c.Edges, maxEdges)
	case c.Edges > 0 && !c.Init:
		return errors.New("--edges requires --init")
	case c.Edges > 0 && (c.Nodes == 1 || len(c.URLs) > 0):
		return errors.New("--edges requires --nodes 3 or 5, and no --url")
	case c.Replicas != 0 && c.Replicas != 3 && c.Replicas != 5:
		return fmt.Errorf("--replicas %d: want 3 or 5, or 0 for every shard on every node", c.Replicas)
	case c.Replicas > 0 && c.Nodes < c.Replicas:
		return fmt.Errorf("--nodes %d: want at least %d with --replicas %[2]d", c.Nodes, c.Replicas)
	case c.Replicas == 0 && !c.hasRegions() && c.Nodes != 1 && c.Nodes != 3 && c.Nodes != 5:
		return fmt.Errorf("--nodes %d: want 1, 3 or 5, or any number from 3 up with --replicas 3", c.Nodes)
	case c.Name == "homes" && (c.Period < config.MinHomesPeriod || c.Period > config.MaxHomesPeriod):
		return fmt.Errorf("--period %s: want %s to %s", c.Period, config.MinHomesPeriod, config.MaxHomesPeriod)
	case c.Name == "homes" && c.WAN == "":
		return errors.New("--wan: missing: want true, or a one-way delay such as 40ms")
	case c.hasRegions() && (c.Regions < 1 || c.Regions > dev.MaxRegions):
		return fmt.Errorf("--regions %d: want 1 to %d", c.Regions, dev.MaxRegions)
	case c.Span < 0 || c.Span > min(c.Members, cmp.Or(len(c.URLs), c.Regions)):
		return fmt.Errorf("--span %d: want at most the number of regions, and of a room's members", c.Span)
	case c.Idle < 0 || (c.Idle > 0 && len(c.URLs) > 0):
		return fmt.Errorf("--idle %s: want a positive duration, and no --url", c.Idle)
	case c.Shards < 1 || c.Shards > config.MaxShards:
		return fmt.Errorf("--shards %d: want 1 to %d", c.Shards, config.MaxShards)
	case c.Kill && c.Edges == 1:
		return errors.New("--kill with --edges 1 would leave no node for the clients: want --edges 2 or more")
	case c.Kill && (c.Nodes != 3 || len(c.URLs) > 0):
		return errors.New("--kill requires --nodes 3 and no --url: the command kills only nodes that it started")
	case c.Connections < 1 || c.Rate <= 0:
		return fmt.Errorf("--connections %d --rate %v: want more than 0", c.Connections, c.Rate)
	case c.Watch < 0 || c.Watch > wire.MaxUsers:
		return fmt.Errorf("--watch %d: want 0 to %d", c.Watch, wire.MaxUsers)
	case c.Connections%(c.Watch+1) != 0:
		return fmt.Errorf("--connections %d: want a multiple of %d with --watch %d", c.Connections, c.Watch+1, c.Watch)
	case c.Watch > 0 && c.Conversations > 0:
		return errors.New("--conversations makes clients watch the people in their conversations: want no --watch")
	case c.ReconnectEvery < 0 || (c.ReconnectEvery > 0 && c.ReconnectEvery < time.Second):
		return fmt.Errorf("--reconnect-every %s: want at least 1s, or 0 for never", c.ReconnectEvery)
	}

	if c.Name == "costs" {
		if err := c.checkCosts(); err != nil {
			return err
		}
	}
	if err := c.accounts().Check("--connections"); err != nil || c.Members == 0 {
		return err
	}
	return c.roomsLoad().Check()
}

// hasRegions reports whether the workload runs on several regions.
func (c *Config) hasRegions() bool { return c.Name == "regions" || c.Name == "homes" }

func (c *Config) accounts() bench.Accounts {
	return bench.Accounts{Users: cmp.Or(c.Accounts, c.Connections), Conversations: c.Conversations}
}

func (c *Config) roomsLoad() *bench.Rooms {
	return &bench.Rooms{
		Connections: c.Connections,
		Members:     c.Members,
		Span:        c.Span,
		Rate:        c.Rate,
		Duration:    c.Duration,
		Payload:     c.Payload,
	}
}

// run is a workload in progress. Its URLs and SecretFile are set even if it has started the nodes.
type run struct {
	Config

	service  *bench.Parley
	regions  []string // the regions that the URLs are in, in turn; nil if all are in one region
	servers  *processes
	own      *localNodes // nil unless the run has started the nodes
	meter    *meter      // nil unless the run has started a deployment, and sends messages
	units    *UnitCosts  // the result of costs
	out      io.Writer   // for the progress
	progress func(bench.Progress)
}

// Run runs a workload whose configuration has passed Check. It writes a line to progress each second.
func Run(ctx context.Context, cfg Config, progress io.Writer) (_ *Report, err error) {
	if cfg.ProfileDir != "" {
		if err := createWritableDir(cfg.ProfileDir); err != nil {
			return nil, fmt.Errorf("--profiles: %w", err)
		}
	}

	r := &run{Config: cfg, servers: &processes{}, out: progress, progress: func(p bench.Progress) {
		fmt.Fprintf(progress, "%6.1fs  %8d sent  %9d received  p50 %.1f ms, p99 %.1f ms\n",
			p.Elapsed.Seconds(), p.Sent, p.Delivered, p.Second.P50, p.Second.P99)
	}}
	r.service = &bench.Parley{Binary: r.Binary}
	var secret []byte
	if len(cfg.URLs) > 0 {
		if secret, err = auth.ReadSecret(cfg.SecretFile); err != nil {
			return nil, fmt.Errorf("--secret-file: %w", err)
		}
		if cfg.Name == "regions" || cfg.Name == "web" {
			r.regions = cfg.URLs
		}
	} else {
		fmt.Fprintln(progress, "starting nodes")
		var own *localNodes
		if own, err = startNodes(ctx, &cfg); err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, own.stop()) }()
		secret, r.SecretFile = own.secret, own.secretFile
		r.URLs, r.regions, r.servers = own.urls, own.regions, &own.processes
		r.own = own
		r.service.TLS = own.tls
		if cfg.Init && cfg.Members > 0 && cfg.Name != "costs" {
			r.meter = &meter{cfg: &cfg, nodes: own}
		} else if err := own.measureIdle(ctx, cfg.Idle, progress); err != nil {
			return nil, err
		}
	}

	r.service.URLs = r.URLs
	r.service.Token = func(user string) (string, error) {
		return auth.Issue(auth.Key{Secret: secret}, user, "", time.Now().Add(24*time.Hour))
	}
	if err := r.createAccounts(ctx); err != nil {
		return nil, err
	}

	result, err := loads[cfg.Name](r, ctx)
	if err != nil {
		return nil, err
	}

	report := &Report{
		Workload:        cfg.Name,
		Rate:            cfg.Rate,
		DurationSeconds: cfg.Duration.Seconds(),
		Connections:     cfg.Connections,
		Members:         cfg.Members,
		Payload:         cfg.Payload,
		Conversations:   cfg.Conversations,
		Nodes:           len(r.servers.pids),
		Result:          result,
		Server:          r.servers.report(&cfg, result),
		Units:           r.units,
	}
	if r.meter != nil {
		report.Deployment, err = r.meter.report(result)
	}
	return report, err
}

// createAccounts gives the users their conversations, and waits for the work that this causes in a deployment.
func (r *run) createAccounts(ctx context.Context) error {
	if r.Conversations == 0 {
		return nil
	}

	accounts := r.accounts()
	fmt.Fprintf(r.out, "creating %d accounts with %d messages\n", accounts.Users, accounts.Messages())
	if err := accounts.Create(ctx, r.service); err != nil || r.own == nil || !r.Init {
		return err
	}
	if !r.Search {
		return nil
	}
	return r.own.waitForIndexes(ctx, accounts.Messages())
}

// measure records the resource usage at the end of a load.
func (r *run) measure(ctx context.Context) {
	r.servers.measure()
	if r.own != nil {
		r.own.measureLiveMemory(ctx)
	}
}

// measuredRooms returns the load that sends messages in rooms, with the run's callbacks.
func (r *run) measuredRooms(ctx context.Context) *bench.Rooms {
	load := r.roomsLoad()
	load.Progress = r.progress
	load.Began = r.servers.begin
	load.Measured = func() { r.measure(ctx) }
	return load
}

func (r *run) rooms(ctx context.Context) (*bench.Result, error) {
	load := r.measuredRooms(ctx)
	load.Regions = r.regions
	if r.meter != nil {
		r.meter.attach(ctx, load)
		r.countRejections(load) // a deployment sheds load
	}
	return load.Run(ctx, r.service)
}

// webLoad is measuredRooms with web clients.
func (r *run) webLoad(ctx context.Context) *bench.Web {
	load := &bench.Web{Rooms: *r.measuredRooms(ctx), ReconnectEvery: r.ReconnectEvery, IsHalfHidden: r.HalfHidden}
	load.Regions = r.regions
	if r.Conversations > 0 {
		load.Accounts = r.accounts().Users
	}
	return load
}

func (r *run) web(ctx context.Context) (*bench.Result, error) {
	load := r.webLoad(ctx)
	if r.meter != nil {
		r.meter.attach(ctx, &load.Rooms)
	}
	return load.Run(ctx, r.service)
}

func (r *run) overload(ctx context.Context) (*bench.Result, error) {
	load := r.measuredRooms(ctx)
	r.countRejections(load)
	return load.Run(ctx, r.service)
}

// countRejections lets a load continue when the service rejects messages.
func (r *run) countRejections(load *bench.Rooms) {
	var rejected atomic.Int64
	r.service.OnRefused = func() { rejected.Add(1) }
	load.Refused = rejected.Load
}

func (r *run) resume(ctx context.Context) (*bench.Result, error) {
	load := &bench.Resumes{Rooms: *r.measuredRooms(ctx), ResumeRate: r.Resumes}
	return load.Run(ctx, r.service)
}

func (r *run) connect(ctx context.Context) (*bench.Result, error) {
	service, err := r.watchingService(ctx)
	if err != nil {
		return nil, err
	}
	r.servers.begin()
	load := &bench.Connections{
		Connections: r.Connections,
		Rate:        r.Rate,
		Hold:        r.Duration,
		Progress:    r.progress,
		Measured:    r.servers.measure,
	}
	return load.Run(ctx, service)
}

func (r *run) storm(ctx context.Context) (*bench.Result, error) {
	service, err := r.watchingService(ctx)
	if err != nil {
		return nil, err
	}
	if r.Conversations > 0 {
		service = bench.NewBrowsers(r.service)
	}
	if r.Kill {
		r.service.URLs = r.URLs[:1]
	}

	load := &bench.Storm{
		Connections: r.Connections,
		Rate:        r.Rate,
		Progress:    r.progress,
		Measured:    func() { r.measure(ctx) },
		Cut: func() error {
			r.servers.begin()
			if !r.Kill {
				return nil
			}
			r.service.URLs = r.URLs[1:]
			return syscall.Kill(r.servers.pids[len(r.servers.pids)-len(r.URLs)], syscall.SIGKILL) // after any voters
		},
	}
	return load.Run(ctx, service)
}

// watchingService returns the service, with clients that watch Config.Watch users each.
func (r *run) watchingService(ctx context.Context) (bench.Service, error) {
	if r.Watch == 0 {
		return r.service, nil
	}
	watching := &bench.Watching{Parley: r.service, Watched: r.Watch}
	err := watching.Prepare(ctx, r.Connections)
	return watching, err
}
