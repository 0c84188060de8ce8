package store

import (
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// passDays lets days pass for a conversation, and expires its events in the log.
func (s *testRegion) passDays(conv event.Conv, days int) {
	s.t.Helper()
	d := time.Duration(days) * 24 * time.Hour
	s.clock.Step(d)
	s.steady.Confirm(s.clock.Now())
	s.do(conv, &logpb.Command{AdvanceRetention: d.Milliseconds()})
	s.do(conv, &logpb.Command{ExpireEvents: [][]byte{conv[:]}})
}

// A log from a backup has neither the policy nor the deletions. It gets the policy from the database, and deletes the
// messages again after a hold.
func TestExpiredMessagesLeaveTheDatabaseAlsoAfterARecovery(t *testing.T) {
	t.Parallel()
	storetest.Each(t, func(t *testing.T, url string) {
		near, _ := migrate(t, url)
		us, backup := newTestRegion(t, near, url), filepath.Join(t.TempDir(), "backup")
		room := us.room("ann")
		us.say(room, "ann", "old")
		us.save(backup)
		st := us.open()
		texts := func() []string {
			us.written(st)
			return rows(t, url, "SELECT text FROM events WHERE kind = 'message' ORDER BY ts")
		}
		us.do(room, &logpb.Command{SetRetention: &logpb.Retention{Conv: room[:], Days: 30}})
		us.passDays(room, 20)
		us.say(room, "ann", "new")
		require.Equal(t, []string{"old", "new"}, texts())
		us.passDays(room, 11)
		require.Equal(t, []string{"", "new"}, texts())

		require.NoError(t, st.Close())
		us.restore(backup)
		st = us.open()
		defer func() { require.NoError(t, st.Close()) }()
		us.written(st)
		us.passDays(room, 2)
		require.Equal(t, []string{"", "new"}, texts())
		old, err := us.ShardOf(room).Conversation(t.Context(), room)
		require.NoError(t, err)
		require.EqualValues(t, 30, old.RetentionDays)
	})
}

func TestRecoveryBringsBackNoBlankMessages(t *testing.T) {
	t.Parallel()
	storetest.Each(t, func(t *testing.T, url string) {
		near, _ := migrate(t, url)
		us, backup := newTestRegion(t, near, url), filepath.Join(t.TempDir(), "backup")
		st := us.open()
		room := us.room("ann", "ben")
		var expired []event.ID
		for range firstExpiryRows + 1 {
			expired = append(expired, us.say(room, "ann", "trimmed in the backup"))
		}
		whole := us.say(room, "ann", "whole in the backup, as the last message")
		us.written(st)
		end, err := us.ShardOf(room).LastRow(t.Context())
		require.NoError(t, err)
		us.do(room, &logpb.Command{TrimContent: &logpb.TrimContent{Upto: end, Before: event.MaxTS}})
		us.save(backup)

		edit := func(id event.ID, text string) event.ID {
			return us.do(room, &logpb.Command{PostEvent: &logpb.Event{
				Conv: room[:], From: "ann", Key: "edit" + text, Kind: event.KindEdit, Text: text,
				RefOrigin: id.Origin, RefSeq: id.Seq,
			}})
		}
		later := us.say(room, "ann", "after the backup")
		expired = append(expired, later, edit(later, "edited"))
		us.do(room, &logpb.Command{SetRetention: &logpb.Retention{Conv: room[:], Days: 30}})
		us.passDays(room, 31)
		recent := us.say(room, "ann", "recent")
		emptyEdit := edit(recent, "")
		us.written(st)
		require.NoError(t, st.Close())

		us.restore(backup)
		st = us.open()
		defer func() { require.NoError(t, st.Close()) }()
		us.written(st)
		for _, id := range append([]event.ID{whole, recent, emptyEdit}, expired...) {
			e, err := us.ShardOf(room).Event(t.Context(), room, id)
			require.NoError(t, err)
			require.Equal(t, slices.Contains(expired, id), e.IsDeleted(), id)
		}
		view, err := us.ShardOf(room).View(t.Context(), room, "ben")
		require.NoError(t, err)
		require.Equal(t, 2, view.Unread.Messages)
	})
}

func TestOlderEventsExpireInTheDatabase(t *testing.T) {
	t.Parallel()
	url := storetest.Database(t)
	us, others, room := introduced(t, url,
		event.Event{Kind: event.KindMessage, Text: "old", Mentions: []string{"ann"}},
		event.Event{Kind: event.KindRename, Text: "name"},
		event.Event{Kind: "poll", Text: "custom"},
		event.Event{Kind: event.KindMessage, Text: "recent"},
		event.Event{Kind: event.KindMessage, Text: "old, in a later epoch"},
	)
	others.said[1].Key = others.said[1].ID().String()
	others.said[3].Stamp.TS = time.Now().UnixMilli()
	others.said[4].Stamp.Epoch = 1
	st := us.open()
	defer func() { require.NoError(t, st.Close()) }()
	us.copyAsBefore(st, others.said)
	texts := func() []string {
		require.NoError(t, (*st.writers.Load())[room.Shard(2)].expireRound(t.Context()))
		return rows(t, url, "SELECT text || coalesce(mentions::text, '') FROM events ORDER BY seq")
	}
	us.do(room, &logpb.Command{SetRetention: &logpb.Retention{Days: 30}})
	require.NotContains(t, texts(), "", "during the hold")
	us.passDays(room, 2)
	require.Equal(t, []string{"", "name", "", "recent", ""}, texts())
}
