package sendhook

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// Metrics counts a node's requests. It outlasts a Hook, which a reload replaces.
type Metrics struct {
	accepted, rejected, failed prometheus.Counter
	seconds                    prometheus.Histogram
}

// NewMetrics registers the metrics, unless to is nil.
func NewMetrics(to prometheus.Registerer) *Metrics {
	with := promauto.With(to)
	requests := with.NewCounterVec(prometheus.CounterOpts{
		Name: "parley_send_hook_requests_total",
		Help: "Messages that this node has asked the send hook about, by result.",
	}, []string{"result"})
	return &Metrics{
		accepted: requests.WithLabelValues("accepted"),
		rejected: requests.WithLabelValues("rejected"),
		failed:   requests.WithLabelValues("failed"),
		seconds: with.NewHistogram(prometheus.HistogramOpts{
			Name:    "parley_send_hook_seconds",
			Help:    "Time until the send hook has responded or failed.",
			Buckets: prometheus.DefBuckets,
		}),
	}
}

// Add counts the result of Hook.Ask.
func (m *Metrics) Add(rejection string, err error, took time.Duration) {
	m.seconds.Observe(took.Seconds())
	switch {
	case err != nil:
		m.failed.Inc()
	case rejection != "":
		m.rejected.Inc()
	default:
		m.accepted.Inc()
	}
}
