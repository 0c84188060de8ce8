package node

import (
	"net/http"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/logqueue"
	"github.com/parley-chat/parley/internal/server/version"
	"github.com/parley-chat/parley/internal/transport"
)

// metrics is the Prometheus registry of a node.
type metrics struct {
	registry *prometheus.Registry
	labeled  prometheus.Registerer // adds the region and the node as labels
	notReady prometheus.Gauge      // parley_ready, with the value 0
}

// newMetrics registers the metrics of a node that is starting. They include the expiry times of the certificates,
// because an expired one may be what keeps the node from starting.
func newMetrics(region, node string, certificates func() map[string]transport.Validity) metrics {
	m := metrics{registry: prometheus.NewRegistry()}
	m.registry.MustRegister(
		collectors.NewGoCollector(),
		collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}),
	)
	m.labeled = prometheus.WrapRegistererWith(prometheus.Labels{"region": region, "node": node}, m.registry)

	promauto.With(m.labeled).NewGauge(prometheus.GaugeOpts{
		Name:        "parley_build_info",
		Help:        "Always 1. The version label has the binary's version.",
		ConstLabels: prometheus.Labels{"version": version.String()},
	}).Set(1)

	// A registry requires the edge's parley_ready, which replaces this one, to have the same help text.
	m.notReady = promauto.With(m.labeled).NewGauge(prometheus.GaugeOpts{
		Name: "parley_ready",
		Help: "1 if the node can serve clients, else 0.",
	})

	m.register(certificateGauges(certificates))
	return m
}

func (m metrics) register(c prometheus.Collector) { m.labeled.MustRegister(c) }

func (m metrics) unregisterNotReady() { m.labeled.Unregister(m.notReady) }

// registerDroppedLines exports the count of a queue, which may be nil.
func (m metrics) registerDroppedLines(queue *logqueue.Queue) {
	if queue == nil {
		return
	}
	promauto.With(m.labeled).NewCounterFunc(prometheus.CounterOpts{
		Name: "parley_logging_dropped_lines_total",
		Help: "Log lines dropped because standard error was blocked, too slow or failing.",
	}, func() float64 { return float64(queue.Dropped()) })
}

// durations registers a histogram for durations from half a millisecond to five seconds.
func (m metrics) durations(name, help string) prometheus.Histogram {
	return promauto.With(m.labeled).NewHistogram(prometheus.HistogramOpts{
		Name:    name,
		Help:    help,
		Buckets: []float64{.0005, .001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5},
	})
}

func (m metrics) handler() http.Handler {
	return promhttp.HandlerFor(m.registry, promhttp.HandlerOpts{})
}

// withReadiness lets metrics.listen answer like /readyz of the client listener, for probes from an address in
// edge.proxies. Its other name is /livez?ready, which the Helm chart of 1.3.0 uses.
func withReadiness(metrics, clients http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/readyz" && r.URL.RequestURI() != "/livez?ready" {
			metrics.ServeHTTP(w, r)
			return
		}
		probe := r.Clone(r.Context())
		probe.URL.Path = "/readyz"
		clients.ServeHTTP(w, probe)
	})
}

// listenerHandler serves metrics.listen: /metrics and /livez, however many clients are connected.
func (m metrics) listenerHandler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /livez", serveLivez)
	mux.Handle("GET /metrics", m.handler())
	mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		problem := "no such path: want /metrics or /livez"
		if r.Method == http.MethodPost { // from a command
			problem = "this is the metrics.listen port: " + admin.WrongPortHint
		}
		http.Error(w, problem, http.StatusNotFound)
	})
	return mux
}

// gauges is a collector of gauges whose values are read at each scrape.
type gauges struct {
	descs   []*prometheus.Desc
	collect func(emitFunc)
}

// emitFunc receives the value of a gauge.
type emitFunc func(gauge *prometheus.Desc, value float64, labelValues ...string)

// add declares a gauge.
func (g *gauges) add(name, help string, labels ...string) *prometheus.Desc {
	desc := prometheus.NewDesc(name, help, labels, nil)
	g.descs = append(g.descs, desc)
	return desc
}

// Describe implements prometheus.Collector.
func (g *gauges) Describe(to chan<- *prometheus.Desc) {
	for _, desc := range g.descs {
		to <- desc
	}
}

// Collect implements prometheus.Collector.
func (g *gauges) Collect(to chan<- prometheus.Metric) {
	g.collect(func(gauge *prometheus.Desc, value float64, labelValues ...string) {
		to <- prometheus.MustNewConstMetric(gauge, prometheus.GaugeValue, value, labelValues...)
	})
}

// boolValue returns 1 for true and 0 for false.
func boolValue(b bool) float64 {
	if b {
		return 1
	}
	return 0
}
