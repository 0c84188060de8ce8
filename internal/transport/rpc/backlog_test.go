package rpc

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/parley-chat/parley/internal/transport/transporttest"
	"github.com/parley-chat/parley/internal/transport/wan"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/internal/util/progress"
)

const (
	// patience is the timeout of the calls in these tests.
	patience = 2 * time.Second
	// minuteOfData takes a minute on the link of runNarrow.
	minuteOfData = 60 * 32_000
)

// narrowLink is a client and a server at the ends of a narrow link.
type narrowLink struct {
	*wan.WAN

	conn *grpc.ClientConn
}

var transferService = grpc.ServiceDesc{ServiceName: "test", HandlerType: (*any)(nil), Streams: []grpc.StreamDesc{
	{StreamName: "Download", Handler: func(_ any, s grpc.ServerStream) error {
		var size wrapperspb.Int64Value
		if err := s.RecvMsg(&size); err != nil {
			return err
		}
		return s.SendMsg(wrapperspb.Bytes(make([]byte, size.GetValue())))
	}},
	{StreamName: "Upload", Handler: func(_ any, s grpc.ServerStream) error {
		if err := s.RecvMsg(emptyMessage{}); err != nil {
			return err
		}
		return s.SendMsg(emptyMessage{})
	}},
	{StreamName: "Hang", Handler: func(_ any, s grpc.ServerStream) error {
		<-s.Context().Done()
		return nil
	}},
}}

func newNarrowLink(t testing.TB, delay string) narrowLink {
	table, err := wan.Load(delay, []string{"here", "there"})
	require.NoError(t, err)
	w := wan.New(transporttest.NewMemory(), table, wan.Config{})
	listener, err := w.Region("there").Listen(t.Context(), "127.0.0.1:1")
	require.NoError(t, err)
	server := NewServer()
	server.RegisterService(&transferService, nil)
	go func() { _ = server.Serve(listener) }()
	conn, err := Dial(w.Region("here"), "127.0.0.1:1")
	require.NoError(t, err)
	t.Cleanup(func() {
		require.NoError(t, conn.Close())
		require.NoError(t, w.Close())
		server.Stop()
	})
	return narrowLink{w, conn}
}

// runNarrow runs a test in virtual time, with 256 kbit/s.
func runNarrow(t *testing.T, test func(*testing.T, narrowLink)) {
	clocktest.Bubble(t, func(t *testing.T) {
		t.Cleanup(func() { time.Sleep(time.Minute) }) // virtual time
		l := newNarrowLink(t, "40ms")
		require.NoError(t, l.SetBandwidth("here", "there", 256*wan.Kbit))
		test(t, l)
	})
}

func (l narrowLink) call(ctx context.Context, method string, request any) error {
	ctx, cancel := progress.WithTimeout(ctx, patience)
	defer cancel()
	return l.conn.Invoke(ctx, "/test/"+method, request, emptyMessage{})
}

var longTransfers = map[string]any{
	"Download": wrapperspb.Int64(minuteOfData),
	"Upload":   wrapperspb.Bytes(make([]byte, minuteOfData)),
}

func TestACallLastsWhileItsBytesCross(t *testing.T) {
	for method, request := range longTransfers {
		runNarrow(t, func(t *testing.T, l narrowLink) {
			start := time.Now()
			require.NoError(t, l.call(t.Context(), method, request), method)
			require.InDelta(t, 61, time.Since(start).Seconds(), 1, method)
		})
	}
}

func TestACallEndsWhenItsBytesStop(t *testing.T) {
	for method, request := range longTransfers {
		for _, way := range [][2]string{{"here", "there"}, {"there", "here"}} {
			runNarrow(t, func(t *testing.T, l narrowLink) {
				start := time.Now()
				time.AfterFunc(10*time.Second, func() { assert.NoError(t, l.CutOneWay(way[0], way[1])) })
				require.Error(t, l.call(t.Context(), method, request))
				require.Less(t, time.Since(start), 30*time.Second, "%s, cut %v", method, way)
			})
		}
	}
}

func TestACallWaitsBehindTheMessagesOfOthers(t *testing.T) {
	runNarrow(t, func(t *testing.T, l narrowLink) {
		var calls sync.WaitGroup
		defer calls.Wait()
		for range 32 { // each has its turn once in 16 s
			calls.Go(func() { assert.NoError(t, l.call(t.Context(), "Download", wrapperspb.Int64(minuteOfData/16))) })
		}
		time.Sleep(30 * time.Second) // virtual time
		start := time.Now()
		require.NoError(t, l.call(t.Context(), "Download", wrapperspb.Int64(1)))
		require.Greater(t, time.Since(start), 3*patience)
	})
}

func TestAStuckCallEndsDespiteHeartbeatsAndOtherCalls(t *testing.T) {
	runNarrow(t, func(t *testing.T, l narrowLink) {
		start := time.Now()
		require.Equal(t, codes.DeadlineExceeded, status.Code(l.call(t.Context(), "Hang", emptyMessage{})))
		require.Equal(t, patience, time.Since(start))

		other := make(chan error, 1)
		go func() { other <- l.call(t.Context(), "Download", wrapperspb.Int64(minuteOfData)) }()
		require.Equal(t, codes.DeadlineExceeded, status.Code(l.call(t.Context(), "Hang", emptyMessage{})))
		require.Less(t, time.Since(start), 30*time.Second, "the buffers alone hold 10 s")
		require.NoError(t, <-other)
	})
}

func TestRetriesAreNotProgress(t *testing.T) {
	runNarrow(t, func(t *testing.T, l narrowLink) {
		ctx, cancel := progress.WithTimeout(t.Context(), patience)
		defer cancel()
		start := time.Now()
		for l.call(ctx, "Download", wrapperspb.Int64(10)) == nil {
			require.LessOrEqual(t, time.Since(start), patience)
		}
	})
}

func BenchmarkCall(b *testing.B) {
	l := newNarrowLink(b, "false")
	observed := progress.WithObserver(b.Context(), func() {})
	for name, ctx := range map[string]context.Context{"plain": b.Context(), "observed": observed} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				require.NoError(b, l.conn.Invoke(ctx, "/test/Upload", emptyMessage{}, emptyMessage{}))
			}
		})
	}
}
