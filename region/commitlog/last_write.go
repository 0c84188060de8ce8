package commitlog

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/hashicorp/raft"

	"github.com/parley-chat/parley/region/commitlog/logpb"
)

// LastWrite returns when a leader wrote the latest entry that this voter has, in Unix milliseconds by that leader's
// clock, or 0 if it has none. The shard had a majority at that time.
func (l *Log) LastWrite() (latest int64, err error) {
	for _, s := range l.Shards() {
		if !s.acquire() {
			return 0, ErrUnavailable
		}
		at, err := lastWrite(s.behind)
		s.release()
		if err != nil {
			return 0, fmt.Errorf("commit log shard %d: %w", s.number, err)
		}
		latest = max(latest, at)
	}
	return latest, nil
}

// ReadLastWrite is Log.LastWrite for a log that is not open.
func ReadLastWrite(cfg Config) (latest int64, err error) {
	l, err := openWith(context.Background(), cfg, func(l *Log) error {
		for i := range maxShards {
			dir := filepath.Join(cfg.Dir, shardDir(i))
			if !hasShardFiles(dir) {
				continue
			}

			log, err := l.cfg.openRaft(dir)
			if err != nil {
				return fmt.Errorf("commit log shard %d: %w", i, err)
			}
			at, err := lastWrite(log)
			if err := errors.Join(err, log.Close()); err != nil {
				return fmt.Errorf("commit log shard %d: %w", i, err)
			}
			latest = max(latest, at)
		}
		return nil
	})
	if err != nil {
		return 0, err
	}
	return latest, l.Close()
}

// lastWrite returns the time of the last entry that is not one of Raft's own, or 0.
func lastWrite(log raft.LogStore) (int64, error) {
	first, err := log.FirstIndex()
	if err != nil {
		return 0, err
	}
	last, err := log.LastIndex()
	if err != nil {
		return 0, err
	}

	for i := last; i >= max(first, 1); i-- {
		var l raft.Log
		if err := log.GetLog(i, &l); err != nil {
			return 0, err
		}
		if l.Type == raft.LogCommand {
			var e logpb.Entry
			err := e.UnmarshalVT(l.Data)
			return e.GetNow(), err
		}
	}
	return 0, nil
}
