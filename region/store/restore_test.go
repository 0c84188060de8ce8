package store

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// save makes a backup of the region's log. restore starts a new log from it.
func (s *testRegion) save(dir string) {
	s.t.Helper()
	_, err := commitlog.WriteBackup(dir, s.cfg.Region, 2, func(shard int) (io.ReadCloser, int64, error) {
		l, err := s.log.Shards()[shard].Leader()
		require.NoError(s.t, err)
		made, err := l.Copy()
		require.NoError(s.t, err)
		return made, made.Size, nil
	})
	require.NoError(s.t, err)
}

func (s *testRegion) restore(dir string) {
	s.t.Helper()
	require.NoError(s.t, s.log.Close())
	s.log.Config.Dir = s.t.TempDir()
	require.NoError(s.t, commitlog.Recover(s.t.Context(), s.log.Config, os.DirFS(dir), nil))
	s.restart()
}

// A log that was recovered from a backup gets later messages back from the database.
func TestARecoveredLogTakesBackWhatTheDatabaseHas(t *testing.T) { storetest.Each(t, testBack) }

func testBack(t *testing.T, url string) {
	near, _ := migrate(t, url)
	us := newTestRegion(t, near, url)
	st := us.open()
	old := us.room("ann", "ben")
	first := us.say(old, "ann", "before")
	us.written(st)
	backup := filepath.Join(t.TempDir(), "backup")
	us.save(backup)

	require.NoError(t, us.Homes.RegisterLocally(t.Context(), "cem"))
	for i := range restoreRows + 10 {
		us.say(old, "ben", fmt.Sprint("after \x00 ", i))
	}
	us.do(old, &logpb.Command{PostEvent: &logpb.Event{Conv: old[:], From: "ann", Key: "mention", Kind: event.KindMessage, Text: "@ben", Mentions: []string{"ben"}, Forwarded: "cem"}})
	us.do(old, &logpb.Command{PostEvent: &logpb.Event{Conv: old[:], From: "ann", Key: "file", Kind: event.KindMessage, Files: []*logpb.File{{Id: "us-east.1", Name: "plan \"1\".pdf", Type: "application/pdf", Size: 5}}}})
	us.do(old, &logpb.Command{PostEvent: &logpb.Event{Conv: old[:], From: "ann", Key: "delete", Kind: event.KindDelete, RefOrigin: first.Origin, RefSeq: first.Seq}})
	us.do(old, &logpb.Command{ChangeRoom: &logpb.ConversationChange{Conv: old[:], By: "ann", Kind: event.KindRename, Name: "another name"}})
	us.do(old, &logpb.Command{ChangeRoom: &logpb.ConversationChange{Conv: old[:], By: "ann", Kind: event.KindTopic, Topic: "another topic"}})
	us.do(old, &logpb.Command{RemoveMembers: &logpb.ConversationChange{Conv: old[:], By: "ann", Members: []*logpb.Member{{User: "ben"}}}})
	young := us.room("cem", "ann")
	read := us.say(young, "cem", "in a room that the backup lacks")
	us.do(young, &logpb.Command{ReadMark: &logpb.ReadMark{Conv: young[:], User: "ann", Upto: []*logpb.Pos{{Origin: read.Origin, Seq: read.Seq}}}})
	us.written(st)
	require.NoError(t, st.Close())
	want := [][]string{us.eventTexts(old), us.eventTexts(young)}

	us.restore(backup)
	st = us.open()
	defer func() { require.NoError(t, st.Close()) }()
	us.written(st)
	require.Equal(t, want, [][]string{us.eventTexts(old), us.eventTexts(young)})
	us.holds(url, old)
	us.holds(url, young)
	home, err := us.UserShard("cem").Home(t.Context(), "cem")
	require.NoError(t, err)
	require.Equal(t, near, home)
	for conv, who := range map[event.Conv][]event.Member{
		old:   {{User: "ann", Home: near, Role: event.RoleOwner}},
		young: {{User: "ann", Home: near, Role: event.RoleMember}, {User: "cem", Home: near, Role: event.RoleOwner}},
	} {
		in, err := us.ShardOf(conv).Members(t.Context(), conv, "", "", 10)
		require.NoError(t, err)
		require.Equal(t, who, in.List)
	}
	c, err := us.ShardOf(old).Conversation(t.Context(), old)
	require.NoError(t, err)
	require.Equal(t, []string{"another name", "another topic"}, []string{c.Name, c.Topic})
	upto, err := us.ShardOf(young).ReadUpTo(t.Context(), young, "ann")
	require.NoError(t, err)
	require.True(t, upto.Covers(event.Cursor{{Origin: read.Origin, Seq: read.Seq}}))
	us.say(young, "ann", "and on")
}

// The database doesn't store which events preceded the join of a direct conversation or a group.
func TestRestoredJoinMarksNoLaterMessageAsRead(t *testing.T) {
	t.Parallel()
	t.Run("with a correct clock", func(t *testing.T) { testRestoredJoin(t, 0) })
	t.Run("with a clock that was ahead", func(t *testing.T) { testRestoredJoin(t, 2*time.Hour) })
}

// testRestoredJoin writes a join while the clock is ahead by some time, and a message after the recovery.
func testRestoredJoin(t *testing.T, ahead time.Duration) {
	us, backup := newStoredRegion(t)
	stepClock := func(d time.Duration) {
		us.clock.Step(d)
		us.steady.Confirm(us.clock.Now())
	}
	dm := event.Direct("ann", "ben")
	create := &logpb.Command{CreateConversation: &logpb.ConversationChange{
		Conv: dm[:], By: "ann", Kind: event.ConvDM,
		Members: []*logpb.Member{
			{User: "ann", Home: us.Name(), Role: event.RoleMember},
			{User: "ben", Home: us.Name(), Role: event.RoleMember},
		},
	}}
	stepClock(ahead)
	us.do(dm, create)
	us.flush()

	stepClock(-ahead)
	us.restore(backup)
	us.do(dm, create)
	unread := us.say(dm, "ann", "since the recovery")
	st := us.open()
	us.restored(st)
	require.NoError(t, st.Close())

	require.Len(t, us.eventTexts(dm), 3, "both joins, and the message")
	upto, err := us.ShardOf(dm).ReadUpTo(t.Context(), dm, "ben")
	require.NoError(t, err)
	require.Less(t, upto.Get(unread.Origin), unread.Seq)
}
