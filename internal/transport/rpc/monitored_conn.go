package rpc

import (
	"net"
	"sync"
	"sync/atomic"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"

	"github.com/parley-chat/parley/internal/transport"
)

// headerTableBytes is the size of HTTP/2's table of headers, which gRPC never raises.
const headerTableBytes = 4096

// monitoredConn is a client's connection. It records what crosses it, and for which calls.
type monitoredConn struct {
	net.Conn

	calls *observedCalls
	once  sync.Once
	done  chan struct{} // closed together with the connection

	// extraBeats is the number of intervals in two round trips, by the shortest one that was measured.
	extraBeats atomic.Int64

	hasRead, isInsideMessage, hasSentLarge atomic.Bool // for takeTraffic
	// hasHeartbeats is set from the first heartbeat until the client no longer asks for them.
	hasHeartbeats atomic.Bool

	received frameScanner       // only for Read
	sent     frameScanner       // only for Write
	headers  *hpack.Decoder     // only for Write
	progress transport.Progress // only for takeTraffic
}

func newMonitoredConn(conn net.Conn, calls *observedCalls) *monitoredConn {
	c := &monitoredConn{
		Conn:     conn,
		calls:    calls,
		done:     make(chan struct{}),
		sent:     newRequestScanner(),
		progress: transport.Progress{Arrivals: transport.ProgressOf(conn).Arrivals},
	}
	c.headers = hpack.NewDecoder(headerTableBytes, func(field hpack.HeaderField) {
		if field.Name == callHeader {
			calls.setStream(field.Value, streamKey{c, c.sent.frame.StreamID})
		}
	})
	return c
}

// Read implements net.Conn.
func (c *monitoredConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if n > 0 {
		c.received.scan(b[:n], c.noteReceived)
		c.isInsideMessage.Store(c.received.isInsideMessage())
		c.hasRead.Store(true)
	}
	return n, err
}

func (c *monitoredConn) noteReceived(frame http2.FrameHeader, _ []byte) {
	if frame.Type == http2.FrameData {
		c.calls.markMoved(streamKey{c, frame.StreamID})
	}
}

// Write implements net.Conn.
func (c *monitoredConn) Write(b []byte) (int, error) {
	c.sent.scan(b, c.noteSent) // first, because the response may arrive before Write returns
	return c.Conn.Write(b)
}

func (c *monitoredConn) noteSent(frame http2.FrameHeader, piece []byte) {
	switch {
	case isFull(frame): // small messages prove nothing, because buffers accept them even after a cut
		c.hasSentLarge.Store(true)
		c.calls.markMoved(streamKey{c, frame.StreamID})
	case frame.Type == http2.FrameHeaders || frame.Type == http2.FrameContinuation:
		_, _ = c.headers.Write(piece) // gRPC writes valid headers, without padding or priorities
		if frame.Flags.Has(http2.FlagHeadersEndHeaders) && !c.sent.isInsideFrame() {
			_ = c.headers.Close() // they are complete
		}
	}
}

// traffic is what has crossed a connection during one interval.
type traffic struct {
	hasReceived  bool // anything, even a heartbeat
	isReceiving  bool // bytes have arrived, and the rest of their message is still on its way
	hasSentLarge bool
	isSendLate   bool // bytes that were written before the interval are still unacknowledged
}

// takeTraffic returns the traffic since its last call.
func (c *monitoredConn) takeTraffic() traffic {
	before, now := c.progress, transport.ProgressOf(c.Conn)
	c.progress = now
	t := traffic{hasSentLarge: c.hasSentLarge.Swap(false), isSendLate: now.Acknowledged < before.Written}
	if c.hasRead.Swap(false) {
		t.hasReceived, t.isReceiving = true, c.isInsideMessage.Load() || transport.IsInsideRecord(c.Conn)
	} else if now.Arrivals != before.Arrivals {
		t.hasReceived, t.isReceiving = true, true
	}
	return t
}

// Close implements net.Conn.
func (c *monitoredConn) Close() error {
	c.once.Do(func() { close(c.done) })
	return c.Conn.Close()
}
