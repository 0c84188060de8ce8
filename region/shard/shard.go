package shard

import (
	"context"
	"slices"
	"time"

	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// Shard is one shard of the region's commit log. Its leader may be on this node or on another one. Reads are never
// older than the rows that the shard's feeds have returned on this node. If the shard has no leader, errors wrap
// ErrUnavailable.
type Shard struct{ Client }

// Execute appends a command and waits for its result. If the log refuses the command, the error is a *coded.Error.
func (s Shard) Execute(ctx context.Context, command *logpb.Command) (state.Result, error) {
	result, err := s.AppendSync(ctx, command)
	if err == nil && result.Refusal != nil {
		err = result.Refusal
	}
	return result, err
}

// Timeout bounds a request to several shards if its caller has no earlier deadline. It outlasts the longest election.
const Timeout = time.Minute

// Set has all shards of a region's commit log, by number.
type Set []Shard

// Of returns the shard of a conversation.
func (s Set) Of(conv event.Conv) Shard { return s[conv.Shard(len(s))] }

// OfUser returns the shard that decides a user's home and stores their account.
func (s Set) OfUser(user string) Shard { return s[event.UserShard(user, len(s))] }

// SplitUsers returns users by the number of their shard, each in their order.
func (s Set) SplitUsers(users []string) map[int][]string {
	byShard := make(map[int][]string)
	for _, user := range users {
		number := event.UserShard(user, len(s))
		byShard[number] = append(byShard[number], user)
	}
	return byShard
}

// NotOfUser returns all shards but OfUser.
func (s Set) NotOfUser(user string) Set {
	own := event.UserShard(user, len(s))
	return slices.Concat(s[:own], s[own+1:])
}

// Client sends commands and queries to the leader of a shard.
type Client interface {
	// Append writes a command, and calls onResult once a majority of voters has the command on disk. Commands of one
	// caller are written in the order of its calls. If Append returns an error, onResult is not called.
	Append(ctx context.Context, command *logpb.Command, onResult commitlog.ResultFunc) error
	// AppendSync appends a command and waits for its result.
	AppendSync(ctx context.Context, command *logpb.Command) (state.Result, error)
	// Replicate writes a batch that a link has read from another region's log.
	Replicate(ctx context.Context, batch *logpb.ReplicationBatch) (state.Result, error)
	// Feed returns the rows after a position, and then new rows. It returns only rows for the region forRegion, or all
	// rows if forRegion is "".
	Feed(ctx context.Context, after uint64, forRegion string) (Feed, error)
	// ClientFeed returns the rows after a position that the clients of this node need, and possibly others. subscribed
	// returns the users with clients on this node and their conversations, as of that position.
	ClientFeed(ctx context.Context, after uint64, subscribed func() commitlog.Subscription) (ClientFeed, error)
	// Query sends a query to the leader. Callers use the methods of Shard.
	Query(ctx context.Context, q Query) error
}

// Feed reads the rows of a shard from a position on. One goroutine may call its methods.
type Feed interface {
	// Next waits for rows. It reports its position at least once a second.
	Next(ctx context.Context) (commitlog.Batch, error)
	Close()
}

// ClientFeed reads the rows for the clients of a node.
type ClientFeed interface {
	Feed
	// RequestConversations makes the feed include the conversations of a user. The feed returns their present state
	// right after the last row that this state includes. Any goroutine may call RequestConversations.
	RequestConversations(user string)
	// Unsubscribe removes users without clients, and conversations without members on this node. appliedBatches is the
	// number of batches of this feed that the node had applied when it determined them. The results of all earlier
	// calls of RequestConversations for the users must have arrived.
	Unsubscribe(ended commitlog.Subscription, appliedBatches uint64)
}

// RemoteFeed is a ClientFeed from another node, which can be asked for a user's conversations in all its shards at
// once. A reader that does so must use Follow instead of Next.
type RemoteFeed interface {
	ClientFeed
	// Node returns a comparable value that is the same for feeds which can be asked together.
	Node() any
	// RequestFromAll is RequestConversations for feeds of this feed's node, sorted by shard.
	RequestFromAll(feeds []RemoteFeed, user string)
	// Follow calls onBatch with each batch, in order and one at a time, until the feed fails or ctx ends. The calls may
	// come from other goroutines.
	Follow(ctx context.Context, onBatch func(commitlog.Batch)) error
}

// RequestConversations requests a user's conversations from feeds, with one request to each other node. The feeds must
// be sorted by shard, and read with Follow.
func RequestConversations(feeds []ClientFeed, user string) {
	byNode := make(map[any][]RemoteFeed)
	for _, f := range feeds {
		if remote, ok := f.(RemoteFeed); ok {
			byNode[remote.Node()] = append(byNode[remote.Node()], remote)
		} else {
			f.RequestConversations(user)
		}
	}

	for _, all := range byNode {
		all[0].RequestFromAll(all, user)
	}
}

// Follow is RemoteFeed.Follow for any feed.
func Follow(ctx context.Context, feed ClientFeed, onBatch func(commitlog.Batch)) error {
	if remote, ok := feed.(RemoteFeed); ok {
		return remote.Follow(ctx, onBatch)
	}

	for {
		b, err := feed.Next(ctx)
		if err != nil {
			return err
		}
		onBatch(b)
	}
}
