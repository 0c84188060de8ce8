package store

import (
	"bytes"
	"encoding/hex"
	"fmt"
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
)

// hasInRecords reports whether the table of records contains a text.
func hasInRecords(t *testing.T, url, text string) bool {
	t.Helper()
	for _, value := range rows(t, url, "SELECT encode(key || item, 'hex') FROM records") {
		if strings.Contains(value, hex.EncodeToString([]byte(text))) {
			return true
		}
	}
	return false
}

// restored waits until the database follows the recovered log, which it does after the log has got what it lacked.
func (s *testRegion) restored(st *Store) {
	s.t.Helper()
	for i, shard := range s.Shards() {
		bootstrap, err := shard.Bootstrap(s.t.Context())
		require.NoError(s.t, err)
		require.Eventually(s.t, func() bool {
			at, err := st.position(s.t.Context(), i)
			return err == nil && at.origin == bootstrap.GetOrigin()
		}, time.Minute, 5*time.Millisecond)
	}
}

// run executes a command in the shard of a user.
func (s *testRegion) run(user string, cmd *logpb.Command) {
	s.t.Helper()
	_, err := s.UserShard(user).Execute(s.t.Context(), cmd)
	require.NoError(s.t, err)
}

// block lets ann block a user, in a direct conversation that it creates if necessary.
func (s *testRegion) block(user, kind string) event.Conv {
	s.t.Helper()
	dm := event.Direct("ann", user)
	members := []*logpb.Member{{User: "ann", Home: s.Name(), Role: event.RoleMember}, {User: user, Home: s.Name(), Role: event.RoleMember}}
	s.do(dm, &logpb.Command{CreateConversation: &logpb.ConversationChange{Conv: dm[:], By: "ann", Kind: event.ConvDM, Members: members}})
	s.do(dm, &logpb.Command{ChangeRoom: &logpb.ConversationChange{Conv: dm[:], By: "ann", Kind: kind}})
	return dm
}

func (s *testRegion) requireBlocked(user string) {
	s.t.Helper()
	dm := event.Direct("ann", user)
	_, err := s.ShardOf(dm).Execute(s.t.Context(), &logpb.Command{
		PostEvent: &logpb.Event{Conv: dm[:], From: user, Key: "k", Kind: event.KindMessage, Text: "hello"},
	})
	require.ErrorContains(s.t, err, "This message can't be sent")
}

// The region has no standby and no links. The second recovery finds the table as the first has left it.
func TestRecoveredLogGetsItsRecordsFromTheDatabase(t *testing.T) {
	t.Parallel()
	storetest.Each(t, testRecordsReturn)
}

func testRecordsReturn(t *testing.T, url string) {
	near, _ := migrate(t, url)
	us, ctx, now := newTestRegion(t, near, url), t.Context(), time.Now()
	st := us.open()
	room := us.room("ann", "ben", "dan")
	invitation := &logpb.Invitation{Conv: room[:], Secret: "the secret", By: "ann", Uses: 5, Expires: now.Add(time.Hour).UnixMilli()}
	us.do(room, &logpb.Command{Invitation: &logpb.InvitationChange{Invitation: invitation}})
	us.block("ben", state.UnblockUser)
	us.run("ann", &logpb.Command{PutBot: &logpb.Bot{User: "ann:old", Hash: make([]byte, 32)}})
	require.NoError(t, us.Directory.SetProfile(ctx, &logpb.Profile{User: "eve", Name: "Evelyn", Words: []string{"evelyn"}}))
	require.NoError(t, us.Accounts.ChangeNotifications(ctx, &logpb.NotificationChange{User: "eve", Email: new("evelyn@example.net")}))
	push := &logpb.PushSubscription{Endpoint: "https://push.example.net/stolen", TokenId: "stolen"}
	require.NoError(t, us.Accounts.ChangeNotifications(ctx, &logpb.NotificationChange{User: "ann", Subscribe: push}))
	us.written(st)
	require.True(t, hasInRecords(t, url, "Evelyn") && hasInRecords(t, url, "evelyn@") && hasInRecords(t, url, push.GetEndpoint()))
	backup := filepath.Join(t.TempDir(), "backup")
	us.save(backup)

	us.do(room, &logpb.Command{Invitation: &logpb.InvitationChange{Invitation: invitation, WithdrawnBy: "ann"}})
	us.block("ben", state.BlockUser)
	us.block("cem", state.BlockUser)
	us.do(room, &logpb.Command{ChangeRoom: &logpb.ConversationChange{
		Conv: room[:], By: "ann", Kind: event.KindRole, Members: []*logpb.Member{{User: "ben", Role: event.RoleOwner}},
	}})
	us.run("ann", &logpb.Command{PutBot: &logpb.Bot{User: "ann:old"}})
	us.run("ann", &logpb.Command{PutBot: &logpb.Bot{User: "ann:new", Hash: make([]byte, 32)}})
	binding := &logpb.Binding{User: "ben", Issuer: "https://id.example.net", Subject: make([]byte, 32)}
	us.run("ben", &logpb.Command{SetBinding: binding})
	require.NoError(t, us.Accounts.Revoke(ctx, &logpb.Revocation{TokenId: "stolen"}))
	require.NoError(t, us.Accounts.Deactivate(ctx, "dan", now))
	require.NoError(t, us.Directory.SetProfile(ctx, &logpb.Profile{User: "ann", Name: "Ann", Words: []string{"ann"}, Picture: []byte("picture")}))
	require.NoError(t, us.Accounts.ChangeNotifications(ctx, &logpb.NotificationChange{
		User: "ann", Level: state.NotifyNone,
		Email: new("ann@example.net"), NewCode: &logpb.EmailCode{Code: "the code", Expires: invitation.GetExpires()},
	}))
	_, err := us.Eraser.Erase(ctx, "eve", false)
	require.NoError(t, err)
	us.written(st)

	for _, recoverLog := range []func(){
		func() { us.restore(backup) },
		us.restartEmpty,
	} {
		for _, text := range []string{"the secret", "the code", "velyn", push.GetEndpoint()} {
			require.False(t, hasInRecords(t, url, text), text)
		}
		require.NoError(t, st.Close())
		recoverLog()
		st = us.open()
		us.restored(st)

		us.requireBlocked("ben")
		us.requireBlocked("cem")
		join := &logpb.InvitationChange{Invitation: invitation, Joins: &logpb.Member{User: "cem", Home: near}}
		require.ErrorContains(t, us.Invitations.Change(ctx, near, join), "revoked")
		view, err := us.ShardOf(room).View(ctx, room, "ben")
		require.NoError(t, err)
		require.Equal(t, event.RoleOwner, view.Role)
		bots, err := us.Accounts.Bots(ctx, "ann")
		require.NoError(t, err)
		require.Len(t, bots, 2)
		require.Equal(t, []bool{false, true}, []bool{bots[0].GetRemoved(), bots[1].GetRemoved()})
		_, err = us.UserShard("ben").Execute(ctx, &logpb.Command{ClaimAccount: &logpb.Binding{
			User: "ben", Issuer: binding.GetIssuer(), Subject: bytes.Repeat([]byte{1}, 32),
		}})
		require.ErrorContains(t, err, "belongs to another person")
		revocations, err := us.Accounts.Revocations(ctx, "ann", "stolen")
		require.NoError(t, err)
		require.Len(t, revocations, 1)
		for _, shard := range us.Shards() {
			account, err := shard.Account(ctx, "dan")
			require.NoError(t, err)
			require.True(t, state.IsDeactivated(account))
		}
		for user, want := range map[string]string{"ann": "Annpicture", "eve": ""} {
			profile, err := us.Directory.Profile(ctx, user)
			require.NoError(t, err)
			require.Equal(t, want, profile.GetName()+string(profile.GetPicture()))
		}
		settings, err := us.Accounts.Notifications(ctx, []string{"ann", "eve"})
		require.NoError(t, err)
		require.Equal(t, []string{state.NotifyNone, "ann@example.net"}, []string{settings["ann"].GetLevel(), settings["ann"].GetEmail()})
		require.Empty(t, settings["ann"].GetSubscriptions())
		require.Empty(t, state.ConfirmedEmail(settings["ann"])+settings["eve"].GetEmail())
		us.written(st)
	}
	require.NoError(t, st.Close())
}

// Clients are served during a restore. Here the blocked user opens the conversation again before its turn has come.
func TestBlockIsRestoredToAConversationThatWasCreatedMeanwhile(t *testing.T) {
	t.Parallel()
	url, ctx := storetest.Database(t), t.Context()
	migrate(t, url)
	us := newTestRegion(t, "us-east", url)
	st := us.open()
	dm := us.block("ben", state.BlockUser)
	require.NoError(t, us.Accounts.Deactivate(ctx, "dan", time.Now())) // so that each shard has something to restore
	us.written(st)
	require.NoError(t, st.Close())
	us.restartEmpty()

	conn, err := pgx.Connect(ctx, url)
	require.NoError(t, err)
	defer func() { require.NoError(t, conn.Close(ctx)) }()
	_, err = conn.Exec(ctx, "BEGIN; LOCK TABLE conversations")
	require.NoError(t, err)
	st = us.open()
	defer func() { require.NoError(t, st.Close()) }()
	require.Eventually(t, func() bool {
		waiting := 0
		err := conn.QueryRow(ctx, `SELECT count(*) FROM pg_locks WHERE relation = 'conversations'::regclass AND NOT granted
			AND database = (SELECT oid FROM pg_database WHERE datname = current_database())`).Scan(&waiting)
		return err == nil && waiting >= len(us.Shards())
	}, time.Minute, 5*time.Millisecond)
	members := []*logpb.Member{
		{User: "ann", Home: "us-east", Role: event.RoleMember}, {User: "ben", Home: "us-east", Role: event.RoleMember},
	}
	us.do(dm, &logpb.Command{CreateConversation: &logpb.ConversationChange{Conv: dm[:], By: "ben", Kind: event.ConvDM, Members: members}})
	_, err = conn.Exec(ctx, "COMMIT")
	require.NoError(t, err)
	us.restored(st)
	us.requireBlocked("ben")
}

// A node that starts before the migration names the command, and catches up after it without a restart.
func TestRecordsWaitForTheMigration(t *testing.T) {
	t.Parallel()
	url, ctx := storetest.Database(t), t.Context()
	migrate(t, url)
	rows(t, url, "ALTER TABLE records RENAME TO missing")
	us := newTestRegion(t, "us-east", url)
	st := us.open()
	defer func() { require.NoError(t, st.Close()) }()
	require.NoError(t, us.Directory.SetProfile(ctx, &logpb.Profile{User: "ann", Name: "Annabel"}))
	_, err := st.LocateRecords(ctx, "ann")
	require.ErrorContains(t, err, "run parley store migrate")

	rows(t, url, "ALTER TABLE missing RENAME TO records")
	us.written(st)
	for user, want := range map[string][]string{"ann": {"us-east"}, "an": {}} {
		regions, err := st.LocateRecords(ctx, user)
		require.NoError(t, err)
		require.Equal(t, want, regions)
	}
}

// After an upgrade, the database has a position behind the rows of the existing records.
func TestEarlierRecordsAreCopiedAndExpiredOnesRemoved(t *testing.T) {
	t.Parallel()
	storetest.Each(t, testEarlierRecords)
}

func testEarlierRecords(t *testing.T, url string) {
	near, _ := migrate(t, url)
	us, ctx := newTestRegion(t, near, url), t.Context()
	st := us.open()
	us.block("ben", state.BlockUser)
	var revocations []*logpb.ReplicationItem // more than a page of the state, and than two of the table
	for i := range 2*restoreRows + 10 {
		revocations = append(revocations, state.RecordItem(&logpb.Revocation{TokenId: fmt.Sprint("token ", i)}))
	}
	_, err := us.Shards()[0].Replicate(ctx, &logpb.ReplicationBatch{Database: true, Items: revocations})
	require.NoError(t, err)
	us.written(st)
	require.NoError(t, st.Close())
	rows(t, url, "DELETE FROM records RETURNING ''")
	rows(t, url, "INSERT INTO records VALUES ($1, 0, 'an expired record', '', 1) RETURNING ''", near)

	st = us.open()
	require.NoError(t, us.Accounts.Revoke(ctx, &logpb.Revocation{TokenId: "later", Expires: time.Now().Add(time.Hour).UnixMilli()}))
	us.written(st)
	require.False(t, hasInRecords(t, url, "an expired record"))
	require.NoError(t, st.Close())

	us.restartEmpty()
	st = us.open()
	us.restored(st)
	require.NoError(t, st.Close())
	us.requireBlocked("ben")
	for _, item := range revocations {
		found, err := us.Shards()[0].Revocation(ctx, item.GetEnvelope().GetRevocation())
		require.NoError(t, err)
		require.NotNil(t, found)
	}
}
