package latency

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc"

	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/cluster/latency/latencypb"
	"github.com/parley-chat/parley/internal/slo"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/shard"
)

const (
	// MaxDelivery is how long the metrics wait for the nodes to report a delivery. After that, they count it in the
	// histogram's +Inf bucket.
	MaxDelivery = 10 * time.Second
	// maxReportWait is how long the stored measurements wait for that report.
	maxReportWait = time.Minute
	// reportInterval is how often a node reports its delivery times.
	reportInterval = time.Second
)

// Members returns the nodes of the region, as gossip knows them.
type Members interface{ Nodes() []gossip.Node }

// Config configures a Recorder.
type Config struct {
	Region  string
	Node    string
	Members Members
	// Now is the node's clock; nil means time.Now.
	Now func() time.Time
	// MajorityTime is the time that most clocks agree on, for incidents. It is called after Start; nil means Now.
	MajorityTime func() time.Time
	// WriteInterval is how often measurements are written; 0 means a minute.
	WriteInterval time.Duration
	// Bounds returns additional bounds for the histogram of events from a region, in seconds. It may be nil.
	Bounds func(from string) []float64
	// Traffic returns the bytes between regions that this node has counted since the last call. It may be nil.
	Traffic func() []*logpb.Traffic
	// Metrics is where the recorder's metrics are registered; nil for none.
	Metrics prometheus.Registerer
	Logger  *slog.Logger
}

// slowAbove returns the tightest limit of the objectives for events from a region, or 0 if there is none.
func (c Config) slowAbove(from string) time.Duration {
	if c.Bounds == nil || len(c.Bounds(from)) == 0 {
		return 0
	}
	// A sketch may round a time up across the limit.
	return time.Duration(slices.Min(c.Bounds(from)) * (1 - 2*slo.Accuracy) * float64(time.Second))
}

// Cluster gives access to other nodes and to the log.
type Cluster interface {
	// Leader returns the name of the node that leads a shard.
	Leader(ctx context.Context, shard int) (string, error)
	Conn(node string) (grpc.ClientConnInterface, error)
	WaitLeadership(ctx context.Context, shard int) (leadershipEnd <-chan struct{}, err error)
	LocalShards() []*commitlog.Shard
}

// Recorder measures latencies for one node. A nil Recorder measures nothing.
type Recorder struct {
	latencypb.UnimplementedTallyServer

	cfg      Config
	requests *slo.Aggregator // requests of clients
	waits    waitFilter
	catchUps waitFilter
	standby  standbyView
	metrics  *metrics
	started  chan struct{}
	running  sync.WaitGroup

	createdAt    time.Time       // a monotonic reading
	roamingSends *slo.Aggregator // the sends that other regions have relayed here; requests has the others

	// Set by Start.
	ctx           context.Context // ends with Close, after the last report
	cancel        context.CancelFunc
	stopReporting context.CancelFunc // ends the reports to leaders
	reporting     sync.WaitGroup
	region        *region.Region
	cluster       Cluster
	deliveries    []*DeliveryTimes
	collectors    []*collector
	reporters     []*reporter

	mu        sync.Mutex
	incidents []*incident // incidents that are ongoing or not written yet
}

// New returns the recorder of a node, and registers its gRPC service with a server. The service is unavailable until
// Start.
func New(server *grpc.Server, cfg Config) *Recorder {
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	if cfg.MajorityTime == nil {
		cfg.MajorityTime = cfg.Now
	}
	cfg.WriteInterval = cmp.Or(cfg.WriteInterval, time.Minute)

	rec := &Recorder{cfg: cfg, requests: slo.NewAggregator(), metrics: newMetrics(cfg), started: make(chan struct{})}
	rec.requests.SlowAbove = cfg.slowAbove
	rec.createdAt = time.Now()
	rec.roamingSends = slo.NewAggregator()
	rec.roamingSends.SlowAbove = cfg.slowAbove

	latencypb.RegisterTallyServer(server, rec)
	return rec
}

// Start starts the measurements for a region. It must be called once, before the first client connects. Close ends
// them.
func (rec *Recorder) Start(r *region.Region, c Cluster) {
	rec.region = r
	rec.cluster = c
	rec.ctx, rec.cancel = context.WithCancel(context.Background())
	reportCtx, stopReporting := context.WithCancel(rec.ctx)
	rec.stopReporting = stopReporting

	for shard := range r.Shards() {
		rec.deliveries = append(rec.deliveries, &DeliveryTimes{now: rec.cfg.Now})
		rec.collectors = append(rec.collectors, &collector{recorder: rec, shard: shard})
		rec.reporters = append(rec.reporters, &reporter{recorder: rec, shard: shard})
	}
	rec.observeStandby()
	close(rec.started)

	for shardNum := range r.Shards() {
		rec.running.Go(func() {
			shard.LeadershipFunc(c.WaitLeadership).RunWhileLeader(rec.ctx, shardNum, rec.collectors[shardNum].run)
		})
		rec.reporting.Go(func() { rec.reporters[shardNum].run(reportCtx) })
	}

	rec.running.Go(rec.writeRequestMeasurements)
	rec.running.Go(rec.rememberNodes)
	rec.running.Go(rec.keepWritingIncidents)
	rec.running.Go(func() {
		shard.LeadershipFunc(c.WaitLeadership).RunWhileLeader(rec.ctx, 0, (&heart{recorder: rec}).run)
	})
	if !r.Peers.IsStandalone() {
		rec.running.Go(rec.watchStandby)
		rec.running.Go(func() {
			shard.LeadershipFunc(c.WaitLeadership).RunWhileLeader(rec.ctx, 0, rec.recordTakeovers)
		})
	}
}

// Close writes the remaining measurements, if the log accepts them promptly. It must be called after the clients are
// disconnected and before the log is closed.
func (rec *Recorder) Close() {
	select {
	case <-rec.started:
		rec.stopReporting()
		rec.reporting.Wait() // the leader must have this node's last report before it writes its measurements
		rec.cancel()
		rec.running.Wait()
	default:
	}
}

// DeliveryTimes returns the delivery times of a shard. It must be called after Start.
func (rec *Recorder) DeliveryTimes(shard int) *DeliveryTimes {
	if rec == nil {
		return nil
	}
	return rec.deliveries[shard]
}

// Now returns the time at which a request arrives, for Succeeded and Failed.
func (rec *Recorder) Now() time.Time {
	if rec == nil {
		return time.Time{}
	}
	return rec.cfg.Now()
}

// Succeeded counts a successful request, with the time since receivedAt. what is slo.Send, slo.Connect or slo.Resume.
func (rec *Recorder) Succeeded(what string, receivedAt time.Time) {
	if rec != nil {
		rec.addSuccess(rec.requests, what, receivedAt)
	}
}

func (rec *Recorder) addSuccess(to *slo.Aggregator, what string, receivedAt time.Time) {
	elapsed := rec.cfg.Now().Sub(receivedAt)
	to.Add(receivedAt, rec.cfg.Region, rec.cfg.Region, 0, slo.Timing{What: what, Time: elapsed})
	rec.metrics.requests.WithLabelValues(what).Observe(elapsed.Seconds())
}

// Failed counts a request that the client made correctly, but that the service did not answer. what is as for
// Succeeded.
func (rec *Recorder) Failed(what string, receivedAt time.Time) {
	if rec == nil {
		return
	}
	rec.requests.AddFailure(receivedAt, rec.cfg.Region, rec.cfg.Region, what)
	rec.metrics.failedRequests.WithLabelValues(what).Inc()
}
