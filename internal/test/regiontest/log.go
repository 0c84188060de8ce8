package regiontest

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/parley-chat/parley/region/commitlog"
	"github.com/parley-chat/parley/region/shard"
)

// Log is a commit log with the clients of its shards.
type Log struct {
	*commitlog.Log

	Set    shard.Set
	Config commitlog.Config // changes take effect in Reopen

	isOpen bool
}

// OpenLog opens a commit log, and closes it when the test ends. By default, it has one shard, belongs to the region aa,
// and is in a temporary directory. Without cfg.Peers, OpenLog waits until the log leads all shards.
func OpenLog(t testing.TB, cfg commitlog.Config) *Log {
	t.Helper()
	if cfg.Dir == "" {
		cfg.Dir = t.TempDir()
	}
	l, err := StartLog(t.Context(), cfg)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, l.Close()) })
	return l
}

// Open returns the shards of a new log from OpenLog. sharedVersion is as in commitlog.Config, and may be nil.
func Open(t testing.TB, count int, sharedVersion func() uint32) shard.Set {
	t.Helper()
	return OpenLog(t, commitlog.Config{Shards: count, SharedVersion: sharedVersion}).Set
}

// StartLog is OpenLog for examples, which have no testing.TB. The caller provides cfg.Dir, and closes the log.
func StartLog(ctx context.Context, cfg commitlog.Config) (*Log, error) {
	cfg.Region, cfg.Shards = cmp.Or(cfg.Region, "aa"), cmp.Or(cfg.Shards, 1)
	cfg.SegmentBytes = cmp.Or(cfg.SegmentBytes, 256<<10)
	cfg.Logger = cmp.Or(cfg.Logger, slog.New(slog.DiscardHandler))
	l := &Log{Config: cfg}
	if err := l.open(ctx); err != nil {
		return nil, errors.Join(err, l.Close())
	}
	return l, nil
}

func (l *Log) open(ctx context.Context) error {
	log, err := commitlog.Open(ctx, l.Config)
	if err != nil {
		return err
	}
	l.Log, l.Set, l.isOpen = log, nil, true
	for _, s := range log.Shards() {
		l.Set = append(l.Set, shard.Local(s))
	}
	if l.Config.Peers != nil {
		return nil
	}
	return log.WaitLeadership(ctx)
}

// Close closes the log, unless it is closed already.
func (l *Log) Close() error {
	if !l.isOpen {
		return nil
	}
	l.isOpen = false
	return l.Log.Close()
}

// Reopen closes the log if it is open, and opens it with Config. Earlier shards and their clients remain closed.
func (l *Log) Reopen(t testing.TB) {
	t.Helper()
	require.NoError(t, l.Close())
	require.NoError(t, l.open(t.Context()))
}

// Leads is the log's shard.LeadershipFunc.
func (l *Log) Leads(ctx context.Context, number int) (<-chan struct{}, error) {
	leader, err := l.Shard(number).WaitLeadership(ctx)
	if err != nil {
		return nil, err
	}
	return leader.Done(), nil
}
