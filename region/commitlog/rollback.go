package commitlog

import (
	"errors"
	"fmt"
	"path/filepath"

	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
)

// Rollback returns the evidence that the shard's disks were replaced by an earlier copy, or nil. Such a shard refuses
// all commands: see state/replica_rollback.go. The caller must not change the result.
func (s *Shard) Rollback() *logpb.Rollback { return s.state.Rollback() }

// CheckRollback returns an error that wraps ErrUnavailable if the shard was rolled back.
func (l LeaderView) CheckRollback() error {
	if r := l.shard.Rollback(); r != nil {
		return fmt.Errorf("%w: %s", ErrUnavailable, state.DescribeRollback(r))
	}
	return nil
}

// checkRecoverable returns an error if a shard has issued event IDs since its history diverged from a reader's. A new
// origin wouldn't revoke those IDs, so the regions would keep different events under one ID.
func (cfg Config) checkRecoverable(number int) (err error) {
	st, err := cfg.openState(filepath.Join(cfg.Dir, shardDir(number)))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, st.Close()) }()

	r := st.Rollback()
	if r.GetIsRemoved() {
		return fmt.Errorf("%s, so it can't be recovered: to add the region again, empty %s",
			state.DescribeRollback(r), cfg.Dir)
	}
	if !r.GetHasEvents() {
		return nil
	}
	if r.GetIsSecondCopy() {
		return fmt.Errorf("commit log shard %d: %s. This node has accepted events since that copy was made, which may "+
			"have the same IDs as the copy's, so this data can't be recovered: replace %s with the copy's data, or "+
			"empty it and recover from a backup that was taken before the copy was made",
			number, state.DescribeRollback(r), cfg.Dir)
	}
	return fmt.Errorf("commit log shard %d: %s. It may have reused their event IDs since, so this data can't be "+
		"recovered: replace %s with that earlier copy again, or empty it and recover from a backup that was "+
		"taken before the rollback", number, state.DescribeRollback(r), cfg.Dir)
}
