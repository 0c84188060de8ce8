package purge

import (
	"context"
	"crypto/rand"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/purgetest"
	"github.com/parley-chat/parley/internal/test/regiontest"
	"github.com/parley-chat/parley/region"
	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/event"
	"github.com/parley-chat/parley/region/history"
	"github.com/parley-chat/parley/region/search"
)

var room = event.KeyedRoom("ann", "plans")

// node has a log, its search index and a purger, whose checks and clock the test controls.
type node struct {
	*Purger
	t       *testing.T
	dir     string
	now     time.Time
	log     *regiontest.Log
	indexes search.Indexes
	region  *region.Region
}

func newNode(t *testing.T) *node {
	t.Helper()
	log := regiontest.OpenLog(t, commitlog.Config{})
	n := &node{t: t, dir: log.Config.Dir, now: time.Now(), log: log}
	n.start()
	t.Cleanup(func() { n.indexes.Close() })
	members := []*logpb.Member{{User: "ann", Home: "aa", Role: event.RoleOwner}, {User: "ben", Home: "aa", Role: event.RoleOwner}}
	n.do(&logpb.Command{CreateConversation: &logpb.ConversationChange{Conv: room[:], By: "ann", Kind: event.ConvRoom, Members: members}})
	return n
}

func (n *node) start() {
	logger := slog.New(slog.DiscardHandler)
	n.region = region.New("aa", n.log.Set, nil)
	n.indexes = search.Start(search.Config{Shards: n.log.Shards, Logger: logger})
	n.Purger = New(Config{Dir: n.dir, Shards: n.log.Shards, Index: n.indexes.Purge, Now: func() time.Time { return n.now }, Logger: logger})
}

// restart also writes the state and the index to disk.
func (n *node) restart() {
	n.indexes.Close()
	n.log.Reopen(n.t)
	n.start()
}

func (n *node) do(cmd *logpb.Command) event.ID {
	n.t.Helper()
	return regiontest.Execute(n.t, n.region.Shards()[0], cmd)
}

func (n *node) post(e event.Event) event.ID {
	n.t.Helper()
	e.Conv, e.Key = room, rand.Text()
	return n.do(&logpb.Command{PostEvent: logpb.FromEvent(&e)})
}

func (n *node) say(from, text string) event.ID {
	n.t.Helper()
	return n.post(event.Event{From: from, Kind: event.KindMessage, Text: text})
}

func (n *node) delete(from string, id event.ID) {
	n.t.Helper()
	n.post(event.Event{From: from, Kind: event.KindDelete, Ref: id})
}

// waitForIndex waits until the search index has a number of messages.
func (n *node) waitForIndex(messages uint64) {
	n.t.Helper()
	require.Eventually(n.t, func() bool {
		s, _ := n.indexes.Status()
		return s.Messages == messages && s.Built == 1
	}, time.Minute, time.Millisecond)
}

// checkAfter lets time pass, and checks once.
func (n *node) checkAfter(d time.Duration) {
	n.now = n.now.Add(d)
	n.check(n.t.Context())
}

// checkUntilPurged checks until nothing is pending. The search index may need a moment to catch up.
func (n *node) checkUntilPurged() {
	n.t.Helper()
	n.checkAfter(0)
	require.Eventually(n.t, func() bool {
		n.checkAfter(DefaultWithin / 100)
		return n.Status().Pending == 0
	}, time.Minute, 20*time.Millisecond)
}

// places returns the kinds of files that contain a text: raft, search and state.
func (n *node) places(text string) (kinds []string) {
	for _, file := range purgetest.Find(n.t, n.dir, text) {
		kinds = append(kinds, strings.Split(strings.TrimPrefix(file, "shard-0/"), "/")[0])
	}
	slices.Sort(kinds)
	return slices.Compact(kinds)
}

// All kinds of deleted and erased content are in the node's files until the purge, and in none afterwards.
func TestDeletedContentLeavesAllFiles(t *testing.T) {
	t.Parallel()
	n := newNode(t)
	everywhere, inLog := []string{"raft", "search", "state"}, []string{"raft", "state"}
	secrets := map[string][]string{
		"zzmessage": everywhere, "zzoriginal": inLog, "zzedit": everywhere, "zzfilename": everywhere, "zzdata": inLog,
		"zzreaction": inLog, "zzerased": everywhere, "zzforwarded": everywhere, "zztopic": inLog, "zzoldtopic": inLog,
		"zzname": inLog, "zzpicture": inLog, "zzaddress": inLog, "zzendpoint": inLog,
	}
	kept := n.say("ben", "survivor")
	edited := n.say("ben", "zzoriginal")
	n.post(event.Event{From: "ben", Kind: event.KindEdit, Ref: edited, Text: "zzedit"})
	deleted := []event.ID{
		edited, n.say("ben", "zzmessage"),
		n.post(event.Event{From: "ben", Kind: event.KindReaction, Ref: kept, Text: "zzreaction"}),
		n.post(event.Event{From: "ben", Kind: event.KindMessage, Data: []byte(`"zzdata"`), Files: []event.File{
			{ID: "aa." + strings.ToLower(rand.Text()), Name: "zzfilename", Type: "text/plain", Size: 1},
		}}),
	}
	n.say("ann", "zzerased")
	n.post(event.Event{From: "ben", Kind: event.KindMessage, Text: "zzforwarded", Forwarded: "ann"})
	for _, topic := range []string{"zzoldtopic", "zztopic"} {
		n.do(&logpb.Command{ChangeRoom: &logpb.ConversationChange{Conv: room[:], By: "ann", Kind: event.KindTopic, Topic: topic}})
		guest := []*logpb.Member{{User: "guest" + string(topic[2]), Home: "bb", Role: event.RoleMember}}
		n.do(&logpb.Command{AddMembers: &logpb.ConversationChange{Conv: room[:], By: "ben", Members: guest}}) // its rows describe the room
	}
	n.do(&logpb.Command{PutProfile: &logpb.Profile{User: "ann", Name: "zzname", Words: []string{"zzname"}, Picture: []byte("zzpicture")}})
	n.do(&logpb.Command{ChangeNotifications: &logpb.NotificationChange{User: "ann", Subscribe: &logpb.PushSubscription{Endpoint: "zzendpoint"}}})
	n.do(&logpb.Command{ChangeNotifications: &logpb.NotificationChange{User: "ann", Email: new("zzaddress@example.net")}})
	n.waitForIndex(6)
	n.restart()

	for _, id := range deleted {
		n.delete("ben", id)
	}
	_, err := n.region.Eraser.Erase(t.Context(), "ann", false)
	require.NoError(t, err)
	for text, places := range secrets {
		require.Subset(t, n.places(text), places, "before the purge: %s", text)
	}
	n.checkUntilPurged()
	for text := range secrets {
		require.Empty(t, purgetest.Find(t, n.dir, text), text)
	}
	require.Equal(t, []string{"search", "state"}, n.places("survivor"))

	n.restart()
	n.waitForIndex(1)
	page, err := n.region.History.Page(t.Context(), room, history.Query{Messages: []event.ID{kept}})
	require.NoError(t, err)
	require.Equal(t, "survivor", page.Events[0].Text)
}

func TestNothingIsPurgedWithoutANewDeletion(t *testing.T) {
	t.Parallel()
	n := newNode(t)
	id := n.say("ann", "hello")
	for range 3 {
		n.checkAfter(DefaultWithin)
	}
	require.Equal(t, Status{Within: DefaultWithin}, n.Status())
	require.Contains(t, n.places("hello"), "raft")
	require.NoFileExists(t, filepath.Join(n.dir, "shard-0", recordFile))

	n.delete("ann", id)
	n.checkUntilPurged()
	last := n.Status().Last
	n.restart()
	for range 3 {
		n.checkAfter(DefaultWithin)
	}
	require.True(t, last.Equal(n.Status().Last), "a restart does not repeat the purge")
}

// Deletions soon after a purge wait for half of the limit, also across a restart, and the metrics show how long they have.
func TestLaterDeletionsArePurgedTogetherInTime(t *testing.T) {
	t.Parallel()
	n := newNode(t)
	n.cfg.Index = nil
	n.delete("ann", n.say("ann", "zzfirst"))
	n.checkUntilPurged()
	n.delete("ann", n.say("ann", "zzsecond"))
	n.checkAfter(time.Hour)
	n.restart()
	n.cfg.Index = nil
	n.checkAfter(time.Hour)
	n.checkAfter(9 * time.Hour)
	require.NotEmpty(t, n.places("zzsecond"))
	require.NoError(t, testutil.CollectAndCompare(n.Purger, strings.NewReader(`
# HELP parley_purge_pending_seconds Age of the oldest deletion whose content may still be on this node's disk, or 0 if there is none.
# TYPE parley_purge_pending_seconds gauge
parley_purge_pending_seconds 36000
`), "parley_purge_pending_seconds"))

	n.delete("ann", n.say("ann", "zzthird")) // too late for the purge that is due
	n.checkAfter(time.Hour)
	require.NotContains(t, n.places("zzsecond"), "raft")
	n.checkAfter(time.Hour)
	require.Equal(t, time.Hour, n.Status().Pending)
	n.checkAfter(11 * time.Hour)
	require.Empty(t, slices.DeleteFunc(n.places("zzthird"), func(kind string) bool { return kind == "search" }))
	require.Zero(t, n.Status().Pending)
}

// An index that cannot be purged makes the node overdue, with the reason. The log is purged nevertheless.
func TestFailedPurgeIsReportedAndRetried(t *testing.T) {
	t.Parallel()
	n := newNode(t)
	failure := errors.New("the index is paused")
	n.cfg.Index = func(context.Context, *commitlog.Shard, commitlog.Deletion) error { return failure }
	n.delete("ann", n.say("ann", "zzmessage"))
	n.checkAfter(0)
	n.checkAfter(25 * time.Hour)
	s := n.Status()
	require.Greater(t, s.Pending, s.Within)
	require.EqualError(t, s.Err, "shard 0: the index is paused")
	require.Empty(t, n.places("zzmessage"))

	failure = nil
	n.checkAfter(time.Hour)
	require.Zero(t, n.Status().Pending)
}

func TestLogThatWasMovedAsideCountsAsNotPurged(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	aside, err := commitlog.MoveAside(dir, "removed")
	require.NoError(t, err)
	p := New(Config{Dir: dir, Now: func() time.Time { return time.Now().Add(25 * time.Hour) }})
	s := p.Status()
	require.Greater(t, s.Pending, s.Within)
	require.ErrorContains(t, s.Err, aside)
	require.NoError(t, os.Remove(filepath.Join(dir, aside)))
	require.Zero(t, p.Status().Pending)
}

func TestCopiesForAnAbandonedRecoveryCountAsNotPurged(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	require.NoError(t, os.MkdirAll(filepath.Join(dir, "survivors", "us-east-4"), 0o750))
	s := New(Config{Dir: dir, Now: func() time.Time { return time.Now().Add(25 * time.Hour) }}).Status()
	require.Greater(t, s.Pending, 24*time.Hour)
	require.ErrorContains(t, s.Err, "the directory survivors")
}

// Moves may follow each other faster than checks, and must not postpone the purges of other shards.
func TestShardsThatComeAndGoDoNotDelayAPurge(t *testing.T) {
	t.Parallel()
	n := newNode(t)
	other := regiontest.OpenLog(t, commitlog.Config{})
	n.cfg.Index = nil
	n.delete("ann", n.say("ann", "a secret"))
	n.checkAfter(0)
	require.Zero(t, n.Status().Last)

	n.cfg.Shards = func() []*commitlog.Shard { return slices.Concat(n.log.Shards(), other.Shards()) }
	n.checkAfter(time.Minute)
	require.Equal(t, Status{Within: DefaultWithin, Last: n.now}, n.Status())
}

func TestPurgeWaitsForAnAbsentVoterForALimitedTime(t *testing.T) {
	t.Parallel()
	for within, wait := range map[time.Duration]time.Duration{DefaultWithin: 15 * time.Minute, 20 * time.Minute: 5 * time.Minute} {
		n := newNode(t)
		configure := func() {
			n.cfg.Within, n.cfg.Index = within, nil
			n.cfg.HaveVotersApplied = func(context.Context, *commitlog.Shard, uint64) bool { return false }
		}
		configure()

		for _, untilDue := range []time.Duration{0, within / 2} {
			n.delete("ann", n.say("ann", "zzmessage"))
			n.checkAfter(0)
			n.checkAfter(untilDue + wait - time.Second)
			require.Contains(t, n.places("zzmessage"), "raft")

			n.restart() // which doesn't prolong the wait
			configure()
			n.say("ann", "hello")
			n.checkAfter(0)
			n.checkAfter(time.Second)
			require.NotContains(t, n.places("zzmessage"), "raft")
		}
	}
}
