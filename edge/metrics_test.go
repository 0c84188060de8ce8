package edge

import (
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/internal/request"
	"github.com/parley-chat/parley/edge/internal/sendqueue"
	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/event"
)

// Frames are counted in metrics that follow the conventions of Prometheus.
func TestMetricsCountFrames(t *testing.T) {
	t.Parallel()
	registry := prometheus.NewPedanticRegistry()
	n := start(t, func(c *Config) { c.Metrics = registry })
	ann, _ := n.connect("ann")
	conv := ann.room()
	ann.say(conv, "hello")
	texts(ann, 1)
	ann.write([]byte(`{"t":"` + "dance" + `","id":1}`))
	answer[*wire.Error](ann, 1)
	problems, err := testutil.GatherAndLint(registry)
	require.NoError(t, err)
	require.Empty(t, problems)

	m := n.server.metrics
	for want, metric := range map[string]struct {
		is float64
		of prometheus.Collector
	}{
		"a welcome":        {1, m.sent.WithLabelValues(wire.TypeWelcome)},
		"a join and hello": {2, m.events},
		"a room":           {1, m.received.WithLabelValues(wire.TypeCreate)},
		"no frame":         {1, m.received.WithLabelValues(request.MalformedType)},
		"one refusal":      {1, m.refusals.WithLabelValues(wire.CodeUnsupported)},
	} {
		require.InDelta(t, metric.is, testutil.ToFloat64(metric.of), 0, want)
	}
	require.NotZero(t, testutil.ToFloat64(m.traffic.BytesRead))
	require.NotZero(t, testutil.ToFloat64(m.traffic.BytesWritten))
	require.NoError(t, ann.ws.Close())
	for n.server.connections() > 0 {
	}
	require.InDelta(t, 1, testutil.ToFloat64(m.closes.WithLabelValues("0")), 0)
}

// BenchmarkMetrics measures what counting adds to one event for one client.
func BenchmarkMetrics(b *testing.B) {
	m := newMetrics(nil)
	e := &event.Event{Origin: "us-east.k3f9ab"}
	b.Run("write", func(b *testing.B) {
		one := []*sendqueue.Message{{Event: e}}
		for b.Loop() {
			m.addWritten(one)
		}
	})
	b.Run("write 64", func(b *testing.B) {
		batch := make([]*sendqueue.Message, 64)
		for i := range batch {
			batch[i] = &sendqueue.Message{Event: e}
		}
		for b.Loop() {
			m.addWritten(batch)
		}
	})
}
