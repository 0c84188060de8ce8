package store

import (
	"context"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/shard"
)

// newStoredRegion returns a region with its own database, and a backup of its empty log.
func newStoredRegion(t *testing.T) (us *testRegion, backup string) {
	t.Helper()
	url := storetest.Database(t)
	migrate(t, url)
	us, backup = newTestRegion(t, "us-east", url), filepath.Join(t.TempDir(), "backup")
	us.save(backup)
	for _, sh := range us.Shards() { // so that each shard has a row
		_, err := sh.Execute(t.Context(), &logpb.Command{RevokeTokens: &logpb.Revocation{TokenId: "any"}})
		require.NoError(t, err)
	}
	return us, backup
}

func (s *testRegion) changeMember(conv event.Conv, by, user string, isAdded bool) {
	s.t.Helper()
	members := []*logpb.Member{{User: user, Home: s.Name(), Role: event.RoleMember}}
	change := &logpb.ConversationChange{Conv: conv[:], By: by, Members: members}
	if isAdded {
		s.do(conv, &logpb.Command{AddMembers: change})
	} else {
		s.do(conv, &logpb.Command{RemoveMembers: change})
	}
}

func (s *testRegion) ban(conv event.Conv, by, user string) {
	s.t.Helper()
	settings := []string{event.BanSetting(user, true)}
	s.do(conv, &logpb.Command{ConfigureRoom: &logpb.ConversationChange{Conv: conv[:], By: by, Settings: settings}})
}

func (s *testRegion) requireMembers(conv event.Conv, want ...string) {
	s.t.Helper()
	page, err := s.ShardOf(conv).Members(s.t.Context(), conv, "", "", 10)
	require.NoError(s.t, err)
	var got []string
	for _, m := range page.List {
		got = append(got, m.User)
	}
	require.Equal(s.t, want, got)
}

// waitForUnrestored waits until the reasons for what is set aside are as many as texts, and contain them.
func (s *testRegion) waitForUnrestored(st *Store, texts ...string) {
	s.t.Helper()
	require.Eventually(s.t, func() bool {
		var all []string
		for number := range s.Shards() {
			b, _ := st.Backlog(s.t.Context(), number)
			all = append(all, b.UnrestoredWhy...)
		}
		isFound := len(all) == len(texts)
		for _, text := range texts {
			isFound = isFound && strings.Contains(strings.Join(all, "\n"), text)
		}
		return isFound
	}, time.Minute, 5*time.Millisecond, texts)
}

func TestRoomWithoutMembersIsRestored(t *testing.T) {
	t.Parallel()
	us, _ := newStoredRegion(t)
	empty := us.room("ann")
	us.say(empty, "ann", "goodbye")
	us.changeMember(empty, "ann", "ann", false)
	us.flush()
	want := us.eventTexts(empty)

	us.restartEmpty()
	st := us.open()
	defer func() { require.NoError(t, st.Close()) }()
	us.restored(st)
	require.Equal(t, want, us.eventTexts(empty))
	us.requireMembers(empty)
}

func (s *testRegion) waitForNoMarks() {
	s.t.Helper()
	require.Eventually(s.t, func() bool {
		return !hasInRecords(s.t.(*testing.T), s.cfg.URL, "unrestored")
	}, time.Minute, 5*time.Millisecond)
}

func TestDamagedRowsHoldUpNothingElse(t *testing.T) {
	t.Parallel()
	us, backup := newStoredRegion(t)
	url, room := us.cfg.URL, us.room("ann", "ben")
	us.say(room, "ann", "damaged")
	us.ban(room, "ann", "ben")
	require.NoError(t, us.Directory.SetProfile(t.Context(), &logpb.Profile{User: "eve", Name: "Evelyn"}))
	require.NoError(t, us.Accounts.Deactivate(t.Context(), "dan", time.Now()))
	us.flush()
	want := us.eventTexts(room)
	rows(t, url, `UPDATE events SET members = '"junk"' WHERE text = 'damaged' RETURNING ''`)
	rows(t, url, `UPDATE records SET item = '\xffff' WHERE key = 'Peve' RETURNING ''`)

	us.restore(backup)
	st := us.open()
	us.restored(st)
	us.waitForUnrestored(st, "conversation "+room.String()+": event us-east.", `record "Peve"`)
	us.requireMembers(room, "ann")
	account, err := us.UserShard("dan").Account(t.Context(), "dan")
	require.NoError(t, err)
	require.True(t, state.IsDeactivated(account))
	us.say(room, "ann", "new")
	us.written(st)
	require.Len(t, rows(t, url, "SELECT text FROM events WHERE text = 'new'"), 1)
	require.NoError(t, st.Close())

	rows(t, url, `UPDATE events SET members = NULL WHERE text = 'damaged' RETURNING ''`)
	st = us.open() // as another leader would
	us.waitForUnrestored(st, `record "Peve": `)
	require.NoError(t, st.Close())
	rows(t, url, `DELETE FROM records WHERE key = 'Peve' RETURNING ''`)
	st = us.open()
	defer func() { require.NoError(t, st.Close()) }()
	us.waitForNoMarks()
	require.Equal(t, want, us.eventTexts(room)[:len(want)])
}

func TestPasswordsAndDeactivationsDoNotWaitForConversations(t *testing.T) {
	t.Parallel()
	us, backup := newStoredRegion(t)
	ctx, room := t.Context(), us.room("dan", "ann", "ben")
	us.save(backup + "2")
	us.do(room, &logpb.Command{ChangeRoom: &logpb.ConversationChange{
		Conv: room[:], By: "dan", Kind: event.KindRole, Members: []*logpb.Member{{User: "ben", Role: event.RoleOwner}},
	}})
	require.NoError(t, us.Accounts.Deactivate(ctx, "dan", time.Now()))
	us.flush()
	want := us.eventTexts(room)

	us.restore(backup + "2")
	brief, cancel := context.WithTimeout(ctx, 100*time.Millisecond)
	defer cancel()
	_, err := us.Logins.ServeLocal(brief, &logpb.LoginRequest{Read: "dan"})
	require.ErrorIs(t, err, shard.ErrUnavailable)

	conn, err := pgx.Connect(ctx, us.cfg.URL)
	require.NoError(t, err)
	defer func() { require.NoError(t, conn.Close(ctx)) }()
	_, err = conn.Exec(ctx, "BEGIN; LOCK TABLE conversations")
	require.NoError(t, err)
	st := us.open()
	defer func() { require.NoError(t, st.Close()) }()
	var reply *logpb.LoginReply
	require.Eventually(t, func() bool {
		reply, err = us.Logins.ServeLocal(ctx, &logpb.LoginRequest{Read: "dan"})
		return err == nil
	}, time.Minute, 5*time.Millisecond)
	require.True(t, reply.GetLogin().GetDeactivated())

	_, err = conn.Exec(ctx, "COMMIT")
	require.NoError(t, err)
	us.restored(st)
	require.Equal(t, want, us.eventTexts(room), "the room doesn't pass to ann, as the backup would have it")
}

// Clients are served before the restore. Here they use rights that they had only at the time of the backup.
func TestRestoredBansAndRemovalsEndWhatWasGrantedMeanwhile(t *testing.T) {
	t.Parallel()
	us, backup := newStoredRegion(t)
	room := us.room("ann", "ben", "cem", "dan")
	us.save(backup + "2")
	us.ban(room, "ann", "ben")
	us.changeMember(room, "ann", "cem", false)
	us.flush()

	us.restore(backup + "2")
	us.changeMember(room, "ben", "ben", false)
	us.changeMember(room, "dan", "ben", true)
	us.changeMember(room, "cem", "eve", true)
	us.changeMember(room, "dan", "fay", true)
	st := us.open()
	defer func() { require.NoError(t, st.Close()) }()
	us.restored(st)
	us.requireMembers(room, "ann", "dan", "fay")
}
