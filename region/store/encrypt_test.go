package store

import (
	"encoding/hex"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/keyringtest"
	"github.com/parley-chat/parley/internal/test/slowtest"
	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/keyring"
	"github.com/parley-chat/parley/region/shard"
)

// secrets are the kinds of content that writeSecrets writes.
var secrets = []string{
	"a room", "the text", "the data", "plan.png", "mentioned", "forwarder", "the topic", "Evelyn", "eve@",
}

// writeSecrets writes each kind of content, and returns the room and its first message.
func (s *testRegion) writeSecrets() (event.Conv, event.ID) {
	s.t.Helper()
	room, ctx := s.room("ann", "ben"), s.t.Context()
	id := s.do(room, &logpb.Command{PostEvent: &logpb.Event{
		Conv: room[:], From: "ann", Key: "first", Kind: event.KindMessage,
		Text: "the text \x00", Data: []byte("the data"),
		Files:    []*logpb.File{{Id: "us-east.1", Name: "plan.png", Type: "image/png", Size: 5}},
		Mentions: []string{"mentioned"},
	}})
	s.do(room, &logpb.Command{PostEvent: &logpb.Event{
		Conv: room[:], From: "ann", Key: "second", Kind: event.KindMessage, Text: "second", Forwarded: "forwarder",
	}})
	s.do(room, &logpb.Command{ChangeRoom: &logpb.ConversationChange{
		Conv: room[:], By: "ann", Kind: event.KindTopic, Topic: "the topic",
	}})
	require.NoError(s.t, s.Directory.SetProfile(ctx,
		&logpb.Profile{User: "eve", Name: "Evelyn", Words: []string{"evelyn"}}))
	require.NoError(s.t, s.Accounts.ChangeNotifications(ctx,
		&logpb.NotificationChange{User: "eve", Email: new("eve@example.net")}))
	return room, id
}

// dump returns a region's rows in the tables with content.
func dump(t *testing.T, url, region string) string {
	t.Helper()
	return strings.Join(rows(t, url, `SELECT to_jsonb(e.*)::text FROM events AS e WHERE region::text = $1
		UNION ALL SELECT to_jsonb(c.*)::text FROM conversations AS c WHERE region::text = $1
		UNION ALL SELECT to_jsonb(r.*)::text FROM records AS r WHERE region::text = $1 ORDER BY 1`, region), "\n")
}

// readableSecrets returns the secrets that a reader of the database finds.
func readableSecrets(t *testing.T, url, region string) (found []string) {
	t.Helper()
	all := dump(t, url, region)
	for _, secret := range secrets {
		if strings.Contains(all, secret) || strings.Contains(all, hex.EncodeToString([]byte(secret))) {
			found = append(found, secret)
		}
	}
	return found
}

// idleStore returns a store that doesn't follow the log, so that only the test rotates.
func (s *testRegion) idleStore(keys *keyring.Keyring) *Store {
	s.t.Helper()
	cfg := s.cfg
	cfg.Keyring = keys
	st, err := Open(cfg)
	require.NoError(s.t, err)
	s.t.Cleanup(func() { require.NoError(s.t, st.Close()) })
	return st
}

// flush writes the log to the database.
func (s *testRegion) flush() {
	s.t.Helper()
	st := s.open()
	s.written(st)
	require.Eventually(s.t, func() bool {
		const query = "SELECT '' FROM records WHERE region::text = $1 AND key = $2"
		return len(rows(s.t, s.cfg.URL, query, s.Name(), completeKey)) == 2
	}, time.Minute, 5*time.Millisecond)
	require.NoError(s.t, st.Close())
}

// rotateOnce runs a pass, and returns its last counts without the zeros.
func rotateOnce(t testing.TB, st *Store) (counts keyring.Counts, err error) {
	t.Helper()
	primary, err := st.cfg.Keyring.Primary()
	require.NoError(t, err)
	err = st.rotate(t.Context(), primary, func(c keyring.Counts) { counts = maps.Clone(c) })
	maps.DeleteFunc(counts, func(_ keyring.ID, n int64) bool { return n == 0 })
	return counts, err
}

func contentOf(t *testing.T, st *Store, room event.Conv, id event.ID) (history.Content, error) {
	t.Helper()
	found, err := st.Contents(t.Context(), room, []event.ID{id})
	return found[id], err
}

func (s *testRegion) waitForWriteError(st *Store, text string) {
	s.t.Helper()
	for shard := range s.Shards() {
		require.Eventually(s.t, func() bool {
			b, _ := st.Backlog(s.t.Context(), shard)
			return b.Err != nil && strings.Contains(b.Err.Error(), text)
		}, time.Minute, 5*time.Millisecond, text)
	}
}

// The log is lost too, and with it the knowledge that the region encrypts.
func TestEncryptedDatabaseRestoresALogOnlyWithItsKey(t *testing.T) {
	slowtest.Mark(t, "check-encryption")
	t.Parallel()
	storetest.Each(t, func(t *testing.T, url string) {
		near, _ := migrate(t, url)
		us := newTestRegion(t, near, url)
		us.cfg.Keyring = keyringtest.New(t, 1)
		room, _ := us.writeSecrets()
		for us.room("ann").Shard(2) == room.Shard(2) { // restored waits for a row in each shard
			continue
		}
		us.flush()
		require.Empty(t, readableSecrets(t, url, near))
		events, stored := us.eventTexts(room), dump(t, url, near)

		us.restartEmpty()
		us.cfg.Keyring = keyringtest.New(t)
		st := us.open()
		defer func() { require.NoError(t, st.Close()) }()
		us.waitForWriteError(st, "encryption key "+keyringtest.ID(1).String()+" is missing")
		us.cfg.Keyring.SetKeys(keyringtest.Keys(1))
		us.waitForWriteError(st, "waiting for the region to turn on encryption")
		require.Equal(t, stored, dump(t, url, near))

		keyringtest.Use(t, us.cfg.Keyring, 1)
		us.restored(st)
		require.Equal(t, events, us.eventTexts(room))
		view, err := us.ShardOf(room).Conversation(t.Context(), room)
		require.NoError(t, err)
		require.Equal(t, []string{"a room", "the topic"}, []string{view.Name, view.Topic})
		us.written(st)
		require.Empty(t, readableSecrets(t, url, near))
	})
}

// Another region shares the database, and keeps its plaintext.
func TestRotationEncryptsRotatesAndDecryptsOneRegion(t *testing.T) {
	t.Parallel()
	storetest.Each(t, func(t *testing.T, url string) {
		near, far := migrate(t, url)
		us, eu := newTestRegion(t, near, url), newTestRegion(t, far, url)
		room, id := us.writeSecrets()
		lookalike, err := keyringtest.New(t, 9).Encrypt(keyringtest.ID(9), []byte("x"), "")
		require.NoError(t, err)
		crafted := us.do(room, &logpb.Command{PostEvent: &logpb.Event{
			Conv: room[:], From: "ben", Key: "crafted", Kind: event.KindMessage,
			Text: "\x01abcd" + strings.Repeat("x", 50), Data: lookalike,
		}})
		eu.say(eu.room("dora"), "dora", "the text")
		us.flush()
		eu.flush()
		require.Equal(t, secrets, readableSecrets(t, url, near))
		plain, other := dump(t, url, near), dump(t, url, far)
		want, err := us.idleStore(nil).Contents(t.Context(), room, []event.ID{id, crafted})
		require.NoError(t, err)
		require.Len(t, want, 2)

		keys := keyringtest.New(t)
		st := us.idleStore(keys)
		for _, numbers := range [][]byte{{1}, {2, 1}, {0, 2}} {
			keyringtest.Use(t, keys, numbers...)
			progress, err := rotateOnce(t, st)
			require.NoError(t, err)
			require.Len(t, progress, 1)
			require.Positive(t, progress[keyringtest.ID(numbers[0])])
			recount, err := rotateOnce(t, st)
			require.NoError(t, err)
			require.Equal(t, progress, recount)

			got, err := us.idleStore(keyringtest.New(t, numbers[0])).Contents(t.Context(), room, []event.ID{id, crafted})
			require.NoError(t, err)
			for id, content := range want {
				require.Equal(t, content.AddTo(&event.Event{}), got[id].AddTo(&event.Event{}))
			}
			if numbers[0] != 0 {
				require.Empty(t, readableSecrets(t, url, near))
			}
		}
		require.Equal(t, plain, dump(t, url, near))
		require.Equal(t, other, dump(t, url, far))
	})
}

func TestUnreadableRowsAreErrorsAndStayAsTheyAre(t *testing.T) {
	slowtest.Mark(t, "check-encryption")
	t.Parallel()
	url := storetest.Database(t)
	migrate(t, url)
	us := newTestRegion(t, "us-east", url)
	us.cfg.Keyring = keyringtest.New(t, 1)
	room, id := us.writeSecrets()
	us.flush()
	stored := dump(t, url, "us-east")

	wrong := us.idleStore(keyringtest.New(t, 2))
	for range breakerFailures + 1 { // the database doesn't count as unreachable
		_, err := contentOf(t, wrong, room, id)
		require.ErrorIs(t, err, shard.ErrUnavailable)
		require.ErrorIs(t, err, keyring.ErrMissingKey)
	}
	_, err := rotateOnce(t, wrong)
	require.ErrorIs(t, err, keyring.ErrMissingKey)

	wrong.cfg.Keyring.SetKeys(keyringtest.Keys(2), keyringtest.ID(1))
	content, err := contentOf(t, wrong, room, id)
	require.NoError(t, err, "the key is declared lost")
	require.True(t, content.Stored.IsBare())
	_, err = rotateOnce(t, wrong)
	require.NoError(t, err)
	require.Equal(t, stored, dump(t, url, "us-east"))

	rows(t, url,
		"UPDATE events SET sealed = (SELECT sealed FROM events WHERE key = 'second') WHERE key = 'first' RETURNING ''")
	right := us.idleStore(keyringtest.New(t, 2, 1))
	_, err = contentOf(t, right, room, id)
	require.ErrorIs(t, err, keyring.ErrCorrupt, "it has the ciphertext of another row")
	counts, err := rotateOnce(t, right)
	require.ErrorIs(t, err, keyring.ErrCorrupt)
	require.EqualValues(t, 1, counts[keyringtest.ID(1)], "the others are rotated")
}

func TestNodeWithoutThePrimaryKeyNeitherWritesNorTrims(t *testing.T) {
	slowtest.Mark(t, "check-encryption")
	t.Parallel()
	url := storetest.Database(t)
	migrate(t, url)
	us := newTestRegion(t, "us-east", url)
	us.cfg.KeepContent, us.cfg.Keyring = time.Millisecond, keyring.New(nil)
	us.cfg.Keyring.SetPrimary(keyringtest.ID(1))
	room, id := us.writeSecrets()
	st := us.open()
	defer func() { require.NoError(t, st.Close()) }()
	us.waitForWriteError(st, "is missing")
	require.Empty(t, dump(t, url, "us-east"))
	require.Zero(t, st.WrittenUpTo(room.Shard(2)))

	keyringtest.Use(t, us.cfg.Keyring, 1)
	require.Eventually(t, func() bool {
		e, err := us.ShardOf(room).Event(t.Context(), room, id)
		return err == nil && e.Stored
	}, time.Minute, 5*time.Millisecond)
	content, err := contentOf(t, st, room, id)
	require.NoError(t, err)
	require.Equal(t, "the text \x00", content.Stored.Text)
}

func TestDeletionsAndRetentionRemoveCiphertext(t *testing.T) {
	t.Parallel()
	url := storetest.Database(t)
	message := event.Event{Kind: event.KindMessage, Text: "the text"}
	us, others, room := introduced(t, url, message, message, message)
	others.said[2].Stamp.TS = time.Now().UnixMilli()
	us.cfg.Keyring = keyringtest.New(t, 1)
	own := us.say(room, "ann", "the text")
	st := us.open()
	defer func() { require.NoError(t, st.Close()) }()
	us.copyAsBefore(st, others.said)
	sealed := func() []string {
		us.written(st)
		return rows(t, url,
			"SELECT seq::text FROM events WHERE sealed IS NOT NULL AND kind = 'message' ORDER BY origin, seq")
	}
	require.Len(t, sealed(), 4)
	require.Empty(t, readableSecrets(t, url, "us-east"))

	for _, id := range []event.ID{own, {Origin: origin, Seq: 1}} {
		us.do(room, &logpb.Command{PostEvent: &logpb.Event{
			Conv: room[:], From: "ann", Key: fmt.Sprint("delete", id.Seq, id.Origin),
			Kind: event.KindDelete, RefOrigin: id.Origin, RefSeq: id.Seq,
		}})
	}
	require.Equal(t, []string{"2", "3"}, sealed())
	us.do(room, &logpb.Command{SetRetention: &logpb.Retention{Days: 30}})
	us.passDays(room, 2)
	require.NoError(t, (*st.writers.Load())[room.Shard(2)].expireRound(t.Context()))
	require.Equal(t, []string{"3"}, sealed())
}

// insertMessages adds plaintext messages to the table.
func insertMessages(t testing.TB, url string, n int) {
	t.Helper()
	rows(t, url, `INSERT INTO events (region, conv, ts, n, origin, seq, author, key, kind, text)
		SELECT 'us-east', md5((s / 100)::text)::uuid, s, 0, 'us-east.1', s, 'ann', s::text, 'message',
			repeat('the text ', 10)
		FROM generate_series(1, $1::int) AS s RETURNING ''`, n)
}

func TestRotationReportsDamagedDetailsAndKeepsThem(t *testing.T) {
	t.Parallel()
	url := storetest.Database(t)
	migrate(t, url)
	insertMessages(t, url, 3)
	damaged := rows(t, url, `UPDATE events SET mentions = '{"ben": 1}' WHERE seq = 2 RETURNING mentions::text`)
	st, err := Open(Config{URL: url, Region: "us-east", Keyring: keyringtest.New(t, 1)})
	require.NoError(t, err)
	defer func() { require.NoError(t, st.Close()) }()

	counts, err := rotateOnce(t, st)
	require.ErrorContains(t, err, "event "+event.ID{Origin: "us-east.1", Seq: 2}.String())
	require.Equal(t, keyring.Counts{keyring.Plaintext: 1, keyringtest.ID(1): 2}, counts)
	require.Equal(t, damaged, rows(t, url, "SELECT mentions::text FROM events WHERE sealed IS NULL"))
}

func TestRotationNeitherWaitsForADeletionNorUndoesIt(t *testing.T) {
	slowtest.Mark(t, "check-encryption")
	t.Parallel()
	url := storetest.Database(t)
	migrate(t, url)
	const messages = scanRows + 10
	insertMessages(t, url, messages)
	st, err := Open(Config{URL: url, Region: "us-east", Keyring: keyringtest.New(t, 1)})
	require.NoError(t, err)
	defer func() { require.NoError(t, st.Close()) }()

	require.NoError(t, pgx.BeginFunc(t.Context(), st.pool, func(tx pgx.Tx) error {
		_, err := tx.Exec(t.Context(), "UPDATE events SET text = '' WHERE seq = 5; DELETE FROM events WHERE seq = 6")
		require.NoError(t, err)
		counts, err := rotateOnce(t, st)
		require.Equal(t, keyring.Counts{keyring.Plaintext: 2, keyringtest.ID(1): messages - 2}, counts)
		return err
	}))
	counts, err := rotateOnce(t, st)
	require.NoError(t, err)
	require.Equal(t, keyring.Counts{keyringtest.ID(1): messages - 2}, counts)
	require.Equal(t, []string{"5"}, rows(t, url, "SELECT seq::text || text FROM events WHERE sealed IS NULL"))
}

// BenchmarkRotate encrypts 50,000 messages in PostgreSQL, with the pauses of a real rotation.
func BenchmarkRotate(b *testing.B) {
	const messages = 50_000
	url := storetest.Database(b)
	migrate(b, url)
	insertMessages(b, url, messages)
	rows(b, url, "ANALYZE events")
	keys, number := keyringtest.New(b), byte(1)
	st, err := Open(Config{URL: url, Region: "us-east", Keyring: keys})
	require.NoError(b, err)
	defer func() { require.NoError(b, st.Close()) }()
	b.ReportAllocs()
	for b.Loop() {
		keyringtest.Use(b, keys, number, 3-number)
		_, err := rotateOnce(b, st)
		require.NoError(b, err)
		number = 3 - number
	}
	b.ReportMetric(float64(b.N*messages)/b.Elapsed().Seconds(), "rows/s")
}
