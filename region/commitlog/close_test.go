package commitlog

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog/state"
)

// Each accepted command gets one result, also if the log is closed meanwhile, and feeds end with the log.
func TestCloseAnswersEveryCommandOnce(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for round := range 5 {
		l := open(t, dir, 1)
		id := room(t, l)
		shard := shardOf(t, l, id)
		var taken, answered atomic.Int64
		var busy sync.WaitGroup
		started := make(chan struct{})
		for w := range 8 {
			busy.Go(func() {
				for i := 0; ; i++ {
					err := shard.Append(t.Context(), say(id, "ann", fmt.Sprint(round, w, i), "x"), func(state.Result, error) { answered.Add(1) })
					if err != nil {
						if !errors.Is(err, ErrUnavailable) {
							t.Error(err)
						}
						return
					}
					if taken.Add(1) == 1_000 {
						close(started)
					}
				}
			})
		}
		for range 3 {
			feed, err := shard.Feed(0, "")
			require.NoError(t, err)
			busy.Go(func() {
				defer feed.Close()
				for {
					feed.RequestConversations("ann")
					if _, err := feed.Next(t.Context()); err != nil {
						if !errors.Is(err, ErrUnavailable) {
							t.Error(err)
						}
						return
					}
				}
			})
		}
		<-started
		require.NoError(t, l.Close())
		busy.Wait()
		require.Equal(t, taken.Load(), answered.Load())
	}
}

// A log of which a part is missing is not opened, because it would assign numbers twice.
func TestLogWithMissingShardIsRefused(t *testing.T) {
	t.Parallel()
	whole := t.TempDir()
	l := open(t, whole, 2)
	for range 20 {
		room(t, l)
	}
	old := t.TempDir()
	for _, s := range l.Shards() {
		leader, err := s.Leader()
		require.NoError(t, err)
		require.Positive(t, leader.LastRow())
	}
	require.NoError(t, l.Shards()[1].state.Checkpoint(filepath.Join(old, "state")))
	for range 20 {
		room(t, l)
	}
	require.NoError(t, l.Shards()[1].raft.Snapshot().Error())
	require.NoError(t, l.Close())

	for name, lose := range map[string]func(dir string) error{
		"the first shard":  func(dir string) error { return os.RemoveAll(filepath.Join(dir, "shard-0")) },
		"the second shard": func(dir string) error { return os.RemoveAll(filepath.Join(dir, "shard-1")) },
		"a state":          func(dir string) error { return os.RemoveAll(filepath.Join(dir, "shard-1", "state")) },
		"Raft's log":       func(dir string) error { return os.RemoveAll(filepath.Join(dir, "shard-1", "raft")) },
		"the latest state": func(dir string) error {
			to := filepath.Join(dir, "shard-1", "state")
			return errors.Join(os.RemoveAll(to), os.CopyFS(to, os.DirFS(filepath.Join(old, "state"))))
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			require.NoError(t, os.CopyFS(dir, os.DirFS(whole)))
			require.NoError(t, lose(dir))
			for range 2 { // also on the second attempt
				l, err := Open(t.Context(), Config{Region: "us-east", Dir: dir, Shards: 2, SegmentBytes: segmentBytes, Logger: slog.New(slog.DiscardHandler)})
				if err == nil {
					err = l.WaitLeadership(t.Context())
					require.NoError(t, l.Close())
				}
				require.Regexp(t, "is (missing|damaged).* from a backup", err.Error())
			}
		})
	}

	t.Run("nothing", func(t *testing.T) {
		dir := t.TempDir()
		require.NoError(t, os.CopyFS(dir, os.DirFS(whole)))
		require.NoError(t, open(t, dir, 2).Close())
	})
}

// Only one process at a time can use a folder. The second one fails at once.
func TestSecondProcessCannotOpenTheLog(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	l := open(t, dir, 1)
	_, err := Open(t.Context(), Config{Region: "us-east", Dir: dir, Shards: 1, SegmentBytes: segmentBytes, Logger: slog.New(slog.DiscardHandler)})
	require.ErrorContains(t, err, "in use")
	require.NoError(t, l.Close())
	require.NoError(t, open(t, dir, 1).Close())
}

// A log whose bootstrap was interrupted by a crash completes it after the next start.
func TestInterruptedBootstrapIsResumed(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	l := open(t, dir, 3)
	last, err := l.Shards()[2].Leader()
	require.NoError(t, err)
	name := origin(t, last)
	require.NoError(t, l.Close())
	for _, shard := range []string{"shard-0", "shard-1"} {
		require.NoError(t, os.RemoveAll(filepath.Join(dir, shard)))
		require.NoError(t, os.Mkdir(filepath.Join(dir, shard), 0o700))
	}
	for range 2 {
		l = open(t, dir, 1)
		require.Len(t, l.Shards(), 3)
		last, err := l.Shards()[2].Leader()
		require.NoError(t, err)
		require.Equal(t, name, origin(t, last))
		room(t, l)
		require.NoError(t, l.Close())
	}
}

// A feed that is far behind answers an attach when it is close to the end of the log, in a batch of bounded size.
func TestLaggingFeedAnswersAttachInBoundedBatches(t *testing.T) {
	t.Parallel()
	const messages = 4 * batchRows
	l := open(t, t.TempDir(), 1)
	defer func() { require.NoError(t, l.Close()) }()
	id := room(t, l)
	shard := shardOf(t, l, id)
	var answered sync.WaitGroup
	answered.Add(messages)
	for i := range messages {
		require.NoError(t, shard.Append(t.Context(), say(id, "ann", fmt.Sprint(i), "x"), func(state.Result, error) { answered.Done() }))
	}
	answered.Wait()
	feed, err := shard.Feed(0, "")
	require.NoError(t, err)
	defer feed.Close()
	feed.RequestConversations("ann")
	for seen := uint64(0); ; {
		b, err := feed.Next(t.Context())
		require.NoError(t, err)
		require.LessOrEqual(t, len(b.Rows), batchRows)
		seen += uint64(len(b.Rows))
		require.Equal(t, seen, b.Upto)
		if len(b.Conversations) > 0 {
			require.Equal(t, shard.LastRow(), b.Upto)
			return
		}
	}
}
