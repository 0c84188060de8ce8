package commitlog

import (
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/internal/test/purgetest"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/event"
)

const secret = "the combination is 4711"

// requireSecret checks that the secret is found in a segment of Raft's log and in a table of the state.
func requireSecret(t *testing.T, dir string) {
	t.Helper()
	require.Regexp(t, `\.wal .*\.sst`, fmt.Sprint(purgetest.Find(t, dir, secret)))
}

// deletion returns the command by which ann deletes her event.
func deletion(conv event.Conv, id event.ID) *logpb.Command {
	return &logpb.Command{PostEvent: logpb.FromEvent(&event.Event{Conv: conv, From: "ann", Key: "delete " + id.String(), Kind: event.KindDelete, Ref: id})}
}

// Followers purge like the leader, also when the deletion is the last thing that happens in the shard. They can lead and
// restart afterwards.
func TestEveryVoterPurgesAnIdleShard(t *testing.T) {
	t.Parallel()
	v := newVotersWith(t, func(_ string, cfg *Config) { cfg.SnapshotEvery, cfg.TrailingEntries = 0, 0 })
	v.do(say(v.conv, "ann", "key", secret))
	id := event.ID{Origin: origin(t, v.leader()), Seq: 2}
	for name, l := range v.logs {
		s := l.Shards()[0]
		eventually(t, name+" has the message", func() bool { e, _ := s.state.Event(v.conv, id); return e != nil })
		require.NoError(t, s.state.Flush())
		requireSecret(t, filepath.Join(v.dir, name))
	}
	v.do(deletion(v.conv, id))
	for name, l := range v.logs {
		eventually(t, name+" has purged", func() bool {
			d, err := v.leader().shard.LastDeletion(t.Context())
			return err == nil && d.Entry > 0 && l.Shards()[0].Purge(t.Context(), d) == nil
		})
		require.Empty(t, purgetest.Find(t, filepath.Join(v.dir, name), secret), name)
	}
	v.stop("n3")
	v.start("n3")
	v.say(3)
	events, _, err := v.lead("n3").Page(v.conv, state.Query{Limit: 10})
	require.NoError(t, err)
	require.Len(t, events, 6)
}

// Messages are accepted during a purge, and none is lost by it.
func TestMessagesContinueDuringAPurge(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	l := open(t, dir, 1)
	conv := room(t, l)
	leader := shardOf(t, l, conv)
	d := deleteSecret(t, leader, conv)
	purged := make(chan error, 1)
	go func() { purged <- l.Shards()[0].Purge(t.Context(), d) }()
	var last event.ID
	for i := 0; len(purged) == 0; i++ {
		r, err := leader.AppendSync(t.Context(), say(conv, "ben", fmt.Sprint(i), "more"))
		require.NoError(t, err)
		last = r.ID
	}
	require.NoError(t, <-purged)
	require.NoError(t, l.Close())
	require.Empty(t, purgetest.Find(t, dir, secret))

	l = open(t, dir, 1)
	defer func() { require.NoError(t, l.Close()) }()
	r, err := shardOf(t, l, conv).AppendSync(t.Context(), say(conv, "ben", "after", "more"))
	require.NoError(t, err)
	require.Equal(t, last.Seq+1, r.ID.Seq)
}

// deleteSecret writes the secret to disk, and deletes it.
func deleteSecret(t *testing.T, leader *Leader, conv event.Conv, between ...func()) Deletion {
	t.Helper()
	r, err := leader.AppendSync(t.Context(), say(conv, "ann", "key", secret))
	require.NoError(t, err)
	require.NoError(t, leader.shard.state.Flush())
	requireSecret(t, leader.shard.dir)
	for _, do := range between {
		do()
	}
	_, err = leader.AppendSync(t.Context(), deletion(conv, r.ID))
	require.NoError(t, err)
	d, err := leader.shard.LastDeletion(t.Context())
	require.NoError(t, err)
	return d
}

// A backup in progress has links to the state's former files, so the purge is not complete before it ends.
func TestPurgeWaitsForACopyOfTheState(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	l := open(t, dir, 1)
	defer func() { require.NoError(t, l.Close()) }()
	conv := room(t, l)
	leader := shardOf(t, l, conv)
	var backup *Copy
	d := deleteSecret(t, leader, conv, func() {
		var err error
		backup, err = leader.Copy()
		require.NoError(t, err)
	})
	purged := make(chan error, 1)
	go func() { purged <- l.Shards()[0].Purge(t.Context(), d) }()
	eventually(t, "only the copy has the text", func() bool {
		return len(purgetest.Find(t, filepath.Join(leader.shard.dir, "state"), secret)) == 0
	})
	require.NotEmpty(t, purgetest.Find(t, dir, secret))
	require.Never(t, func() bool { return len(purged) > 0 }, 3*copyPollInterval, 10*time.Millisecond)
	require.NoError(t, backup.Close())
	require.NoError(t, <-purged)
	require.Empty(t, purgetest.Find(t, dir, secret))
}
