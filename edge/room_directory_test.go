package edge

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/edge/wire"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

func TestUserFindsAndJoinsAPublicRoomUntilItIsDeleted(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	ann, _ := n.connect("ann")
	ben, _ := n.connect("ben")
	private := ann.room()
	var news *wire.Conversation
	for _, name := range []string{"Tea", "art", "News"} {
		ann.send(&wire.Create{ID: 50, Kind: event.ConvRoom, Name: name, Public: true, Announcement: true})
		news = answer[*wire.Conversation](ann, 50)
		require.True(t, news.Public && news.Announcement)
	}
	rooms := func(f wire.ListRooms) *wire.Rooms {
		f.ID = 51
		ben.send(&f)
		return answer[*wire.Rooms](ben, 51)
	}
	first := rooms(wire.ListRooms{Limit: 2})
	require.Equal(t, wire.Room{ID: news.ID, Name: "News", MemberCount: 1, Announcement: true}, first.Rooms[1])
	last := rooms(wire.ListRooms{Limit: 2, After: first.Next})
	require.Equal(t, []string{"art", "Tea", ""}, []string{first.Rooms[0].Name, last.Rooms[0].Name, last.Next})
	ben.send(&wire.ListRooms{ID: 52, After: "?"})
	require.Equal(t, wire.CodeBadRequest, answer[*wire.Error](ben, 52).Code)

	for _, conv := range []event.Conv{private, event.NewRoom()} {
		ben.send(&wire.JoinRoom{ID: 53, Conv: conv})
		require.Equal(t, wire.CodeNotFound, answer[*wire.Error](ben, 53).Code)
	}
	ben.send(&wire.JoinRoom{ID: 54, Conv: news.ID})
	require.True(t, answer[*wire.Conversation](ben, 54).Announcement)
	join := next[*wire.Event](ben).Event
	require.Equal(t, []string{"ben", "ben", event.SelfJoin}, []string{join.From, join.Text, string(join.Data)})
	ben.send(&wire.JoinRoom{ID: 55, Conv: news.ID})
	require.Equal(t, 2, answer[*wire.Conversation](ben, 55).MemberCount)
	require.True(t, rooms(wire.ListRooms{Query: "new"}).Rooms[0].Joined)
	require.Equal(t, wire.CodeForbidden, answer[*wire.Error](ben, ben.say(news.ID, "hello")).Code)

	ann.send(&wire.Configure{ID: 56, Conv: news.ID, Announcement: new(false), Archived: new(true)})
	require.Equal(t, event.SettingDiscussion, next[*wire.Event](ben).Event.Text)
	require.Equal(t, event.SettingArchived, next[*wire.Event](ben).Event.Text)
	require.True(t, rooms(wire.ListRooms{Query: "new"}).Rooms[0].Archived)
	_, welcome := n.connect("ben")
	require.True(t, welcome.Conversations[0].Archived)

	ann.send(&wire.DeleteRoom{ID: 57, Conv: news.ID})
	answer[*wire.OK](ann, 57)
	require.Equal(t, event.SettingDeleted, next[*wire.Event](ben).Event.Text)
	gone := next[*wire.Error](ben)
	want := &wire.Error{Conv: news.ID, Code: wire.CodeNotFound, Message: "This room was deleted.", TextID: "room_deleted"}
	require.Equal(t, want, gone)
	ben.send(&wire.History{ID: 58, Conv: news.ID, Limit: 10})
	require.Equal(t, wire.CodeNotFound, answer[*wire.Error](ben, 58).Code)
	_, welcome = n.connect("ben")
	require.Empty(t, welcome.Conversations)
}

// The events that a session has yet to replay are gone, also those up to the removal of its user.
func TestReplayEndsWhenItsRoomIsDeleted(t *testing.T) {
	t.Parallel()
	g := &gates{}
	n := start(t, func(cfg *Config) {
		var shards []shard.Shard
		for _, s := range cfg.Region.Shards() {
			shards = append(shards, shard.Shard{Client: gatedShard{s, g}})
		}
		cfg.Region = region.New("us-east", shards, nil)
	})
	ann, _ := n.connect("ann")
	ben, _ := n.connect("ben")
	conv := ann.room(ben)
	openPages := g.pages.close()
	member, _ := n.connect("ann", wire.ConvCursor{Conv: conv})
	former, _ := n.connect("ben", wire.ConvCursor{Conv: conv})
	ann.send(&wire.Remove{ID: 50, Conv: conv, Users: []string{"ben"}})
	require.Equal(t, event.KindLeave, next[*wire.Event](ben).Event.Kind)
	ann.send(&wire.DeleteRoom{ID: 51, Conv: conv})
	require.Equal(t, wire.CodeNotFound, next[*wire.Error](member).Code)
	answer[*wire.OK](ann, 51)
	openPages()
	require.Equal(t, wire.CodeNotFound, next[*wire.Error](former).Code)
	member.send(&wire.Ping{ID: 52})
	next[*wire.Pong](member)
}

func TestNewUserCannotHaveTheAdministratorsName(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	p := n.signIn(token(t, event.Administrator))
	refusal := next[*wire.Error](p)
	require.Equal(t, wire.CodeUnauthenticated, refusal.Code)
	require.Contains(t, refusal.Message, "@admin is reserved")
	require.Equal(t, wire.CloseNoHello, p.closed())
}

func TestDirectoryOfAllUsersHasStrangersButNoProbes(t *testing.T) {
	t.Parallel()
	n := start(t, func(cfg *Config) { cfg.Rules.Directory = "all" })
	ann, _ := n.connect("ann")
	n.connect("parker")
	n.connect(state.ProbePrefix + "us-east")
	ann.send(&wire.Find{ID: 50, Text: "par", Limit: 10})
	require.Equal(t, []wire.Profile{{User: "parker"}}, answer[*wire.Profiles](ann, 50).Users)
}
