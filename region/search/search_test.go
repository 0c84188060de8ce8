package search

import (
	"context"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/text/unicode/norm"

	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/internal/util/admission"
	"github.com/parley-chat/parley/internal/util/clock/clocktest"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
)

// world is a region's log with its indexes.
type world struct {
	t        testing.TB
	log      *regiontest.Log
	indexes  *indexSet
	region   *region.Region
	keys     int
	database testDatabase
}

func newWorld(t testing.TB) *world {
	w := &world{t: t, log: regiontest.OpenLog(t, commitlog.Config{Region: "us-east", Shards: 2})}
	w.start()
	t.Cleanup(w.close)
	return w
}

// open opens the log again, and starts its indexes.
func (w *world) open() {
	w.log.Reopen(w.t)
	w.start()
}

func (w *world) start() {
	w.region = region.New("us-east", w.log.Set, nil)
	w.indexes = startIndexSet(Config{Shards: w.log.Shards, History: &w.database, Logger: w.log.Config.Logger})
}

func (w *world) close() {
	w.indexes.Close()
	require.NoError(w.t, w.log.Close())
}

// waitForIndexes waits until the indexes have all that the log has.
func (w *world) waitForIndexes() {
	w.t.Helper()
	require.Eventually(w.t, func() bool {
		w.indexes.mu.Lock()
		indexers := w.indexes.indexers
		w.indexes.mu.Unlock()
		for _, ix := range indexers {
			if !ix.isCurrent() {
				return false
			}
		}
		return len(indexers) > 0
	}, 10*time.Minute, time.Millisecond)
}

// isCurrent reports whether the index has all that the log has.
func (ix *indexer) isCurrent() bool {
	_, last, err := ix.replica.Rows(math.MaxUint64, 1)
	ix.mu.RLock()
	defer ix.mu.RUnlock()
	return err == nil && ix.index != nil && ix.index.meta.Load().Row == last && ix.index.isCleanUpTo(last)
}

func (w *world) run(conv event.Conv, command *logpb.Command) {
	w.t.Helper()
	regiontest.Execute(w.t, w.region.ShardOf(conv), command)
}

func (w *world) room(name string, users ...string) event.Conv {
	w.t.Helper()
	conv, command := newRoom(name, users...)
	w.run(conv, command)
	return conv
}

func newRoom(name string, users ...string) (event.Conv, *logpb.Command) {
	conv := event.KeyedRoom(users[0], name)
	var members []event.Member
	for _, user := range users {
		members = append(members, event.Member{User: user, Home: "us-east", Role: event.RoleOwner})
	}
	return conv, &logpb.Command{CreateConversation: &logpb.ConversationChange{Conv: conv[:], By: users[0], Kind: event.ConvRoom, Name: name, Members: logpb.FromMembers(members)}}
}

// post writes an event, and returns its ID.
func (w *world) post(e *event.Event) event.ID {
	w.t.Helper()
	w.keys++
	e.Key = fmt.Sprint("key-", w.keys)
	if e.Kind == "" {
		e.Kind = event.KindMessage
	}
	return regiontest.Execute(w.t, w.region.ShardOf(e.Conv), &logpb.Command{PostEvent: logpb.FromEvent(e)})
}

// find returns the texts that a user finds, once the indexes are up to date.
func (w *world) find(user, query string) []string {
	w.t.Helper()
	w.waitForIndexes()
	return w.texts(commitlog.Search{User: user, Query: query, Limit: 50})
}

func (w *world) texts(q commitlog.Search) []string {
	w.t.Helper()
	found, err := w.region.History.Search(w.t.Context(), q)
	require.NoError(w.t, err)
	require.Empty(w.t, found.Failure)
	require.Nil(w.t, found.Refusal)
	texts := []string{}
	for _, m := range found.Messages {
		texts = append(texts, m.Text)
	}
	return texts
}

func TestDeletedRoomLeavesTheIndex(t *testing.T) {
	w := newWorld(t)
	kept, deleted := w.room("kept", "ann"), w.room("deleted", "ann")
	w.post(&event.Event{Conv: kept, From: "ann", Text: "green tea"})
	w.post(&event.Event{Conv: deleted, From: "ann", Text: "secret tea"})
	require.Len(t, w.find("ann", "tea"), 2)

	require.NoError(t, w.region.Rooms.Administer(t.Context(), deleted, event.SettingDeleted))
	require.Equal(t, []string{"green tea"}, w.find("ann", "tea"))
	indexed := 0 // a search skips the rooms of which the user is no member, whatever the index has
	for _, s := range w.log.Shards() {
		indexed += int(w.indexes.indexerOf(s).index.meta.Load().Messages)
	}
	require.Equal(t, 1, indexed)
}

// Words are found whatever their case and accents, and in languages without spaces.
func TestFindsWordsOfAllLanguages(t *testing.T) {
	w := newWorld(t)
	room := w.room("a room", "ann")
	for _, text := range []string{
		"Crème brûlée für Łódź", "今天天气很好，我们去公园吧", "東京タワーに行きました", "한국어를 공부합니다", "مَرْحَبًا بالعَالَم", "สวัสดีครับทุกคน", "Don't panic: v2.1 is ready 🎉", "Привет, ёлка",
	} {
		w.post(&event.Event{Conv: room, From: "ann", Text: text})
	}
	for query, want := range map[string]string{
		"creme BRULEE": "Crème", "lodz": "Crème", "brul": "Crème", "天气": "今天", "公": "今天", `"我们去公园"`: "今天", "タワー": "東京", "ﾀﾜｰ": "東京", "행": "", "한국": "한국어", "공부": "한국어",
		"مرحبا": "مَرْحَبًا", "العالم": "مَرْحَبًا", "عالم": "مَرْحَبًا", "بالعالم": "مَرْحَبًا", "ทุกคน": "สวัสดี", "don't": "Don't", "v2.1": "Don't", "🎉": "Don't", "елка": "Привет",
	} {
		found := w.find("ann", query)
		if want == "" {
			require.Empty(t, found, query)
			continue
		}
		require.Len(t, found, 1, query)
		require.True(t, strings.HasPrefix(found[0], want), "%s finds %s", query, found[0])
	}
}

// Operators limit the messages by sender, conversation, time and content.
func TestOperators(t *testing.T) {
	w := newWorld(t)
	tea, direct := w.room("Tea Room", "ann", "bob"), event.Direct("ann", "bob")
	w.run(direct, &logpb.Command{CreateConversation: &logpb.ConversationChange{Conv: direct[:], By: "ann", Kind: event.ConvDM, Members: logpb.FromMembers([]event.Member{{User: "ann", Home: "us-east"}, {User: "bob", Home: "us-east"}})}})
	w.post(&event.Event{Conv: tea, From: "ann", Text: "green tea"})
	w.post(&event.Event{Conv: tea, From: "bob", Text: "black tea, not green"})
	w.post(&event.Event{Conv: direct, From: "bob", Text: "tea https://example.net/green"})
	w.post(&event.Event{Conv: direct, From: "ann", Text: "the list", Files: []event.File{{ID: "us-east.f1", Name: "Tea prices.pdf", Type: "application/pdf", Size: 9}}})
	today := time.Now().UTC().Format(time.DateOnly)
	all := []string{"the list", "tea https://example.net/green", "black tea, not green", "green tea"}
	for query, want := range map[string][]string{
		"tea": all, "te": all, "from:ann tea": {all[0], all[3]}, "From:@bob": {all[1], all[2]}, `in:"tea room" tea`: {all[2], all[3]}, "in:#" + "TEA": nil,
		"in:" + tea.String(): {all[2], all[3]}, "in:bob tea": {all[0], all[1]}, "has:file": {all[0]}, "has:link": {all[1]}, "prices": {all[0]},
		`"green tea"`: {all[3]}, "tea green": {all[1], all[2], all[3]}, "before:" + today: nil, "on:" + today + " green tea": {all[1], all[2], all[3]}, "after:2020-01-01 list": {all[0]},
		"before:1960-01-01": nil, "on:1970-01-01": nil, "after:1960-01-01 list": {all[0]},
		"from:ann from:bob tea": all, "coffee": nil,
	} {
		require.ElementsMatch(t, want, w.find("ann", query), query)
	}
	require.Equal(t, all[3], w.texts(commitlog.Search{User: "ann", Query: "green tea", Best: true, Limit: 1})[0])
	for query, want := range map[string]string{
		"": "Enter a word", "from:": "from:bob", "before:soon": "2026-12-24", "has:cake": "has:file or has:link", strings.Repeat("a ", 60): "Use at most", strings.Repeat("a", 600): "512",
	} {
		require.ErrorContains(t, Check(query), want)
	}
}

// Pages have each message once, the latest first.
func TestPages(t *testing.T) {
	w := newWorld(t)
	var want []string
	rooms := []event.Conv{w.room("one", "ann"), w.room("two", "ann"), w.room("three", "ann")}
	for i := range 40 {
		text := fmt.Sprint("number ", i)
		w.post(&event.Event{Conv: rooms[i%3], From: "ann", Text: text})
		want = append(want, text)
	}
	w.waitForIndexes()
	for _, best := range []bool{false, true} {
		var got []string
		latest := int64(math.MaxInt64)
		q := commitlog.Search{User: "ann", Query: "number", Best: best, Limit: 7}
		for more := true; more; {
			found, err := w.region.History.Search(t.Context(), q)
			require.NoError(t, err)
			for _, m := range found.Messages {
				got, q.After = append(got, m.Text), m.SortKey
				require.LessOrEqual(t, m.Stamp.TS, latest)
				latest = m.Stamp.TS
			}
			more = found.More
		}
		require.ElementsMatch(t, want, got)
	}
}

// A user finds what the log has now: the latest text, nothing that was deleted or erased, and nothing of a room that they have
// left.
func TestFollowsChanges(t *testing.T) {
	w := newWorld(t)
	room := w.room("a room", "ann", "bob")
	first := w.post(&event.Event{Conv: room, From: "ann", Text: "an old text"})
	second := w.post(&event.Event{Conv: room, From: "ann", Text: "another old text"})
	w.post(&event.Event{Conv: room, From: "bob", Text: "old text of bob"})
	require.Len(t, w.find("bob", "old text"), 3)
	w.post(&event.Event{Conv: room, From: "ann", Kind: event.KindEdit, Text: "a new text", Ref: first})
	require.Len(t, w.find("bob", "old text"), 2)
	require.Equal(t, []string{"a new text"}, w.find("bob", "new"))
	w.post(&event.Event{Conv: room, From: "ann", Kind: event.KindDelete, Ref: second})
	require.Equal(t, []string{"old text of bob"}, w.find("bob", "old"))
	require.Empty(t, w.find("eve", "old"))
	_, err := w.region.Eraser.Erase(t.Context(), "ann", false)
	require.NoError(t, err)
	require.Empty(t, w.find("bob", "from:ann"))
	require.Empty(t, w.find("bob", "new"))
	w.run(room, &logpb.Command{RemoveMembers: &logpb.ConversationChange{Conv: room[:], By: "ann", Members: []*logpb.Member{{User: "bob"}}}})
	require.Empty(t, w.texts(commitlog.Search{User: "bob", Query: "old", Limit: 50}), "at once, not when the index has the change")
	require.Len(t, w.find("ann", "old"), 1)
	status, _ := w.indexes.Status()
	require.EqualValues(t, 1, status.Messages)
}

// An index continues after a restart, and is built again if it is missing, damaged, or of another log.
func TestIndexIsBuiltAgain(t *testing.T) {
	w := newWorld(t)
	room := w.room("a room", "ann")
	first := w.post(&event.Event{Conv: room, From: "ann", Text: "before the restart"})
	for _, change := range []func(dir string){
		func(string) {},
		func(dir string) { require.NoError(t, os.RemoveAll(dir)) },
		func(dir string) {
			manifests, err := filepath.Glob(dir + "/MANIFEST-*")
			require.NoError(t, err)
			require.NotEmpty(t, manifests)
			for _, name := range manifests {
				require.NoError(t, os.WriteFile(name, []byte("damaged"), 0o600))
			}
		},
	} {
		w.waitForIndexes()
		w.close()
		for _, shard := range w.log.Shards() {
			change(filepath.Join(folderOf(shard), filepath.Base(shard.Dir())))
		}
		w.open()
		w.post(&event.Event{Conv: room, From: "ann", Kind: event.KindEdit, Text: "edited " + fmt.Sprint(w.keys), Ref: first})
		w.post(&event.Event{Conv: room, From: "ann", Text: "after the restart"})
		require.Equal(t, []string{fmt.Sprint("edited ", w.keys-2)}, w.find("ann", "edited"))
	}
	require.Len(t, w.find("ann", "restart"), 3)
}

// The places in a text count as JavaScript does, and pairs of characters become one place.
func TestSpans(t *testing.T) {
	for _, c := range []struct {
		text, query string
		want        []Span
	}{
		{"😀 Tea, TEAPOT and tea", "tea", []Span{{3, 6}, {8, 14}, {19, 22}}},
		{"Crème brûlée", "brulee creme", []Span{{0, 5}, {6, 12}}},
		{"我们去公园", "去公园", []Span{{2, 5}}},
		{"我们去公园", "公", []Span{{3, 4}}},
		{"㍿", "株", []Span{{0, 1}}},
		{"a b a c", `"a c"`, []Span{{4, 5}, {6, 7}}},
		{"from bob", "from:bob", nil},
		{"مرحبا بالعَالَم كله", "عالم", []Span{{6, 15}}},
		{norm.NFD.String("한국어.pdf"), "한국어", []Span{{0, 8}}},
		{"한국어.pdf", norm.NFD.String("국어"), []Span{{1, 3}}},
		{norm.NFD.String("がぎ"), "がぎ", []Span{{0, 4}}},
	} {
		require.Equal(t, c.want, Spans(c.text, c.query), "%s in %s", c.query, c.text)
	}
}

// Without space for the log, the index stops, and searches say why.
func TestPausesForItsDisk(t *testing.T) {
	w := newWorld(t)
	room := w.room("a room", "ann")
	w.post(&event.Event{Conv: room, From: "ann", Text: "hello"})
	w.waitForIndexes()
	ix := w.indexes.indexers[room.Shard(2)]
	ix.disk.ReportResult("test", os.ErrPermission)
	found, err := w.region.History.Search(context.Background(), commitlog.Search{User: "ann", Query: "hello", Limit: 1})
	require.NoError(t, err)
	require.Contains(t, found.Failure, "is failing")
	ix.disk.ReportResult("test", nil)
}

func TestMarksAfterACharacterAreCut(t *testing.T) {
	text := "ก" + strings.Repeat("\u0e48", 5000)
	words := wordsOf(text)
	require.Len(t, words, 1)
	require.Less(t, len(words[0].text), 2*maxWord)
	require.Equal(t, len(text), words[0].end)
}

func TestSearchesOfOneUserLeaveSlotsToOthers(t *testing.T) {
	w := newWorld(t)
	w.indexes.searches = admission.NewQueue(2, 1) // as with four processors
	w.post(&event.Event{Conv: w.room("tea", "ann", "bob"), From: "ann", Kind: event.KindMessage, Text: "hello"})
	long, err := w.indexes.searches.Wait(t.Context(), "ann")
	require.NoError(t, err)
	long.Watch(t.Context()) // so that it doesn't expire
	require.Equal(t, []string{"hello"}, w.find("bob", "hello"))

	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	_, err = w.region.History.Search(ctx, commitlog.Search{User: "ann:bot", Query: "hello", Limit: 1})
	require.Error(t, err, "her bot waits for her")
	long.Leave()
	require.Equal(t, []string{"hello"}, w.find("ann", "hello"))
}

func TestSearchThatWaitsForTheDiskLetsOthersPass(t *testing.T) {
	clocktest.Bubble(t, func(t *testing.T) {
		w := newWorld(t)
		room := w.room("tea", "ann")
		for i := range 200 { // so many that the first is in a block of its own
			w.post(&event.Event{Conv: room, From: "ann", Text: fmt.Sprintf("word%d %s", i, strings.Repeat("x ", 200))})
		}
		w.waitForIndexes()
		w.close()
		tables := regiontest.NewSlowTables()
		w.log.Config.FS = tables
		w.open()
		w.indexes.searches = admission.NewDiskQueue(1, 1, maxSearchesOnDisk)
		require.Empty(t, w.find("bob", "word0"))

		isWaiting, hang := make(chan struct{}), make(chan struct{})
		tables.SetWait(sync.OnceFunc(func() {
			tables.SetWait(func() {})
			close(isWaiting)
			<-hang
		}))
		var searching sync.WaitGroup
		defer searching.Wait()
		defer close(hang)
		searching.Go(func() {
			found, err := w.log.Set.Of(room).Search(t.Context(), commitlog.Search{User: "ann", Query: "word0", Limit: 1})
			if assert.NoError(t, err) {
				assert.Len(t, found.Messages, 1)
			}
		})

		<-isWaiting
		ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond) // virtual time
		defer cancel()
		_, err := w.log.Set.Of(room).Search(ctx, commitlog.Search{User: "bob", Query: "word0", Limit: 1})
		require.NoError(t, err)
	})
}
