package link

import (
	"cmp"
	"context"
	"errors"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/link/internal/routing"
	"github.com/parley-chat/parley/region/link/linkpb"
	"github.com/parley-chat/parley/region/shard"
)

// RelayHandler serves roaming clients whose home is this region. The stream ends when ServeRoaming returns, and
// queued frames are lost.
type RelayHandler interface {
	ServeRoaming(t *RoamingClient)
}

// Service is the gRPC service for the other regions. It is unavailable until Open.
type Service struct {
	linkpb.UnimplementedRegionServer

	// Node is the name of this node, and URL the client URL of the region. They must be set before Open.
	Node, URL string
	// Now is the node's clock; nil means time.Now. It must be set before Open.
	Now func() time.Time
	// Jump returns how far Now is ahead of the node's steady clock; nil means 0. It must be set before Open.
	Jump func() time.Duration
	// LeaderClockAhead returns how far the clock of a shard's leader is ahead of the node's clock, and the uncertainty;
	// nil means that they are equal. It must be set before Open.
	LeaderClockAhead func(shard int) (ahead, uncertainty time.Duration)
	// IsCutOff reports whether the node cannot reach the leaders of its log; nil means that it always can. It must be
	// set before Open.
	IsCutOff func() bool
	// HasSendHook reports whether the node has a send hook; nil means that it is unknown. It must be set before Open.
	HasSendHook func() bool

	opened       chan struct{}
	region       *region.Region
	relayHandler RelayHandler
	tunnels      *routing.TunnelService
	links        atomic.Pointer[Links] // nil before CarryDetours
	removed      removedCallers
}

var _ linkpb.RegionServer = (*Service)(nil)

// Register adds the service to a server.
func Register(s *grpc.Server) *Service {
	service := &Service{opened: make(chan struct{}), tunnels: routing.RegisterTunnelService(s)}
	linkpb.RegisterRegionServer(s, service)
	return service
}

// Open makes the service available. It must be called once.
func (s *Service) Open(r *region.Region, relayHandler RelayHandler) {
	s.region = r
	s.relayHandler = relayHandler
	close(s.opened)
}

// ready returns an error until Open is called.
func (s *Service) ready() error {
	select {
	case <-s.opened:
		return nil
	default:
		return status.Error(codes.Unavailable, "this node is starting")
	}
}

// Read implements the gRPC service. It streams the rows of a shard to another region.
func (s *Service) Read(q *linkpb.ReadRequest, stream grpc.ServerStreamingServer[linkpb.Rows]) error {
	if err := s.ready(); err != nil {
		return err
	}

	clock := s.clockAtRequest()
	sh, err := s.shard(q)
	if err != nil {
		return err
	}
	bootstrap, err := sh.Bootstrap(stream.Context())
	if err != nil {
		return toStatus(err)
	}
	if err := s.checkReader(stream.Context(), sh, bootstrap, q); err != nil {
		return err
	}
	s.watchLoss(stream.Context(), q.GetNextHop())

	origin := q.GetOrigin()
	after := q.GetAfter()
	if !state.SameLog(origin, bootstrap.GetOrigin()) {
		// The other region reconciles its state before it reads the rows.
		return stream.Send(&linkpb.Rows{Origin: bootstrap.GetOrigin(), Clock: s.clockAtReply(clock)})
	}

	feed, err := sh.Feed(stream.Context(), after, q.GetRegion())
	if errors.Is(err, shard.ErrCompacted) { // the other region reconciles
		return stream.Send(&linkpb.Rows{Origin: unusedAlias(origin), Clock: s.clockAtReply(clock)})
	}
	if err != nil {
		return toStatus(err)
	}
	defer feed.Close()

	if !q.GetAhead() {
		start := &logpb.ReaderPosition{Region: q.GetRegion(), Row: after}
		if err := recordPosition(stream.Context(), sh, start); err != nil {
			return toStatus(err)
		}
	}

	// The first message confirms at once that the link works.
	greeting := &linkpb.Rows{Origin: origin, After: after, Upto: after, Clock: s.clockAtReply(clock)}
	if err := stream.Send(greeting); err != nil {
		return err
	}

	for heartbeatDue := time.Now(); ; {
		batch, err := feed.Next(stream.Context())
		if err := cmp.Or(err, s.region.CheckRollback()); err != nil {
			return toStatus(err)
		}
		if batch.Upto == after && time.Now().Before(heartbeatDue) {
			continue
		}

		heartbeatDue = s.nextHeartbeat()
		if err := s.sendBatch(stream, q, after, batch); err != nil {
			return err
		}
		after = batch.Upto
	}
}

// sparseHeartbeat is how often a region with many links confirms that an idle feed works. It is below maxSilence.
const sparseHeartbeat = 3 * time.Second

// nextHeartbeat returns the time before which a feed sends no heartbeat. The times are the same for all feeds, so that
// the heartbeats on one link share a packet.
func (s *Service) nextHeartbeat() time.Time {
	if l := s.links.Load(); l == nil || !l.routes.HasManyLinks() {
		return time.Time{}
	}
	return time.Now().Add(clock.UntilTick(sparseHeartbeat) - 100*time.Millisecond) // a timer may be early
}

// shard returns the shard in a request.
func (s *Service) shard(q shard.RegionRequest) (shard.Shard, error) {
	return shard.Set(s.region.Shards()).Requested(s.region.Name(), q)
}

// toStatus is shard.ToStatus, except that a node that is unavailable looks unreachable.
func toStatus(err error) error {
	if errors.Is(err, shard.ErrUnavailable) {
		return status.Error(codes.Unavailable, err.Error()) // a reader then tries another node
	}
	return shard.ToStatus(err)
}

// Greet implements the gRPC service. It describes this region and, if asked, the positions and the version of its log.
func (s *Service) Greet(ctx context.Context, q *linkpb.GreetRequest) (*linkpb.GreetReply, error) {
	if err := s.ready(); err != nil {
		return nil, err
	}
	clock := s.clockAtRequest()

	reply := &linkpb.GreetReply{
		Region:    s.region.Name(),
		Node:      s.Node,
		Url:       s.URL,
		Standby:   s.region.Standby.Name(),
		Failovers: s.region.Failovers.Decisions(),
	}
	reply.Zones = s.region.Zones.Holdings()
	reply.CutOff = s.IsCutOff != nil && s.IsCutOff()
	reply.IsImpaired = reply.GetCutOff() || s.region.HasLostShard()
	reply.LostLogs = s.region.Peers.LostLogs(q.GetRegion())
	s.noteUnlinked(ctx, q)

	reachable := s.region.Failovers.ReachableRegions()
	for _, name := range s.region.Peers.Names() {
		if serves, isReachable := reachable[name]; isReachable {
			reply.Reachable = append(reply.Reachable, &linkpb.ReachableRegion{Region: name, Serves: serves})
		} else {
			reply.Unreachable = append(reply.Unreachable, name)
		}
	}

	if q.GetLastRows() {
		reply.Loss = s.lossTo(q.GetRegion())
		if s.HasSendHook != nil {
			reply.HasSendHook = new(s.HasSendHook())
		}
		for _, shard := range s.region.Shards() {
			c, err := shard.Confirmation(ctx, q.GetRegion())
			if err != nil {
				return nil, toStatus(err)
			}
			reply.LastRows = append(reply.LastRows, c.LastRow)
			reply.ReadRows = append(reply.ReadRows, c.Read.GetRow())
		}
	}

	if q.GetVersion() {
		reply.Version = state.Version
		for _, shard := range s.region.Shards() {
			b, err := shard.Bootstrap(ctx)
			if err != nil {
				return nil, toStatus(err)
			}
			reply.Version = min(reply.GetVersion(), b.GetInUse())
		}
	}

	reply.Clock = s.clockAtReply(clock)
	return reply, nil
}

// Introduce implements the gRPC service. It returns the snapshot with which another region starts a replica.
func (s *Service) Introduce(ctx context.Context, q *linkpb.IntroduceRequest) (*logpb.ConversationSnapshot, error) {
	if err := s.ready(); err != nil {
		return nil, err
	}
	conv, err := event.ConvFromBytes(q.GetConv())
	if err != nil {
		return nil, status.Error(codes.InvalidArgument, err.Error())
	}

	snapshot, err := s.region.ShardOf(conv).ConversationSnapshot(ctx, conv)
	if err == nil && snapshot == nil {
		return nil, status.Errorf(codes.NotFound, "%s has no replica of %s", s.region.Name(), conv)
	}
	if err != nil {
		return nil, toStatus(err)
	}

	if err := s.region.Zones.CheckRequester(ctx, q, conv); err != nil {
		return nil, toStatus(err)
	}
	return snapshot, nil
}

// Travel implements the gRPC service. It relays the frames of a roaming client.
func (s *Service) Travel(stream grpc.BidiStreamingServer[linkpb.RelayedFrames, linkpb.RelayedFrames]) error {
	if err := s.ready(); err != nil {
		return err
	}

	first, err := stream.Recv()
	if err != nil {
		return err
	}
	if first.GetEntryPoint() == nil {
		return status.Error(codes.InvalidArgument, "entry_point: missing from the first message")
	}
	s.watchLoss(stream.Context(), first.GetEntryPoint().GetNextHop()) // relays have connections of their own

	rc := &RoamingClient{
		stream:  stream,
		Region:  first.GetEntryPoint().GetRegion(),
		Node:    first.GetEntryPoint().GetNode(),
		Nearest: first.GetEntryPoint().GetNearest(),
	}
	rc.hasCheckpoints = first.GetEntryPoint().GetReturnsCheckpoints()

	s.relayHandler.ServeRoaming(rc)
	rc.finish()
	return nil
}
