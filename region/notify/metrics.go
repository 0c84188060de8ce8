package notify

import (
	"context"
	"strconv"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/parley-chat/parley/region/commitlog"
)

// way is a notification channel.
type way string

const (
	byPush    way = "push"
	byWebhook way = "webhook"
	byMail    way = "mail"
)

type metrics struct {
	sent             *prometheus.CounterVec
	ended, postponed prometheus.Counter
}

func newMetrics() *metrics {
	return &metrics{
		sent: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "parley_notifications_total",
			Help: "Notifications sent by this node, by channel (push, webhook or mail) and result (sent or failed).",
		}, []string{"way", "result"}),
		ended: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "parley_push_subscriptions_ended_total",
			Help: "Push subscriptions that this node removed because the push service reported them as expired.",
		}),
		postponed: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "parley_notifications_postponed_total",
			Help: "Notifications that had to wait for earlier ones for the same user.",
		}),
	}
}

var waitingNotices = prometheus.NewDesc("parley_notifications_waiting",
	"Notifications that are due but not yet sent, per shard, capped at 500. The shard's leader sends them.",
	[]string{"shard"}, nil)

// Describe implements prometheus.Collector.
func (n *Notifier) Describe(to chan<- *prometheus.Desc) {
	n.metrics.sent.Describe(to)
	n.metrics.ended.Describe(to)
	n.metrics.postponed.Describe(to)
	to <- waitingNotices
}

// Collect implements prometheus.Collector. It reports the shards that this node leads.
func (n *Notifier) Collect(to chan<- prometheus.Metric) {
	n.metrics.sent.Collect(to)
	n.metrics.ended.Collect(to)
	n.metrics.postponed.Collect(to)

	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	for i, w := range n.workers {
		count := w.sends.Used()
		err := w.shard.ReadAsLeader(ctx, func(l commitlog.LeaderView) error {
			due, err := n.dueNotices(l, n.region.Failovers.Responsibility, func(string, []byte) bool { return true })
			count += min(len(due), maxStep)
			return err
		})
		if err == nil {
			to <- prometheus.MustNewConstMetric(waitingNotices, prometheus.GaugeValue, float64(count), strconv.Itoa(i))
		}
	}
}

// maxFailures is how many failures in a row an operator should know of.
const maxFailures = 3

// health has the failures of each channel since its latest success.
type health struct {
	mu       sync.Mutex
	failures map[way]int
	latest   map[way]error
}

// observe counts a notification.
func (n *Notifier) observe(w way, err error) {
	result := "sent"
	if err != nil {
		result = "failed"
	}
	n.metrics.sent.WithLabelValues(string(w), result).Inc()

	n.health.mu.Lock()
	defer n.health.mu.Unlock()
	if err == nil {
		delete(n.health.failures, w)
		return
	}

	if n.health.failures == nil {
		n.health.failures = make(map[way]int)
		n.health.latest = make(map[way]error)
	}
	n.health.failures[w]++
	n.health.latest[w] = err
}

// Failures returns the latest error of each channel on which this node's recent notifications have all failed.
func (n *Notifier) Failures() map[string]error {
	n.health.mu.Lock()
	defer n.health.mu.Unlock()

	all := make(map[string]error)
	for w, count := range n.health.failures {
		if count >= maxFailures {
			all[string(w)] = n.health.latest[w]
		}
	}
	return all
}
