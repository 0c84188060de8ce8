package edge

import (
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/parley-chat/parley/edge/internal/connection"
	"github.com/parley-chat/parley/edge/internal/request"
	"github.com/parley-chat/parley/edge/internal/sendqueue"
	"github.com/parley-chat/parley/edge/wire"
)

// metrics counts frames, connections and bytes. Labels come from the protocol and the configuration, never from
// clients.
type metrics struct {
	received, sent     *prometheus.CounterVec // frames, by type
	events             prometheus.Counter     // the counter in sent for events, which are the most frequent
	refusals           *prometheus.CounterVec // by code
	closes             *prometheus.CounterVec // by code
	refusedFrames      *prometheus.CounterVec // by type and reason
	refusedConnections *prometheus.CounterVec // by reason
	calls              *prometheus.CounterVec // by state
	traffic            connection.Metrics
}

func newMetrics(to prometheus.Registerer) *metrics {
	with := promauto.With(to)
	counter := func(name, help string) prometheus.Counter {
		return with.NewCounter(prometheus.CounterOpts{Name: name, Help: help})
	}
	counters := func(name, help, label string, values ...string) *prometheus.CounterVec {
		v := with.NewCounterVec(prometheus.CounterOpts{Name: name, Help: help}, []string{label})
		for _, value := range values {
			v.WithLabelValues(value) // exported from the start, so that the first increment is visible
		}
		return v
	}

	m := &metrics{
		received: counters("parley_frames_received_total",
			"Valid frames received from clients with a session on this node.", "type", request.MalformedType),
		sent: counters("parley_frames_sent_total", "Frames sent to clients with a session on this node.", "type"),
		refusals: counters("parley_refusals_total", "Error responses to clients.", "code",
			wire.CodeBadFrame, wire.CodeBadRequest, wire.CodeUnauthenticated, wire.CodeForbidden, wire.CodeNotFound,
			wire.CodeConflict, wire.CodeTooLarge, wire.CodeRateLimited, wire.CodeUnavailable, wire.CodeUnsupported,
			wire.CodeInternal),
		refusedFrames: with.NewCounterVec(prometheus.CounterOpts{
			Name: "parley_frames_refused_total",
			Help: "Valid frames and HTTP requests that were refused because of a user's rate limit (reason rate) " +
				"or the node's load (reason load).",
		}, []string{"type", "reason"}),
		closes: counters("parley_closes_total",
			"Closed connections by close code; 0 if the client or the network closed them.", "code",
			"0", "1007", "1009", "1012", "4000", "4001", "4002", "4003", "4004", "4005"),
		calls: counters("parley_calls_total", "Starts and ends of calls that clients of this node have reported.",
			"state", wire.CallStarted, wire.CallAnswered, wire.CallMissed, wire.CallDeclined, wire.CallEnded),
		refusedConnections: counters("parley_connections_refused_total",
			"Refused connections.", "reason", "origin", "address", "rate"),
	}
	m.traffic = connection.Metrics{
		BytesRead:    counter("parley_received_bytes_total", "Message bytes received from clients of this node."),
		BytesWritten: counter("parley_sent_bytes_total", "Bytes sent to clients of this node."),
		OnClose:      m.addClosed,
	}

	shed := []string{wire.TypeHello, wire.TypeTyping, wire.TypeWatch, wire.TypeHistory, wire.TypeSend, wire.TypeJoin}
	for _, kind := range shed {
		m.refusedFrames.WithLabelValues(kind, request.RefusedForLoad) // exported from the start, too
	}
	m.events = m.sent.WithLabelValues(wire.TypeEvent)
	return m
}

// addWritten counts the messages written to a client.
func (m *metrics) addWritten(batch []*sendqueue.Message) {
	events := 0
	for _, b := range batch {
		if b.Event != nil {
			events++
			continue
		}
		m.sent.WithLabelValues(b.Frame.Type()).Inc()
		if e, ok := b.Frame.(*wire.Error); ok {
			m.refusals.WithLabelValues(e.Code).Inc()
		}
	}

	if events > 0 {
		m.events.Add(float64(events))
	}
}

// addClosed counts the end of a connection. Codes from other regions are counted if they belong to the protocol.
func (m *metrics) addClosed(code int) {
	if code < 1000 || code > wire.CloseRevoked {
		code = 0
	}
	m.closes.WithLabelValues(strconv.Itoa(code)).Inc()
}

// registerGauges registers metrics that are computed when they are collected.
func (s *Server) registerGauges(to prometheus.Registerer) {
	with := promauto.With(to)
	gauge := func(name, help string, labels prometheus.Labels, value func() float64) {
		with.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help, ConstLabels: labels}, value)
	}

	gauge("parley_connections", "Clients connected to this node.", nil,
		func() float64 { return float64(s.connections()) })
	gauge("parley_sessions", "Sessions on this node, including those of roaming clients.", nil,
		func() float64 { return float64(s.Sessions()) })
	gauge("parley_sign_ins_waiting", "Clients that wait for this node to begin their sign-in.", nil,
		func() float64 { return float64(s.signIns.Waiting()) })
	gauge("parley_reads_waiting", "Reads and replays that wait for this node to begin them.", nil,
		func() float64 { return float64(s.reads.Waiting()) })
	gauge("parley_send_queue_bytes", "Bytes waiting to be written to clients, beyond 16 KiB per client.", nil,
		func() float64 { return float64(s.queues.Charged()) })
	with.NewCounterFunc(prometheus.CounterOpts{
		Name: "parley_signals_dropped_total",
		Help: "Call signals and typing notices that this node dropped, because a queue was full or a link was down.",
	}, func() float64 { return float64(s.cfg.Presence.Dropped()) })
	gauge("parley_ready", "1 if the node can serve clients, else 0.", nil, func() float64 {
		if s.Ready() != nil {
			return 0
		}
		return 1
	})

	for i := range s.region.Shards() {
		gauge("parley_feed_silent_seconds",
			"Time since this node last received data or a heartbeat from a shard of the commit log. "+
				"Heartbeats are sent once per second.",
			prometheus.Labels{"shard": strconv.Itoa(i)},
			func() float64 { return time.Since(s.hub.LastBatchAt(i)).Seconds() })
	}
}
