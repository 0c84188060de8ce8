package commitlog

import (
	"errors"
	"path/filepath"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/parley-chat/parley/internal/util/retry"
	"github.com/parley-chat/parley/region/internal/disk"
)

// A shard's only voter raises an alarm after an I/O error, or if a read finds damage in the state. The fault may have
// been in that one read, so the voter keeps reading the files again, and ends the alarm once they verify.

// The wait before each of those checks doubles from minRecheckWait to maxRecheckWait.
const (
	minRecheckWait = 5 * time.Second
	maxRecheckWait = time.Minute
)

// raiseAlarm reports a failure to the operator. An I/O error doesn't replace damage.
func (h *damageHandler) raiseAlarm(err error) {
	before := loadError(&h.alarm)
	wasDamage := disk.DamageOf(before) != nil
	isDamage := disk.DamageOf(err) != nil
	switch {
	case wasDamage && !isDamage:
		err = before
	case before == nil, isDamage && !wasDamage:
		h.cfg.logTolerated(err)
	}

	h.alarm.Store(&err)
	select {
	case h.alarmed <- struct{}{}:
	default: // already signaled
	}
}

// recheckAfterAlarms ends each alarm once the shard's files verify, until the shard is closed.
func (s *Shard) recheckAfterAlarms() {
	for {
		select {
		case <-s.damage.alarmed:
		case <-s.stopped.Done():
			return
		}

		for wait := minRecheckWait; s.damage.alarm.Load() != nil; wait = min(2*wait, maxRecheckWait) {
			if !retry.Sleep(s.stopped, wait) {
				return
			}
			alarm := s.damage.alarm.Load()
			if err := s.recheckFiles(); err != nil {
				s.log.Debug("the commit log's files don't verify yet", "err", err)
				continue
			}
			s.endAlarm(alarm)
		}
	}
}

// recheckFiles reads again whatever may have raised the alarm.
func (s *Shard) recheckFiles() error {
	if err := s.disk.Err(); err != nil { // the state's check writes
		return err
	}
	if err := s.state.Recheck(s.snapshots.path(workPrefix + "recheck")); err != nil {
		return err
	}

	first, err := s.wal.FirstIndex()
	if err != nil {
		return err
	}
	last, err := s.wal.LastIndex()
	if err != nil {
		return err
	}
	for index := first; index <= last && s.stopped.Err() == nil; index++ {
		err := s.wal.GetLog(index, &raft.Log{})
		if err != nil && !errors.Is(err, raft.ErrLogNotFound) { // the log may be truncated meanwhile
			return err
		}
	}
	return s.stopped.Err()
}

// endAlarm ends an alarm, unless it was raised again, and removes the shard's state from damageFile.
func (s *Shard) endAlarm(alarm *error) {
	cfg := s.damage.cfg
	f := cfg.faults
	f.recording.Lock()
	defer f.recording.Unlock()
	if f.recorded.keepsVoterOut() || !s.damage.alarm.CompareAndSwap(alarm, nil) {
		return
	}
	s.log.Info("the commit log's files have verified: the failure was temporary", "failure", *alarm)
	if len(f.recorded.Files) == 0 {
		return
	}

	f.recorded.Files = slices.DeleteFunc(f.recorded.Files, func(name string) bool {
		return isInFolder(name, filepath.Join(shardDir(s.number), "state"))
	})
	if len(f.recorded.Files) > 0 {
		cfg.writeRecordLocked()
	} else if err := removeDamageRecord(cfg.Dir); err != nil {
		s.log.Warn("cannot remove the record of damage: the next start verifies the files again", "err", err)
	}
}
