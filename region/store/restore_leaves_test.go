package store

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/keyringtest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

// rowsOf returns the rows of a conversation's shard.
func (s *testRegion) rowsOf(conv event.Conv) []*state.Row {
	s.t.Helper()
	leader, err := s.log.Shards()[conv.Shard(len(s.Shards()))].Leader()
	require.NoError(s.t, err)
	all, err := leader.Rows(0, 1_000)
	require.NoError(s.t, err)
	return all
}

// audienceOf returns the users who were members when the message with a text got its row.
func audienceOf(t *testing.T, all []*state.Row, text string) (users []string) {
	t.Helper()
	for _, row := range all {
		var info *state.ConversationInfo
		switch c := row.Change.(type) {
		case *state.MembersChanged:
			info = c.Info
		case *state.EventAdded:
			if c.Event.Text == text {
				return slices.Compact(slices.Sorted(slices.Values(users)))
			}
			info = c.Info
		}

		if info != nil {
			users = slices.DeleteFunc(append(users, info.Joined...), func(user string) bool {
				return slices.Contains(info.Left, user)
			})
		}
	}
	require.Fail(t, "no row has the message", text)
	return nil
}

func TestRestoredEventsReachNoFormerMember(t *testing.T) {
	t.Parallel()
	us, empty := newStoredRegion(t)
	room, later := us.room("ann", "ben", "cem"), filepath.Join(t.TempDir(), "backup")
	us.save(later)

	us.changeMember(room, "ann", "dan", true)
	us.say(room, "ann", "hello")
	for _, user := range []string{"ben", "cem", "dan"} {
		us.changeMember(room, "ann", user, false)
	}
	us.changeMember(room, "ann", "cem", true)
	us.flush()
	want := us.eventTexts(room)

	for _, backup := range []string{empty, later} {
		us.restore(backup)
		st := us.open()
		us.restored(st)
		require.NoError(t, st.Close())

		require.Equal(t, []string{"ann", "cem"}, audienceOf(t, us.rowsOf(room), "hello"))
		require.Equal(t, want, us.eventTexts(room))
		us.requireMembers(room, "ann", "cem")
	}
}

func TestRestoredLeaveReachesTheFormerMembersHome(t *testing.T) {
	t.Parallel()
	us, backup := newStoredRegion(t)
	room := us.room("ann")
	eve := []*logpb.Member{{User: "eve", Home: "eu-west", Role: event.RoleMember}}
	change := &logpb.ConversationChange{Conv: room[:], By: "ann", Members: eve}
	us.do(room, &logpb.Command{AddMembers: change})
	us.do(room, &logpb.Command{RemoveMembers: change})
	us.flush()

	us.restore(backup)
	st := us.open()
	us.restored(st)
	require.NoError(t, st.Close())

	var sent []*logpb.Membership
	for _, row := range us.rowsOf(room) {
		if c, ok := row.Change.(*state.SnapshotSent); ok && row.IsFor("eu-west") {
			sent = append(sent, c.Snapshot.GetMemberships()...)
		}
	}
	require.Len(t, sent, 1)
	require.Equal(t, "eve", sent[0].GetMember().GetUser())
	require.True(t, sent[0].GetLeft())
}

// A restore stops at the first event that it can't decrypt, but has written the earlier messages by then.
func TestLeavesAreFoundWithoutTheirEncryptionKey(t *testing.T) {
	t.Parallel()
	us, _ := newStoredRegion(t)
	us.cfg.Keyring = keyringtest.New(t, 1)
	room := us.room("ann", "ben")
	us.changeMember(room, "ann", "ben", false)
	last := us.say(room, "ann", "the text")
	us.flush()
	require.Empty(t, readableSecrets(t, us.cfg.URL, us.Name()))

	heads := event.Cursor{{Origin: last.Origin, Seq: last.Seq}}
	leaves, err := us.idleStore(keyringtest.New(t, 2)).finalLeaves(t.Context(), room, nil, heads)
	require.NoError(t, err)
	require.Len(t, leaves, 1)
	require.Equal(t, "ben", leaves[0].GetMember().GetUser())
}
