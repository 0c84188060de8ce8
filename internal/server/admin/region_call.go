package admin

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/server/admin/adminpb"
	"github.com/parley-chat/parley/internal/util/fanout"
	"github.com/parley-chat/parley/region/shard"
)

// regionCall is a part of a command that runs in a given region. The node that has the command authorizes and audits
// it. Its name and its JSON must stay compatible between releases.
type regionCall[Request, Response any] struct {
	name  string
	serve func(*Backend, context.Context, Request) (Response, error)
}

// regionCalls has the serving half of each regionCall, by name. It does not change after initialization.
var regionCalls = make(map[string]func(*Backend, context.Context, []byte) (any, error))

func newRegionCall[Request, Response any](
	name string, serve func(*Backend, context.Context, Request) (Response, error),
) regionCall[Request, Response] {
	regionCalls[name] = func(b *Backend, ctx context.Context, request []byte) (any, error) {
		var req Request
		if err := json.Unmarshal(request, &req); err != nil {
			return nil, err
		}
		return serve(b, ctx, req)
	}
	return regionCall[Request, Response]{name, serve}
}

type askingRegionKey struct{}

// askingRegion returns the region that gets the response to a regionCall.
func askingRegion(ctx context.Context) string {
	region, _ := ctx.Value(askingRegionKey{}).(string)
	return region
}

// in runs the call in a region, which may be this node's.
func (c regionCall[Request, Response]) in(
	ctx context.Context, b *Backend, region string, req Request,
) (resp Response, err error) {
	if region == b.RegionName {
		return c.serve(b, context.WithValue(ctx, askingRegionKey{}, region), req)
	}
	request, err := json.Marshal(req)
	if err != nil {
		return resp, err
	}
	conn, err := b.Links.Conn(region)
	if err != nil {
		return resp, err
	}
	q := &adminpb.CallRequest{Region: b.RegionName, Name: c.name, Json: request}
	switch reply, err := adminpb.NewAdminClient(conn).Call(ctx, q); {
	case err != nil:
		return resp, err
	case reply.GetCode() != "":
		return resp, &problem{reply.GetCode(), reply.GetMessage()}
	default:
		err = json.Unmarshal(reply.GetJson(), &resp)
		return resp, err
	}
}

// everywhere runs the call in all regions in parallel, and returns their answers sorted by region.
func (c regionCall[Request, Response]) everywhere(
	ctx context.Context, timeout time.Duration, b *Backend, req Request,
) []fanout.Answer[string, Response] {
	call := func(ctx context.Context, region string) (Response, error) { return c.in(ctx, b, region, req) }
	return fanout.Each(ctx, timeout, slices.Sorted(slices.Values(b.allRegions())), call)
}

// firstAnswer runs a call in this region and then, unless that responds with a value, in the others. It returns the
// first value, or nil if no region has one. It fails if one that may have it is unreachable.
func firstAnswer[Request, Value any](
	ctx context.Context, b *Backend, c regionCall[Request, *Value], req Request,
) (*Value, error) {
	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	value, err := c.in(ctx, b, b.RegionName, req)
	if value != nil || err != nil {
		return value, err
	}
	for _, a := range c.everywhere(ctx, listTimeout, b, req) {
		if a.Value != nil {
			return a.Value, nil
		}
		if a.Err != nil {
			err = refusef(wire.CodeUnavailable, "This room may be in %s, which is unreachable.", a.From)
		}
	}
	return nil, err
}

// errNoRoom is the error for a room for which firstAnswer has found no region.
func (b *Backend) errNoRoom() error {
	return refusef(wire.CodeNotFound, "This room doesn't exist, or is pinned to a zone outside %s.", b.RegionName)
}

// Service serves the calls of other regions on the peer port.
type Service struct {
	adminpb.UnimplementedAdminServer

	backend atomic.Pointer[Backend]
}

// RegisterService adds a Service to a node's server. It is unavailable until SetBackend.
func RegisterService(server grpc.ServiceRegistrar) *Service {
	s := &Service{}
	adminpb.RegisterAdminServer(server, s)
	return s
}

// SetBackend makes the service available.
func (s *Service) SetBackend(b *Backend) { s.backend.Store(b) }

// Call implements the gRPC service.
func (s *Service) Call(ctx context.Context, q *adminpb.CallRequest) (*adminpb.CallReply, error) {
	b, serve := s.backend.Load(), regionCalls[q.GetName()]
	switch {
	case b == nil:
		return nil, shard.ToStatus(fmt.Errorf("%w: the node is starting", shard.ErrUnavailable))
	case serve == nil:
		return nil, shard.ToStatus(shard.ErrUnsupported)
	}
	resp, err := serve(b, context.WithValue(ctx, askingRegionKey{}, q.GetRegion()), q.GetJson())
	if err != nil {
		p := problemOf(err)
		return &adminpb.CallReply{Code: p.code, Message: p.message}, nil
	}
	text, err := json.Marshal(resp)
	return &adminpb.CallReply{Json: text}, err
}
