package cluster

import (
	"context"
	"iter"

	"google.golang.org/grpc"

	"github.com/parley-chat/parley/cluster/internal/clusterpb"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// maxQueuedRequests bounds the requests that wait to be sent on a feed. If there are more, the feed fails, and the
// reader opens a new feed with its whole subscription.
const maxQueuedRequests = 4 << 10

// remoteFeed is a feed of a shard on another node. A dedicated goroutine sends the requests, until Close.
type remoteFeed struct {
	stream   grpc.BidiStreamingClient[clusterpb.FeedRequest, clusterpb.Batch]
	cancel   context.CancelFunc
	requests chan *clusterpb.FeedRequest

	client clusterpb.NodeClient
	id     uint64 // for Attach; 0 if the leader does not support Attach
	order  batchOrder
}

var _ shard.RemoteFeed = (*remoteFeed)(nil)

// Feed implements shard.Client.
func (r *remoteShard) Feed(ctx context.Context, after uint64, to string) (shard.Feed, error) {
	return r.requestFeed(ctx, &clusterpb.FeedRequest{Shard: r.shard, After: after, Region: to})
}

// ClientFeed implements shard.Client.
func (r *remoteShard) ClientFeed(
	ctx context.Context, after uint64, subscribed func() commitlog.Subscription,
) (shard.ClientFeed, error) {
	requests := []*clusterpb.FeedRequest{{}}
	for part := range splitSubscription(subscribed()) {
		requests[len(requests)-1].Subscribe = part
		if part.GetMore() {
			requests = append(requests, &clusterpb.FeedRequest{})
		}
	}

	requests[0].Shard = r.shard
	requests[0].After = after
	return r.requestFeed(ctx, requests...)
}

func (r *remoteShard) requestFeed(ctx context.Context, requests ...*clusterpb.FeedRequest) (*remoteFeed, error) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	stream, err := r.client.Feed(ctx)
	var opened *clusterpb.Batch
	if err == nil {
		for _, q := range requests {
			_ = stream.Send(q) // Recv returns the error
		}
		opened, err = stream.Recv() // confirms only that the feed is open
	}
	if err != nil {
		cancel()
		return nil, fromStatus(err)
	}

	f := &remoteFeed{
		stream:   stream,
		cancel:   cancel,
		requests: make(chan *clusterpb.FeedRequest, maxQueuedRequests),
		client:   r.client,
		id:       opened.GetFeed(),
	}
	f.order.changed.L = &f.order.mu
	go f.sendRequests()
	return f, nil
}

func (f *remoteFeed) sendRequests() {
	for {
		select {
		case q := <-f.requests:
			_ = f.stream.Send(q) // Next returns the error of a failed feed
		case <-f.stream.Context().Done():
			f.order.stop()
			return
		}
	}
}

// request queues a request, and does not wait for the network.
func (f *remoteFeed) request(q *clusterpb.FeedRequest) {
	select {
	case f.requests <- q:
	default:
		f.cancel()
	}
}

// RequestConversations implements shard.ClientFeed.
func (f *remoteFeed) RequestConversations(user string) {
	f.request(&clusterpb.FeedRequest{Attach: []string{user}})
}

// Unsubscribe implements shard.ClientFeed.
func (f *remoteFeed) Unsubscribe(ended commitlog.Subscription, appliedBatches uint64) {
	for part := range splitSubscription(ended) {
		f.request(&clusterpb.FeedRequest{Unsubscribe: part, Batches: appliedBatches})
	}
}

// Next implements shard.Feed.
func (f *remoteFeed) Next(ctx context.Context) (commitlog.Batch, error) {
	stop := context.AfterFunc(ctx, f.cancel)
	defer stop()
	b, err := f.stream.Recv()
	if err != nil {
		return commitlog.Batch{}, fromStatus(err)
	}
	return toBatch(b)
}

// Follow implements shard.RemoteFeed.
func (f *remoteFeed) Follow(ctx context.Context, onBatch func(commitlog.Batch)) error {
	defer context.AfterFunc(ctx, f.cancel)()
	f.order.start(onBatch)
	defer f.order.stop()

	for {
		b, err := f.stream.Recv()
		if err != nil {
			return fromStatus(err)
		}
		if err := f.order.apply(b); err != nil {
			return err
		}
	}
}

// Close implements shard.Feed.
func (f *remoteFeed) Close() { f.cancel() }

// maxSubscribed bounds the users and conversations in one request, counted together.
const maxSubscribed = 16 << 10

// splitSubscription divides a subscription into parts that fit into one request each. An empty subscription has one
// empty part.
func splitSubscription(s commitlog.Subscription) iter.Seq[*clusterpb.Subscription] {
	return func(yield func(*clusterpb.Subscription) bool) {
		for more := true; more; {
			users := s.Users[:min(len(s.Users), maxSubscribed)]
			conversations := s.Conversations[:min(len(s.Conversations), maxSubscribed-len(users))]
			s.Users = s.Users[len(users):]
			s.Conversations = s.Conversations[len(conversations):]
			more = len(s.Users)+len(s.Conversations) > 0

			part := &clusterpb.Subscription{Users: users, Conversations: make([][]byte, len(conversations)), More: more}
			for i := range conversations {
				part.Conversations[i] = conversations[i][:]
			}
			if !yield(part) {
				return
			}
		}
	}
}

func toSubscription(x *clusterpb.Subscription) (commitlog.Subscription, error) {
	s := commitlog.Subscription{Users: x.GetUsers(), Conversations: make([]event.Conv, len(x.GetConversations()))}
	for i, b := range x.GetConversations() {
		var err error
		if s.Conversations[i], err = event.ConvFromBytes(b); err != nil {
			return s, err
		}
	}
	return s, nil
}

// Feed implements the gRPC service.
func (s *service) Feed(stream grpc.BidiStreamingServer[clusterpb.FeedRequest, clusterpb.Batch]) error {
	first, err := stream.Recv()
	if err != nil {
		return err
	}
	feed, err := s.openLocalFeed(first, stream)
	if err != nil {
		return toStatus(err)
	}
	defer feed.Close()

	served := &servedFeed{feed: feed}
	if first.GetSubscribe() != nil {
		defer s.feeds.add(served)()
	}
	opened := &clusterpb.Batch{Upto: first.GetAfter(), Feed: served.id}
	if err := stream.Send(opened); err != nil {
		return err
	}

	go func() { // ends with the stream
		for {
			q, err := stream.Recv()
			if err != nil {
				return
			}
			for _, user := range q.GetAttach() {
				feed.RequestConversations(user)
			}
			if ended, err := toSubscription(q.GetUnsubscribe()); err == nil {
				// Ignoring an invalid request is harmless: the feed just sends more rows than needed.
				feed.Unsubscribe(ended, q.GetBatches())
			}
		}
	}()

	for {
		b, err := feed.Next(stream.Context())
		if err != nil {
			return toStatus(err)
		}

		batch := fromBatch(b)
		if served.divert(batch) {
			continue
		}
		if err := stream.Send(batch); err != nil {
			return err
		}
	}
}

// openLocalFeed opens the feed that the first requests of a stream describe.
func (s *service) openLocalFeed(
	first *clusterpb.FeedRequest, stream grpc.BidiStreamingServer[clusterpb.FeedRequest, clusterpb.Batch],
) (*commitlog.Feed, error) {
	leader, err := s.localLeader(first.GetShard())
	if err != nil {
		return nil, err
	}
	if first.GetSubscribe() == nil {
		return leader.Feed(first.GetAfter(), first.GetRegion())
	}

	var all commitlog.Subscription
	for q := first; ; {
		part, err := toSubscription(q.GetSubscribe())
		if err != nil {
			return nil, err
		}
		all.Users = append(all.Users, part.Users...)
		all.Conversations = append(all.Conversations, part.Conversations...)

		if !q.GetSubscribe().GetMore() {
			return leader.ClientFeed(first.GetAfter(), all)
		}
		if q, err = stream.Recv(); err != nil {
			return nil, err
		}
	}
}
