package commitlog

import (
	"fmt"
	"log/slog"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

const segmentBytes = 256 << 10

var discard = slog.New(slog.DiscardHandler)

// open opens a log with a single voter. It is closed at the end of the test, unless the test has done that.
func open(t testing.TB, dir string, shards int) *Log {
	t.Helper()
	l, err := Open(t.Context(), Config{
		Region: "us-east", Dir: dir, Shards: shards, SegmentBytes: segmentBytes, Logger: slog.New(slog.DiscardHandler),
	})
	require.NoError(t, err)
	t.Cleanup(func() {
		if l.closed.Err() == nil {
			require.NoError(t, l.Close())
		}
	})
	require.NoError(t, l.WaitLeadership(t.Context()))
	return l
}

// shardOf returns the shard of a conversation in a log with a single voter.
func shardOf(t testing.TB, l *Log, conv event.Conv) *Leader {
	t.Helper()
	leader, err := l.Shards()[conv.Shard(len(l.Shards()))].Leader()
	require.NoError(t, err)
	return leader
}

func origin(t testing.TB, leader *Leader) string {
	t.Helper()
	name, err := leader.Origin()
	require.NoError(t, err)
	return name
}

// room creates a room of ann and ben, whose home is this region.
func room(t testing.TB, l *Log) event.Conv {
	t.Helper()
	id := event.NewRoom()
	members := []event.Member{{User: "ann", Home: "us-east", Role: event.RoleOwner}, {User: "ben", Home: "us-east", Role: event.RoleMember}}
	r, err := shardOf(t, l, id).AppendSync(t.Context(), &logpb.Command{CreateConversation: &logpb.ConversationChange{
		Conv: id[:], By: "ann", Kind: event.ConvRoom, Name: "a room", Members: logpb.FromMembers(members),
	}})
	require.NoError(t, err)
	require.Nil(t, r.Refusal)
	return id
}

func say(id event.Conv, from, key, text string) *logpb.Command {
	return &logpb.Command{PostEvent: &logpb.Event{Conv: id[:], From: from, Key: key, Kind: event.KindMessage, Text: text}}
}

// Appended events are numbered in order, are in the feed in that order, and exist after a restart.
func TestAppendedEventsAreInTheFeedAndSurviveRestart(t *testing.T) {
	t.Parallel()
	const messages = 500
	dir := t.TempDir()
	l := open(t, dir, 3)
	require.Len(t, l.Shards(), 3)
	id := room(t, l)
	shard := shardOf(t, l, id)
	feed, err := shard.Feed(0, "")
	require.NoError(t, err)
	defer feed.Close()

	var answered sync.WaitGroup
	for i := range messages {
		answered.Add(1)
		err := shard.Append(t.Context(), say(id, "ann", fmt.Sprint("key-", i), fmt.Sprint("message ", i)), func(r state.Result, err error) {
			defer answered.Done()
			if err != nil || r.Refusal != nil || r.ID.Seq != uint64(i)+2 {
				t.Errorf("message %d: %+v, %v", i, r, err)
			}
		})
		require.NoError(t, err)
	}
	next := uint64(1)
	for next <= messages+1 {
		b, err := feed.Next(t.Context())
		require.NoError(t, err)
		for _, r := range b.Rows {
			require.Equal(t, next, r.Event().Seq)
			next++
		}
	}
	answered.Wait()
	name := origin(t, shard)
	require.NoError(t, l.Close())

	l = open(t, dir, 1)
	defer func() { require.NoError(t, l.Close()) }()
	require.Len(t, l.Shards(), 3, "a log keeps its shards")
	require.Equal(t, name, origin(t, shardOf(t, l, id)))
	page, more, err := shardOf(t, l, id).Page(id, state.Query{Limit: 10})
	require.NoError(t, err)
	require.True(t, more)
	require.Len(t, page, 10)
	require.Equal(t, "message 499", page[9].Text)
	r, err := shardOf(t, l, id).AppendSync(t.Context(), say(id, "ann", "key-7", "message 7"))
	require.NoError(t, err)
	require.True(t, r.Dup)
	require.Equal(t, uint64(9), r.ID.Seq)
}

// The answer to an attach is in the feed right after the last row that it covers.
func TestAttachAnswersInOrderWithRows(t *testing.T) {
	t.Parallel()
	l := open(t, t.TempDir(), 1)
	defer func() { require.NoError(t, l.Close()) }()
	id := room(t, l)
	shard := shardOf(t, l, id)
	feed, err := shard.Feed(shard.LastRow(), "")
	require.NoError(t, err)
	defer feed.Close()

	var sent sync.WaitGroup
	sent.Go(func() {
		for i := range 300 {
			_, err := shard.AppendSync(t.Context(), say(id, "ben", fmt.Sprint(i), "hello"))
			if err != nil {
				t.Error(err)
			}
			if i%10 == 0 {
				feed.RequestConversations("ann")
			}
		}
	})
	seen, answered := uint64(1), uint64(0) // the latter is the last event that an answer covers
	for seen < 301 || answered < 291 {
		b, err := feed.Next(t.Context())
		require.NoError(t, err)
		for _, r := range b.Rows {
			require.Equal(t, seen+1, r.Event().Seq)
			seen = r.Event().Seq
		}
		for _, a := range b.Conversations {
			answered = seen
			require.Equal(t, "ann", a.User)
			require.Len(t, a.Conversations, 1)
			require.Equal(t, seen, a.Conversations[0].Head.Get(origin(t, shard)))
			require.Equal(t, seen, a.Conversations[0].Last.Seq)
		}
	}
	sent.Wait()
}
