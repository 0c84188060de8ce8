package link

import (
	"context"
	"io"
	"math/rand/v2"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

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

// route is a path for as long as a router uses it.
type route struct {
	*path

	since time.Time
	// replaced ends when the router chooses another path. ended follows at once if this route is broken, and otherwise
	// after routeDrainTime. Their cause is ErrRerouted, unless the link is closed.
	replaced, ended context.Context // the lifetime of the route
	replace, end    context.CancelCauseFunc
}

func newRoute(ctx context.Context, p *path) *route {
	r := &route{path: p, since: time.Now()}
	r.ended, r.end = context.WithCancelCause(ctx)
	r.replaced, r.replace = context.WithCancelCause(r.ended)
	return r
}

// bindCall returns a context for a call, which ends when until does, with the same cause. The caller must call release.
func bindCall(ctx, until context.Context) (_ context.Context, release func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	stop := context.AfterFunc(until, func() { cancel(context.Cause(until)) })
	return ctx, func() { stop(); cancel(nil) }
}

// bindRelay is like bindCall, for a relay on the route.
func (r *route) bindRelay(ctx context.Context) (_ context.Context, release func()) {
	leave, cancel := context.WithCancelCause(r.ended)
	stop := context.AfterFunc(r.replaced, func() {
		time.AfterFunc(rand.N(relaySpread), func() { cancel(ErrRerouted) }) //nolint:gosec // not a secret
	})
	ctx, releaseCall := bindCall(ctx, leave)
	return ctx, func() { stop(); releaseCall(); cancel(nil) }
}

// explainRerouted returns ErrRerouted if that is why a call with a context from bindCall has failed, and otherwise err.
func explainRerouted(ctx context.Context, err error) error {
	if err != nil && err != io.EOF && context.Cause(ctx) == ErrRerouted { //nolint:errorlint // neither is wrapped
		return ErrRerouted
	}
	return err
}

// Invoke implements grpc.ClientConnInterface on the current route.
func (r *router) Invoke(ctx context.Context, method string, args, reply any, opts ...grpc.CallOption) error {
	admission.Leave(ctx)
	route := r.route()
	ctx, release := bindCall(ctx, route.ended)
	defer release()
	return explainRerouted(ctx, route.conn.Invoke(ctx, method, args, reply, opts...))
}

// NewStream implements grpc.ClientConnInterface on the current route. Log reads and bidirectional streams never end by
// themselves, so they are ended as soon as the route is replaced, and their callers resume them.
func (r *router) NewStream(
	ctx context.Context, desc *grpc.StreamDesc, method string, opts ...grpc.CallOption,
) (grpc.ClientStream, error) {
	admission.Leave(ctx)
	route := r.route()
	until := route.ended
	if (desc.ClientStreams && desc.ServerStreams) || method == linkpb.Region_Read_FullMethodName {
		until = route.replaced
	}

	ctx, release := bindCall(ctx, until)
	opts = append([]grpc.CallOption{grpc.OnFinish(func(error) { release() })}, opts...)
	s, err := route.conn.NewStream(ctx, desc, method, opts...)
	if err != nil {
		release()
		return nil, explainRerouted(ctx, err)
	}

	return routedStream{s, ctx}, nil
}

// routedStream is a stream of a router.
type routedStream struct {
	grpc.ClientStream

	ctx context.Context // the stream's context
}

// RecvMsg implements grpc.ClientStream.
func (s routedStream) RecvMsg(m any) error { return explainRerouted(s.ctx, s.ClientStream.RecvMsg(m)) }
