package probe

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"log/slog"
	"maps"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/parley-chat/parley/internal/slo"
	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/event"
)

const (
	// timeout is how long a probe may take. Until then it retries, as a client would.
	timeout    = 5 * time.Second
	retryDelay = 500 * time.Millisecond
	// memory is how far back a node that begins to probe looks for the results of its predecessors.
	memory = 24 * time.Hour
	// settingsInterval is how often a Monitor that is turned off looks for new settings.
	settingsInterval = 10 * time.Second
)

// Settings are the part of a Monitor's configuration that can change while it runs.
type Settings struct {
	Every time.Duration // 0 turns probes off
	Token string
	Roots *x509.CertPool // nil for the system's
	// Network replaces the operating system's network and the proxy in the environment. It may be nil.
	Network transport.Network
}

// Target is what a node knows about another region.
type Target struct {
	URL      string // for clients; "" if the region has not responded since the node started
	IsSilent bool   // its link does not respond
	ServedBy string // the standby that serves its users, or ""
}

// Recorder stores the results of probes, as latency.Recorder does.
type Recorder interface {
	AddProbe(start time.Time, to, what string, elapsed time.Duration)
	LatestProbes(ctx context.Context, within time.Duration) (map[string]string, error)
}

// MonitorConfig configures a Monitor.
type MonitorConfig struct {
	Region  string
	Targets func() map[string]Target // by region
	Record  Recorder
	Now     func() time.Time
	Metrics prometheus.Registerer // nil for none
	Logger  *slog.Logger
}

// Monitor probes the other regions at an interval. One node of a region runs it at a time.
type Monitor struct {
	cfg      MonitorConfig
	settings atomic.Pointer[Settings]
	metrics  metrics
	exchange func(ctx context.Context, s *Settings, region, url string, conv event.Conv) error

	mu     sync.Mutex
	kinds  map[string]string // by region: the kind of its latest probe
	logged map[string]string // the same, if that was logged as unsuccessful

	streaks streaks
}

// NewMonitor returns a Monitor. SetSettings must precede Run.
func NewMonitor(cfg MonitorConfig) *Monitor {
	return &Monitor{cfg: cfg, metrics: newMetrics(cfg.Metrics), exchange: exchange, logged: make(map[string]string)}
}

// SetSettings changes the settings from the next probe on.
func (m *Monitor) SetSettings(s Settings) { m.settings.Store(&s) }

// Run probes until ctx ends. All regions probe at the same multiples of the interval, so that reports can compare their
// results. It returns early if it cannot read the earlier results.
func (m *Monitor) Run(ctx context.Context) {
	for region := range m.cfg.Targets() {
		m.metrics.failures(region)
	}

	kinds, err := m.cfg.Record.LatestProbes(ctx, memory)
	if err != nil {
		m.cfg.Logger.Debug("cannot read the results of earlier probes", "err", err)
		retry.Sleep(ctx, time.Second)
		return
	}
	m.mu.Lock()
	m.kinds = kinds
	m.mu.Unlock()

	defer m.streaks.reset()   // after the last round
	var rounds sync.WaitGroup // they overlap if the interval is shorter than the timeout
	defer rounds.Wait()
	for previous := (time.Time{}); ; {
		every, now := cmp.Or(m.settings.Load().Every, settingsInterval), m.cfg.Now()
		start := now.Truncate(every).Add(every)
		if !retry.Sleep(ctx, start.Sub(now)) {
			return
		}

		if s := m.settings.Load(); s.Every == 0 {
			m.streaks.reset()
		} else if !start.Equal(previous) { // a timer can be early by the wall clock
			rounds.Go(func() { m.probeAll(ctx, s, start) })
		}
		previous = start
	}
}

// outcome is the result of one probe.
type outcome struct {
	region   string
	previous string // the kind of the region's latest probe when this one began
	elapsed  time.Duration
	err      error
}

// wasProbed reports whether the region has answered a probe, and none was skipped because of it since.
func (o *outcome) wasProbed() bool {
	return o.previous == slo.Probe || o.previous == slo.ProbeStandby || o.previous == slo.ProbeCutOff
}

// probeAll probes all regions at once, and records the results.
func (m *Monitor) probeAll(ctx context.Context, s *Settings, start time.Time) {
	targets, outcomes := m.cfg.Targets(), make(map[string]*outcome)
	m.mu.Lock()
	maps.DeleteFunc(m.kinds, func(region, _ string) bool {
		_, isLinked := targets[region]
		return !isLinked
	})
	for region := range targets {
		outcomes[region] = &outcome{region: region, previous: m.kinds[region]}
	}
	m.mu.Unlock()

	conv := event.KeyedRoom(UserPrefix, strconv.FormatInt(start.Unix(), 10)) // each round tests one shard
	began := time.Now()
	var probing sync.WaitGroup
	for _, o := range outcomes {
		probing.Go(func() {
			o.err = m.probe(ctx, s, o, conv)
			o.elapsed = max(1, time.Since(began))
		})
	}
	probing.Wait()

	if ctx.Err() != nil || time.Since(began) > timeout+time.Second {
		return // this node has stopped probing, or was suspended
	}

	m.streaks.keepOnly(targets)
	for region, target := range m.cfg.Targets() {
		if o := outcomes[region]; o != nil {
			m.record(start, o, m.kindOf(o, target, outcomes))
		}
	}
}

var (
	errNoURL   = errors.New("it has not responded since this node started")
	errTimeout = errors.New("no response within " + timeout.String())
)

// probe probes a region until it answers or the time is over. A region that isn't being probed gets a single attempt.
func (m *Monitor) probe(ctx context.Context, s *Settings, o *outcome, conv event.Conv) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var previous error
	for {
		err := errNoURL
		if url := m.cfg.Targets()[o.region].URL; url != "" { // it changes if the region's nodes have their own
			err = m.exchange(ctx, s, o.region, url, conv)
		}
		if err != nil && ctx.Err() != nil {
			return cmp.Or(previous, errTimeout) // the deadline has only cut a retry short
		}
		if err == nil || skipKind(err) != "" || !o.wasProbed() || !retry.Sleep(ctx, retryDelay) {
			return err
		}
		previous = err
	}
}

// kindOf returns the kind under which a probe counts, or "" if it does not. all has the outcomes of its round.
func (m *Monitor) kindOf(o *outcome, target Target, all map[string]*outcome) string {
	standby := all[target.ServedBy]
	switch {
	case o.err == nil:
		return slo.Probe
	case skipKind(o.err) != "":
		return skipKind(o.err)
	case o.wasProbed() && target.IsSilent && isCutOff(all): // over a working network, their client URLs are at fault
		return slo.ProbeCutOff
	case o.wasProbed() && (target.ServedBy == m.cfg.Region || (standby != nil && standby.err == nil)):
		return slo.ProbeStandby
	case o.wasProbed():
		return slo.Probe
	case errors.Is(o.err, errMisrouted):
		return slo.ProbeMisrouted
	case o.previous != "" || target.IsSilent || errors.Is(o.err, errNoURL):
		return o.previous // the reason for skipping it, if any, still holds
	}
	return slo.ProbeUnanswered
}

// isCutOff reports whether several regions that used to answer have failed, and none has answered. The fault then most
// likely lies with this region.
func isCutOff(all map[string]*outcome) bool {
	failed := 0
	for _, o := range all {
		if o.err == nil || skipKind(o.err) != "" {
			return false
		}
		if o.wasProbed() {
			failed++
		}
	}
	return failed > 1
}

// record stores the outcome of a probe, and logs the first of a series that do not succeed.
func (m *Monitor) record(start time.Time, o *outcome, kind string) {
	if kind == "" {
		return
	}

	if o.err != nil {
		o.elapsed = 0
	}
	m.cfg.Record.AddProbe(start, o.region, kind, o.elapsed)
	m.metrics.add(o.region, kind, o.elapsed)
	m.streaks.add(start, o, kind)

	m.mu.Lock()
	if o.err == nil || kind != o.previous { // a slow failure must not undo what a later round has found
		m.kinds[o.region] = kind
	}
	isNew := o.err != nil && m.logged[o.region] != kind
	m.logged[o.region] = kind
	if o.err == nil {
		delete(m.logged, o.region)
	}
	m.mu.Unlock()

	switch why := slo.SkipReason(kind); {
	case isNew && why != "":
		m.cfg.Logger.Info("region is not probed", "to", o.region, "why", why, "err", o.err)
	case isNew:
		m.cfg.Logger.Warn("probe failed", "to", o.region, "err", o.err)
	}
}
