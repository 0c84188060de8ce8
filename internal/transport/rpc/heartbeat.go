package rpc

import (
	"context"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/parley-chat/parley/internal/util/clock"
)

// The keepalive interval of a gRPC client is at least 10 s, which is too long. So each client asks the server to send
// a heartbeat every heartbeatInterval. It closes the connection if it receives no data for several intervals. If the
// client itself is paused for several intervals, they count as one.
const (
	heartbeatInterval = 500 * time.Millisecond
	// maxMissedBeats is the number of intervals without data after which a connection is closed. Two round trips are
	// added, in which TCP can repeat a lost packet.
	maxMissedBeats = 3
	// maxQuietBeats replaces maxMissedBeats while a client asks for no heartbeats. It then receives the server's pings,
	// one in each keepaliveInterval, but only while it sends nothing. So it asks for heartbeats once a ping is overdue.
	maxQuietBeats = int64(keepaliveInterval/heartbeatInterval) + 1 + maxMissedBeats
	// measureInterval is how often a round trip that adds to maxMissedBeats is measured again.
	measureInterval = 5 * time.Second
)

// heartbeatService is the service by which a server sends heartbeats until the client ends the call, and answers
// echoes.
var heartbeatService = grpc.ServiceDesc{
	ServiceName: "parley.rpc.v1.Life",
	HandlerType: (*any)(nil),
	Streams: []grpc.StreamDesc{
		{StreamName: "Watch", Handler: sendHeartbeats, ServerStreams: true},
		{StreamName: "Echo", Handler: answerEcho},
	},
}

// answerEcho sends a message, which takes its turn among other calls' messages. A bare status would overtake them.
func answerEcho(_ any, stream grpc.ServerStream) error { return stream.SendMsg(emptyMessage{}) }

// echo makes one round trip, and reports whether the server has answered. A refusal is an answer too.
func echo(ctx context.Context, conn *grpc.ClientConn) bool {
	method := "/" + heartbeatService.ServiceName + "/Echo"
	err := conn.Invoke(ctx, method, emptyMessage{}, emptyMessage{}, grpc.WaitForReady(true))
	return err == nil || status.Code(err) == codes.Unimplemented
}

func sendHeartbeats(_ any, stream grpc.ServerStream) error {
	for {
		select {
		case <-clock.Tick(heartbeatInterval):
		case <-stream.Context().Done():
			return nil
		}
		if err := stream.SendMsg(emptyMessage{}); err != nil {
			return err
		}
	}
}

// emptyMessage is a message without fields.
type emptyMessage struct{}

// SizeVT returns 0.
func (emptyMessage) SizeVT() int { return 0 }

// MarshalToSizedBufferVT writes nothing.
func (emptyMessage) MarshalToSizedBufferVT([]byte) (int, error) { return 0, nil }

// UnmarshalVT ignores fields of later versions.
func (emptyMessage) UnmarshalVT([]byte) error { return nil }

// extraBeats returns the number of whole intervals in two round trips.
func extraBeats(roundTrip time.Duration) int64 { return int64(2 * roundTrip / heartbeatInterval) }

// watch says how closely a connection is watched.
type watch struct {
	silence time.Duration // see DialWithSilence
	pace    Pace          // nil for never quiet
}

// closeWhenSilent closes a connection that has received no data for too long. It returns when the connection is
// closed. dialled is the time that it took to connect, which stands in for the round trip until that is measured.
func closeWhenSilent(conn *grpc.ClientConn, w *monitoredConn, dialled time.Duration, how watch) {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	if how.pace != nil {
		defer how.pace.Suspect()
	}

	w.extraBeats.Store(extraBeats(dialled))
	go measureRoundTrips(ctx, conn, w)

	queue := &backlog{client: conn, conn: w, updatedAt: time.Now()}
	maxMissed := max(maxMissedBeats, int64(how.silence/heartbeatInterval))
	stopHeartbeats := startHeartbeats(ctx, conn, w)            // nil while the connection is quiet
	for left := maxMissed + 1; left+w.extraBeats.Load() > 0; { // the first interval is shorter
		select {
		case <-clock.Tick(heartbeatInterval):
		case <-w.done:
			return
		}

		hasRead, isCongested := queue.update(ctx)
		if isCongested && how.pace != nil {
			how.pace.NoteCongestion()
		}
		if queue.isLoaded() && how.pace != nil {
			how.pace.NoteLoad()
		}

		isQuiet := how.pace != nil && how.pace.IsQuiet()
		if queue.mayBeRetransmitting() {
			left = max(left, 2) // for one more interval
		}
		left--

		switch {
		case hasRead && isQuiet:
			left = maxQuietBeats
			if stopHeartbeats != nil {
				stopHeartbeats()
				stopHeartbeats = nil
			}
		case !isQuiet && stopHeartbeats == nil:
			stopHeartbeats = startHeartbeats(ctx, conn, w)
			left = maxMissed + 2 // the request takes a round trip
		case left <= maxMissed && stopHeartbeats == nil:
			stopHeartbeats = startHeartbeats(ctx, conn, w)
		case hasRead:
			left = maxMissed
		}
	}

	_ = w.Close() // gRPC sees the closed connection and dials again
}

// measureRoundTrips lowers w.extraBeats until it is 0 or ctx ends. A dial also takes long if a packet is lost or the
// first address does not answer, and a link may be slow only for a while.
func measureRoundTrips(ctx context.Context, conn *grpc.ClientConn, w *monitoredConn) {
	for w.extraBeats.Load() > 0 {
		start := time.Now()
		if echo(ctx, conn) {
			w.extraBeats.Store(min(w.extraBeats.Load(), extraBeats(time.Since(start))))
		}
		select {
		case <-clock.Tick(measureInterval):
		case <-ctx.Done():
			return
		}
	}
}

// startHeartbeats receives heartbeats until ctx ends or stop is called.
func startHeartbeats(ctx context.Context, conn *grpc.ClientConn, w *monitoredConn) (stop func()) {
	ctx, stop = context.WithCancel(ctx)
	go receiveHeartbeats(ctx, conn, w)
	return stop
}

// receiveHeartbeats asks the server for heartbeats until ctx ends or the connection fails.
func receiveHeartbeats(ctx context.Context, conn *grpc.ClientConn, w *monitoredConn) {
	stream, err := conn.NewStream(ctx, &heartbeatService.Streams[0],
		"/"+heartbeatService.ServiceName+"/"+heartbeatService.Streams[0].StreamName, grpc.WaitForReady(true))
	if err == nil {
		err = stream.SendMsg(emptyMessage{})
	}
	if err == nil {
		err = stream.CloseSend()
	}
	for err == nil {
		err = stream.RecvMsg(emptyMessage{})
		w.hasHeartbeats.Store(err == nil)
	}
}
