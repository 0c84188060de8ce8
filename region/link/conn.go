package link

import (
	"context"
	"maps"
	"slices"

	"google.golang.org/grpc"
)

// Conn returns a connection to any node of another region, for requests other than replication. While the region
// cannot be reached, calls fail with ErrUnavailable, and calls in progress end.
func (l *Links) Conn(region string) (grpc.ClientConnInterface, error) {
	p, err := l.peer(region)
	if err != nil {
		return nil, err
	}
	return checkedConn{p}, nil
}

// checkedConn is a peer's connection that checks whether the peer can be reached.
type checkedConn struct{ p *peer }

// Invoke implements grpc.ClientConnInterface.
func (r checkedConn) Invoke(ctx context.Context, method string, args, reply any, opts ...grpc.CallOption) error {
	ctx, cancel, err := r.p.whileReachable(ctx)
	if err != nil {
		return err
	}
	defer cancel()
	return r.p.fromStatus(r.p.conn.Invoke(ctx, method, args, reply, opts...))
}

// NewStream implements grpc.ClientConnInterface. The stream ends with ctx at the latest.
func (r checkedConn) NewStream(
	ctx context.Context, desc *grpc.StreamDesc, method string, opts ...grpc.CallOption,
) (grpc.ClientStream, error) {
	ctx, cancel, err := r.p.whileReachable(ctx)
	if err != nil {
		return nil, err
	}

	s, err := r.p.conn.NewStream(ctx, desc, method, opts...)
	if err != nil {
		cancel()
		return nil, r.p.fromStatus(err)
	}

	context.AfterFunc(ctx, cancel) // releases the resources of whileReachable
	return checkedStream{s, r.p}, nil
}

// checkedStream is a stream of a checkedConn.
type checkedStream struct {
	grpc.ClientStream

	p *peer
}

// RecvMsg implements grpc.ClientStream.
func (s checkedStream) RecvMsg(m any) error { return s.p.fromStatus(s.ClientStream.RecvMsg(m)) }

// Regions returns the names of all other regions, sorted.
func (l *Links) Regions() []string { return slices.Sorted(maps.Keys(l.allPeers())) }
