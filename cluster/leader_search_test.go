package cluster

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/parley-chat/parley/cluster/gossip"
	"github.com/parley-chat/parley/cluster/internal/clusterpb"
	"github.com/parley-chat/parley/internal/transport"
	"github.com/parley-chat/parley/internal/transport/rpc"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/internal/util/progress"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/querypb"
	"github.com/parley-chat/parley/region/shard"
)

// voter is another node, b, that may lead. It answers commands in order and counts requests.
type voter struct {
	clusterpb.UnimplementedNodeServer

	leads    atomic.Bool
	asked    atomic.Int64  // number of requests whether it leads
	streams  atomic.Int64  // number of streams of commands
	heard    atomic.Value  // the leader that it names while it does not lead
	measured func() error  // the result of writing measurements
	answer   chan struct{} // closed when it may answer messages
}

// Ask implements the service.
func (v *voter) Ask(_ context.Context, q *querypb.AskRequest) (*querypb.AskReply, error) {
	if _, ok := q.GetOf().(*querypb.AskRequest_LastRow); ok {
		v.asked.Add(1)
	}
	if !v.leads.Load() {
		other, _ := v.heard.Load().(string)
		return nil, status.Error(codes.FailedPrecondition, other)
	}
	return &querypb.AskReply{Home: "us-east"}, nil
}

// Append implements the service.
func (v *voter) Append(stream grpc.BidiStreamingServer[clusterpb.AppendRequest, clusterpb.AppendReply]) error {
	if !v.leads.Load() {
		return status.Error(codes.FailedPrecondition, "")
	}
	for first := true; ; first = false {
		drafts, err := stream.Recv()
		if err != nil {
			return err
		}
		if drafts.GetCommands()[0].GetMeasurements() != nil {
			return v.measured()
		}
		if first {
			v.streams.Add(1)
		}
		select {
		case <-v.answer:
		case <-stream.Context().Done():
			return nil
		}
		if err := stream.Send(&clusterpb.AppendReply{Results: []*clusterpb.Result{{}}}); err != nil {
			return err
		}
	}
}

// shardBesideVoter returns shard 0 on node a, which is not a voter, with the voter b.
func shardBesideVoter(t *testing.T, v clusterpb.NodeServer) *routedShard {
	t.Helper()
	b, _ := serve(t, "b", v)
	return shardAmongVoters(t, b)
}

// serve runs a voter until end is called or the test ends.
func serve(t *testing.T, name string, v clusterpb.NodeServer) (n gossip.Node, end func()) {
	t.Helper()
	l, err := transport.TCP().Listen(t.Context(), "127.0.0.1:0")
	require.NoError(t, err)
	server := rpc.NewServer()
	clusterpb.RegisterNodeServer(server, v)
	served := make(chan error)
	go func() { served <- server.Serve(l) }()
	end = sync.OnceFunc(func() {
		server.Stop()
		require.NoError(t, <-served)
	})
	t.Cleanup(end)
	return gossip.Node{Name: name, Voter: true, Peer: l.Addr().String()}, end
}

// shardAmongVoters returns shard 0 on node a, which is not a voter, with some voters.
func shardAmongVoters(t *testing.T, voters ...gossip.Node) *routedShard {
	t.Helper()
	c := &Cluster{lifetime: t.Context(), conns: make(map[string]*conn), cfg: Config{
		Node: "a", Network: transport.TCP(), Logger: slog.New(slog.DiscardHandler),
		Members: gossip.NewFixed(voters...),
	}}
	t.Cleanup(func() {
		for _, to := range c.conns {
			require.NoError(t, to.Close())
		}
	})
	return newRoutedShard(c, 0)
}

func TestConcurrentRequestsShareOneLeaderSearch(t *testing.T) {
	const waiting = 200
	v := &voter{answer: make(chan struct{})}
	close(v.answer)
	s := shardBesideVoter(t, v)
	var answered sync.WaitGroup
	failed := make(chan error, 2*waiting)
	for range waiting {
		answered.Add(2)
		go func() {
			defer answered.Done()
			_, err := shard.Shard{Client: s}.Home(t.Context(), "ann")
			failed <- err
		}()
		require.NoError(t, s.Append(t.Context(), &logpb.Command{PostEvent: &logpb.Event{}}, func(_ state.Result, err error) {
			defer answered.Done()
			failed <- err
		}))
	}
	for v.asked.Load() < 3 { // all requests wait for the search
		require.True(t, retry.Sleep(t.Context(), time.Millisecond))
	}
	v.leads.Store(true)
	answered.Wait()
	close(failed)
	for err := range failed {
		require.NoError(t, err)
	}
	require.Less(t, v.asked.Load(), int64(100), "searches")
	require.Equal(t, int64(1), v.streams.Load(), "streams")
}

// For a moment, other voters still name a leader that is gone. Requests wait until one of them leads.
func TestRequestsSurviveStaleLeaderHint(t *testing.T) {
	gone, next := &voter{}, &voter{}
	gone.leads.Store(true)
	next.heard.Store("b")
	b, end := serve(t, "b", gone)
	c, _ := serve(t, "c", next)
	s := shardAmongVoters(t, b, c)
	_, err := shard.Shard{Client: s}.Home(t.Context(), "ann")
	require.NoError(t, err)
	end()
	answered := make(chan error, 1)
	go func() {
		_, err := shard.Shard{Client: s}.Home(t.Context(), "ann")
		answered <- err
	}()
	for next.asked.Load() < 3 {
		require.Empty(t, answered, "it was given up")
		require.True(t, retry.Sleep(t.Context(), time.Millisecond))
	}
	next.leads.Store(true)
	require.NoError(t, <-answered)
}

// hungVoter is a voter that answers nothing.
type hungVoter struct {
	clusterpb.UnimplementedNodeServer
}

// Ask implements the service.
func (hungVoter) Ask(ctx context.Context, _ *querypb.AskRequest) (*querypb.AskReply, error) {
	<-ctx.Done()
	return nil, ctx.Err()
}

func TestSearchFindsANewLeaderWhileTheFormerOneHangs(t *testing.T) {
	next := &voter{}
	b, _ := serve(t, "b", hungVoter{})
	c, _ := serve(t, "c", next)
	s := shardAmongVoters(t, b, c)
	s.cluster.cfg.Log.ElectionTimeout = time.Minute // the search would wait that long for b
	go func() {
		for next.asked.Load() < 2 && retry.Sleep(t.Context(), time.Millisecond) {
		}
		next.leads.Store(true)
	}()
	name, err := s.cluster.findLeader(t.Context(), 0)
	require.NoError(t, err)
	require.Equal(t, "c", name)
}

// congestedFollower is the client of a voter that doesn't lead, on a connection where each call has to queue.
type congestedFollower struct{ clusterpb.NodeClient }

func (congestedFollower) Ask(
	ctx context.Context, _ *querypb.AskRequest, _ ...grpc.CallOption,
) (*querypb.AskReply, error) {
	progress.Report(ctx)
	return nil, status.Error(codes.FailedPrecondition, "")
}

func TestPollsDoNotProlongLeaderSearch(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		c := &Cluster{
			conns: map[string]*conn{"b b:1": {client: congestedFollower{}}},
			cfg:   Config{Members: gossip.NewFixed(gossip.Node{Name: "b", Voter: true, Peer: "b:1"})},
		}
		ctx, cancel := progress.WithTimeout(t.Context(), time.Second)
		defer time.AfterFunc(time.Minute, cancel).Stop()
		began := time.Now()
		c.askIfLeading(ctx, "b", 0, make(chan string, 2))
		require.Equal(t, time.Second, time.Since(began))
	})
}

// Requests follow a leader that has restarted at another address.
func TestRequestsFollowALeaderToAnotherAddress(t *testing.T) {
	v := &voter{}
	v.leads.Store(true)
	b, end := serve(t, "b", v)
	s := shardAmongVoters(t, b)
	_, err := shard.Shard{Client: s}.Home(t.Context(), "ann")
	require.NoError(t, err)
	end()
	b, _ = serve(t, "b", v)
	s.cluster.cfg.Members = gossip.NewFixed(b)
	_, err = shard.Shard{Client: s}.Home(t.Context(), "ann")
	require.NoError(t, err)
}

// An error for measurements does not concern the leader: messages continue on their stream.
func TestRefusedRequestKeepsAppendStream(t *testing.T) {
	v := &voter{answer: make(chan struct{}), measured: func() error { return toStatus(shard.ErrUnavailable) }}
	v.leads.Store(true)
	s := shardBesideVoter(t, v)
	const messages = 100
	answers := make(chan error, messages)
	for i := range messages {
		command := &logpb.Command{PostEvent: &logpb.Event{Key: fmt.Sprint(i)}}
		require.NoError(t, s.Append(t.Context(), command, func(_ state.Result, err error) { answers <- err }))
	}
	for range 10 {
		_, err := s.AppendSync(t.Context(), &logpb.Command{Measurements: &logpb.Measurements{}})
		require.ErrorIs(t, err, shard.ErrUnavailable)
	}
	close(v.answer)
	for range messages {
		require.NoError(t, <-answers)
	}
	require.Equal(t, int64(1), v.streams.Load())
	require.Equal(t, int64(1), v.asked.Load(), "one search, for the first request")
}
