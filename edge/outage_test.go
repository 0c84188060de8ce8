package edge

import (
	"context"
	"fmt"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/search"
	"github.com/parley-chat/parley/region/shard"
)

// losableShard is a shard that has no leader while a test says so. Requests wait for one, as in a cluster.
type losableShard struct {
	shard.Shard
	isDown *atomic.Bool
}

func (l losableShard) waitForLeader(ctx context.Context) error {
	for start := time.Now(); l.isDown.Load(); {
		if !retry.Sleep(ctx, 100*time.Millisecond) || time.Since(start) >= 5*time.Second {
			return shard.ErrUnavailable
		}
	}
	return nil
}

func (l losableShard) Query(ctx context.Context, q shard.Query) error {
	if err := l.waitForLeader(ctx); err != nil {
		return err
	}
	return l.Shard.Query(ctx, q)
}

func (l losableShard) ClientFeed(
	ctx context.Context, after uint64, subscribed func() commitlog.Subscription,
) (shard.ClientFeed, error) {
	if err := l.waitForLeader(ctx); err != nil {
		return nil, err
	}
	feed, err := l.Shard.ClientFeed(ctx, after, subscribed)
	return losableFeed{feed, l.isDown}, err
}

type losableFeed struct {
	shard.ClientFeed
	isDown *atomic.Bool
}

func (f losableFeed) Next(ctx context.Context) (commitlog.Batch, error) {
	b, err := f.ClientFeed.Next(ctx)
	if f.isDown.Load() {
		return commitlog.Batch{}, shard.ErrUnavailable
	}
	return b, err
}

// outage is a node of a placed region that can lose shard 1, in virtual time.
type outage struct {
	*node
	isDown, othersHaveLeader atomic.Bool
	direct                   *region.Region // reaches both shards at all times, as the link from another region would
}

func playOutage(t *testing.T, script func(*testing.T, *outage)) {
	t.Helper()
	clocktest.Bubble(t, func(t *testing.T) {
		o := &outage{}
		o.node = startPipes(t, func(c *Config) {
			o.direct, c.Heartbeat = c.Region, time.Hour
			shards := c.Region.Shards()
			c.Region = region.New("us-east", []shard.Shard{shards[0], {Client: losableShard{shards[1], &o.isDown}}}, nil)
			c.IsLeaderless = func(context.Context, int) bool { return o.isDown.Load() && !o.othersHaveLeader.Load() }
		})
		script(t, o)
	})
}

// lose takes shard 1 down, and waits until the node has noticed. The node stays ready all the time.
func (o *outage) lose() {
	o.isDown.Store(true)
	for !o.server.hub.HasLostShard() {
		require.NoError(o.t, o.server.Ready())
		time.Sleep(100 * time.Millisecond) // virtual time
	}
}

// nameIn returns a name for a user or a token that belongs to a shard.
func nameIn(number int, prefix string) string {
	for i := 0; ; i++ {
		if name := fmt.Sprint(prefix, i); event.UserShard(name, 2) == number {
			return name
		}
	}
}

// connectPartial signs in a client that supports outages.
func (n *node) connectPartial(user string, cursors ...wire.ConvCursor) (*peer, *wire.Welcome) {
	n.t.Helper()
	p := n.dial()
	p.name = user
	p.send(&wire.Hello{ID: 1, Token: token(n.t, user), Cursors: cursors, Partial: true})
	return p, next[*wire.Welcome](p)
}

// roomIn creates a room in a shard, and returns it when its members have their first event.
func (p *peer) roomIn(number int, others ...*peer) event.Conv {
	p.t.Helper()
	p.id++
	f := &wire.Create{ID: p.id, Kind: event.ConvRoom}
	for i := 0; f.Key == "" || event.KeyedRoom(p.name, f.Key).Shard(2) != number; i++ {
		f.Key = fmt.Sprint(p.id, "-", i)
	}
	for _, o := range others {
		f.Members = append(f.Members, o.name)
	}
	p.send(f)
	for _, member := range append(others, p) {
		next[*wire.Conversation](member)
		next[*wire.Event](member)
	}
	return event.KeyedRoom(p.name, f.Key)
}

// post writes a message to the log without the node.
func (o *outage) post(conv event.Conv, from, text string) {
	e := &logpb.Event{Conv: conv[:], From: from, Key: text, Kind: event.KindMessage, Text: text}
	_, err := o.direct.ShardOf(conv).Execute(o.t.Context(), &logpb.Command{PostEvent: e})
	require.NoError(o.t, err)
}

func TestSessionsOutlastALostShard(t *testing.T) {
	playOutage(t, func(t *testing.T, o *outage) {
		ann, _ := o.connectPartial(nameIn(1, "ann"))
		released, _ := o.connect(nameIn(0, "ben"))
		kept, lost := ann.roomIn(0, released), ann.roomIn(1, released)
		o.lose()
		require.Equal(t, []event.Conv{lost}, next[*wire.Outage](ann).Convs)

		start := time.Now()
		for id := uint64(100); id < 120; id++ { // more than a session has slots
			ann.send(&wire.Rename{ID: id, Conv: lost, Name: "x"})
			require.Equal(t, wire.CodeUnavailable, answer[*wire.Error](ann, id).Code)
		}
		require.Equal(t, wire.CodeUnavailable, answer[*wire.Error](ann, ann.say(lost, "refused")).Code)
		ann.send(&wire.List{ID: 120})
		require.Equal(t, wire.CodeUnavailable, answer[*wire.Error](ann, 120).Code)
		ann.send(&wire.List{ID: 121, Partial: true})
		list := answer[*wire.Conversations](ann, 121)
		require.True(t, list.Incomplete)
		require.Len(t, list.Conversations, 1)
		o.post(kept, ann.name, "kept")
		for _, p := range []*peer{ann, released} {
			require.Equal(t, "kept", next[*wire.Event](p).Event.Text)
		}
		require.Less(t, time.Since(start), leaderCheckInterval) // virtual time

		o.post(lost, ann.name, "one")
		o.post(lost, ann.name, "two")
		time.Sleep(time.Minute) // virtual time
		require.NoError(t, o.server.Ready())
		o.isDown.Store(false)
		for _, p := range []*peer{ann, released} {
			require.Equal(t, "one", next[*wire.Event](p).Event.Text)
			require.Equal(t, "two", next[*wire.Event](p).Event.Text)
		}
		require.Empty(t, next[*wire.Outage](ann).Convs)
		answer[*wire.Sent](ann, ann.say(lost, "three"))
		require.Equal(t, "three", next[*wire.Event](released).Event.Text)
	})
}

func TestSignInDuringAnOutageIsIncompleteUntilAReconnect(t *testing.T) {
	playOutage(t, func(t *testing.T, o *outage) {
		name := nameIn(0, "ann")
		first, _ := o.connect(name)
		kept, lost := first.roomIn(0), first.roomIn(1)
		cursor := wire.ConvCursor{Conv: lost, Cursor: event.Cursor{{Origin: o.origin(lost), Seq: 1}}}
		o.post(lost, name, "missed")

		o.isDown.Store(true) // these two wait until the node has noticed
		released := o.signIn(token(t, name))
		early, w := o.connectPartial(name, cursor)
		require.True(t, w.Incomplete)
		next[*wire.Goaway](released)

		late, w := o.connectPartial(name, cursor)
		require.True(t, w.Incomplete)
		require.Equal(t, time.Now().UnixMilli(), w.Now)
		require.Len(t, w.Conversations, 1)
		require.Equal(t, kept, w.Conversations[0].ID)
		for _, p := range []*peer{early, late} {
			require.Equal(t, []event.Conv{lost}, next[*wire.Outage](p).Convs)
			p.send(&wire.Info{ID: 2, Conv: lost})
			require.Equal(t, wire.CodeUnavailable, next[*wire.Error](p).Code)
		}
		for why, hello := range map[string]*wire.Hello{
			"a released client": {ID: 1, Token: token(t, name)},
			"the user's shard":  {ID: 1, Token: token(t, nameIn(1, "ben")), Partial: true},
			"the token's shard": {ID: 1, Token: issued(t, name, nameIn(1, "t"), time.Now()), Partial: true},
		} {
			p := o.dial()
			p.send(hello)
			require.Equal(t, wire.CodeUnavailable, next[*wire.Error](p).Code, why)
		}

		o.isDown.Store(false)
		for _, p := range []*peer{early, late} {
			require.Equal(t, restoredReason, next[*wire.Goaway](p).Reason)
		}
		again, w := o.connectPartial(name, cursor)
		require.False(t, w.Incomplete)
		require.Len(t, w.Conversations, 2)
		require.Equal(t, "missed", next[*wire.Event](again).Event.Text)
	})
}

func TestAccessEndsWhileTheUsersShardIsLost(t *testing.T) {
	user, tokenID := nameIn(1, "ann"), nameIn(1, "t")
	for name, end := range map[string]func(context.Context, *region.Region) error{
		"user": func(ctx context.Context, r *region.Region) error {
			return r.Accounts.Revoke(ctx, &logpb.Revocation{User: user, Upto: time.Now().Unix()})
		},
		"token": func(ctx context.Context, r *region.Region) error {
			return r.Accounts.Revoke(ctx, &logpb.Revocation{TokenId: tokenID})
		},
		"deactivation": func(ctx context.Context, r *region.Region) error {
			return r.Accounts.Deactivate(ctx, user, time.Now())
		},
	} {
		t.Run(name, func(t *testing.T) {
			playOutage(t, func(t *testing.T, o *outage) {
				ann := o.signIn(issued(t, user, tokenID, time.Now()))
				next[*wire.Welcome](ann)
				o.lose()
				require.ErrorIs(t, end(t.Context(), o.server.region), shard.ErrLost)
				require.Equal(t, wire.CloseRevoked, ann.closed())
			})
		})
	}
}

// The writes that another region makes do not fail, and reach only the shards that are left here.
func TestAccessThatEndsElsewhereEndsDuringAnOutage(t *testing.T) {
	playOutage(t, func(t *testing.T, o *outage) {
		ann, _ := o.connect(nameIn(1, "ann"))
		ben := o.signIn(issued(t, nameIn(1, "ben"), nameIn(1, "t"), time.Now()))
		next[*wire.Welcome](ben)
		ann.send(&wire.AddBot{ID: 2, Name: "helper"})
		bot := o.signIn(answer[*wire.Bot](ann, 2).Token)
		require.True(t, state.MayBeBot(next[*wire.Welcome](bot).User))
		o.lose()
		signOut := &logpb.Revocation{TokenId: nameIn(1, "t")}
		require.NoError(t, o.direct.Accounts.RevokeTokenOf(t.Context(), nameIn(1, "ben"), signOut))
		require.NoError(t, o.direct.Accounts.Deactivate(t.Context(), ann.name, time.Now()))
		for _, p := range []*peer{ann, ben, bot} {
			require.Equal(t, wire.CloseRevoked, p.closed())
		}
	})
}

// A block is stored with the direct conversation, so without its shard the other user must not be shown.
func TestWatchDuringAnOutageShowsOnlyUsersWhoCannotBeBlocked(t *testing.T) {
	playOutage(t, func(t *testing.T, o *outage) {
		ann, _ := o.connect("ann")
		var others [2]*peer // by the shard of their direct conversation with ann
		for i := 0; others[0] == nil || others[1] == nil; i++ {
			name := fmt.Sprint("user", i)
			if number := event.Direct("ann", name).Shard(2); others[number] == nil {
				others[number], _ = o.connect(name)
				others[number].roomIn(0, ann)
			}
		}
		o.lose()
		ann.send(&wire.Watch{ID: 2, Users: []string{others[0].name, others[1].name}})
		next[*wire.OK](ann)
		status := make(map[string]string)
		for range others {
			p := next[*wire.Presence](ann)
			status[p.User] = p.Status
		}
		require.Equal(t, map[string]string{others[0].name: wire.Online, others[1].name: wire.Offline}, status)
		o.isDown.Store(false)
		p := next[*wire.Presence](ann)
		require.Equal(t, []string{others[1].name, wire.Online}, []string{p.User, p.Status})
	})
}

func TestNodeLeavesItsClientsIfOnlyItLacksTheLeader(t *testing.T) {
	for _, wasLost := range []bool{false, true} {
		playOutage(t, func(t *testing.T, o *outage) {
			ann, _ := o.connectPartial("ann")
			if wasLost {
				o.lose()
			}
			start := time.Now()
			o.othersHaveLeader.Store(true)
			o.isDown.Store(true)
			require.Equal(t, cutOffReason, next[*wire.Goaway](ann).Reason)
			require.InDelta(t, 3.5, time.Since(start).Seconds(), 1) // virtual time
			require.ErrorContains(t, o.server.Ready(), "shard 1")
		})
	}
}

func TestHTTPListsAndSearchesAreMarkedIncomplete(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	t.Cleanup(search.Start(search.Config{Shards: n.log.Shards, Logger: n.server.log}).Close)
	ann := n.apiUser(nameIn(0, "ann"))
	require.Eventually(t, func() bool {
		status, found, _ := ann.call("GET", "/v1/search?query=tea", "")
		return status == http.StatusOK && found["incomplete"] == nil
	}, time.Minute, 10*time.Millisecond)
	n.server.region.SetShardLost(1, true)
	status, _, _ := ann.call("GET", "/v1/conversations", "")
	require.Equal(t, http.StatusServiceUnavailable, status)
	require.Equal(t, true, ann.must("GET", "/v1/conversations?partial=true", "")["incomplete"])
	require.Equal(t, true, ann.must("GET", "/v1/search?query=tea", "")["incomplete"])
}
