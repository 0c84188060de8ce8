package regiontest

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/internal/transport/rpc"
	"github.com/parley-chat/parley/internal/transport/transporttest"
	"github.com/parley-chat/parley/region/regioncall"
	"github.com/parley-chat/parley/region/shard"
)

// answering is the connection to another region that serves one call, and doesn't know any other.
type answering[Q, R proto.Message] func(context.Context, Q) (R, error)

// Answer returns the connection to a region that serves the call with the request Q.
func Answer[Q, R proto.Message](serve func(context.Context, Q) (R, error)) (grpc.ClientConnInterface, error) {
	return answering[Q, R](serve), nil
}

// Invoke implements grpc.ClientConnInterface.
func (serve answering[Q, R]) Invoke(ctx context.Context, _ string, request, reply any, _ ...grpc.CallOption) error {
	q, isKnown := request.(Q)
	if !isKnown {
		return shard.ErrUnsupported
	}

	response, err := serve(ctx, q)
	if err == nil {
		proto.Merge(reply.(R), response)
	}
	return err
}

// NewStream implements grpc.ClientConnInterface.
func (answering[Q, R]) NewStream(
	context.Context, *grpc.StreamDesc, string, ...grpc.CallOption,
) (grpc.ClientStream, error) {
	return nil, shard.ErrUnsupported
}

// ServeCalls starts a server on a network in memory, and returns a connection to it that converts errors like a link.
func ServeCalls(t *testing.T, checks ...rpc.Check) (*regioncall.Server, grpc.ClientConnInterface) {
	t.Helper()
	const address = "other-region:1"
	network := transporttest.NewMemory()
	port, err := network.Listen(t.Context(), address)
	require.NoError(t, err)

	calls, server := regioncall.NewServer(checks...)
	go func() { _ = server.Serve(port) }() // until it is stopped
	t.Cleanup(server.Stop)

	conn, err := rpc.Dial(network, address)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, conn.Close()) })
	return calls, linkConn{conn}
}

// linkConn converts the errors of unary calls.
type linkConn struct{ *grpc.ClientConn }

// Invoke implements grpc.ClientConnInterface.
func (c linkConn) Invoke(ctx context.Context, method string, request, reply any, options ...grpc.CallOption) error {
	return shard.FromStatus(c.ClientConn.Invoke(ctx, method, request, reply, options...), "")
}
