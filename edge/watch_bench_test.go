package edge

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// BenchmarkWatch measures a watch frame for 200 users, from the frame to the last status. The users share rooms with the
// client's user, or have answered them in direct conversations of 100 messages.
func BenchmarkWatch(b *testing.B) {
	users := make([]string, wire.MaxUsers)
	for i := range users {
		users[i] = fmt.Sprint("user-", i)
	}
	for _, c := range []struct {
		name    string
		rooms   int
		creator string
		direct  bool
	}{
		{name: "one room", rooms: 1, creator: users[0]},
		{name: "1000 rooms", rooms: 1000, creator: users[0]},
		{name: "1000 own rooms", rooms: 1000, creator: "ann"},
		{name: "direct", direct: true},
	} {
		b.Run(c.name, func(b *testing.B) {
			n := start(b, func(cfg *Config) { cfg.Rules.Limits = Limits{FrameBytes: 256 << 10} })
			ann, _ := n.connect("ann")
			n.register(users)
			for i := range c.rooms {
				n.do(&logpb.Command{CreateConversation: conversationOf(event.KeyedRoom(c.creator, fmt.Sprint(i)), event.ConvRoom, c.creator, append([]string{"ann"}, users...))})
			}
			if c.direct {
				for _, user := range users {
					conv := event.Direct("ann", user)
					n.do(&logpb.Command{CreateConversation: conversationOf(conv, event.ConvDM, "ann", []string{"ann", user})})
					for i := range 100 {
						from := []string{user, "ann"}[i%2]
						n.do(&logpb.Command{PostEvent: &logpb.Event{Conv: conv[:], From: from, Key: fmt.Sprint(i), Kind: event.KindMessage, Text: "hello"}})
					}
				}
			}
			watch := func() {
				ann.send(&wire.Watch{ID: 2, Users: users})
				answer[*wire.OK](ann, 2)
				for range users {
					answerOf[*wire.Presence](ann)
				}
				ann.send(&wire.Unwatch{ID: 3, Users: users})
				answer[*wire.OK](ann, 3)
			}
			watch() // includes the time in which the new owner of the users waits for registrations
			b.ReportAllocs()
			for b.Loop() {
				watch()
			}
		})
	}
}

func conversationOf(conv event.Conv, kind, by string, users []string) *logpb.ConversationChange {
	c := &logpb.ConversationChange{Conv: conv[:], Kind: kind, By: by}
	for _, user := range users {
		c.Members = append(c.Members, &logpb.Member{User: user, Home: "us-east"})
	}
	return c
}

// register registers users with this region as their home.
func (n *node) register(users []string) {
	n.t.Helper()
	for _, user := range users {
		require.NoError(n.t, n.server.region.Homes.RegisterLocally(n.t.Context(), user))
	}
}

// do applies a command to the shard of its conversation.
func (n *node) do(cmd *logpb.Command) {
	n.t.Helper()
	id := cmd.GetPostEvent().GetConv()
	if id == nil {
		id = cmd.GetCreateConversation().GetConv()
	}
	conv, err := event.ConvFromBytes(id)
	require.NoError(n.t, err)
	r, err := n.server.region.ShardOf(conv).AppendSync(n.t.Context(), cmd)
	require.NoError(n.t, err)
	require.Nil(n.t, r.Refusal)
}
