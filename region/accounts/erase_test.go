package accounts_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/shard"
)

// Erase deletes all messages of a user, including edits of messages that were empty.
func TestEraseIncludesEditsOfEmptyMessages(t *testing.T) {
	sh, room := regiontest.Open(t, 1, nil)[0], event.NewRoom()
	regiontest.Execute(t, sh, &logpb.Command{CreateConversation: &logpb.ConversationChange{
		Conv: room[:], By: "ann", Kind: event.ConvRoom, Members: []*logpb.Member{{User: "ann", Home: "aa"}},
	}})
	say := func(kind, text string, ref event.ID) event.ID {
		return regiontest.Execute(t, sh, &logpb.Command{PostEvent: &logpb.Event{
			Conv:      room[:],
			From:      "ann",
			Key:       event.NewRoom().String(),
			Kind:      kind,
			Text:      text,
			RefOrigin: ref.Origin,
			RefSeq:    ref.Seq,
		}})
	}
	say(event.KindEdit, "an edit", say(event.KindMessage, "a message", event.ID{}))
	say(event.KindEdit, "an edit", say(event.KindMessage, "", event.ID{}))
	r := region.New("aa", []shard.Shard{sh}, nil)
	for _, want := range []int{1, 0} { // messages with a text of their own
		n, err := r.Eraser.Erase(t.Context(), "ann", true)
		require.NoError(t, err)
		require.Equal(t, want, n)
		n, err = r.Eraser.Erase(t.Context(), "ann", false)
		require.NoError(t, err)
		require.Equal(t, want, n)
	}
	page, err := r.History.Page(t.Context(), room, history.Query{Limit: 100})
	require.NoError(t, err)
	for _, e := range page.Events[1:] {
		require.Empty(t, e.Text, "%s %s", e.Kind, e.ID())
	}
}

// Erase deletes what others have forwarded from a user, also to rooms in which the user never was.
func TestEraseIncludesForwardedMessages(t *testing.T) {
	sh, room := regiontest.Open(t, 1, nil)[0], event.NewRoom()
	regiontest.Execute(t, sh, &logpb.Command{CreateConversation: &logpb.ConversationChange{
		Conv: room[:], By: "ben", Kind: event.ConvRoom, Members: []*logpb.Member{{User: "ben", Home: "aa"}},
	}})
	for _, author := range []string{"ann", "cyd"} {
		regiontest.Execute(t, sh, &logpb.Command{PostEvent: &logpb.Event{
			Conv: room[:], From: "ben", Key: author, Kind: event.KindMessage, Text: "by " + author, Forwarded: author,
		}})
	}
	r := region.New("aa", []shard.Shard{sh}, nil)
	for _, want := range []int{1, 0} {
		n, err := r.Eraser.Erase(t.Context(), "ann", false)
		require.NoError(t, err)
		require.Equal(t, want, n)
	}
	page, err := r.History.Page(t.Context(), room, history.Query{Limit: 100})
	require.NoError(t, err)
	require.Equal(t, []string{"", "by cyd"}, []string{page.Events[1].Text, page.Events[2].Text})
}

// Erase deletes the messages and profiles of a user's bots, also of removed ones, and of no other user's.
func TestEraseIncludesBots(t *testing.T) {
	sh, room := regiontest.Open(t, 1, nil)[0], event.NewRoom()
	r := region.New("aa", []shard.Shard{sh}, nil)
	bots := []string{"ann:active", "ann:removed", "anna:other"}
	members := []*logpb.Member{{User: "ben", Home: "aa"}}
	for _, bot := range bots {
		members = append(members, &logpb.Member{User: bot, Home: "aa"})
	}
	regiontest.Execute(t, sh, &logpb.Command{CreateConversation: &logpb.ConversationChange{
		Conv: room[:], By: "ben", Kind: event.ConvRoom, Members: members,
	}})
	for _, bot := range bots {
		regiontest.Execute(t, sh, &logpb.Command{PutBot: &logpb.Bot{User: bot, Hash: make([]byte, 32)}})
		regiontest.Execute(t, sh, &logpb.Command{PostEvent: &logpb.Event{
			Conv: room[:], From: bot, Key: "key", Kind: event.KindMessage, Text: "by " + bot,
		}})
	}
	require.NoError(t, r.Directory.SetProfile(t.Context(), &logpb.Profile{User: "ann:active", Name: "Ann's helper"}))
	regiontest.Execute(t, sh, &logpb.Command{PutBot: &logpb.Bot{User: "ann:removed"}})
	for _, onlyCount := range []bool{true, false} {
		n, err := r.Eraser.Erase(t.Context(), "ann", onlyCount)
		require.NoError(t, err)
		require.Equal(t, 2, n)
	}
	page, err := r.History.Page(t.Context(), room, history.Query{Limit: 100})
	require.NoError(t, err)
	require.Equal(t, []string{"", "", "by anna:other"}, []string{
		page.Events[1].Text, page.Events[2].Text, page.Events[3].Text,
	})
	profile, err := r.Directory.Profile(t.Context(), "ann:active")
	require.NoError(t, err)
	require.Empty(t, profile.GetName())
}

// Erase deletes the topics that a user has set. A room loses its topic only if that is the user's.
func TestEraseIncludesTopics(t *testing.T) {
	sh := regiontest.Open(t, 1, nil)[0]
	r := region.New("aa", []shard.Shard{sh}, nil)
	owners := []*logpb.Member{
		{User: "ann", Home: "aa", Role: event.RoleOwner}, {User: "ben", Home: "aa", Role: event.RoleOwner},
	}
	rooms := make(map[string]event.Conv) // by the topic that remains
	for want, authors := range map[string][]string{"": {"ann", "ben", "ann"}, "by ben": {"ann", "ben"}} {
		room := event.NewRoom()
		rooms[want] = room
		regiontest.Execute(t, sh, &logpb.Command{CreateConversation: &logpb.ConversationChange{
			Conv: room[:], By: "ann", Kind: event.ConvRoom, Members: owners,
		}})
		regiontest.Execute(t, sh, &logpb.Command{ChangeRoom: &logpb.ConversationChange{
			Conv: room[:], By: "ann", Kind: event.KindRole, Members: owners[1:],
		}})
		for _, by := range authors {
			regiontest.Execute(t, sh, &logpb.Command{ChangeRoom: &logpb.ConversationChange{
				Conv: room[:], By: by, Kind: event.KindTopic, Topic: "by " + by,
			}})
		}
	}
	_, err := r.Eraser.Erase(t.Context(), "ann", false)
	require.NoError(t, err)
	for want, room := range rooms {
		view, err := sh.Conversation(t.Context(), room)
		require.NoError(t, err)
		require.Equal(t, want, view.Topic)
		page, err := r.History.Page(t.Context(), room, history.Query{Limit: 100})
		require.NoError(t, err)
		var topics []string
		for _, e := range page.Events {
			if e.Kind == event.KindTopic && e.Text != "" {
				topics = append(topics, e.Text)
			}
		}
		require.Equal(t, []string{"by ben"}, topics)
	}
}
