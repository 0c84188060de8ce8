package connection

import (
	"errors"
	"net"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/parley-chat/parley/edge/internal/sendqueue"
	"github.com/parley-chat/parley/edge/wire"
)

// Conn is a client's connection.
type Conn interface {
	sendqueue.CheckpointClient
	// Read passes each frame to handle, as JSON, until handle returns an error or the connection ends. A frame is valid
	// until handle returns.
	Read(handle func(frame []byte) error) error
	// ServeReads does the same, and passes the error to onEnd. It may return before the connection ends, and needs less
	// memory while the client is idle. No read timeout may be set.
	ServeReads(handle func(frame []byte) error, onEnd func(error))
	// SetReadTimeout makes Read fail after a time, unless the caller cancels the timeout.
	SetReadTimeout(within time.Duration) (cancel func())
	// GoAway sends the client to another node and closes the connection. It waits for sendqueue.CloseTimeout at most.
	GoAway(f *wire.Goaway)
	// Done returns a channel that is closed with the connection.
	Done() <-chan struct{}
}

// Metrics is where connections count their traffic.
type Metrics struct {
	BytesRead, BytesWritten prometheus.Counter
	OnClose                 func(code int)
}

// CloseError is an error that ends a connection with a close code of the protocol.
type CloseError struct {
	Code   int
	Reason string
}

// Error returns the reason.
func (e *CloseError) Error() string { return e.Reason }

// The reasons for which a misbehaving client is disconnected.
var (
	ErrNotUTF8   = &CloseError{wire.CloseNotUTF8, "frame is not valid UTF-8"}
	ErrBadFrames = &CloseError{wire.CloseBadFrames, "10 invalid frames within a minute"}
	ErrFlood     = &CloseError{wire.CloseFlood, "too many requests that ignored retry_ms"}
)

// IsTimeout reports whether a read or a write has failed because of its deadline.
func IsTimeout(err error) bool {
	if err == nil {
		return false // avoids an allocation
	}
	var timeout net.Error
	return errors.As(err, &timeout) && timeout.Timeout()
}

// goAway implements Conn.GoAway.
func goAway(c sendqueue.Client, f *wire.Goaway) {
	end := func() { c.CloseWith(wire.CloseGoingAway, f.Reason) }
	defer time.AfterFunc(sendqueue.CloseTimeout, end).Stop()
	_ = c.Write([]*sendqueue.Message{{Frame: f}}) // the close frame has the reason too
	end()
}

// encodeAll returns messages as JSON.
func encodeAll(batch []*sendqueue.Message) [][]byte {
	frames := make([][]byte, len(batch))
	for i, m := range batch {
		frames[i] = m.Text()
	}
	return frames
}
