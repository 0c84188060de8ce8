package rpc

import (
	"context"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/parley-chat/parley/internal/util/clock/clocktest"
)

// wire is a network and the one listener in it. What the listener's side says can be lost without a word.
type wire struct {
	conns chan net.Conn
	done  chan struct{}
	cut   atomic.Bool

	silence  time.Duration
	dialTime time.Duration
	delay    atomic.Int64 // of each read from the listener's side, as a time.Duration
}

func (w *wire) Listen(context.Context, string) (net.Listener, error) { return w, nil }

func (w *wire) Dial(context.Context, string) (net.Conn, error) {
	time.Sleep(w.dialTime) // virtual time
	here, there := net.Pipe()
	w.conns <- there
	return &cuttable{here, w}, nil
}

func (w *wire) Accept() (net.Conn, error) {
	select {
	case c := <-w.conns:
		return c, nil
	case <-w.done:
		return nil, net.ErrClosed
	}
}

func (w *wire) Close() error   { close(w.done); return nil }
func (w *wire) Addr() net.Addr { return &net.TCPAddr{} }

type cuttable struct {
	net.Conn
	wire *wire
}

func (c *cuttable) Read(b []byte) (int, error) {
	for {
		n, err := c.Conn.Read(b)
		if err != nil || !c.wire.cut.Load() {
			time.Sleep(time.Duration(c.wire.delay.Load())) // virtual time
			return n, err
		}
	}
}

// call starts a call on which nothing is said. The function that it returns cuts the wire, and returns how long the call has
// lasted after that.
func (w *wire) call(t *testing.T) (cut func() time.Duration) {
	w.conns, w.done = make(chan net.Conn), make(chan struct{})
	server := NewServer()
	wait := grpc.StreamDesc{StreamName: "Wait", ServerStreams: true, Handler: func(_ any, s grpc.ServerStream) error {
		<-s.Context().Done()
		return nil
	}}
	server.RegisterService(&grpc.ServiceDesc{ServiceName: "test", HandlerType: (*any)(nil), Streams: []grpc.StreamDesc{wait}}, nil)
	go func() { _ = server.Serve(w) }()
	conn, err := DialWithSilence(w, "there", w.silence)
	require.NoError(t, err)
	stream, err := conn.NewStream(t.Context(), &wait, "/test/Wait")
	require.NoError(t, err)
	ended := make(chan error, 1)
	go func() { ended <- stream.RecvMsg(emptyMessage{}) }()
	return func() time.Duration {
		synctest.Wait()
		require.Empty(t, ended)
		w.cut.Store(true)
		start := time.Now()
		require.Equal(t, codes.Unavailable, status.Code(<-ended))
		lasted := time.Since(start)
		require.NoError(t, conn.Close())
		server.Stop()
		time.Sleep(time.Minute) // virtual time
		return lasted
	}
}

// A call on which nothing is said lasts for as long as the other side is there, and fails soon after that has vanished.
func TestConnectionFailsWhenThePeerVanishes(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		cut := new(wire).call(t)
		time.Sleep(time.Hour) // virtual time
		require.LessOrEqual(t, cut(), 2*time.Second)
	})
}

func TestSlowDialDoesNotDelayTheDetectionOfSilence(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		cut := (&wire{dialTime: 2 * time.Second}).call(t)
		time.Sleep(time.Second) // virtual time
		require.LessOrEqual(t, cut(), 2*time.Second)
	})
}

func TestSlowLinkMayBeSilentForLongerOnlyWhileItIsSlow(t *testing.T) {
	for _, hasRecovered := range []bool{false, true} {
		clocktest.Bubble(t, func(t *testing.T) {
			w := &wire{dialTime: time.Second}
			w.delay.Store(int64(time.Second))
			cut := w.call(t)
			time.Sleep(4 * time.Second) // virtual time
			if hasRecovered {
				w.delay.Store(0)
				time.Sleep(time.Minute) // virtual time
			}
			require.Equal(t, hasRecovered, cut() <= 2*time.Second)
		})
	}
}

func TestConnectionToleratesTheSilenceItWasDialedWith(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		cut := (&wire{silence: 5 * time.Second}).call(t)
		time.Sleep(time.Minute) // virtual time
		require.InDelta(t, 5, cut().Seconds(), 0.5)
	})
}

// quiet is a Pace that never asks for heartbeats. It counts the connections that have ended.
type quiet struct{ ended atomic.Int64 }

func (*quiet) IsQuiet() bool   { return true }
func (*quiet) NoteCongestion() {}
func (*quiet) NoteLoad()       {}
func (q *quiet) Suspect()      { q.ended.Add(1) }

// A server sends no pings while it receives something, such as signals of typing.
func TestQuietConnectionStaysUpWhileItOnlySends(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		w, pace := &wire{conns: make(chan net.Conn), done: make(chan struct{})}, &quiet{}
		server := NewServer()
		defer server.Stop()
		wait := grpc.StreamDesc{StreamName: "Wait", ClientStreams: true}
		wait.Handler = func(_ any, s grpc.ServerStream) error {
			<-s.Context().Done()
			return nil
		}
		service := grpc.ServiceDesc{ServiceName: "test", HandlerType: (*any)(nil), Streams: []grpc.StreamDesc{wait}}
		server.RegisterService(&service, nil)
		go func() { _ = server.Serve(w) }()
		conn, err := DialWithPace(w, "there", pace)
		require.NoError(t, err)
		defer func() { require.NoError(t, conn.Close()) }()
		stream, err := conn.NewStream(t.Context(), &wait, "/test/Wait")
		require.NoError(t, err)
		for range 60 {
			require.NoError(t, stream.SendMsg(emptyMessage{}))
			time.Sleep(time.Second) // virtual time
		}
		require.Zero(t, pace.ended.Load())
	})
}
