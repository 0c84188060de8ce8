package rpc

import (
	"context"
	"net"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/peer"

	"github.com/parley-chat/parley/internal/transport"
)

// Check returns a status error if the caller is not allowed to make a call, or nil. It receives the first message of
// each call.
type Check func(from transport.Identity, method string, first any) error

// caller is an identity in the form that gRPC stores with a connection.
type caller struct {
	credentials.CommonAuthInfo
	transport.Identity

	conn net.Conn
}

// AuthType implements credentials.AuthInfo.
func (caller) AuthType() string { return "parley" }

// certificateCredentials takes the caller's identity from the connection, which the network has already encrypted.
type certificateCredentials struct {
	credentials.TransportCredentials
}

// ServerHandshake implements credentials.TransportCredentials.
func (certificateCredentials) ServerHandshake(conn net.Conn) (net.Conn, credentials.AuthInfo, error) {
	transport.LimitUnsent(conn, maxUnsent) // gRPC has no other hook for a new connection
	return conn, caller{
		credentials.CommonAuthInfo{SecurityLevel: credentials.NoSecurity}, transport.IdentityOf(conn), conn,
	}, nil
}

// checkOptions returns the options of a server that runs the checks before each call.
func checkOptions(checks []Check) []grpc.ServerOption {
	check := func(from transport.Identity, method string, first any) error {
		for _, c := range checks {
			if err := c(from, method, first); err != nil {
				return err
			}
		}
		return nil
	}

	return []grpc.ServerOption{
		grpc.Creds(certificateCredentials{insecure.NewCredentials()}),
		grpc.UnaryInterceptor(func(
			ctx context.Context, q any, info *grpc.UnaryServerInfo, handle grpc.UnaryHandler,
		) (any, error) {
			if err := check(callerOf(ctx).Identity, info.FullMethod, q); err != nil {
				return nil, err
			}
			return handle(ctx, q)
		}),
		grpc.StreamInterceptor(func(
			service any, stream grpc.ServerStream, info *grpc.StreamServerInfo, handle grpc.StreamHandler,
		) error {
			return handle(service, &checkedStream{ServerStream: stream, check: check, method: info.FullMethod})
		}),
	}
}

// ConnOf returns the connection on which a server has received a call, or nil. It must not be read or written.
func ConnOf(ctx context.Context) net.Conn { return callerOf(ctx).conn }

func callerOf(ctx context.Context) caller {
	if p, ok := peer.FromContext(ctx); ok {
		if c, ok := p.AuthInfo.(caller); ok {
			return c
		}
	}
	return caller{}
}

// checkedStream checks the first message that it receives.
type checkedStream struct {
	grpc.ServerStream

	check  Check // nil after the check
	method string
}

// RecvMsg implements grpc.ServerStream. It is for one goroutine at a time.
func (s *checkedStream) RecvMsg(m any) error {
	if err := s.ServerStream.RecvMsg(m); err != nil || s.check == nil {
		return err
	}
	if err := s.check(callerOf(s.Context()).Identity, s.method, m); err != nil {
		return err
	}
	s.check = nil
	return nil
}
