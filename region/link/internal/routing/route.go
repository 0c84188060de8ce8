package routing

import (
	"context"
	"io"
	"math/rand/v2"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/status"

	"github.com/parley-chat/parley/internal/transport/rpc"
	"github.com/parley-chat/parley/internal/util/admission"
	"github.com/parley-chat/parley/region/link/linkpb"
)

const (
	// routeDrainTime is how long calls may continue on a path that works, after the router has left it.
	routeDrainTime = time.Minute
	// relaySpread is the time over which the relays leave such a path, so that their clients do not all reconnect at
	// once.
	relaySpread = 3 * time.Second
)

// ErrRerouted ends a call or a relay because traffic to its region takes another path now. A new attempt uses that
// path.
var ErrRerouted = status.Error(codes.Unavailable, "the path to the region has changed")

// Route is a path for as long as a router uses it.
type Route struct {
	*path

	since time.Time
	// replaced ends when the router chooses another path. ended follows at once if this route is broken, and otherwise
	// after routeDrainTime. Their cause is ErrRerouted, unless the link is closed.
	replaced, ended context.Context // the lifetime of the route
	replace, end    context.CancelCauseFunc
}

func newRoute(ctx context.Context, p *path) *Route {
	r := &Route{path: p, since: time.Now()}
	r.ended, r.end = context.WithCancelCause(ctx)
	r.replaced, r.replace = context.WithCancelCause(r.ended)
	return r
}

// Via returns the region that carries the route, or "" for the direct link.
func (r *Route) Via() string { return r.via }

// Replaced returns a context that ends when the router chooses another path, or stops.
func (r *Route) Replaced() context.Context { return r.replaced }

// UntilUnreachable returns a context that ends the next time no address answers on the route.
func (r *Route) UntilUnreachable() context.Context { return r.addresses.untilUnreachable() }

// IsConnected reports whether the route's connection is ready for calls.
func (r *Route) IsConnected() bool { return r.conn.GetState() == connectivity.Ready }

// RoundTrip returns the median round trip of the recent probes, or 0 before the first answer.
func (r *Route) RoundTrip() time.Duration { return r.health().roundTrip }

// DropsLargePackets reports whether a test has found that the route drops large packets.
func (r *Route) DropsLargePackets() bool { return r.dropsLargePackets.Load() }

// TryNextNode replaces the route's connection with one to the region's next address, unless the connection is new.
func (r *Route) TryNextNode() { r.addresses.rotate() }

// NoteStall reports a connection that has stalled, which may be because the route drops large packets.
func (r *Route) NoteStall() { r.noteStall() }

// NoteFailure reports a call that has failed after some time. That is a stall if the call took longer than a probe may,
// and the connection is down.
func (r *Route) NoteFailure(lasted time.Duration) {
	if !r.IsConnected() && lasted > probePatience {
		r.noteStall()
	}
}

// DialForRelays returns a separate connection on the route, to the region's next address. It doesn't wait for the
// connection. The caller must close it.
func (r *Route) DialForRelays() (*grpc.ClientConn, error) { return rpc.Dial(r.relayAddresses, r.to) }

// BindCall returns a context that also ends when the route is replaced. The caller must call release.
func (r *Route) BindCall(ctx context.Context) (_ context.Context, release func()) {
	return bindCall(ctx, r.replaced)
}

// bindCall returns a context for a call, which ends when until does, with the same cause. The caller must call release.
func bindCall(ctx, until context.Context) (_ context.Context, release func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	stop := context.AfterFunc(until, func() { cancel(context.Cause(until)) })
	return ctx, func() { stop(); cancel(nil) }
}

// BindRelay is like BindCall, but spreads the ends of the relays over relaySpread if the route still works.
func (r *Route) BindRelay(ctx context.Context) (_ context.Context, release func()) {
	leave, cancel := context.WithCancelCause(r.ended)
	stop := context.AfterFunc(r.replaced, func() {
		time.AfterFunc(rand.N(relaySpread), func() { cancel(ErrRerouted) }) //nolint:gosec // not a secret
	})
	ctx, releaseCall := bindCall(ctx, leave)
	return ctx, func() { stop(); releaseCall(); cancel(nil) }
}

// ExplainRerouted returns ErrRerouted if that is why a call with a bound context has failed, and otherwise err.
func ExplainRerouted(ctx context.Context, err error) error {
	if err != nil && err != io.EOF && context.Cause(ctx) == ErrRerouted { //nolint:errorlint // neither is wrapped
		return ErrRerouted
	}
	return err
}

// Invoke implements grpc.ClientConnInterface on the current route.
func (r *Router) Invoke(ctx context.Context, method string, args, reply any, opts ...grpc.CallOption) error {
	admission.Leave(ctx)
	route := r.Route()
	ctx, release := bindCall(ctx, route.ended)
	defer release()
	return ExplainRerouted(ctx, route.conn.Invoke(ctx, method, args, reply, opts...))
}

// NewStream implements grpc.ClientConnInterface on the current route. Log reads and bidirectional streams never end by
// themselves, so they are ended as soon as the route is replaced, and their callers resume them.
func (r *Router) NewStream(
	ctx context.Context, desc *grpc.StreamDesc, method string, opts ...grpc.CallOption,
) (grpc.ClientStream, error) {
	admission.Leave(ctx)
	route := r.Route()
	until := route.ended
	if (desc.ClientStreams && desc.ServerStreams) || method == linkpb.Region_Read_FullMethodName {
		until = route.replaced
	}

	ctx, release := bindCall(ctx, until)
	opts = append([]grpc.CallOption{grpc.OnFinish(func(error) { release() })}, opts...)
	s, err := route.conn.NewStream(ctx, desc, method, opts...)
	if err != nil {
		release()
		return nil, ExplainRerouted(ctx, err)
	}

	return routedStream{s, ctx}, nil
}

// routedStream is a stream of a router.
type routedStream struct {
	grpc.ClientStream

	ctx context.Context // the stream's context
}

// RecvMsg implements grpc.ClientStream.
func (s routedStream) RecvMsg(m any) error { return ExplainRerouted(s.ctx, s.ClientStream.RecvMsg(m)) }
