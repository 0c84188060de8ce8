package history

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/proto"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/peers"
	"github.com/parley-chat/parley/region/shard"
)

func TestMergedActivityEndsWhereAShardMayHaveMore(t *testing.T) {
	page := func(positions, next string) *logpb.ActivityPage {
		p := &logpb.ActivityPage{Next: []byte(next)}
		for _, position := range []byte(positions) {
			p.Items = append(p.Items, &logpb.ActivityItem{Position: []byte{position}})
		}
		return p
	}
	for _, x := range []struct{ a, b, want *logpb.ActivityPage }{
		{page("93", ""), page("5", ""), page("953", "")},
		{page("93", ""), page("75", ""), page("975", "5")},
		{page("93", ""), page("7", "6"), page("97", "6")},
		{page("3", "3"), page("", "6"), page("", "6")},
	} {
		merged := mergeActivity([]*logpb.ActivityPage{x.a, x.b}, 3)
		require.True(t, proto.Equal(x.want, merged), "want %v, got %v", x.want, merged)
	}
}

// textDatabase has the same text for all events. It is unavailable while that is empty.
type textDatabase struct {
	Database
	text string
}

func (db *textDatabase) Contents(_ context.Context, _ event.Conv, ids []event.ID) (map[event.ID]Content, error) {
	if db.text == "" {
		return nil, shard.ErrUnavailable
	}
	contents := make(map[event.ID]Content)
	for _, id := range ids {
		contents[id] = Content{Stored: &event.Event{Text: db.text}}
	}
	return contents, nil
}

func (db *textDatabase) LeadingContents(
	ctx context.Context, conv event.Conv, ids []event.ID, _ int,
) (map[event.ID]Content, int, error) {
	found, err := db.Contents(ctx, conv, ids)
	return found, len(ids), err
}

func TestActivityKeepsRecentItemsWhileTheDatabaseIsUnavailable(t *testing.T) {
	shards, room, db := regiontest.Open(t, 1, nil), event.NewRoom(), &textDatabase{}
	members := []*logpb.Member{
		{User: "ann", Home: "aa", Role: event.RoleOwner},
		{User: "ben", Home: "aa", Role: event.RoleMember},
	}
	create := &logpb.ConversationChange{Conv: room[:], By: "ann", Kind: event.ConvRoom, Members: members}
	regiontest.Execute(t, shards[0], &logpb.Command{CreateConversation: create})
	for _, text := range []string{"old", "latest"} {
		e := &event.Event{Conv: room, From: "ann", Key: text, Kind: event.KindMessage, Text: text}
		e.Mentions = []string{"ben"}
		regiontest.Execute(t, shards[0], &logpb.Command{PostEvent: logpb.FromEvent(e)})
	}
	regiontest.Execute(t, shards[0], &logpb.Command{TrimContent: &logpb.TrimContent{Upto: 100, Before: event.MaxTS}})
	h := New("aa", shards, peers.New("aa", nil, nil), nil)
	h.SetDatabase(db)
	for _, want := range [][]string{{"latest"}, {"latest", "restored"}} {
		page, err := h.Activity(t.Context(), &logpb.ActivityQuery{User: "ben", Limit: 10})
		require.NoError(t, err)
		var texts []string
		for _, item := range page.Items {
			texts = append(texts, item.Event.Text)
		}
		require.Equal(t, want, texts)
		require.Equal(t, db.text == "", page.IsIncomplete)
		db.text = "restored"
	}
}
