package cluster

import (
	"context"
	"sync"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/parley-chat/parley/cluster/internal/clusterpb"
	"github.com/parley-chat/parley/internal/transport/rpc"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/querypb"
	"github.com/parley-chat/parley/region/shard"
)

// service is the gRPC service through which other nodes use the shards that this node leads.
type service struct {
	clusterpb.UnimplementedNodeServer

	cluster *Cluster
	feeds   servedFeeds
}

// localLeader returns a shard if this node leads it.
func (s *service) localLeader(shard uint32) (*commitlog.Leader, error) {
	local, err := s.cluster.localShard(int(shard))
	if err != nil {
		return nil, toStatus(err)
	}
	l, err := local.Leader()
	return l, toStatus(err)
}

// maxAnswers bounds the commands of one stream whose answers are not sent yet.
const maxAnswers = 4096

// acquire takes a slot. It returns false if ctx ends first.
func acquire(ctx context.Context, slots chan<- struct{}) bool {
	select {
	case slots <- struct{}{}:
		return true
	case <-ctx.Done():
		return false
	}
}

// appendResult is the result of a command.
type appendResult struct {
	r   state.Result
	err error
}

// appendStream is a stream of commands. Answers are sent in the order of the commands. A slot is reserved for each
// answer before its command goes to the log, so the log never blocks on a stream.
type appendStream struct {
	slots chan struct{}
	ready chan struct{} // signaled after answers has grown

	mu      sync.Mutex
	answers []appendResult // grows on demand, because most streams carry a single command
}

// put queues an answer. It does not block.
func (a *appendStream) put(r state.Result, err error) {
	a.mu.Lock()
	a.answers = append(a.answers, appendResult{r, err})
	a.mu.Unlock()
	select {
	case a.ready <- struct{}{}:
	default:
	}
}

// take returns the queued answers. It reuses previous, the result of the previous call.
func (a *appendStream) take(previous []appendResult) []appendResult {
	clear(previous)
	a.mu.Lock()
	defer a.mu.Unlock()
	answers := a.answers
	a.answers = previous[:0]
	return answers
}

// Append implements the gRPC service.
func (s *service) Append(stream grpc.BidiStreamingServer[clusterpb.AppendRequest, clusterpb.AppendReply]) error {
	a := &appendStream{slots: make(chan struct{}, maxAnswers), ready: make(chan struct{}, 1)}
	ctx, cancel := context.WithCancel(stream.Context())
	defer cancel()

	reading := make(chan error, 1)
	// Ends with the stream, whose context ends when this handler returns.
	go func() { reading <- s.read(ctx, stream, a) }()

	var answers []appendResult
	for {
		select {
		case <-a.ready:
			answers = a.take(answers)
			if len(answers) == 0 {
				continue // the previous reply included them
			}

			out := &clusterpb.AppendReply{}
			for _, o := range answers {
				<-a.slots
				if o.err != nil {
					return toStatus(o.err) // no later command may be answered
				}
				out.Results = append(out.Results, fromResult(o.r))
			}

			if err := stream.Send(out); err != nil {
				return err
			}
		case err := <-reading:
			return err
		}
	}
}

// read passes the commands of a stream to the log until the stream ends or the log accepts no more.
func (s *service) read(
	ctx context.Context,
	stream grpc.BidiStreamingServer[clusterpb.AppendRequest, clusterpb.AppendReply],
	a *appendStream,
) error {
	var leader *commitlog.Leader
	for isFirst := true; ; isFirst = false {
		batch, err := stream.Recv()
		if err != nil {
			return err
		}
		if leader == nil {
			if leader, err = s.localLeader(batch.GetShard()); err != nil {
				return err
			}
		}

		if t := batch.GetReplicated(); t != nil {
			if !isFirst { // permissions are checked with the first message only
				return status.Error(codes.InvalidArgument, "replicated: must be sent on a separate stream")
			}
			if !acquire(ctx, a.slots) {
				return ctx.Err()
			}
			a.put(leader.Replicate(ctx, t))
		}

		for _, cmd := range batch.GetCommands() {
			if cmd.GetSetPlacement() != nil {
				return status.Error(codes.InvalidArgument, "set_placement: only the leader of shard 0 writes it")
			}
			if !acquire(ctx, a.slots) {
				return ctx.Err()
			}
			if err := leader.Append(ctx, cmd, a.put); err != nil {
				return toStatus(err)
			}
		}
	}
}

// Ask implements the gRPC service.
func (s *service) Ask(ctx context.Context, q *querypb.AskRequest) (*querypb.AskReply, error) {
	local, err := s.cluster.localShard(int(q.GetShard()))
	if err != nil {
		return nil, toStatus(err)
	}

	ctx, done := rpc.WithCallerSlot(ctx)
	defer done()
	a, err := shard.Local(local).Answer(ctx, q)
	return a, toStatus(err)
}
