package edge

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/parley-chat/parley/edge/internal/connection"
	"github.com/parley-chat/parley/edge/internal/hub"
	"github.com/parley-chat/parley/edge/internal/limits"
	"github.com/parley-chat/parley/edge/internal/login"
	"github.com/parley-chat/parley/edge/internal/nearest"
	"github.com/parley-chat/parley/edge/internal/request"
	"github.com/parley-chat/parley/edge/internal/sendhook"
	"github.com/parley-chat/parley/edge/internal/sendqueue"
	"github.com/parley-chat/parley/edge/internal/tokens"
	"github.com/parley-chat/parley/edge/internal/workers"
	"github.com/parley-chat/parley/internal/util/admission"
	"github.com/parley-chat/parley/internal/util/knob"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/shard"
)

// Server serves the clients of one node.
type Server struct {
	cfg     Config
	log     *slog.Logger
	metrics *metrics
	region  *region.Region
	rules   atomic.Pointer[Rules]
	cutOff  atomic.Pointer[cutOff] // nil while the node reaches its region; set with mu held
	leaders []leaderCheck          // by shard
	ctx     context.Context        // ends with the server
	cancel  context.CancelFunc
	// background counts the goroutines that end with the server, and serving the open connections.
	background, serving sync.WaitGroup

	// The parts, each with its own lock.
	workers    *workers.Pool
	upgrader   *connection.Upgrader
	tokens     *tokens.Registry
	verifier   *tokens.Verifier
	requests   *request.Node
	login      *login.Handler
	hub        *hub.Hub
	queues     *sendqueue.Group
	overload   *limits.Overload
	userLimits limits.Users
	addresses  limits.Addresses
	anonymous  *limits.Throttle
	reconnects limits.ReconnectPace
	signIns    *admission.Queue
	reads      *admission.Queue
	nearest    *nearest.Tracker

	// arrivals and departures count the clients whose hello was accepted.
	arrivals, departures atomic.Uint64

	mu         sync.Mutex
	conns      connectionSet
	heartbeats heartbeatSet
	relayed    map[connection.Conn]struct{} // the connections that a drain of the region sends away
	sessions   map[*session]struct{}
	seen       map[*visit]sighting // the sessions of people that have begun or ended since storeSeen
	draining   bool
}

// New starts a server. Close stops it.
func New(cfg Config) *Server {
	cfg.setDefaults()
	s := &Server{
		cfg:       cfg,
		log:       cfg.Logger,
		metrics:   newMetrics(cfg.Metrics),
		region:    cfg.Region,
		leaders:   make([]leaderCheck, len(cfg.Region.Shards())),
		tokens:    tokens.NewRegistry(cfg.Region),
		overload:  limits.NewOverload(len(cfg.Region.Shards())),
		signIns:   limits.NewQueue(),
		reads:     limits.NewQueue(),
		anonymous: limits.NewThrottle(anonymousBurst),
		conns:     newConnectionSet(),
		relayed:   make(map[connection.Conn]struct{}),
		sessions:  make(map[*session]struct{}),
	}

	s.ctx, s.cancel = context.WithCancel(context.Background())
	s.connectParts()
	s.registerGauges(cfg.Metrics)
	s.SetRules(cfg.Rules)
	s.cutOffIfRolledBack()

	for i := range cfg.Region.Shards() {
		s.background.Go(func() { s.hub.Run(s.ctx, i) })
	}
	s.background.Go(func() { s.login.Run(s.ctx) })
	s.background.Go(s.heartbeat)
	s.background.Go(s.followFailovers)
	s.background.Go(s.followDrain)
	s.background.Go(s.watchLeaders)
	s.background.Go(s.watchLoad)
	if cfg.Latency != nil {
		s.background.Go(s.excludeStalledClients)
	}

	return s
}

// connectParts creates the parts that depend on other parts.
func (s *Server) connectParts() {
	cfg := &s.cfg
	s.workers = workers.New(s.ctx.Done())
	s.nearest = nearest.NewTracker(s.region.Name(), s.offeredRegions, cfg.Now)
	s.verifier = tokens.NewVerifier(s.tokens, func() time.Time { return s.tokenTime(time.Now()) }, s.log)
	s.upgrader = &connection.Upgrader{
		Compression:    cfg.Compression,
		StalledTimeout: cfg.StalledTimeout,
		Now:            cfg.Now,
		Workers:        s.workers,
		Metrics:        &s.metrics.traffic,
	}

	s.queues = &sendqueue.Group{
		MaxEvents: knob.QueuedEvents.Or(cfg.MaxQueuedEvents),
		Budget:    cfg.QueueBudget,
		Workers:   s.workers,
		OnWrite:   s.metrics.addWritten,
	}
	s.hub = hub.New(hub.Config{
		Region:       s.region,
		Queues:       s.queues,
		Overload:     s.overload,
		Reads:        s.reads,
		Latency:      cfg.Latency,
		OnRow:        s.applyRow,
		OnRowsMissed: s.reconnectAll,
		Logger:       s.log,
	})

	s.login = login.New(signInNode{s}, s.region, cfg.Notifier, cfg.Metrics, s.log)
	s.requests = &request.Node{
		Lifetime:    s.ctx,
		Region:      s.region,
		Hub:         s.hub,
		Queues:      s.queues,
		Overload:    s.overload,
		Reads:       s.reads,
		Verifier:    s.verifier,
		Marks:       request.NewMarkWriter(s.region, s.log),
		Presence:    cfg.Presence,
		Latency:     cfg.Latency,
		Files:       cfg.Files,
		Notifier:    cfg.Notifier,
		CallRelay:   cfg.CallRelay,
		NoSearch:    cfg.NoSearch,
		RegionURLs:  s.pageURLs,
		Directory:   func() string { return s.rules.Load().Directory },
		SendHook:    s.SendHook,
		HookMetrics: sendhook.NewMetrics(cfg.Metrics),
		OnReport:    s.login.AnnounceReport,
		Calls:       s.metrics.calls,
		Received:    s.metrics.received,
		Refused:     s.metrics.refusedFrames,
		Logger:      s.log,
	}
}

// SetRules changes the rules. They apply to tokens that are presented and to clients that connect from now on.
func (s *Server) SetRules(r Rules) {
	if s.cfg.TokenClock != nil {
		r.Verifier = r.Verifier.WithClock(s.cfg.TokenClock)
	}
	s.rules.Store(&r)
	s.verifier.SetSigners(r.Verifier, r.Issuer)
}

// SendHook returns the hook of the current rules, or nil.
func (s *Server) SendHook() *SendHook { return s.rules.Load().SendHook }

// tokenTime returns the time by which tokens expire. now is the time of the node's clock.
func (s *Server) tokenTime(now time.Time) time.Time {
	if s.cfg.TokenClock != nil {
		return s.cfg.TokenClock()
	}
	return now
}

// Ready returns an error while the node cannot serve clients. The node stays ready during a leader election, and while
// a shard is lost.
func (s *Server) Ready() error {
	s.mu.Lock()
	draining := s.draining
	s.mu.Unlock()
	if draining {
		return errors.New(drainReason)
	}

	if err := s.checkCutOff(); errors.Is(err, shard.ErrRolledBack) { // fixing anything else wouldn't help
		return err
	}
	if s.cfg.CheckHealth != nil {
		if err := s.cfg.CheckHealth(); err != nil {
			return err
		}
	}

	for i := range s.region.Shards() {
		if !s.hub.IsServed(i, s.cfg.ElectionTime) && !s.leaders[i].isExcused.Load() {
			return fmt.Errorf("commit log shard %d has no leader", i)
		}
	}
	return s.checkCutOff()
}

// Misrouted returns the networks whose clients GeoDNS has sent to this node although another region is nearer to them,
// the most clients first.
func (s *Server) Misrouted() []nearest.MisroutedNetwork { return s.nearest.Misrouted() }
