package h2

import (
	"context"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/parley-chat/parley/internal/transport"
)

const (
	// maxStreams bounds the concurrent requests of a connection. All files of the web client's first screen fit.
	maxStreams = 160
	// frameBytes is the protocol's smallest frame limit. Progress is visible only in whole frames.
	frameBytes = 16 << 10
	// connectionWindow bounds the memory for a connection's unread bodies, whoever sends them. It is the most that
	// net/http documents as valid, and about what Linux lets a TCP connection have in flight.
	connectionWindow = 4<<20 - 1
	// streamWindow is how much of one body may be unread, and so how much an upload sends per round trip. It leaves
	// room, so that one upload that waits for the file storage blocks no other request.
	streamWindow = connectionWindow - 256<<10
	// readGap and writeGap are the longest pauses that a slow link explains. The kernel accepts writes in bursts.
	readGap, writeGap = 10 * time.Second, time.Minute
)

// Configure prepares the server of a Listener: it sets the limits for HTTP/2, and wraps the handler. The server needs a
// ReadTimeout and a WriteTimeout.
func Configure(s *http.Server) {
	s.Protocols = new(http.Protocols)
	s.Protocols.SetHTTP1(true)
	s.Protocols.SetUnencryptedHTTP2(true) // for an undecidedConn
	s.HTTP2 = &http.HTTP2Config{
		MaxConcurrentStreams:          maxStreams,
		MaxReadFrameSize:              frameBytes,
		MaxReceiveBufferPerStream:     streamWindow,
		MaxReceiveBufferPerConnection: connectionWindow,
		WriteByteTimeout:              writeGap, // a stream can't be reset while its connection is blocked
	}

	s.ConnContext = func(ctx context.Context, socket net.Conn) context.Context {
		c := &connection{socket: socket, in: traffic{maxGap: readGap}, out: traffic{maxGap: writeGap}}
		return context.WithValue(ctx, connectionKey{}, c)
	}

	next := s.Handler
	s.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c := r.Context().Value(connectionKey{}).(*connection)
		if socket, ok := c.socket.(*undecidedConn); ok {
			socket.unused.Stop()
			r.TLS = socket.state
		}

		if r.ProtoMajor != 2 {
			next.ServeHTTP(w, r)
			return
		}

		// Otherwise a small response would wait behind megabytes of a download.
		c.prepare.Do(func() { transport.LimitUnsent(c.socket, 2*frameBytes) })
		isExtra := c.streams.Add(1) > 1
		defer c.streams.Add(-1)

		stream := newStream(w, r, c, s)
		defer stream.end()
		if r.ContentLength != 0 {
			// net/http returns a canceled stream's share of the window at once, but would keep its bytes.
			stop := context.AfterFunc(r.Context(), func() { _ = stream.body.Close() })
			defer stop()
		}

		r = r.WithContext(context.WithValue(r.Context(), extraKey{}, isExtra))
		r.Body = stream.body
		next.ServeHTTP(stream, r)
	})
}

// IsExtra reports whether a request began while its connection was serving another. With HTTP/1.1, it would have needed
// a connection of its own.
func IsExtra(r *http.Request) bool {
	isExtra, _ := r.Context().Value(extraKey{}).(bool)
	return isExtra
}

type (
	connectionKey struct{}
	extraKey      struct{}
)

// connection is what the streams of a connection share.
type connection struct {
	socket  net.Conn
	prepare sync.Once
	streams atomic.Int32
	in, out traffic
}
