package files

import "github.com/prometheus/client_golang/prometheus"

type metrics struct {
	uploaded, fetched, failures prometheus.Counter
	noPreview, refused          *prometheus.CounterVec // by reason
	unsettled                   *prometheus.GaugeVec   // by task of the sweeper
}

func newMetrics() *metrics {
	counter := func(name, help string) prometheus.Counter {
		return prometheus.NewCounter(prometheus.CounterOpts{Name: name, Help: help})
	}
	byReason := func(name, help string, reasons ...string) *prometheus.CounterVec {
		c := prometheus.NewCounterVec(prometheus.CounterOpts{Name: name, Help: help}, []string{"reason"})
		for _, reason := range reasons {
			c.WithLabelValues(reason)
		}
		return c
	}
	return &metrics{
		uploaded: counter("parley_files_uploaded_bytes_total", "Bytes of the files that users have uploaded on this node."),
		fetched:  counter("parley_files_fetched_bytes_total", "Bytes of the files that this node has fetched from other regions."),
		failures: counter("parley_files_store_failures_total", "Requests that the store for files has not answered."),
		noPreview: byReason("parley_files_previews_skipped_total",
			"Images that this node has stored without a preview because of its budget.", "size", "time", "busy"),
		refused: byReason("parley_files_uploads_refused_total",
			"Upload requests that this node has refused because of a limit.", "quota", "share", "busy"),
		unsettled: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "parley_files_unsettled",
			Help: "Files of this region that may not be in all regions that keep them yet. The leader of shard 0 reports them.",
		}, []string{"found"}),
	}
}

func (m *metrics) all() []prometheus.Collector {
	return []prometheus.Collector{m.uploaded, m.fetched, m.failures, m.noPreview, m.refused, m.unsettled}
}

// Describe implements prometheus.Collector.
func (f *Files) Describe(to chan<- *prometheus.Desc) {
	for _, c := range f.metrics.all() {
		c.Describe(to)
	}
}

// Collect implements prometheus.Collector.
func (f *Files) Collect(to chan<- prometheus.Metric) {
	for _, c := range f.metrics.all() {
		c.Collect(to)
	}
}
