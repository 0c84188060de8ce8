package edge

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// direct creates a direct conversation, and returns it when both users have been notified.
func (p *peer) direct(other *peer) event.Conv {
	p.t.Helper()
	p.id++
	p.send(&wire.Create{ID: p.id, Kind: event.ConvDM, Members: []string{other.name}})
	c := next[*wire.Conversation](p)
	for _, o := range []*peer{p, other} {
		require.Equal(p.t, event.KindJoin, answerOf[*wire.Event](o).Event.Kind)
	}
	return c.ID
}

// answerOf returns the next frame of a given type.
func answerOf[F wire.ServerFrame](p *peer) F {
	p.t.Helper()
	for {
		if f, ok := p.read().(F); ok {
			return f
		}
	}
}

// A user who starts a conversation with a stranger, or adds one to a room, does not see the stranger's status until
// the stranger has written. The stranger sees the user's status at once.
func TestPresenceIsHiddenUntilAUserWrites(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	t.Helper()
	ann, _ := n.connect("ann")
	ben, _ := n.connect("ben")
	conv := ann.direct(ben)
	ann.room(ben)
	ann.say(conv, "hello")
	ann.send(&wire.Watch{ID: 50, Users: []string{"ben"}})
	require.Equal(t, &wire.Presence{User: "ben", Status: wire.Offline}, answerOf[*wire.Presence](ann))
	ben.send(&wire.Watch{ID: 51, Users: []string{"ann"}})
	require.Equal(t, wire.Online, answerOf[*wire.Presence](ben).Status)
	ben.say(conv, "who are you?")
	require.Equal(t, wire.Online, answerOf[*wire.Presence](ann).Status)
}

// A removed member and those who stay see each other as offline, unless they share another conversation.
func TestRemovedMembersSeeNoPresence(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	ann, _ := n.connect("ann")
	ben, _ := n.connect("ben")
	cyd, _ := n.connect("cyd")
	room := ann.room(ben, cyd)
	ben.room(cyd)
	for _, c := range []*peer{ann, ben, cyd} { // so that each of them is known
		c.say(room, "hello")
	}
	sees := func(p *peer, user, status string) { // statuses before that may be older
		for {
			if is := answerOf[*wire.Presence](p); is.User == user && is.Status == status {
				return
			}
		}
	}
	ben.send(&wire.Watch{ID: 50, Users: []string{"ann"}})
	sees(ben, "ann", wire.Online)
	ben.send(&wire.Watch{ID: 50, Users: []string{"cyd"}})
	sees(ben, "cyd", wire.Online)
	ann.send(&wire.Watch{ID: 50, Users: []string{"ben"}})
	sees(ann, "ben", wire.Online)
	ann.send(&wire.Remove{ID: 51, Conv: room, Users: []string{"ben"}})
	sees(ben, "ann", wire.Offline)
	sees(ann, "ben", wire.Offline)
	sessions := n.server.allSessions()
	ofBen := sessions[slices.IndexFunc(sessions, func(s *session) bool { return s.User == "ben" })]
	require.Equal(t, []string{"cyd"}, ofBen.Status.Watched(), "ben shares another room with cyd")
}

// leaderlessShard fails queries for contacts while the shard has no leader.
type leaderlessShard struct {
	shard.Shard
	hasLeader *atomic.Bool
	refused   chan struct{} // receives a signal for each query that failed; further ones are dropped
}

func (s leaderlessShard) Query(ctx context.Context, q shard.Query) error {
	if q.Request().GetContacts() == nil || s.hasLeader.Load() {
		return s.Shard.Query(ctx, q)
	}
	select {
	case s.refused <- struct{}{}:
	default:
	}
	return shard.ErrUnavailable
}

// If a shard has no leader when a member is removed, the watches end once it has one again.
func TestRemovedMembersSeeNoPresenceAfterAnElection(t *testing.T) {
	t.Parallel()
	var hasLeader atomic.Bool
	hasLeader.Store(true)
	refused := make(chan struct{}, 4)
	n := start(t, func(cfg *Config) {
		var shards []shard.Shard
		for _, s := range cfg.Region.Shards() {
			shards = append(shards, shard.Shard{Client: leaderlessShard{s, &hasLeader, refused}})
		}
		cfg.Region = region.New("us-east", shards, nil)
	})
	ann, _ := n.connect("ann")
	ben, _ := n.connect("ben")
	room := ann.room(ben)
	ben.say(room, "hello")
	for _, p := range []*peer{ann, ben} {
		require.Equal(t, "hello", answerOf[*wire.Event](p).Event.Text)
		p.send(&wire.Watch{ID: 50, Users: []string{"ann", "ben"}})
		for range 2 {
			require.Equal(t, wire.Online, answerOf[*wire.Presence](p).Status)
		}
	}
	hasLeader.Store(false)
	ann.send(&wire.Remove{ID: 51, Conv: room, Users: []string{"ben"}})
	for range 4 { // two sessions: at least one query was repeated
		select {
		case <-refused:
		case <-time.After(time.Minute):
			require.Fail(t, "no query")
		}
	}
	hasLeader.Store(true)
	require.Equal(t, &wire.Presence{User: "ben", Status: wire.Offline}, answerOf[*wire.Presence](ann))
	require.Equal(t, &wire.Presence{User: "ann", Status: wire.Offline}, answerOf[*wire.Presence](ben))
}

// A direct conversation that a user leaves disappears from their list until the other user writes. A blocked user
// cannot write, and sees the other one as offline until the block ends.
func TestDirectConversationsCanBeLeftAndBlocked(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	ann, _ := n.connect("ann")
	ben, _ := n.connect("ben")
	conv := ann.direct(ben)
	ann.say(conv, "one")
	listed := func() int {
		ben.id++
		ben.send(&wire.List{ID: ben.id + 1000, Limit: 10})
		return len(answer[*wire.Conversations](ben, ben.id+1000).Conversations)
	}
	require.Equal(t, "one", answerOf[*wire.Event](ben).Event.Text)
	require.Equal(t, 1, listed())
	ben.send(&wire.Remove{ID: 50, Conv: conv, Users: []string{"ben"}})
	answer[*wire.OK](ben, 50)
	require.Zero(t, listed())
	_, welcome := n.connect("ben")
	require.Empty(t, welcome.Conversations)
	ann.say(conv, "two")
	require.Equal(t, "two", answerOf[*wire.Event](ben).Event.Text)
	require.Equal(t, 1, listed())

	ben.say(conv, "three")
	for answerOf[*wire.Event](ann).Event.Text != "three" {
	}
	ann.send(&wire.Watch{ID: 51, Users: []string{"ben"}})
	require.Equal(t, wire.Online, answerOf[*wire.Presence](ann).Status)
	ben.send(&wire.Watch{ID: 57, Users: []string{"ann"}})
	require.Equal(t, wire.Online, answerOf[*wire.Presence](ben).Status)
	ben.send(&wire.Block{ID: 52, Conv: conv})
	require.Equal(t, &wire.Presence{User: "ann", Status: wire.Offline}, answerOf[*wire.Presence](ben))
	require.Equal(t, &wire.Presence{User: "ben", Status: wire.Offline}, answerOf[*wire.Presence](ann))
	require.Equal(t, wire.CodeForbidden, answer[*wire.Error](ann, ann.say(conv, "four")).Code)
	ben.send(&wire.Info{ID: 53, Conv: conv})
	require.True(t, answer[*wire.Conversation](ben, 53).Blocked)
	ann.send(&wire.Info{ID: 54, Conv: conv})
	require.False(t, answer[*wire.Conversation](ann, 54).Blocked, "nobody is told that they are blocked")
	ben.send(&wire.Unblock{ID: 55, Conv: conv})
	answer[*wire.OK](ben, 55)
	answer[*wire.Sent](ann, ann.say(conv, "five"))
	ann.send(&wire.Watch{ID: 56, Users: []string{"ben"}})
	require.Equal(t, wire.Online, answerOf[*wire.Presence](ann).Status)
}

// All devices of a user who leaves or blocks a direct conversation are notified at once, and also when that ends.
// After that both users see each other's status again, without a new watch.
func TestOtherDevicesHearOfLeavesAndBlocks(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	ann, _ := n.connect("ann")
	ben, _ := n.connect("ben")
	conv := ann.direct(ben)
	ann.say(conv, "one")
	ben.say(conv, "two")
	for answerOf[*wire.Event](ben).Event.Text != "two" {
	}
	phone, _ := n.connect("ben")
	// expect reads until the peer has received the given settings, if any, and the status of the other user, in any
	// order.
	expect := func(p *peer, settings *wire.DMSettings, status string) {
		t.Helper()
		for told := false; settings != nil || !told; {
			switch f := p.read().(type) {
			case *wire.MarkNotice:
				if settings != nil && p.name == f.From {
					require.Equal(t, settings, f.DMSettings)
					settings = nil
				}
			case *wire.Presence:
				require.False(t, told, "%+v", f)
				require.Equal(t, status, f.Status)
				told = true
			}
		}
	}
	ann.send(&wire.Watch{ID: 50, Users: []string{"ben"}})
	expect(ann, nil, wire.Online)
	for _, p := range []*peer{ben, phone} {
		p.send(&wire.Watch{ID: 50, Users: []string{"ann"}})
		expect(p, nil, wire.Online)
	}

	ben.send(&wire.Remove{ID: 51, Conv: conv, Users: []string{"ben"}})
	require.Equal(t, &wire.DMSettings{Left: true}, answerOf[*wire.MarkNotice](phone).DMSettings)
	answer[*wire.OK](ben, 51)
	ben.send(&wire.Create{ID: 52, Kind: event.ConvDM, Members: []string{"ann"}})
	require.Equal(t, &wire.DMSettings{}, answerOf[*wire.MarkNotice](phone).DMSettings, "it is back")
	answer[*wire.Conversation](ben, 52)

	for i := range uint64(2) {
		ben.send(&wire.Block{ID: 60 + i, Conv: conv})
		expect(phone, &wire.DMSettings{Blocked: true}, wire.Offline)
		expect(ben, nil, wire.Offline)
		expect(ann, nil, wire.Offline)
		phone.send(&wire.Unblock{ID: 70 + i, Conv: conv})
		expect(phone, &wire.DMSettings{}, wire.Online)
		expect(ben, nil, wire.Online)
		expect(ann, nil, wire.Online)
	}
	ann.send(&wire.Unwatch{ID: 80, Users: []string{"ben"}})
	answer[*wire.OK](ann, 80)
	ben.send(&wire.Block{ID: 81, Conv: conv})
	expect(phone, &wire.DMSettings{Blocked: true}, wire.Offline)
	ben.send(&wire.Unblock{ID: 82, Conv: conv})
	expect(phone, &wire.DMSettings{}, wire.Online)
	ann.send(&wire.Ping{ID: 83})
	require.Equal(t, uint64(83), next[*wire.Pong](ann).Re, "who has stopped watching is told nothing")
}

// In a blocked conversation, users receive no typing notices or read marks of the other user, and do not learn when
// the other one has left it.
func TestBlockHidesTypingAndReadReceipts(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	ann, _ := n.connect("ann")
	ben, _ := n.connect("ben")
	room := ann.room(ben)
	conv := ann.direct(ben)
	ann.say(conv, "one")
	head := event.Cursor(nil)
	for _, p := range []*peer{ann, ben} {
		e := answerOf[*wire.Event](p).Event
		head = event.Cursor(nil).With(e.Origin, e.Seq)
	}
	ben.send(&wire.Remove{ID: 50, Conv: conv, Users: []string{"ben"}})
	answer[*wire.OK](ben, 50)
	ben.send(&wire.Block{ID: 51, Conv: conv})
	answer[*wire.OK](ben, 51)
	for _, p := range []*peer{ann, ben} {
		p.send(&wire.Typing{Conv: conv})
		p.send(&wire.Mark{Conv: conv, Upto: head})
		require.Equal(t, p.name, answerOf[*wire.MarkNotice](p).From, "one's own devices are told")
	}
	ben.say(room, "over")
	for {
		switch f := ann.read().(type) {
		case *wire.MarkNotice:
			require.Equal(t, "ann", f.From)
		case *wire.TypingNotice:
			require.Fail(t, "typing is told")
		case *wire.Event:
			if f.Event.Text == "over" {
				return
			}
		}
	}
}

// contactCounter counts the queries for contacts.
type contactCounter struct {
	shard.Shard
	queries *atomic.Int32
}

func (s contactCounter) Query(ctx context.Context, q shard.Query) error {
	if q.Request().GetContacts() != nil {
		s.queries.Add(1)
	}
	return s.Shard.Query(ctx, q)
}

func TestALeaveTakesOneQueryForAllWatchers(t *testing.T) {
	t.Parallel()
	var queries atomic.Int32
	n := start(t, func(cfg *Config) {
		shards := slices.Clone(cfg.Region.Shards())
		shards[0] = shard.Shard{Client: contactCounter{shards[0], &queries}}
		cfg.Region = region.New("us-east", shards, nil)
	})
	ann, _ := n.connect("ann")
	ben, _ := n.connect("ben")
	cyd, _ := n.connect("cyd")
	dan, _ := n.connect("dan")
	room := ann.room(ben, cyd, dan)
	ann.room(dan)
	for _, p := range []*peer{ben, cyd, dan} {
		p.send(&wire.Watch{ID: 50, Users: []string{"ann"}})
		require.Equal(t, wire.Online, answerOf[*wire.Presence](p).Status)
	}

	queries.Store(0)
	ann.send(&wire.Remove{ID: 51, Conv: room, Users: []string{"ann"}})
	for _, p := range []*peer{ben, cyd} {
		require.Equal(t, wire.Offline, answerOf[*wire.Presence](p).Status)
	}
	require.EqualValues(t, 1, queries.Load())

	ann.send(&wire.Ping{ID: 52, Away: true})
	require.Equal(t, wire.Away, answerOf[*wire.Presence](dan).Status, "dan shares another room with ann")
}
