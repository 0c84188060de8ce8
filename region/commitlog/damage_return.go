package commitlog

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/parley-chat/parley/region/internal/disk"
)

// A voter that damage has stopped may return, because the fault may have been in one read rather than in the file.
// Intact files aren't enough for that: somebody may have replaced them with an older copy, and a Raft log that has lost
// its end can look like one whose last write was torn. Such a voter could elect a leader that lacks committed entries.
// So each shard must also have reached the progress in the damageRecord.

// checkReturn returns nil if all files of a closed log are intact, and the voter has lost nothing since r was written.
func (cfg Config) checkReturn(ctx context.Context, r *damageRecord) error {
	if len(r.Progress) == 0 && !isStateFile(r.File) { // nothing says what Raft's files had
		return &disk.DamageError{File: filepath.Join(cfg.Dir, r.File), Err: errors.New(r.Problem)}
	}

	held, err := cfg.listHeld(r)
	if err != nil {
		return err
	}
	for i, number := range held {
		if isInFolder(r.File, shardDir(number)) { // first, so that a node that keeps restarting reads little
			held[0], held[i] = held[i], held[0]
		}
	}

	for _, number := range held {
		if err := cfg.checkShardReturns(ctx, number, r.Progress[number]); err != nil {
			return fmt.Errorf("commit log shard %d: %w", number, err)
		}
	}
	return nil
}

// listHeld returns the shards that a closed log must have.
func (cfg Config) listHeld(r *damageRecord) (held []int, err error) {
	m, err := readManifest(cfg.Dir)
	if err != nil {
		return nil, err
	}
	if m != nil {
		return m.Held, nil
	}

	count, err := loadShardCount(cfg.Dir, cfg.Shards)
	for number := range r.Progress {
		count = max(count, number+1)
	}
	for number := range count {
		held = append(held, number)
	}
	return held, err
}

// checkShardReturns is checkReturn for one shard.
func (cfg Config) checkShardReturns(ctx context.Context, number int, had raftProgress) error {
	c := &candidate{dir: shardDir(number)}
	dir := filepath.Join(cfg.Dir, c.dir)
	if _, err := os.Stat(dir); err != nil {
		return disk.Damaged(dir, err)
	}
	if err := cfg.verify(ctx, c, number); err != nil {
		return err
	}

	var lost error
	switch {
	case c.last.Compare(had.Last) < 0:
		lost = fmt.Errorf("it ends at entry %d of term %d, but had entry %d of term %d",
			c.last.Index, c.last.Term, had.Last.Index, had.Last.Term)
	case c.term < had.Term:
		lost = fmt.Errorf("it is in term %d, but had reached term %d", c.term, had.Term)
	default:
		return cfg.abstain(dir, c.term)
	}
	return disk.Damaged(filepath.Join(dir, "raft"), lost)
}

// abstain keeps the shard in dir from voting in a term. Its progress doesn't show whether it has lost a vote there.
func (cfg Config) abstain(dir string, term uint64) error {
	log, err := cfg.openRaft(dir)
	if err != nil {
		return err
	}
	return errors.Join(log.SetUint64(lastVoteTerm, term), log.Close())
}

// isStateFile reports whether a file belongs to a shard's state.
func isStateFile(name string) bool { return filepath.Base(filepath.Dir(name)) == "state" }

func isInFolder(name, dir string) bool {
	return strings.HasPrefix(name, dir+string(filepath.Separator))
}
