package adminserver

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/parley-chat/parley/internal/server/admin"
	"github.com/parley-chat/parley/internal/server/adminserver/adminpb"
	"github.com/parley-chat/parley/region/querypb"
)

// Process is the process that runs this node.
type Process interface {
	// Capture returns a CPU profile or, without a duration, the other files of a bug report. It returns when ctx ends.
	Capture(ctx context.Context, duration time.Duration) admin.Capture
	// Version returns the version of the running binary.
	Version() string
	// CheckRestart returns why the node would not return from a restart, or nil.
	CheckRestart(ctx context.Context) error
	// Restart makes the node stop and start again, at the request of a node. It is called at most once.
	Restart(from string)
}

// NodeService serves the parts of commands that run on each node of a region, on the peer port. It needs no leader, and
// also works while the node is starting.
type NodeService struct {
	adminpb.UnimplementedNodeServer

	process Process
	current atomic.Pointer[nodeBackend] // nil before SetBackend

	processID    string
	isRestarting atomic.Bool
}

// nodeBackend is a Backend with connections to the region's other nodes.
type nodeBackend struct {
	*Backend
	connect func(node string) (grpc.ClientConnInterface, error)
}

// RegisterNodeService adds a NodeService to a node's server. It is unavailable until SetBackend.
func RegisterNodeService(server grpc.ServiceRegistrar, p Process) *NodeService {
	s := &NodeService{process: p, processID: rand.Text()}
	adminpb.RegisterNodeServer(server, s)
	return s
}

// SetBackend sets the node's backend: once while the node is starting, and again when it has started.
func (s *NodeService) SetBackend(b *Backend, connect func(node string) (grpc.ClientConnInterface, error)) {
	s.current.Store(&nodeBackend{b, connect})
}

// nodeCall is a method of the NodeService, with its request and response types.
type nodeCall[Request, Response any] struct {
	method string
	run    func(*Backend, context.Context, Request) Response
}

// on runs the call on a node, which may be this one.
func (c nodeCall[Request, Response]) on(
	ctx context.Context, b *Backend, node string, req Request,
) (resp Response, _ error) {
	if node == b.Node {
		return c.run(b, ctx, req), nil
	}

	request, err := json.Marshal(req)
	if err != nil {
		return resp, err
	}
	conn, err := b.Nodes.current.Load().connect(node)
	if err != nil {
		return resp, fmt.Errorf("it is stopped or unreachable: %w", err)
	}

	reply := &querypb.CallReply{}
	switch s := status.Convert(conn.Invoke(ctx, c.method, &querypb.CallRequest{Json: request}, reply)); s.Code() {
	case codes.OK:
		err = json.Unmarshal(reply.GetJson(), &resp)
		return resp, err
	case codes.PermissionDenied:
		return resp, fmt.Errorf("it rejected the certificate of %s: %s", b.Node, s.Message())
	default:
		return resp, fmt.Errorf("it is stopped or unreachable: %s", s.Message())
	}
}

// serve runs the call for another node.
func (c nodeCall[Request, Response]) serve(
	ctx context.Context, s *NodeService, q *querypb.CallRequest,
) (*querypb.CallReply, error) {
	current := s.current.Load()
	if current == nil {
		return nil, status.Error(codes.Unavailable, "the node is starting")
	}
	var req Request
	if err := json.Unmarshal(q.GetJson(), &req); err != nil {
		return nil, status.Error(codes.InvalidArgument, err.Error())
	}
	response, err := json.Marshal(c.run(current.Backend, ctx, req))
	return &querypb.CallReply{Json: response}, err
}

// selectNodes is SelectNodes for this node's view of the region.
func (b *Backend) selectNodes(ctx context.Context, names []string) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, admin.StatusTimeout)
	defer cancel()
	return (&admin.Status{Region: b.Report.Region(ctx)}).SelectNodes(names)
}
