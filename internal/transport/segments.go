package transport

import (
	"context"
	"net"
	"sync"
	"syscall"
	"time"
)

// Segments counts the TCP segments that connections send and retransmit, which reveals packet loss. It counts nothing
// on systems other than Linux. The zero value is ready, and safe for concurrent use.
type Segments struct {
	mu    sync.Mutex
	conns map[syscall.RawConn]tcpCounters // with the counters at the last Take
}

// tcpCounters are the kernel's counters of a connection.
type tcpCounters struct {
	sent, retransmitted uint32
	bytesWritten        uint64 // including those that wait in the send buffer
	bytesAcked          uint64
	outOfOrder          uint32 // received segments that had to wait for a lost one
	queueDelay          time.Duration
}

// Count returns a network that dials like network, and counts the segments of those connections. It does not wrap
// the connections, so they are no slower. A nil Segments counts nothing.
func (s *Segments) Count(network Network) Network {
	if s == nil {
		return network
	}
	return countingNetwork{network, s}
}

type countingNetwork struct {
	Network

	segments *Segments
}

// Dial implements Network.
func (n countingNetwork) Dial(ctx context.Context, addr string) (net.Conn, error) {
	conn, err := n.Network.Dial(ctx, addr)
	if err == nil {
		n.segments.add(conn)
	}
	return conn, err
}

func (s *Segments) add(conn net.Conn) {
	raw := socketOf(conn)
	if raw == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.conns == nil {
		s.conns = make(map[syscall.RawConn]tcpCounters)
	}
	s.conns[raw] = tcpCounters{}
}

// Take returns the counts since the last call, and forgets closed connections. It leaves out connections on which
// nothing was acknowledged: their peer is unreachable, which is not packet loss.
func (s *Segments) Take() (sent, retransmitted uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for conn, before := range s.conns {
		now, err := readTCPCounters(conn)
		if err != nil {
			delete(s.conns, conn)
			continue
		}
		s.conns[conn] = now
		if now.bytesAcked > before.bytesAcked {
			sent += uint64(now.sent - before.sent)
			retransmitted += uint64(now.retransmitted - before.retransmitted)
		}
	}
	return sent, retransmitted
}
