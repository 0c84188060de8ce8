package store

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/internal/test/storetest"
	"github.com/parley-chat/parley/internal/util/clock"
	"github.com/parley-chat/parley/internal/util/coded"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/search"
	"github.com/parley-chat/parley/region/shard"
)

func TestMain(m *testing.M) { os.Exit(storetest.Run(m)) }

// testRegion is a region with one node, and its history.
type testRegion struct {
	*region.Region
	t   testing.TB
	log *regiontest.Log
	cfg Config
	now atomic.Pointer[Store] // the store that writes

	clock  clock.Settable
	steady *clock.Steady // stamps the entries
}

func newTestRegion(t testing.TB, name, url string) *testRegion {
	t.Helper()
	logger := slog.New(slog.NewTextHandler(t.Output(), nil))
	site := &testRegion{t: t, cfg: Config{URL: url, Region: name, CheckInterval: 100 * time.Millisecond, Logger: logger}}
	site.steady = clock.NewSteady(site.clock.Now)
	site.log = regiontest.OpenLog(t, commitlog.Config{
		Region:        name,
		Shards:        2,
		HasDatabase:   true,
		StampClock:    site.steady,
		IsBacklogFull: func(shard int) bool { st := site.now.Load(); return st != nil && st.IsBacklogFull(shard) },
		Logger:        logger,
	})
	site.Region = region.New(name, site.log.Set, nil)
	return site
}

// restart closes the region's log and opens it again. The store must be closed.
func (s *testRegion) restart() {
	s.t.Helper()
	s.log.Reopen(s.t)
	s.Region = region.New(s.cfg.Region, s.log.Set, nil)
}

// restartEmpty is restart after the loss of the log's disk.
func (s *testRegion) restartEmpty() {
	s.t.Helper()
	s.log.Config.Dir = s.t.TempDir()
	s.restart()
}

// open returns a store that writes the history until it is closed.
func (s *testRegion) open() *Store {
	s.t.Helper()
	st, err := Open(s.cfg)
	require.NoError(s.t, err)
	s.t.Cleanup(func() {
		st.mu.Lock()
		defer st.mu.Unlock()
		require.Empty(s.t, st.rejectedHints)
	})
	s.now.Store(st)
	st.Follow(s.Region, s.log.Leads)
	return st
}

func (s *testRegion) do(conv event.Conv, cmd *logpb.Command) event.ID {
	s.t.Helper()
	return regiontest.Execute(s.t, s.ShardOf(conv), cmd)
}

func (s *testRegion) room(members ...string) event.Conv {
	s.t.Helper()
	conv := event.NewRoom()
	var all []*logpb.Member
	for _, user := range members {
		all = append(all, &logpb.Member{User: user, Home: s.Region.Name(), Role: event.RoleMember})
	}
	s.do(conv, &logpb.Command{CreateConversation: &logpb.ConversationChange{Conv: conv[:], By: members[0], Kind: event.ConvRoom, Name: "a room", Members: all}})
	return conv
}

func (s *testRegion) say(conv event.Conv, from, text string) event.ID {
	s.t.Helper()
	return s.do(conv, &logpb.Command{PostEvent: &logpb.Event{Conv: conv[:], From: from, Key: event.NewRoom().String(), Kind: event.KindMessage, Text: text}})
}

// written waits until all messages are in the database, and any restore has ended.
func (s *testRegion) written(st *Store) {
	s.t.Helper()
	for i, shard := range s.Shards() {
		require.Eventually(s.t, func() bool { return st.IsReady(i) }, 5*time.Minute, time.Millisecond, "shard %d", i)
		end, err := shard.LastRow(s.t.Context())
		require.NoError(s.t, err)
		bootstrap, err := shard.Bootstrap(s.t.Context())
		require.NoError(s.t, err)
		for deadline := time.Now().Add(5 * time.Minute); ; <-time.After(2 * time.Millisecond) {
			at, err := st.position(s.t.Context(), i)
			if err == nil && at.row >= end && (end == 0 || at.origin == bootstrap.GetOrigin()) {
				break
			}
			require.True(s.t, time.Now().Before(deadline), "shard %d is at row %d of %d: %v", i, at.row, end, err)
		}
	}
}

// rows returns the result of a query.
func rows(t testing.TB, url, query string, args ...any) []string {
	t.Helper()
	conn, err := pgx.Connect(t.Context(), url)
	require.NoError(t, err)
	defer func() { require.NoError(t, conn.Close(t.Context())) }()
	found, err := conn.Query(t.Context(), query, args...)
	require.NoError(t, err)
	all, err := pgx.CollectRows(found, pgx.RowTo[string])
	require.NoError(t, err)
	return all
}

// migrate creates the tables with two regions, and returns their names.
func migrate(t testing.TB, url string) (near, far string) {
	t.Helper()
	near, far = storetest.Regions(url)
	regions := Regions{Names: []string{near, far}}
	names, err := Migrate(t.Context(), url, regions)
	require.NoError(t, err)
	require.NotEmpty(t, names)
	names, err = Migrate(t.Context(), url, regions)
	require.NoError(t, err)
	require.Empty(t, names)
	return near, far
}

// Messages, members and conversations are in the region's partition once, also if they are written again from the
// start.
func TestEachEventIsWrittenOnce(t *testing.T) { storetest.Each(t, testWrite) }

func testWrite(t *testing.T, url string) {
	near, far := migrate(t, url)
	us, eu := newTestRegion(t, near, url), newTestRegion(t, far, url)
	one, two := us.open(), eu.open()
	room := us.room("ann", "ben", "cem")
	eu.say(eu.room("dora"), "dora", "elsewhere")
	for i := range 20 {
		us.say(room, "ann", fmt.Sprint("message ", i))
	}
	us.say(room, "ben", "with a \x00 in it")
	us.do(room, &logpb.Command{RemoveMembers: &logpb.ConversationChange{Conv: room[:], By: "cem", Members: []*logpb.Member{{User: "cem"}}}})
	gone := us.say(room, "ben", "to be deleted")
	us.do(room, &logpb.Command{PostEvent: &logpb.Event{
		Conv: room[:], From: "ben", Key: "delete", Kind: event.KindDelete, RefOrigin: gone.Origin, RefSeq: gone.Seq,
	}})
	us.do(room, &logpb.Command{ReadMark: &logpb.ReadMark{Conv: room[:], User: "ben", Upto: []*logpb.Pos{{Origin: gone.Origin, Seq: gone.Seq}}}})
	us.written(one)
	eu.written(two)
	us.holds(url, room)
	require.Equal(t, []string{"ann 1", "ben 24", "cem 1"}, rows(t, url, "SELECT member || ' ' || seq FROM marks WHERE region = $1 ORDER BY 1", near))
	require.Equal(t, []string{"elsewhere"}, rows(t, url, "SELECT text FROM events WHERE region = $1 AND kind = 'message'", far))
	require.Equal(t, []string{"ann", "ben"}, rows(t, url, "SELECT member FROM members WHERE region = $1 ORDER BY 1", near))
	require.Equal(t, []string{"a room"}, rows(t, url, "SELECT name FROM conversations WHERE conv = $1", room))

	require.NoError(t, one.Close())
	us.say(room, "ann", "while nobody writes")
	rows(t, url, "UPDATE written SET origin = 'us-east.1' WHERE region = $1 RETURNING origin", near) // as after a new bootstrap of the log
	one = us.open()
	us.written(one)
	us.holds(url, room)
	require.NoError(t, one.Close())
	require.NoError(t, two.Close())
}

// holds checks that the database has the same events of a conversation as the log.
func (s *testRegion) holds(url string, conv event.Conv) {
	s.t.Helper()
	require.Equal(s.t, s.eventTexts(conv), rows(s.t, url, `
		SELECT ts || '.' || n || ' ' || origin || '/' || seq || ' ' || author || ' ' || kind || ' ' ||
		       encode(coalesce(raw, convert_to(text, 'UTF8')), 'hex') || ' ' || coalesce(ref_origin || '/' || ref_seq, '') || coalesce(mentions ->> 0, '') || coalesce(members -> 'files' -> 0 ->> 'Name', '') || coalesce(members ->> 'forwarded', '')
		FROM events WHERE region = $1 AND conv = $2 ORDER BY ts, n, origin`, s.Region.Name(), conv))
}

// eventTexts returns the events of a conversation in the log.
func (s *testRegion) eventTexts(conv event.Conv) []string {
	s.t.Helper()
	page, err := s.History.Page(s.t.Context(), conv, history.Query{Forward: true, Limit: 1000})
	require.NoError(s.t, err)
	require.False(s.t, page.More)
	var want []string
	for _, e := range page.Events {
		file := ""
		if len(e.Files) > 0 {
			file = e.Files[0].Name
		}
		want = append(want, fmt.Sprintf("%d.%d %s %s %s %x %s%s%s%s", e.Stamp.TS, e.Stamp.N, e.ID(), e.From, e.Kind, e.Text, e.Ref, strings.Join(e.Mentions, ","), file, e.Forwarded))
	}
	return want
}

// While the database is unavailable, the log continues. Its rows are written when the database is back.
func TestLogContinuesWithoutTheDatabase(t *testing.T) {
	t.Parallel()
	server := storetest.New(t)
	url := server.Database(t)
	migrate(t, url)
	us := newTestRegion(t, "us-east", url)
	us.cfg.MaxBacklogBytes = 16 << 10 // one message can fill it
	st := us.open()
	defer func() { require.NoError(t, st.Close()) }()
	room := us.room("ann")
	us.say(room, "ann", "before")
	us.written(st)
	require.NoError(t, server.Stop())
	for i := range 30 {
		us.say(room, "ann", fmt.Sprint("meanwhile ", i))
	}
	require.False(t, st.IsBacklogFull(room.Shard(2)))
	us.say(room, "ann", strings.Repeat("x", int(us.cfg.MaxBacklogBytes)))
	for !st.IsBacklogFull(room.Shard(2)) { // updated at intervals
	}
	r, err := us.ShardOf(room).AppendSync(t.Context(), &logpb.Command{PostEvent: &logpb.Event{
		Conv: room[:], From: "ann", Key: "refused", Kind: event.KindMessage, Text: "too much",
	}})
	require.NoError(t, err)
	require.NotNil(t, r.Refusal)
	require.Equal(t, coded.BacklogFull, r.Refusal.Code)
	require.NoError(t, server.Start(t.Context()))
	us.written(st)
	us.holds(url, room)
	for st.IsBacklogFull(room.Shard(2)) { // updated at intervals
	}
	us.say(room, "ann", "and on")
}

// After some time the log removes the content that the database has. Pages and a new search index read it from there. Pages
// are unavailable while the database is.
func TestTrimmedContentIsReadFromTheDatabase(t *testing.T) {
	t.Parallel()
	server := storetest.New(t)
	url := server.Database(t)
	migrate(t, url)
	us := newTestRegion(t, "us-east", url)
	us.cfg.KeepContent = time.Millisecond
	st := us.open()
	us.History.SetDatabase(st)
	defer func() { require.NoError(t, st.Close()) }()
	room := us.room("ann")
	plan := event.File{ID: "us-east.1", Name: "plan.png", Type: "image/png", Size: 5, Width: 2, Height: 1, Preview: []byte{0xff}}
	want := []string{"with a file"}
	ids := []event.ID{us.do(room, &logpb.Command{PostEvent: &logpb.Event{Conv: room[:], From: "ann", Key: "file", Kind: event.KindMessage, Text: want[0], Files: logpb.FromFiles([]event.File{plan})}})}
	for i := range 29 {
		want = append(want, fmt.Sprint("message \x00 ", i))
		ids = append(ids, us.say(room, "ann", want[i+1]))
	}
	reply := us.do(room, &logpb.Command{PostEvent: &logpb.Event{
		Conv: room[:], From: "ann", Key: "reply", Kind: event.KindMessage, Text: "reply", RefOrigin: ids[0].Origin, RefSeq: ids[0].Seq,
	}})
	want, ids = append(want, "reply"), append(ids, reply)
	us.say(room, "ann", "last")
	want = append(want, "last")
	read := func(limit int) ([]string, error) {
		page, err := us.History.Page(t.Context(), room, history.Query{Limit: limit})
		var texts []string
		for _, e := range page.Events {
			if e.Kind == event.KindMessage {
				texts = append(texts, e.Text)
			}
		}
		return texts, err
	}
	for stored := false; !stored; { // all but the last one, which lists show
		e, err := us.ShardOf(room).Event(t.Context(), room, reply)
		require.NoError(t, err)
		stored = e.Stored
	}
	texts, err := read(100)
	require.NoError(t, err)
	require.Equal(t, want, texts)

	thread, err := us.History.Page(t.Context(), room, history.Query{Limit: 100, Thread: reply, CountReplies: true})
	require.NoError(t, err)
	require.Equal(t, []string{want[0], "reply"}, []string{thread.Events[0].Text, thread.Events[1].Text})
	require.Equal(t, map[event.ID]int{ids[0]: 1}, thread.Replies)

	indexes := search.Start(search.Config{Shards: us.log.Shards, History: st, Logger: us.cfg.Logger})
	for query, text := range map[string]string{"plan.png": want[0], `"message 7"`: want[8]} {
		require.Eventually(t, func() bool {
			found, err := us.History.Search(t.Context(), commitlog.Search{User: "ann", Query: query, Limit: 10})
			return err == nil && len(found.Messages) == 1 && found.Messages[0].Text == text
		}, time.Minute, 10*time.Millisecond, query)
	}
	indexes.Close()

	trimmed, err := us.ShardOf(room).Event(t.Context(), room, ids[0])
	require.NoError(t, err)
	require.Equal(t, []event.File{{ID: "us-east.1"}}, trimmed.Files)
	whole, err := us.History.WithContent(t.Context(), []*event.Event{trimmed})
	require.NoError(t, err)
	require.Equal(t, []event.File{plan}, whole[0].Files)

	for _, i := range []int{0, 3} {
		us.do(room, &logpb.Command{PostEvent: &logpb.Event{Conv: room[:], From: "ann", Key: fmt.Sprint("delete ", i), Kind: event.KindDelete, RefOrigin: ids[i].Origin, RefSeq: ids[i].Seq}})
		want[i] = ""
	}
	deleted, err := us.ShardOf(room).DeletedFiles(t.Context(), 10)
	require.NoError(t, err)
	require.Equal(t, []string{"us-east.1"}, deleted)
	texts, err = read(100)
	require.NoError(t, err)
	require.Equal(t, want, texts)

	require.NoError(t, server.Stop())
	_, err = read(100)
	require.ErrorIs(t, err, shard.ErrUnavailable)
	us.say(room, "ann", "new")
	texts, err = read(1)
	require.NoError(t, err)
	require.Equal(t, []string{"new"}, texts)
	require.NoError(t, server.Start(t.Context()))
	for err = shard.ErrUnavailable; errors.Is(err, shard.ErrUnavailable); texts, err = read(100) {
	}
	require.NoError(t, err)
	require.Equal(t, append(want, "new"), texts)
}

// A database that was restored with the server's own tools, while the region runs, receives the later events from the log.
// It does not need a new event for that.
func TestRestoredDatabaseCatchesUp(t *testing.T) {
	t.Parallel()
	server := storetest.New(t)
	url, restored := server.Database(t), server.Database(t)
	migrate(t, url)
	us := newTestRegion(t, "us-east", url)
	st := us.open()
	defer func() { require.NoError(t, st.Close()) }()
	room := us.room("ann")
	us.say(room, "ann", "before")
	us.written(st)
	server.Run(t, "pg_dump", "--format=custom", "--file=parley.dump", url)
	us.say(room, "ann", "after")
	us.written(st)

	server.Run(t, "pg_restore", "--dbname="+restored, "parley.dump")
	server.Replace(t, url, restored)
	us.written(st)
	us.holds(url, room)
}
