package routing

import (
	"context"
	"fmt"
	"maps"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/region/link/linkpb"
)

const (
	// maxTunnels is how many tunnels a node carries for one other region. Each node there needs two tunnels for each
	// detour.
	maxTunnels = 256
	// tunnelOpenTimeout bounds the wait for the first message of a tunnel, and then the dialing.
	tunnelOpenTimeout = 5 * time.Second
	// maxTunnelSilence is how long a tunnel may forward nothing from its destination before it is closed. A working
	// destination sends heartbeats.
	maxTunnelSilence = 15 * time.Second
)

type tunnelStream = grpc.BidiStreamingServer[linkpb.TunnelRequest, linkpb.TunnelReply]

// TunnelService carries the detours of other regions. It copies the bytes of their connections, which it cannot read if
// they use TLS. It connects only linked regions, and only by its own addresses for them, never through another detour.
type TunnelService struct {
	linkpb.UnimplementedDetourServer

	table atomic.Pointer[Table] // nil while the node carries no detours

	mu   sync.Mutex
	open map[string]int // the number of tunnels, by the region that has asked for them
}

// RegisterTunnelService adds the service to a server. It answers probes at once, and carries detours after Carry.
func RegisterTunnelService(server grpc.ServiceRegistrar) *TunnelService {
	s := &TunnelService{open: make(map[string]int)}
	linkpb.RegisterDetourServer(server, s)
	return s
}

// Carry lets the regions of t reach each other through this node, as far as their Detours permit.
func (s *TunnelService) Carry(t *Table) { s.table.Store(t) }

// Tunnels returns the number of tunnels through this node, by the region that has asked for them.
func (s *TunnelService) Tunnels() map[string]int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.open)
}

// Probe implements the gRPC service.
func (s *TunnelService) Probe(_ context.Context, q *linkpb.ProbeRequest) (*linkpb.ProbeReply, error) {
	if size := len(q.GetPadding()); size > jumboPacket {
		return nil, status.Errorf(codes.InvalidArgument, "padding: %d bytes: want at most %d", size, jumboPacket)
	}

	s.mu.Lock()
	isFull := s.open[q.GetRegion()] >= maxTunnels
	s.mu.Unlock()

	reply := &linkpb.ProbeReply{Padding: q.GetPadding()}
	t := s.table.Load()
	if t == nil || isFull {
		return reply, nil
	}

	for name, r := range t.all() {
		if health := r.direct.health(); health.works() && t.mayTunnel(q.GetRegion(), name) {
			reply.Offers = append(reply.Offers, &linkpb.TunnelOffer{
				Region:          name,
				RoundTripMicros: health.roundTrip.Microseconds(),
			})
		}
	}
	return reply, nil
}

// Tunnel implements the gRPC service. cluster.Access has checked the caller's region against its certificate.
func (s *TunnelService) Tunnel(stream tunnelStream) error {
	q, err := receiveFirst(stream)
	if err != nil {
		return err
	}

	t := s.table.Load()
	isPermitted := func() bool { return t != nil && t.mayTunnel(q.GetRegion(), q.GetTo()) }
	if !isPermitted() {
		return status.Errorf(codes.PermissionDenied,
			"no tunnel from %.64q to %.64q: both regions must be in links, and detours.via must allow this region",
			q.GetRegion(), q.GetTo())
	}

	if !s.acquire(q.GetRegion()) {
		return status.Errorf(codes.ResourceExhausted, "%s has reached the limit of %d tunnels through this node",
			q.GetRegion(), maxTunnels)
	}
	defer s.release(q.GetRegion())

	conn, err := t.dialForTunnel(stream.Context(), q)
	if err != nil {
		return status.Errorf(codes.Unavailable, "no node in %s is responding: %v", q.GetTo(), err)
	}
	defer conn.Close()

	if err := stream.Send(&linkpb.TunnelReply{}); err != nil {
		return err
	}
	return carry(stream, conn, isPermitted)
}

// receiveFirst waits for the first message of a tunnel. After an error the caller must end the stream.
func receiveFirst(stream tunnelStream) (*linkpb.TunnelRequest, error) {
	var q *linkpb.TunnelRequest
	received := make(chan error, 1)
	go func() { // ends with the stream
		var err error
		q, err = stream.Recv()
		received <- err
	}()

	select {
	case err := <-received:
		return q, err
	case <-time.After(tunnelOpenTimeout):
		return nil, status.Errorf(codes.DeadlineExceeded, "no first message received within %s", tunnelOpenTimeout)
	}
}

// acquire counts a tunnel for a region, unless the region already has maxTunnels.
func (s *TunnelService) acquire(region string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.open[region] >= maxTunnels {
		return false
	}
	s.open[region]++
	return true
}

func (s *TunnelService) release(region string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.open[region]--
	if s.open[region] == 0 {
		delete(s.open, region)
	}
}

// dialForTunnel connects to the destination of a tunnel, without TLS: the caller performs the handshake.
func (t *Table) dialForTunnel(ctx context.Context, q *linkpb.TunnelRequest) (net.Conn, error) {
	r := t.all()[q.GetTo()]
	if r == nil {
		return nil, fmt.Errorf("unavailable: no link to region %q is configured", q.GetTo())
	}

	ctx, cancel := context.WithTimeout(ctx, tunnelOpenTimeout)
	defer cancel()
	addresses := r.direct.addresses.fromConnected()
	first := int(q.GetSkip() % uint32(len(addresses)))
	network := transport.DialFunc(r.meter.dial)
	return (&addressRotation{network: network, addresses: addresses, next: first}).Dial(ctx, "")
}

// carry copies bytes between a stream and a connection until one of them ends, or the tunnel is silent or no longer
// permitted. Its goroutines end when the caller has ended both.
func carry(stream tunnelStream, conn net.Conn, isPermitted func() bool) error {
	var hasSent, isSending atomic.Bool
	ended := make(chan struct{}, 2)
	go func() {
		copyFromStream(conn, stream.Recv)
		ended <- struct{}{}
	}()
	go func() {
		copyToStream(conn, func(data []byte) error {
			hasSent.Store(true)
			isSending.Store(true) // waiting for a low-bandwidth link to the caller isn't silence
			defer isSending.Store(false)
			return stream.Send(&linkpb.TunnelReply{Data: data})
		})
		ended <- struct{}{}
	}()

	for sentAt := time.Now(); ; {
		select {
		case <-ended:
			return nil
		case <-clock.Tick(time.Second):
		}

		switch {
		case !isPermitted():
			return status.Error(codes.PermissionDenied, "the configuration no longer allows this tunnel")
		case hasSent.Swap(false) || isSending.Load():
			sentAt = time.Now()
		case time.Since(sentAt) >= maxTunnelSilence:
			return status.Errorf(codes.DeadlineExceeded, "no data received for %s", maxTunnelSilence)
		}
	}
}
