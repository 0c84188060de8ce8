package transport

import (
	"context"
	"maps"
	"net"
	"slices"
	"sync"
	"time"
)

// A peer is lossy if at least minLossySamples of its last lossWindow samples show loss, and at least minLossPercent of
// the segments were lost. A single burst, such as after a cut, doesn't count.
const (
	lossWindow      = 20
	minLossySamples = 5
	minLossPercent  = 1
	// A loss goes on down to these lower limits, so that one near the limits above doesn't keep ending and beginning.
	lastingLossySamples, lastingLossPercent = 2, 0.5
	// A loss ends after cleanSamples consecutive samples without one. They must carry enough traffic that at least
	// sparedSegments segments would have been lost at the earlier rate.
	cleanSamples, sparedSegments = 4, 8
	// lossMemory is how long a loss remains recent. A detour may have taken away the traffic that showed it.
	lossMemory = time.Minute
	// fullQueueDelay is the queuing from which lost packets are a sign of too little bandwidth, and don't count.
	fullQueueDelay = 100 * time.Millisecond
)

// Loss is packet loss from this node to a peer.
type Loss struct {
	To       string
	Percent  float64 // of the TCP segments with data
	LacksBBR bool    // a connection that has lost packets uses another congestion control
	// Since and Until are the times of the first and the last sample with a loss, among those that Percent covers.
	Since, Until time.Time
}

// LossMeter finds packet loss in the kernel's counters of connections. Only a sender can tell that a packet was lost.
// It finds nothing on systems other than Linux. The zero value is ready, and safe for concurrent use.
type LossMeter struct {
	mu    sync.Mutex
	conns map[net.Conn]*watchedConn
	peers map[string]*peerLoss
}

// watchedConn is a connection of a LossMeter.
type watchedConn struct {
	peer     string
	counters tcpCounters // at the last sample
}

// peerLoss has the latest samples of a peer, the oldest first, and the latest loss that they have shown.
type peerLoss struct {
	samples []lossSample
	latest  Loss
	isLossy bool // at the latest sample
}

// lossSample is what all connections to a peer have sent since the previous sample.
type lossSample struct {
	at       time.Time
	sent     int
	lost     int // negative if an earlier retransmission has turned out to be needless
	lacksBBR bool
}

// Watching returns a network that dials like network, and watches those connections. It does not wrap them, so they
// are no slower. A nil LossMeter watches nothing.
func (m *LossMeter) Watching(network Network, peer string) Network {
	if m == nil {
		return network
	}
	return DialFunc(func(ctx context.Context, addr string) (net.Conn, error) {
		conn, err := network.Dial(ctx, addr)
		if err == nil {
			m.Watch(conn, peer)
		}
		return conn, err
	})
}

// Watch counts a connection for a peer until it is closed. It may be called again for the same connection.
func (m *LossMeter) Watch(conn net.Conn, peer string) {
	if socketOf(conn) == nil {
		return
	}

	m.mu.Lock()
	defer m.mu.Unlock()
	if m.conns == nil {
		m.conns = make(map[net.Conn]*watchedConn)
	}
	if m.conns[conn] == nil {
		m.conns[conn] = &watchedConn{counters: countersOf(conn)}
	}
	m.conns[conn].peer = peer
}

// Sample reads the counters, forgets closed connections, and returns the losses that are going on. It should be called
// once a second.
func (m *LossMeter) Sample() []Loss {
	m.mu.Lock()
	defer m.mu.Unlock()

	samples := make(map[string]lossSample)
	for conn, c := range m.conns {
		now, err := readTCPCounters(socketOf(conn))
		if err != nil {
			delete(m.conns, conn)
			continue
		}

		sent, lost := now.lossSince(c.counters)
		c.counters = now

		s := samples[c.peer]
		s.sent += sent
		s.lost += lost
		s.lacksBBR = s.lacksBBR || (lost > 0 && !usesBBR(socketOf(conn)))
		samples[c.peer] = s
	}
	return m.addSamples(samples)
}

// lossSince returns how many segments were sent and lost since earlier counters. It returns zeros if the peer is
// unreachable, or behind a full queue.
func (c tcpCounters) lossSince(before tcpCounters) (sent, lost int) {
	if c.bytesAcked == before.bytesAcked || c.queueDelay >= fullQueueDelay {
		return 0, 0
	}
	return int(c.sent - before.sent), int(c.retransmitted-before.retransmitted) - int(c.duplicates-before.duplicates)
}

// addSamples takes a sample for each connected peer, and returns the losses that are going on. m.mu must be held.
func (m *LossMeter) addSamples(samples map[string]lossSample) (ongoing []Loss) {
	if m.peers == nil {
		m.peers = make(map[string]*peerLoss)
	}
	for name := range samples {
		if m.peers[name] == nil {
			m.peers[name] = &peerLoss{}
		}
	}

	for name, p := range m.peers {
		s, isConnected := samples[name]
		if !isConnected && time.Since(p.latest.Until) >= lossMemory {
			delete(m.peers, name)
			continue
		}

		s.at = time.Now()
		if len(p.samples) == lossWindow {
			p.samples = slices.Delete(p.samples, 0, 1)
		}
		p.samples = append(p.samples, s)

		var loss Loss
		loss, p.isLossy = lossIn(p.samples, p.isLossy)
		if p.isLossy {
			loss.To = name
			p.latest = loss
			ongoing = append(ongoing, loss)
		}
	}
	return ongoing
}

// lossIn judges a peer's samples, from the first one with a loss on.
func lossIn(samples []lossSample, wasLossy bool) (loss Loss, isOngoing bool) {
	first := slices.IndexFunc(samples, func(s lossSample) bool { return s.lost > 0 })
	if first < 0 {
		return Loss{}, false
	}

	var sent, lost, lossy, clean, cleanSent int
	for _, s := range samples[first:] {
		sent += s.sent
		lost += s.lost
		clean++
		cleanSent += s.sent
		if s.lost > 0 {
			lossy++
			clean, cleanSent = 0, 0
			loss.Until = s.at
			loss.LacksBBR = loss.LacksBBR || s.lacksBBR
		}
	}

	loss.Since = samples[first].at
	loss.Percent = float64(1000*lost/max(sent, 1)) / 10

	switch {
	case clean >= cleanSamples && cleanSent*lost/max(sent-cleanSent, 1) >= sparedSegments:
		return loss, false
	case wasLossy:
		return loss, lossy >= lastingLossySamples && loss.Percent > lastingLossPercent
	}
	return loss, lossy >= minLossySamples && loss.Percent >= minLossPercent
}

// Recent returns the losses of the last minute, sorted by peer.
func (m *LossMeter) Recent() (recent []Loss) {
	m.mu.Lock()
	defer m.mu.Unlock()

	for _, name := range slices.Sorted(maps.Keys(m.peers)) {
		if loss := m.peers[name].latest; time.Since(loss.Until) < lossMemory {
			recent = append(recent, loss)
		}
	}
	return recent
}
