package turn

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// reason says why the relay refused a request, a connection or a packet.
type reason string

const (
	badCredentials     reason = "credentials"
	revokedToken       reason = "revoked"
	tcpAllocation      reason = "tcp"
	privateAddress     reason = "private_address"
	ownPort            reason = "own_port"
	noPort             reason = "no_port"
	tooManyAllocations reason = "allocations"
	tooManyBytes       reason = "bandwidth"
	tooManyPermissions reason = "permissions"
	tooManyConnections reason = "connections"
)

type metrics struct {
	allocations, ports prometheus.Gauge
	toPeers, fromPeers prometheus.Counter
	refused            map[reason]prometheus.Counter
}

func newMetrics(registerer prometheus.Registerer) *metrics {
	with := promauto.With(registerer)
	bytes := with.NewCounterVec(prometheus.CounterOpts{
		Name: "parley_turn_bytes_total", Help: "Bytes that the TURN relay exchanged with peers.",
	}, []string{"direction"})
	refused := with.NewCounterVec(prometheus.CounterOpts{
		Name: "parley_turn_refused_total", Help: "Requests, connections and packets that the TURN relay refused.",
	}, []string{"reason"})

	m := &metrics{
		allocations: with.NewGauge(prometheus.GaugeOpts{
			Name: "parley_turn_allocations", Help: "Ports of the TURN relay that are in use.",
		}),
		ports: with.NewGauge(prometheus.GaugeOpts{
			Name: "parley_turn_ports", Help: "Size of the TURN relay's port range.",
		}),
		toPeers:   bytes.WithLabelValues("sent"),
		fromPeers: bytes.WithLabelValues("received"),
		refused:   make(map[reason]prometheus.Counter),
	}

	for _, why := range []reason{
		badCredentials, revokedToken, tcpAllocation, privateAddress, ownPort, noPort,
		tooManyAllocations, tooManyBytes, tooManyPermissions, tooManyConnections,
	} {
		m.refused[why] = refused.WithLabelValues(string(why))
	}
	return m
}

func (m *metrics) refuse(why reason) { m.refused[why].Inc() }
