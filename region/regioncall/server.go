package regioncall

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"

	"google.golang.org/grpc"

	"github.com/parley-chat/parley/internal/transport/rpc"
	"github.com/parley-chat/parley/region/shard"
)

// handler decodes a request, and returns the response.
type handler = func(ctx context.Context, decode func(any) error) (any, error)

// declaration is the serving half of a call.
type declaration struct {
	policy Policy
	// bind returns nil if the host doesn't serve the call.
	bind func(Host) handler
}

// declarations has all calls by name. It doesn't change after initialization.
var declarations = map[string]declaration{}

// register adds a call to declarations. It panics if the name is taken, or the policy is incomplete.
func register[H Host](name string, policy Policy, serve func(context.Context, H, func(any) error) (any, error)) {
	if _, isTaken := declarations[name]; isTaken {
		panic("regioncall: two calls are named " + name)
	}
	if policy.Timeout <= 0 || policy.Callers == 0 || policy.Unreachable == 0 {
		panic("regioncall: want a timeout, callers and the meaning of an unreachable region for " + name)
	}

	declarations[name] = declaration{policy: policy, bind: func(host Host) handler {
		h, servesCall := host.(H)
		if !servesCall {
			return nil
		}
		return func(ctx context.Context, decode func(any) error) (any, error) { return serve(ctx, h, decode) }
	}}
}

// regionNamer is the request of a call for a NamedRegion.
type regionNamer interface{ GetRegion() string }

// Sender returns the region whose certificate the caller of a gRPC method must have, or "" if any will do.
func Sender(method string, request any) string {
	if named, ok := request.(regionNamer); ok && declarations[method].policy.Callers == NamedRegion {
		return named.GetRegion()
	}
	return ""
}

// Server serves the calls of other regions on a node's peer port.
type Server struct {
	Caller // only makes it the Host of envelopeCall

	handlers   sync.Map // by the name in declarations
	isComplete atomic.Bool
	isCutOff   atomic.Pointer[func() bool]
}

// NewServer returns a Server, and a gRPC server as from rpc.NewServer that passes it the methods that no service has.
func NewServer(checks ...rpc.Check) (*Server, *grpc.Server) {
	s := &Server{}
	s.Serve(s)
	return s, rpc.NewServerWithFallback(s.handle, checks...)
}

// Serve makes the calls available that are methods of the hosts.
func (s *Server) Serve(hosts ...Host) {
	for _, host := range hosts {
		for name, d := range declarations {
			if handle := d.bind(host); handle != nil {
				s.handlers.Store(name, handle)
			}
		}
	}
}

// Complete says that the node has no more hosts. Until then, a call without one is only unavailable.
func (s *Server) Complete() { s.isComplete.Store(true) }

// SetCutOff sets the function that reports whether the node can't reach the leaders of its log.
func (s *Server) SetCutOff(isCutOff func() bool) { s.isCutOff.Store(&isCutOff) }

// handlerOf returns the handler of a call, or the error for its caller.
func (s *Server) handlerOf(name string) (handler, error) {
	isComplete := s.isComplete.Load() // first, so that no host is missed
	if handle, ok := s.handlers.Load(name); ok {
		return handle.(handler), nil
	}
	if _, isDeclared := declarations[name]; isDeclared && !isComplete {
		return nil, fmt.Errorf("%w: this node is starting", shard.ErrUnavailable)
	}
	return nil, shard.ErrUnsupported
}

// handle is an rpc.Fallback.
func (s *Server) handle(ctx context.Context, method string, decode func(any) error) (any, error) {
	handle, err := s.handlerOf(method)
	if err != nil {
		return nil, shard.ToStatus(err)
	}

	isCutOff := s.isCutOff.Load()
	if declarations[method].policy.Unreachable == LeftOut && isCutOff != nil && (*isCutOff)() {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, cutOffTimeout)
		defer cancel()
	}

	reply, err := handle(ctx, decode)
	return reply, shard.ToStatus(err)
}
