package cluster

import (
	"context"
	"crypto/rand"
	"errors"
	"sync"
	"time"

	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/shard"
)

// leaderTimeout returns how long requests wait for a leader.
func (c *Cluster) leaderTimeout() time.Duration { return c.cfg.Log.LeaderTimeout() }

// routedShard is a shard of the region's log, wherever its leader is.
type routedShard struct {
	cluster *Cluster
	number  int
	queue   *appendQueue

	mu             sync.Mutex
	remote         *remoteShard  // a client for the leader on another node; nil if the leader is unknown
	remoteDoubtful bool          // remote may not lead any more
	search         *leaderSearch // the search for a leader in progress, or nil
}

var _ shard.Client = (*routedShard)(nil)

func newRoutedShard(c *Cluster, number int) *routedShard {
	s := &routedShard{cluster: c, number: number}
	s.queue = newAppendQueue(s)
	return s
}

// retryDelay is the delay before a request is sent again after an error.
const retryDelay = 5 * time.Millisecond

// readBootstrap waits for a leader, and returns the bootstrap of the log.
func (s *routedShard) readBootstrap(ctx context.Context) (*logpb.Bootstrap, error) {
	for {
		bootstrap, err := shard.Shard{Client: s}.Bootstrap(ctx)
		if err == nil || !errors.Is(err, shard.ErrUnavailable) || !retry.Sleep(ctx, retryDelay) {
			return bootstrap, err
		}
	}
}

// askLeader sends a request to the leader, and to the next leader if the leadership changes. It does not repeat a
// request that the leader cannot process now.
func askLeader[T any](ctx context.Context, s *routedShard, request func(shard.Client) (T, error)) (T, error) {
	searchCtx, cancel := context.WithTimeout(ctx, s.cluster.leaderTimeout())
	defer cancel()

	var unanswered shard.Client // did not answer the previous request, but still leads
	for {
		var answer T
		leader, err := s.find(searchCtx)
		if err != nil {
			return answer, err
		}

		answer, err = request(leader)
		switch {
		case err == nil || ctx.Err() != nil || !isLeaderLost(err):
			return answer, err
		case !errors.Is(err, errUnreachable):
			s.forgetLeader(leader)
		case leader == unanswered: // it has confirmed that it leads, so another search wouldn't help
			return answer, err
		default:
			unanswered = leader
			s.markDoubtful(leader)
		}

		retry.Sleep(searchCtx, retryDelay)
	}
}

// Append implements shard.Client.
func (s *routedShard) Append(ctx context.Context, cmd *logpb.Command, onResult commitlog.ResultFunc) error {
	if cmd.GetPostEvent() != nil && cmd.GetAcceptedBy() == "" {
		cmd.AcceptedBy = s.cluster.cfg.Node
	}
	return s.queue.append(ctx, cmd, onResult)
}

// AppendSync implements shard.Client. If the outcome is unknown, it sends the request to the next leader. The log
// recognizes the request by its ID, and returns the first outcome.
func (s *routedShard) AppendSync(ctx context.Context, cmd *logpb.Command) (state.Result, error) {
	if len(cmd.GetRequestId()) == 0 {
		cmd.RequestId = make([]byte, 16)
		_, _ = rand.Read(cmd.RequestId) // never fails
		cmd.AcceptedBy = s.cluster.cfg.Node
	}
	return askLeader(ctx, s, func(l shard.Client) (state.Result, error) { return l.AppendSync(ctx, cmd) })
}

// Replicate implements shard.Client.
func (s *routedShard) Replicate(ctx context.Context, t *logpb.ReplicationBatch) (state.Result, error) {
	return askLeader(ctx, s, func(l shard.Client) (state.Result, error) { return l.Replicate(ctx, t) })
}

// Feed implements shard.Client. The feed fails when its leader is lost; the reader then opens a new feed at its
// position.
func (s *routedShard) Feed(ctx context.Context, after uint64, to string) (shard.Feed, error) {
	return askLeader(ctx, s, func(l shard.Client) (shard.Feed, error) { return l.Feed(ctx, after, to) })
}

// ClientFeed implements shard.Client. It finds the leader as Feed does.
func (s *routedShard) ClientFeed(
	ctx context.Context, after uint64, subscribed func() commitlog.Subscription,
) (shard.ClientFeed, error) {
	return askLeader(ctx, s, func(l shard.Client) (shard.ClientFeed, error) {
		return l.ClientFeed(ctx, after, subscribed)
	})
}

// Query implements shard.Client.
func (s *routedShard) Query(ctx context.Context, q shard.Query) error {
	_, err := askLeader(ctx, s, func(l shard.Client) (struct{}, error) { return struct{}{}, l.Query(ctx, q) })
	return err
}
