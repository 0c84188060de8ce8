package regioncall

import (
	"context"
	"fmt"
	"slices"

	"google.golang.org/grpc"

	"github.com/parley-chat/parley/internal/transport/rpc"
	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/internal/util/progress"
)

// Caller is a region that makes calls.
type Caller struct {
	region string
	conn   func(region string) (grpc.ClientConnInterface, error)
	others func() []string
}

// NewCaller returns the Caller of a region. conn connects to another region, with the errors of shard.FromStatus.
// others returns the names of all other regions.
func NewCaller(region string, conn func(string) (grpc.ClientConnInterface, error), others func() []string) Caller {
	return Caller{region: region, conn: conn, others: others}
}

// Host is a type that embeds a Caller, and serves calls.
type Host interface{ caller() Caller }

func (c Caller) caller() Caller { return c }

// Call is a request Q, to which an H responds with an R in a given region.
type Call[H Host, Q, R any] struct {
	name   string
	policy Policy
	serve  func(H, context.Context, Q) (R, error)
	send   func(ctx context.Context, conn grpc.ClientConnInterface, from string, q Q) (R, error)
}

// Declare declares a call with protobuf messages. Its name is that of a gRPC method: "/parley.link.v1.Region/Home".
//
// If serve makes the same call in turn, Go reports an initialization cycle. An interface for H avoids that.
func Declare[H Host, Q, R any](
	name string, serve func(H, context.Context, *Q) (*R, error), policy Policy,
) *Call[H, *Q, *R] {
	if _, hasRegion := any(new(Q)).(regionNamer); policy.Callers == NamedRegion && !hasRegion {
		panic(fmt.Sprintf("regioncall: the request of %s names no region", name))
	}

	var options []grpc.CallOption
	if policy.ForwardsProgress {
		options = append(options, rpc.ForwardedProgress{})
	}

	c := &Call[H, *Q, *R]{name: name, policy: policy, serve: serve}
	c.send = func(ctx context.Context, conn grpc.ClientConnInterface, _ string, q *Q) (*R, error) {
		reply := new(R)
		if err := conn.Invoke(ctx, name, q, reply, options...); err != nil {
			return nil, err
		}
		return reply, nil
	}

	register(name, policy, func(ctx context.Context, h H, decode func(any) error) (any, error) {
		q := new(Q)
		if err := decode(q); err != nil {
			return nil, err
		}
		return serve(h, ctx, q)
	})
	return c
}

// Name returns the name of the call.
func (c *Call[H, Q, R]) Name() string { return c.name }

// Ask runs the call in another region.
func (c *Call[H, Q, R]) Ask(ctx context.Context, from Host, region string, q Q) (reply R, _ error) {
	conn, err := from.caller().conn(region)
	if err != nil {
		return reply, err
	}

	ctx, cancel := progress.WithTimeout(ctx, c.policy.Timeout)
	defer cancel()
	return c.send(ctx, conn, from.caller().region, q)
}

// In runs the call in a region, which may be that of h. Nothing is encoded in that case.
func (c *Call[H, Q, R]) In(ctx context.Context, h H, region string, q Q) (R, error) {
	if region != h.caller().region {
		return c.Ask(ctx, h, region, q)
	}

	ctx, cancel := progress.WithTimeout(ctx, c.policy.Timeout)
	defer cancel()
	return c.serve(h, context.WithValue(ctx, askingRegionKey{}, region), q)
}

// InEach runs the call in some regions in parallel, and returns their answers in the same order.
func (c *Call[H, Q, R]) InEach(ctx context.Context, h H, regions []string, q Q) []fanout.Answer[string, R] {
	call := func(ctx context.Context, region string) (R, error) { return c.In(ctx, h, region, q) }
	return fanout.Each(ctx, c.policy.Timeout, regions, call)
}

// Everywhere runs the call in all regions in parallel, and returns their answers sorted by region. A region that is
// missing from links gets an error.
func (c *Call[H, Q, R]) Everywhere(ctx context.Context, h H, q Q) []fanout.Answer[string, R] {
	regions := append([]string{h.caller().region}, h.caller().others()...)
	slices.Sort(regions)
	return c.InEach(ctx, h, regions, q)
}
