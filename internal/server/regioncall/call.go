package regioncall

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/parley-chat/parley/internal/server/regioncall/adminpb"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/internal/util/fanout"
)

// Call is a part of a command that runs in a given region, on an H.
type Call[H Hosted, Request, Response any] struct {
	Name  string
	Serve func(H, context.Context, Request) (Response, error)
}

// Set has the serving half of a package's calls, by name. Their requests and responses are JSON.
type Set[H Hosted] map[string]func(H, context.Context, json.RawMessage) (json.RawMessage, error)

// Declare adds a call to a set.
func Declare[H Hosted, Request, Response any](
	set Set[H], name string, serve func(H, context.Context, Request) (Response, error),
) Call[H, Request, Response] {
	set[name] = func(h H, ctx context.Context, request json.RawMessage) (json.RawMessage, error) {
		var req Request
		if err := json.Unmarshal(request, &req); err != nil {
			return nil, err
		}
		resp, err := serve(h, ctx, req)
		if err != nil {
			return nil, err
		}
		return json.Marshal(resp)
	}
	return Call[H, Request, Response]{Name: name, Serve: serve}
}

type askingRegionKey struct{}

// AskingRegion returns the region that gets the response to a call.
func AskingRegion(ctx context.Context) string {
	region, _ := ctx.Value(askingRegionKey{}).(string)
	return region
}

// In runs the call in a region, which may be this node's.
func (c Call[H, Request, Response]) In(ctx context.Context, h H, region string, req Request) (resp Response, _ error) {
	own := h.host().RegionName
	if region == own {
		return c.Serve(h, context.WithValue(ctx, askingRegionKey{}, own), req)
	}

	request, err := json.Marshal(req)
	if err != nil {
		return resp, err
	}
	conn, err := h.host().Links.Conn(region)
	if err != nil {
		return resp, err
	}

	q := &adminpb.CallRequest{Region: own, Name: c.Name, Json: request}
	switch reply, err := adminpb.NewAdminClient(conn).Call(ctx, q); {
	case err != nil:
		return resp, err
	case reply.GetCode() != "":
		return resp, coded.Decode(coded.Code(reply.GetCode()), reply.GetMessage(), reply.GetDetail())
	default:
		err = json.Unmarshal(reply.GetJson(), &resp)
		return resp, err
	}
}

// Everywhere runs the call in all regions in parallel, and returns their answers sorted by region. A region that is
// missing from links gets an error.
func (c Call[H, Request, Response]) Everywhere(
	ctx context.Context, timeout time.Duration, h H, req Request,
) []fanout.Answer[string, Response] {
	call := func(ctx context.Context, region string) (Response, error) { return c.In(ctx, h, region, req) }
	regions := append(h.host().Region.Peers.All(), h.host().RegionName)
	return fanout.Each(ctx, timeout, slices.Sorted(slices.Values(regions)), call)
}
