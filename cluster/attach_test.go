package cluster

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"

	"github.com/parley-chat/parley/cluster/internal/clusterpb"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// countingClient counts the messages about users' conversations that a node exchanges with a leader.
type countingClient struct {
	clusterpb.NodeClient
	isReleased          bool // the leader appears to predate Attach
	requests, responses atomic.Int32
}

func (c *countingClient) Attach(
	ctx context.Context, q *clusterpb.AttachRequest, _ ...grpc.CallOption,
) (*clusterpb.AttachReply, error) {
	c.requests.Add(1)
	defer c.responses.Add(1)
	return c.NodeClient.Attach(ctx, q)
}

type feedStream = grpc.BidiStreamingClient[clusterpb.FeedRequest, clusterpb.Batch]

func (c *countingClient) Feed(ctx context.Context, _ ...grpc.CallOption) (feedStream, error) {
	stream, err := c.NodeClient.Feed(ctx)
	return countingStream{stream, c}, err
}

type countingStream struct {
	feedStream
	client *countingClient
}

func (s countingStream) Send(q *clusterpb.FeedRequest) error {
	if len(q.GetAttach()) > 0 {
		s.client.requests.Add(1)
	}
	return s.feedStream.Send(q)
}

func (s countingStream) Recv() (*clusterpb.Batch, error) {
	b, err := s.feedStream.Recv()
	if len(b.GetAttached()) > 0 {
		s.client.responses.Add(1)
	}
	if err == nil && s.client.isReleased {
		b.Feed, b.Number = 0, 0
	}
	return b, err
}

// followAll follows the three shards that node a leads, from node b. It checks that each result about ann has the head
// that the rows before it have reached. signIn requests a user's conversations, and waits for them.
func followAll(t *testing.T, r *nodes, isReleased bool) (client *countingClient, signIn func(user string)) {
	t.Helper()
	plain, err := r.all["b"].client("a")
	require.NoError(t, err)
	client = &countingClient{NodeClient: plain, isReleased: isReleased}
	var following sync.WaitGroup
	t.Cleanup(following.Wait)
	var feeds []shard.ClientFeed
	var waiting sync.Map // by user
	for i, room := range r.rooms {
		remote := &remoteShard{node: "a", client: client, shard: uint32(i)}
		feed, err := remote.ClientFeed(t.Context(), 0, func() commitlog.Subscription {
			return commitlog.Subscription{Conversations: []event.Conv{room}}
		})
		require.NoError(t, err)
		feeds = append(feeds, feed)
		var head event.Cursor
		following.Go(func() {
			_ = shard.Follow(t.Context(), feed, func(b commitlog.Batch) {
				for _, row := range b.Rows {
					if e := row.Event(); e != nil {
						if e.Seq != head.Get(e.Origin)+1 {
							t.Errorf("shard %d: event %d follows %s", i, e.Seq, head)
						}
						head = head.With(e.Origin, e.Seq)
					}
				}
				for _, a := range b.Conversations {
					if a.User == "ann" && !a.Conversations[0].Head.Equal(head) {
						t.Errorf("shard %d: head %s after the rows up to %s", i, a.Conversations[0].Head, head)
					}
					answers, _ := waiting.Load(a.User)
					answers.(*sync.WaitGroup).Done()
				}
			})
		})
	}
	return client, func(user string) {
		var answers sync.WaitGroup
		answers.Add(len(feeds))
		waiting.Store(user, &answers)
		shard.RequestConversations(feeds, user)
		answers.Wait()
	}
}

// It is not parallel, because it sets attachWait.
func TestSignInAsksEachNodeOnce(t *testing.T) {
	defer func(wait time.Duration) { attachWait = wait }(attachWait)
	r := startNodes(t, "a")
	r.start("b")
	attachWait = time.Minute
	for isReleased, messages := range map[bool]int32{false: 1, true: 3} {
		client, signIn := followAll(t, r, isReleased)
		signIn("ann")
		require.Equal(t, messages, client.requests.Load())
		require.Equal(t, messages, client.responses.Load())
	}
}

func TestConversationsKeepTheirPlaceAmongTheRows(t *testing.T) {
	t.Parallel()
	r := startNodes(t, "a")
	r.start("b")
	_, signIn := followAll(t, r, false)
	var running sync.WaitGroup
	for _, user := range []string{"ann", "ben", "cy"} {
		running.Go(func() {
			for range 100 {
				signIn(user)
			}
		})
	}
	for i := range 60 {
		room := r.rooms[i%len(r.rooms)]
		e := &logpb.Event{Conv: room[:], From: "ann", Key: fmt.Sprint("key", i), Kind: event.KindMessage, Text: "hi"}
		r.do("a", room, &logpb.Command{PostEvent: e})
	}
	running.Wait()
}
