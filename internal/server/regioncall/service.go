package regioncall

import (
	"context"
	"encoding/json"
	"fmt"
	"sync/atomic"

	"google.golang.org/grpc"

	"github.com/parley-chat/parley/internal/server/problem"
	"github.com/parley-chat/parley/internal/server/regioncall/adminpb"
	"github.com/parley-chat/parley/region/shard"
)

// Handlers are the calls that a node serves, by name.
type Handlers map[string]func(context.Context, json.RawMessage) (json.RawMessage, error)

// AddTo adds the set's calls to handlers, to be served by h.
func (s Set[H]) AddTo(handlers Handlers, h H) {
	for name, serve := range s {
		handlers[name] = func(ctx context.Context, request json.RawMessage) (json.RawMessage, error) {
			return serve(h, ctx, request)
		}
	}
}

// Service serves the calls of other regions on the peer port.
type Service struct {
	adminpb.UnimplementedAdminServer

	handlers atomic.Pointer[Handlers]
}

// RegisterService adds a Service to a node's server. It is unavailable until SetHandlers.
func RegisterService(server grpc.ServiceRegistrar) *Service {
	s := &Service{}
	adminpb.RegisterAdminServer(server, s)
	return s
}

// SetHandlers makes the service available.
func (s *Service) SetHandlers(handlers Handlers) { s.handlers.Store(&handlers) }

// Call implements the gRPC service.
func (s *Service) Call(ctx context.Context, q *adminpb.CallRequest) (*adminpb.CallReply, error) {
	handlers := s.handlers.Load()
	if handlers == nil {
		return nil, shard.ToStatus(fmt.Errorf("%w: the node is starting", shard.ErrUnavailable))
	}
	serve := (*handlers)[q.GetName()]
	if serve == nil {
		return nil, shard.ToStatus(shard.ErrUnsupported)
	}
	response, err := serve(context.WithValue(ctx, askingRegionKey{}, q.GetRegion()), q.GetJson())
	if err != nil {
		p := problem.Of(err)
		return &adminpb.CallReply{Code: string(p.Code), Message: p.Message, Detail: p.Detail()}, nil
	}
	return &adminpb.CallReply{Json: response}, nil
}
