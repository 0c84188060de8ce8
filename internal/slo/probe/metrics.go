package probe

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/parley-chat/parley/internal/slo"
)

// metrics exports the results of a Monitor.
type metrics struct {
	results   *prometheus.CounterVec
	durations *prometheus.HistogramVec
}

func newMetrics(r prometheus.Registerer) metrics {
	with := promauto.With(r)
	return metrics{
		results: with.NewCounterVec(prometheus.CounterOpts{
			Name: "parley_probes_total",
			Help: "Probes of another region, by result: ok, failed, standby or skipped.",
		}, []string{"to", "result"}),
		durations: with.NewHistogramVec(prometheus.HistogramOpts{
			Name:    "parley_probe_duration_seconds",
			Help:    "Time that successful probes of another region took to connect, send and receive.",
			Buckets: []float64{.01, .03, .1, .3, 1, 2, timeout.Seconds()},
		}, []string{"to"}),
	}
}

// failures returns the counter of a region's failed probes. Exporting it early makes the first one show as an increase.
func (m metrics) failures(to string) prometheus.Counter {
	return m.results.WithLabelValues(to, "failed")
}

// add counts a probe. elapsed is 0 unless it has succeeded.
func (m metrics) add(to, kind string, elapsed time.Duration) {
	failed := m.failures(to)
	switch {
	case elapsed > 0:
		m.results.WithLabelValues(to, "ok").Inc()
		m.durations.WithLabelValues(to).Observe(elapsed.Seconds())
	case kind == slo.Probe:
		failed.Inc()
	case kind == slo.ProbeStandby:
		m.results.WithLabelValues(to, "standby").Inc()
	default:
		m.results.WithLabelValues(to, "skipped").Inc()
	}
}
