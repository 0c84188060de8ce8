package main

import (
	"context"
	"net/http"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/parley-chat/parley/region/transport"
)

// metrics has the Prometheus metrics of a node.
type metrics struct {
	all *prometheus.Registry
	own prometheus.Registerer // adds the region and the node as labels
}

func newMetrics(region, node string) metrics {
	all := prometheus.NewRegistry()
	all.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	m := metrics{all: all, own: prometheus.WrapRegistererWith(prometheus.Labels{"region": region, "node": node}, all)}
	promauto.With(m.own).NewGauge(prometheus.GaugeOpts{
		Name: "parley_build_info", Help: "1, with the program's version.", ConstLabels: prometheus.Labels{"version": version()},
	}).Set(1)
	return m
}

// registerStarting registers the metrics of a node that has no log yet. notReady is parley_ready with the value 0: the
// caller unregisters it when the node is ready. The others are the expiry times of the certificates, because an expired one
// may prevent the start. certificates is as in nodeConfig.
func (m metrics) registerStarting(certificates func() map[string]transport.Validity) (notReady prometheus.Collector) {
	if certificates != nil {
		m.own.MustRegister(certificateValidities(certificates))
	}
	return promauto.With(m.own).NewGauge(prometheus.GaugeOpts{Name: "parley_ready", Help: "1 if the node can serve clients, else 0."})
}

// certificateValidities returns the validity of a node's certificates, by use.
type certificateValidities func() map[string]transport.Validity

// Describe implements prometheus.Collector.
func (certificateValidities) Describe(to chan<- *prometheus.Desc) {
	to <- certificateStart
	to <- certificateEnd
}

// Collect implements prometheus.Collector.
func (c certificateValidities) Collect(to chan<- prometheus.Metric) {
	for use, valid := range c() {
		to <- prometheus.MustNewConstMetric(certificateStart, prometheus.GaugeValue, float64(valid.Start.Unix()), use)
		to <- prometheus.MustNewConstMetric(certificateEnd, prometheus.GaugeValue, float64(valid.End.Unix()), use)
	}
}

// commitObserver returns a function that observes the commit times of log entries.
func (m metrics) commitObserver() func(time.Duration) {
	h := promauto.With(m.own).NewHistogram(prometheus.HistogramOpts{
		Name: "parley_commit_seconds", Help: "Time until a majority of the voters has an entry on disk, measured by the shard's leader.",
		Buckets: []float64{.0005, .001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5},
	})
	return func(d time.Duration) { h.Observe(d.Seconds()) }
}

// writeObserver returns a function that observes the write times of this voter's disk.
func (m metrics) writeObserver() func(time.Duration) {
	h := promauto.With(m.own).NewHistogram(prometheus.HistogramOpts{
		Name: "parley_disk_write_seconds", Help: "Time of a write of log entries to this voter's disk.",
		Buckets: []float64{.0005, .001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5},
	})
	return func(d time.Duration) { h.Observe(d.Seconds()) }
}

func (m metrics) handler() http.Handler { return promhttp.HandlerFor(m.all, promhttp.HandlerOpts{}) }

// mux serves /metrics and /livez, regardless of the number of connected clients.
func (m metrics) mux() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /livez", serveLivez)
	mux.Handle("GET /metrics", m.handler())
	mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		problem := "no such path: want /metrics or /livez"
		if r.Method == http.MethodPost { // from a command
			problem = "this is the port of metrics.listen: " + wantAdminPort
		}
		http.Error(w, problem, http.StatusNotFound)
	})
	return mux
}

// gauge describes a metric with one value for each value of a label, or a single value without a label.
func gauge(name, help string, label ...string) *prometheus.Desc {
	return prometheus.NewDesc(name, help, label, nil)
}

var (
	shardLeader  = gauge("parley_shard_leader", "1 if this voter leads a shard of the region's log, else 0.", "shard")
	shardVotes   = gauge("parley_shard_votes", "1 if this voter has a vote in a shard, 0 while it is catching up.", "shard")
	shardApplied = gauge("parley_shard_applied_index", "Index of the last entry of a shard that this voter has applied.", "shard")
	shardVersion = gauge("parley_shard_entry_version", "Version of the entries that a shard uses.", "shard")
	voterUp      = gauge("parley_voter_up", "1 if this voter can see the other voter among the region's nodes, else 0.", "voter")

	diskFree    = gauge("parley_disk_free_bytes", "Free space on the disk of this voter's log.")
	diskReserve = gauge("parley_disk_reserve_bytes", "Space to keep free on that disk, log.reserve_bytes.")

	clockOffset      = gauge("parley_clock_offset_seconds", "Offset of this node's clock from the majority's, above 0 if it is ahead; missing without a majority.")
	certificateStart = gauge("parley_certificate_start_timestamp_seconds", "Start of the validity of that certificate whose expiry parley_certificate_expiry_timestamp_seconds has.", "certificate")
	certificateEnd   = gauge("parley_certificate_expiry_timestamp_seconds", "Expiry of a certificate of this node, or of the authority that signed it.", "certificate")

	linkUp        = gauge("parley_link_up", "1 if the other region answers, else 0.", "to")
	linkLag       = gauge("parley_link_lag_rows", "Rows of another region's log that this region has not read yet; missing if unknown.", "to")
	linkDetour    = gauge("parley_link_detour", "1 while this node reaches a region through another one, else 0.", "to", "via")
	linkTunnels   = gauge("parley_link_tunnels", "Connections that this node carries for the detours of another region.", "from")
	linkRoundTrip = gauge("parley_link_round_trip_seconds", "Round trip to a node of another region; missing if none answers.", "to")
)

// observer collects the state of a node, its shards and its links.
type observer struct{ node *node }

// Describe implements prometheus.Collector.
func (*observer) Describe(to chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{
		shardLeader, shardVotes, shardApplied, shardVersion, voterUp, diskFree, diskReserve, clockOffset, linkUp, linkLag, linkRoundTrip,
		linkDetour, linkTunnels,
	} {
		to <- d
	}
}

// emitFunc receives the value of a metric.
type emitFunc func(d *prometheus.Desc, value float64, label ...string)

// Collect implements prometheus.Collector. It sends requests to the other regions.
func (o *observer) Collect(to chan<- prometheus.Metric) {
	emit := func(d *prometheus.Desc, value float64, label ...string) {
		to <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, value, label...)
	}
	o.collectLog(emit)
	if offset, known := o.node.cluster.ClockOffset(); known {
		emit(clockOffset, offset.Seconds())
	}
	ctx, cancel := context.WithTimeout(context.Background(), statusTimeout)
	defer cancel()
	tunnels := o.node.linkService.Tunnels()
	for _, l := range o.node.links.Statuses(ctx) {
		emit(linkTunnels, float64(tunnels[l.Region]), l.Region)
		emit(linkDetour, boolValue(l.Via != ""), l.Region, l.Via)
		emit(linkUp, boolValue(l.Node != ""), l.Region)
		if l.Node != "" {
			emit(linkRoundTrip, l.RoundTrip.Seconds(), l.Region)
		}
		if l.Err == nil {
			emit(linkLag, float64(l.Lag), l.Region)
		}
	}
}

// collectLog collects the state of the log on this node, if it is a voter.
func (o *observer) collectLog(emit emitFunc) {
	for i, s := range o.node.cluster.LocalShards() {
		shard, at := strconv.Itoa(i), s.Status()
		emit(shardLeader, boolValue(at.Leader == o.node.name), shard)
		emit(shardApplied, float64(at.Applied), shard)
		emit(shardVersion, float64(s.Format().InUse), shard)
		voters, err := s.Voters()
		if err != nil {
			continue // the log is being closed
		}
		for _, v := range voters {
			if v.Name == o.node.name {
				emit(shardVotes, boolValue(v.Votes), shard)
			} else if _, found := o.node.members.Find(v.Name); i == 0 { // all shards have the same voters
				emit(voterUp, boolValue(found), v.Name)
			}
		}
		if i == 0 {
			free, reserve := s.DiskSpace()
			emit(diskFree, float64(free))
			emit(diskReserve, float64(reserve))
		}
	}
}

// boolValue returns 1 for true and 0 for false.
func boolValue(b bool) float64 {
	if b {
		return 1
	}
	return 0
}
