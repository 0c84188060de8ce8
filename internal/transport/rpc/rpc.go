package rpc

import (
	"context"
	"fmt"
	"net"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"

	"github.com/parley-chat/parley/internal/transport"
)

const (
	// The windows must not limit the throughput of a link with a long round trip.
	streamWindow = 8 << 20
	connWindow   = 32 << 20
	maxMessage   = 64 << 20
	// maxUnsent keeps a backlog in gRPC, where calls take turns, instead of in the kernel, where they can't.
	maxUnsent = 32 << 10
	// keepaliveInterval is how long a server waits on a quiet connection before it sends a ping, and keepaliveTimeout
	// is how long the answer may take. Clients notice a lost connection sooner, see heartbeatService.
	keepaliveInterval = 2 * time.Second
	keepaliveTimeout  = 5 * time.Second
	// connectTimeout limits the time to establish a connection, including the handshakes.
	connectTimeout = 5 * time.Second
)

// NewServer returns a gRPC server for nodes and regions that runs the checks before each call. The caller has to stop
// it.
func NewServer(checks ...Check) *grpc.Server { return newServer(checkOptions(checks)) }

// NewServerWithFallback is NewServer with a handler for the methods that no service has.
func NewServerWithFallback(fallback Fallback, checks ...Check) *grpc.Server {
	return newServer(append(checkOptions(checks), grpc.UnknownServiceHandler(fallback.handle)))
}

func newServer(options []grpc.ServerOption) *grpc.Server {
	s := grpc.NewServer(append(options,
		grpc.ForceServerCodecV2(codec{}),
		grpc.InitialWindowSize(streamWindow), grpc.InitialConnWindowSize(connWindow),
		grpc.MaxRecvMsgSize(maxMessage), grpc.MaxSendMsgSize(maxMessage),
		grpc.KeepaliveParams(keepalive.ServerParameters{Time: keepaliveInterval, Timeout: keepaliveTimeout}),
	)...)
	s.RegisterService(&heartbeatService, nil)
	return s
}

// Dial returns a connection to "host:port". gRPC connects when the first call needs it, and reconnects after a loss.
func Dial(network transport.Network, address string) (*grpc.ClientConn, error) {
	return DialWithSilence(network, address, 0)
}

// DialWithSilence is Dial for a server that may pause. The connection counts as lost after this time without data, but
// not sooner than with Dial.
func DialWithSilence(network transport.Network, address string, silence time.Duration) (*grpc.ClientConn, error) {
	return dial(network, address, watch{silence: silence})
}

// Pace says when a connection may do without heartbeats. A loss then takes up to 5 s to notice.
type Pace interface {
	// IsQuiet reports whether it may now.
	IsQuiet() bool
	// Suspect is called when the connection has ended.
	Suspect()
	// NoteCongestion is called twice a second while calls wait behind the data of others.
	NoteCongestion()
	// NoteLoad is called twice a second while a large message is under way, or while the network holds up requests
	// to a server that is alive. Neither proves congestion, but either explains a late response.
	NoteLoad()
}

// DialWithPace is Dial for one of many connections that are mostly idle.
func DialWithPace(network transport.Network, address string, pace Pace) (*grpc.ClientConn, error) {
	return dial(network, address, watch{pace: pace})
}

func dial(network transport.Network, address string, how watch) (conn *grpc.ClientConn, err error) {
	calls := newObservedCalls()
	conn, err = grpc.NewClient("passthrough:///"+address,
		grpc.WithTransportCredentials(insecure.NewCredentials()), // the network encrypts
		grpc.WithContextDialer(func(ctx context.Context, address string) (net.Conn, error) {
			start := time.Now()
			client, err := network.Dial(ctx, address)
			if err != nil {
				return nil, err
			}
			transport.LimitUnsent(client, maxUnsent)
			w := newMonitoredConn(client, calls)
			go closeWhenSilent(conn, w, time.Since(start), how)
			return w, nil
		}),
		grpc.WithUnaryInterceptor(calls.interceptCall), grpc.WithStreamInterceptor(calls.interceptStream),
		grpc.WithDefaultCallOptions(grpc.ForceCodecV2(codec{}), grpc.MaxCallRecvMsgSize(maxMessage),
			grpc.MaxCallSendMsgSize(maxMessage)),
		grpc.WithInitialWindowSize(streamWindow), grpc.WithInitialConnWindowSize(connWindow),
		grpc.WithConnectParams(grpc.ConnectParams{
			Backoff: backoff.Config{
				BaseDelay:  50 * time.Millisecond,
				Multiplier: 1.6,
				Jitter:     0.3,
				MaxDelay:   2 * time.Second,
			},
			MinConnectTimeout: connectTimeout,
		}),
	)
	if err != nil {
		return nil, fmt.Errorf("connection to %s: %w", address, err)
	}
	return conn, nil
}
