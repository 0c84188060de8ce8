package commitlog

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// recover runs Recover for a voter.
func (v *voters) recover(name, backup string) error {
	var files fs.FS
	if backup != "" {
		files = os.DirFS(backup)
	}
	return Recover(v.t.Context(), Config{
		Region: "us-east", Dir: filepath.Join(v.dir, name), Shards: 1, Node: name, SegmentBytes: segmentBytes, Logger: slog.New(slog.DiscardHandler),
	}, files, nil)
}

// The last remaining voter continues with all its data, under another origin, and accepts others as new voters.
func TestRecoverFromOneVoter(t *testing.T) {
	t.Parallel()
	v := newVoters(t)
	v.say(25)
	// As a follower, n2 could lack entries that the other two have committed.
	before := origin(t, v.lead("n2"))
	for _, name := range []string{"n3", "n1", "n2"} { // in this order, so that n2 may have entries that no majority has
		v.stop(name)
	}
	require.NoError(t, v.recover("n2", ""))
	require.NoError(t, v.recover("n2", ""), "it may be done again before the start")
	v.start("n2")
	l := v.leader()
	after := origin(t, l)
	require.NotEqual(t, before, after)
	v.holds(l.Reader)
	v.say(5)
	require.NoError(t, os.RemoveAll(filepath.Join(v.dir, "n1")))
	require.NoError(t, l.AddVoter("n1"))
	v.start("n1")
	v.admit("n1")
	v.stop("n1")
	v.stop("n2")
	v.start("n1")
	v.start("n2")
	require.Equal(t, after, origin(t, v.leader()), "it is bootstrapped again only once")
	v.holds(v.leader().Reader)
}

// A region with one voter whose disk was restored from an older copy does not assign numbers twice either.
func TestRecoveryNeverReusesNumbers(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	cfg := Config{Region: "us-east", Dir: dir, Shards: 1, SegmentBytes: segmentBytes, Logger: slog.New(slog.DiscardHandler)}
	l := open(t, dir, 1)
	id := room(t, l)
	before, logID := origin(t, shardOf(t, l, id)), l.ID()
	require.NoError(t, l.Close())
	require.Equal(t, logID, l.ID(), "another voter may ask after the log is closed")
	require.NoError(t, Recover(t.Context(), cfg, nil, nil))
	l = open(t, dir, 1)
	require.NotEqual(t, before, origin(t, shardOf(t, l, id)))
	require.NoError(t, l.Close())

	require.ErrorContains(t, Recover(t.Context(), cfg, os.DirFS(t.TempDir()), nil), "already contains a commit log")
	cfg.Dir = t.TempDir()
	require.ErrorContains(t, Recover(t.Context(), cfg, nil, nil), "want a former voter's data or a backup")
}

// A voter that has lost its disk and waits for the others has files, but no log. It can still start from a backup.
func TestAVoterThatOnlyWaitedHasNoLog(t *testing.T) {
	t.Parallel()
	v := newVoters(t)
	v.say(3)
	l := v.leader()
	backup := filepath.Join(t.TempDir(), "backup")
	_, err := WriteBackup(backup, "us-east", 1, func(int) (io.ReadCloser, int64, error) {
		made, err := l.Copy()
		require.NoError(t, err)
		return made, made.Size, nil
	})
	require.NoError(t, err)
	for _, name := range []string{"n1", "n2", "n3"} {
		v.stop(name)
	}
	for _, d := range []string{"raft", "state"} {
		require.NoError(t, makeDir(filepath.Join(v.dir, "n4", shardDir(0), d)))
	}
	require.ErrorContains(t, v.recover("n4", ""), "contains no commit log")
	require.NoError(t, v.recover("n4", backup))
	v.start("n4")
	v.holds(v.leader().Reader)
}

// An interrupted recovery is completed by the next one. Until then the log cannot be opened.
func TestInterruptedRecoveryIsFinished(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	cfg := Config{Region: "us-east", Dir: dir, Shards: 2, SegmentBytes: segmentBytes, Logger: slog.New(slog.DiscardHandler)}
	l := open(t, dir, 2)
	id := room(t, l)
	require.NoError(t, l.Close())
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	require.ErrorIs(t, Recover(ended, cfg, nil, nil), context.Canceled)
	_, err := Open(t.Context(), cfg)
	require.ErrorContains(t, err, "a recovery was interrupted")
	errOther := errors.New("another node runs")
	require.ErrorIs(t, Recover(t.Context(), cfg, nil, func() error { return errOther }), errOther)
	_, err = Open(t.Context(), cfg)
	require.ErrorContains(t, err, "a recovery was interrupted")
	require.NoError(t, Recover(t.Context(), cfg, nil, nil))
	l = open(t, dir, 2)
	c, err := shardOf(t, l, id).Conversation(id)
	require.NoError(t, err)
	require.Equal(t, "a room", c.Name)
	require.NoError(t, l.Close())
}

// A region can start from a backup alone.
func TestRecoverFromBackup(t *testing.T) {
	t.Parallel()
	v := newVoters(t)
	v.say(25)
	l := v.leader()
	before := origin(t, l)
	backup := filepath.Join(t.TempDir(), "backup")
	write := func(shard int) (io.ReadCloser, int64, error) {
		require.Zero(t, shard)
		made, err := l.Copy()
		require.NoError(t, err)
		return made, made.Size, nil
	}
	_, err := WriteBackup(backup, "us-east", 1, write)
	require.NoError(t, err)
	_, err = WriteBackup(backup, "us-east", 1, write)
	require.ErrorContains(t, err, "want a new directory")
	for _, name := range []string{"n1", "n2", "n3"} {
		v.stop(name)
	}

	require.NoError(t, v.recover("n4", backup))
	v.start("n4")
	v.holds(v.leader().Reader)
	require.NotEqual(t, before, origin(t, v.leader()))
	v.say(5)

	copied := filepath.Join(backup, shardDir(0))
	require.NoError(t, os.Truncate(copied, 100))
	require.ErrorContains(t, v.recover("n5", backup), "corrupt")
	require.ErrorContains(t, v.recover("n5", t.TempDir()), "not a backup")
	require.False(t, Exists(filepath.Join(v.dir, "n5")))
}
