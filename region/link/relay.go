package link

import (
	"cmp"
	"context"
	"errors"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/parley-chat/parley/region/link/internal/routing"
	"github.com/parley-chat/parley/region/link/linkpb"
	"github.com/parley-chat/parley/region/shard"
)

// RoamingClient is a client that is connected to another region, as its home region sees it.
type RoamingClient struct {
	Region string // the region where the client is connected
	Node   string
	// Nearest is the region to which the client should move, or "".
	Nearest string

	stream  grpc.BidiStreamingServer[linkpb.RelayedFrames, linkpb.RelayedFrames]
	sending sync.Mutex // a stream allows one Send at a time
	closed  atomic.Pointer[CloseError]

	hasCheckpoints bool // the entry point supports checkpoints
	onCheckpoint   func(number uint64)
}

// Context returns a context that ends when the client has disconnected or cannot be reached.
func (rc *RoamingClient) Context() context.Context { return rc.stream.Context() }

// Receive waits for frames from the client.
func (rc *RoamingClient) Receive() ([][]byte, error) {
	return receivedFrames(receiveMessage(rc.stream.Recv, rc.onCheckpoint))
}

// Send sends frames to the client. It blocks while the client is slow.
func (rc *RoamingClient) Send(frames [][]byte) error {
	rc.sending.Lock()
	defer rc.sending.Unlock()
	return rc.stream.Send(&linkpb.RelayedFrames{Frames: frames})
}

// Close ends the client's connection. After that ServeRoaming must return. Close does not wait for a Send in
// progress: the reason then follows that frame.
func (rc *RoamingClient) Close(c CloseError) error {
	rc.closed.Store(&c)
	if !rc.sending.TryLock() {
		return nil
	}
	defer rc.sending.Unlock()
	return rc.stream.Send(&linkpb.RelayedFrames{Close: uint32(c.Code), Reason: c.Reason, Draining: c.Draining})
}

// closeTrailer is the gRPC trailer with the arguments of Close: code, reason, and whether the node drains.
const closeTrailer = "parley-close"

// finish ends the stream. Only calls in progress may still use the client.
func (rc *RoamingClient) finish() {
	if c := rc.closed.Load(); c != nil {
		rc.stream.SetTrailer(metadata.Pairs(closeTrailer, strconv.Itoa(c.Code), closeTrailer, c.Reason, closeTrailer,
			strconv.FormatBool(c.Draining)))
	}
}

// CloseError is the reason with which the home region ends a client's connection. The relay returns it as an error.
type CloseError struct {
	Code     int // a close code of the client protocol
	Reason   string
	Draining bool // the node drains, and other nodes of the region serve the client
}

// Error returns the reason.
func (c *CloseError) Error() string { return c.Reason }

// Relay is the connection from a roaming client's entry point to its home region.
type Relay struct {
	peer        *peer
	conn        *relayConn
	stream      grpc.BidiStreamingClient[linkpb.RelayedFrames, linkpb.RelayedFrames]
	ctx         context.Context // the stream's context
	cancel      context.CancelFunc
	firstFrames [][]byte // the answer to the hello, until Receive has returned it

	sending      sync.Mutex // a stream allows one Send at a time
	onCheckpoint func(number uint64)
}

// maxRelaySearch is the time after which Relay tries no further node. Clients do not wait much longer for an answer.
const maxRelaySearch = 3 * time.Second

// EntryPoint is where a roaming client is connected in this region.
type EntryPoint struct {
	Node    string
	Nearest string // the region to which the client should move, or ""
}

// Relay connects a client to its home region, and returns when that region has answered the client's hello. The relay
// ends with ctx, with Close, or when the region cannot be reached any more. Nodes that drain or do not answer are
// skipped. If all nodes drain, the error is a *CloseError.
func (l *Links) Relay(ctx context.Context, home string, entryPoint EntryPoint, hello []byte) (*Relay, error) {
	p, err := l.peer(home)
	if err != nil {
		return nil, err
	}

	start := time.Now()
	for tries := p.conn.CountAddresses(); ; tries-- {
		route := p.conn.Route()
		r, err := p.relay(ctx, &linkpb.EntryPoint{
			Region:             l.region.Name(),
			Node:               entryPoint.Node,
			Nearest:            entryPoint.Nearest,
			ReturnsCheckpoints: true,
		}, hello)
		if err != nil && route != p.conn.Route() && ctx.Err() == nil {
			tries++ // the attempt says nothing about the new path
			continue
		}

		isSilent := errors.Is(err, shard.ErrUnavailable) && time.Since(start) < maxRelaySearch && ctx.Err() == nil
		if err == nil || (!isDraining(err) && !isSilent) || tries <= 1 {
			return r, err
		}
	}
}

func (p *peer) relay(clientCtx context.Context, entryPoint *linkpb.EntryPoint, hello []byte) (*Relay, error) {
	ctx, cancel, err := p.whileLinked(clientCtx)
	if err != nil {
		return nil, err
	}
	conn, err := p.acquireRelayConn()
	if err != nil {
		cancel()
		return nil, err
	}
	entryPoint.NextHop = cmp.Or(conn.route.Via(), entryPoint.GetRegion())

	ctx, release := conn.route.BindRelay(ctx)
	r := &Relay{peer: p, conn: conn, ctx: ctx, cancel: func() { release(); cancel() }}
	if r.stream, err = conn.client.Travel(ctx); err == nil {
		err = r.stream.Send(&linkpb.RelayedFrames{EntryPoint: entryPoint})
	}
	if err == nil {
		_ = r.Send(hello) // Receive returns the error
		r.firstFrames, err = r.Receive()
	}

	if err != nil {
		r.Close()
		var c *CloseError
		if errors.As(err, &c) {
			return nil, c
		}
		if clientCtx.Err() == nil {
			_ = p.retireRelayConn(conn) // as in Receive; behind a proxy, another node may answer on a new connection
		}
		return nil, p.fromStatus(err)
	}

	return r, nil
}

// Home returns the region that serves the client.
func (r *Relay) Home() string { return r.peer.name }

// RoundTrip returns the recent round trip to the home region on the relay's path, or 0 if that is not known yet.
func (r *Relay) RoundTrip() time.Duration {
	if route := r.conn.route; route.Via() != "" {
		return route.RoundTrip()
	}
	r.peer.mu.Lock() // not every node probes the direct link, but every node sends greetings
	defer r.peer.mu.Unlock()
	return r.peer.roundTrip
}

// Send sends a frame from the client.
func (r *Relay) Send(frame []byte) error {
	return r.send(&linkpb.RelayedFrames{Frames: [][]byte{frame}})
}

func (r *Relay) send(m *linkpb.RelayedFrames) error {
	r.sending.Lock()
	defer r.sending.Unlock()
	return r.stream.Send(m)
}

// Receive waits for frames to the client. After the home region has ended the connection, the error is a *CloseError.
// It is ErrRerouted if a new relay would take another path.
func (r *Relay) Receive() (frames [][]byte, err error) {
	frames = r.firstFrames
	r.firstFrames = nil
	if frames != nil {
		return frames, nil
	}

	if frames, err = receivedFrames(receiveMessage(r.stream.Recv, r.onCheckpoint)); err == nil {
		r.peer.conn.Pace().Alert()
		return frames, nil
	}

	if !errors.As(err, new(*CloseError)) {
		err = cmp.Or[error](closedBy(r.stream.Trailer()), routing.ExplainRerouted(r.ctx, err))
	}
	if status.Code(err) == codes.Unavailable {
		r.conn.route.NoteStall()
	}
	if isDraining(err) {
		_ = r.peer.retireRelayConn(r.conn) // an error does not matter, because the connection is not used again
	}
	return nil, err
}

// closedBy returns the error in a stream's trailer, or nil.
func closedBy(md metadata.MD) error {
	end := md.Get(closeTrailer)
	if len(end) != 3 {
		return nil
	}
	code, err := strconv.Atoi(end[0])
	if err != nil {
		return nil
	}
	return &CloseError{Code: code, Reason: end[1], Draining: end[2] == strconv.FormatBool(true)}
}

// Close ends the relay. It must be called once.
func (r *Relay) Close() {
	r.cancel()
	_ = r.peer.releaseRelayConn(r.conn) // an error does not matter, because the connection is not used again
}

func receivedFrames(c *linkpb.RelayedFrames, err error) ([][]byte, error) {
	if err != nil {
		return nil, err
	}
	if c.GetClose() != 0 {
		return nil, &CloseError{Code: int(c.GetClose()), Reason: c.GetReason(), Draining: c.GetDraining()}
	}
	return c.GetFrames(), nil
}
