package edge

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// The IDs of firstScreen.
const syncID, watchID, threadsID, activityID, notifyID, pinsID, usersID, blocksID = 100, 101, 102, 103, 104, 105, 106, 107

// firstScreen returns a sync with all parts but blocks.
func firstScreen(conv event.Conv, people ...string) *wire.Sync {
	return &wire.Sync{
		ID:       syncID,
		Watch:    &wire.Watch{ID: watchID, Users: people},
		Threads:  &wire.ListThreads{ID: threadsID},
		Activity: &wire.ListActivity{ID: activityID},
		Notify:   &wire.Notify{ID: notifyID},
		Pins:     &wire.ListPins{ID: pinsID, Conv: conv},
		Users:    &wire.GetProfiles{ID: usersID, Users: people},
	}
}

// sync sends a sync, and returns its response and those to its parts.
func (p *peer) sync(f *wire.Sync) (*wire.Synced, map[uint64]wire.ServerFrame) {
	p.t.Helper()
	p.send(f)
	parts := make(map[uint64]wire.ServerFrame)
	for {
		switch response := p.read().(type) {
		case *wire.Synced:
			require.Len(p.t, parts, len(f.Parts()))
			return response, parts
		default:
			require.NotEqual(p.t, f.ID, response.Answers(), "%+v", response)
			if id := response.Answers(); id != 0 {
				parts[id] = response
			}
		}
	}
}

// startWithScreen returns a node on which bob has something in each part of firstScreen.
func startWithScreen(t *testing.T) (_ *node, _ *interruption, ann *peer, _ sharedRoom) {
	n, x := startInterrupted(t)
	ann, _ = n.connect("ann")
	ann.roomIn(0) // a shard without entries has no activity index
	ann.roomIn(1)
	bob, _ := n.connect("bob")
	room := n.shareRoom(ann, bob)

	bob.send(&wire.Notify{ID: 70, Conv: room.conv, Favourite: new(true)})
	answer[*wire.Notifications](bob, 70)
	ann, _ = n.connect("ann") // without frames to skip
	return n, x, ann, room
}

func TestSyncRespondsAsItsPartsWouldAlone(t *testing.T) {
	t.Parallel()
	n, _, _, room := startWithScreen(t)
	for _, protocol := range []string{wire.SubprotocolJSON, wire.SubprotocolProto} {
		bob := n.dial(protocol)
		bob.send(&wire.Hello{ID: 1, Token: token(t, "bob")})
		require.True(t, next[*wire.Welcome](bob).Sync)

		f := firstScreen(room.conv, "ann")
		f.Blocks = &wire.ListBlocks{ID: blocksID}
		_, together := bob.sync(f)
		require.NotEmpty(t, together[threadsID].(*wire.Threads).Threads)
		require.NotEmpty(t, together[activityID].(*wire.Activity).Items)
		require.NotEmpty(t, together[pinsID].(*wire.Page).Events)

		for _, part := range f.Parts() {
			bob.send(part)
			require.Equal(t, answer[wire.ServerFrame](bob, part.RequestID()), together[part.RequestID()], part.Type())
		}
	}
}

func TestSyncSendsOneRequestToEachShard(t *testing.T) {
	t.Parallel()
	n, x, ann, _ := startWithScreen(t)
	eve, _ := n.connect("eve")
	conv := ann.room(eve)

	var queries []string
	x.before(func(ctx context.Context, q shard.Query) bool {
		if shard.ReaderOf(ctx) == "eve" {
			queries = append(queries, strings.TrimPrefix(fmt.Sprintf("%T", q.Request().GetOf()), "*querypb.AskRequest_"))
		}
		return false
	}, nil)
	eve.sync(firstScreen(conv, "ann", "eve"))
	x.end()

	slices.Sort(queries)
	require.Equal(t, []string{"Gathered", "Gathered", "Membership"}, queries, "only the pins need a final check")
}

func TestSyncLeavesOutWhatTheClientHas(t *testing.T) {
	t.Parallel()
	n, _, ann, room := startWithScreen(t)
	bob, _ := n.connect("bob")
	first, _ := bob.sync(firstScreen(room.conv, "ann"))
	digests := make(map[uint64]string)
	again := firstScreen(room.conv, "ann")
	for _, part := range first.Digests {
		digests[part.Re] = part.Digest
		again.Known = append(again.Known, part.Digest)
	}

	ann.postEvent(wire.Send{Conv: room.conv, Text: "and you?", Mentions: []string{"bob"}})
	bob, _ = n.connect("bob")
	again.Pins.ID = 7
	second, parts := bob.sync(again)

	require.Equal(t, &wire.Unchanged{Re: 7, Digest: digests[pinsID]}, parts[7])
	require.Contains(t, second.Digests, wire.PartDigest{Re: 7, Digest: digests[pinsID]})
	require.NotEmpty(t, digests[activityID])
	require.IsType(t, &wire.Activity{}, parts[activityID], "it has a new mention")
	require.NotContains(t, digests, uint64(usersID), "the response is smaller than what would replace it")
}

func TestSyncSkipsStrangersAndRefusesPartsOneByOne(t *testing.T) {
	t.Parallel()
	n, _, ann, _ := startWithScreen(t)
	eve, _ := n.connect("eve")
	bob, _ := n.connect("bob")

	synced, parts := bob.sync(firstScreen(eve.room(), "eve", "ann", "nobody"))
	require.Equal(t, []string{"eve", "nobody"}, synced.Skipped)
	require.IsType(t, &wire.OK{}, parts[watchID])
	require.Equal(t, wire.CodeNotFound, parts[pinsID].(*wire.Error).Code)
	require.IsType(t, &wire.Threads{}, parts[threadsID])

	ann.send(&wire.SetProfile{ID: 80, Name: new("Ann")})
	require.Equal(t, "Ann", answerOf[*wire.Profile](bob).Name, "bob watches her")
}

func TestPartsOfASyncCountTowardTheRateLimit(t *testing.T) {
	t.Parallel()
	n := start(t, func(cfg *Config) {
		cfg.Rules.Limits.RequestsPerSecond = 1
		cfg.Rules.Limits.RequestBurst = 12 // a sign-in and a list
	})
	ann, _ := n.connect("ann")

	threads, blocks := &wire.ListThreads{ID: threadsID}, &wire.ListBlocks{ID: blocksID}
	for range 100 {
		_, parts := ann.sync(&wire.Sync{ID: syncID, Threads: threads, Blocks: blocks})
		if refusal, ok := parts[blocksID].(*wire.Error); ok {
			require.Equal(t, wire.CodeRateLimited, refusal.Code)
			return
		}
	}
	t.Fatal("no part was refused")
}

// The removal comes before the first query, before the second, and so on.
func TestSyncRevealsNothingToAUserWhoIsRemovedMeanwhile(t *testing.T) {
	t.Parallel()
	n, x, ann, _ := startWithScreen(t)
	for removedAfter := 0; ; removedAfter++ {
		guest, _ := n.connect(fmt.Sprint("guest", removedAfter))
		room := n.shareRoom(ann, guest)

		queries := 0
		x.before(func(ctx context.Context, _ shard.Query) bool {
			if shard.ReaderOf(ctx) == guest.name {
				queries++
			}
			return queries > removedAfter
		}, func() { n.removeGuest(room) })
		_, parts := guest.sync(firstScreen(room.conv, "ann"))
		if !x.end() {
			require.Greater(t, removedAfter, 2)
			return
		}

		for _, response := range parts {
			require.NotContains(t, string(wire.AppendServer(nil, response)), "secret", "after %d queries", removedAfter)
		}
	}
}

// The watch has asked before the block, which must hide ann anyway.
func TestSyncHidesAUserWhoBlocksMeanwhile(t *testing.T) {
	t.Parallel()
	var hold atomic.Bool
	isRead, release := make(chan struct{}, 2), make(chan struct{})
	n := start(t, func(cfg *Config) {
		wrapShards(cfg, func(ctx context.Context, s shard.Shard, q shard.Query) error {
			err := s.Query(ctx, q)
			if hold.Load() && q.Request().GetGathered() != nil {
				isRead <- struct{}{}
				<-release
			}
			return err
		})
	})
	ann, _ := n.connect("ann")
	bob, _ := n.connect("bob")
	ann.send(&wire.Create{ID: 2, Kind: event.ConvDM, Members: []string{"bob"}})
	conv := answer[*wire.Conversation](ann, 2).ID
	ann.postEvent(wire.Send{Conv: conv, Text: "hi"})

	hold.Store(true)
	bob.send(firstScreen(conv, "ann"))
	<-isRead
	<-isRead
	ann.send(&wire.Block{ID: 50, Conv: conv})
	answerOf[*wire.MarkNotice](ann) // the hub knows of the block
	close(release)

	for status := ""; status != wire.Offline; { // the block takes a moment, as for any watcher
		status = answerOf[*wire.Presence](bob).Status
	}
}

func TestInfoSaysThatADirectConversationIsHidden(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	ann, _ := n.connect("ann")
	n.connect("bob")
	ann.send(&wire.Create{ID: 2, Kind: event.ConvDM, Members: []string{"bob"}})
	conv := answer[*wire.Conversation](ann, 2).ID
	describe := func() *wire.Conversation {
		ann.send(&wire.Info{ID: 90, Conv: conv})
		return answer[*wire.Conversation](ann, 90)
	}

	id := ann.postEvent(wire.Send{Conv: conv, Text: "bye"})
	ann.send(&wire.Remove{ID: 91, Conv: conv, Users: []string{"ann"}})
	answer[*wire.OK](ann, 91)
	require.Equal(t, event.Cursor{event.Pos(id)}, describe().HiddenUpto)

	ann.postEvent(wire.Send{Conv: conv, Text: "hello again"})
	require.Empty(t, describe().HiddenUpto)
}

// wrapShards makes a node's queries pass a function.
func wrapShards(cfg *Config, query func(context.Context, shard.Shard, shard.Query) error) {
	var shards []shard.Shard
	for _, s := range cfg.Region.Shards() {
		shards = append(shards, shard.Shard{Client: &wrappedShard{s, query}})
	}
	cfg.Region = region.New("us-east", shards, nil)
}

type wrappedShard struct {
	shard.Shard

	query func(context.Context, shard.Shard, shard.Query) error
}

func (s *wrappedShard) Query(ctx context.Context, q shard.Query) error {
	return s.query(ctx, s.Shard, q)
}
