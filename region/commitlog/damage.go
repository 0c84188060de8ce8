package commitlog

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"

	"github.com/hashicorp/raft"

	"github.com/parley-chat/parley/region/commitlog/engine"
	"github.com/parley-chat/parley/region/internal/disk"
)

// A voter that finds damage in its files stops, because the other voters have the same data, and stays out until its
// files verify: see damage_return.go. It deletes nothing, in case the others turn out to be damaged too. A shard's only
// voter continues for as long as it can apply entries.

// addRemedy adds what an operator has to do if err is damage to the log in dir.
func addRemedy(err error, dir string, isOnlyVoter bool) error {
	if disk.DamageOf(err) == nil {
		return err
	}
	restore := fmt.Sprintf(`see "Damaged disks" in the manual. If the file can't be repaired, `+
		"recover the region from a backup, and keep %s", filepath.Join(dir, "files"))
	if isOnlyVoter {
		return fmt.Errorf("%w. No other voter has this data: %s", err, restore)
	}
	return fmt.Errorf("%w. While the other voters are healthy, move data_dir (%s) aside and restart the node. "+
		"If there are none, %s", err, dir, restore)
}

// faults records what is wrong with the files of an open log. All shards share it.
type faults struct {
	tolerated atomic.Pointer[error] // damage to Raft's files, which lasts until a restart
	failure   atomic.Pointer[error] // see Config.OnFailure

	started [maxShards]atomic.Pointer[Shard] // the shards whose Raft has started, until they are dropped

	recording sync.Mutex // held while damageFile is written
	recorded  damageRecord
}

// Damage returns the data corruption or the failed read that this voter keeps running with, including the remedy, or
// nil.
func (l *Log) Damage() error {
	found := loadError(&l.cfg.faults.tolerated)
	for _, s := range l.Shards() {
		alarm := loadError(&s.damage.alarm)
		if found == nil || disk.DamageOf(alarm) != nil {
			found = alarm
		}
	}
	return found
}

// Failure returns the error that Config.OnFailure has received, or nil.
func (l *Log) Failure() error { return loadError(&l.cfg.faults.failure) }

// failure returns why this voter is out of service, or nil.
func (s *Shard) failure() error { return loadError(&s.damage.cfg.faults.failure) }

func loadError(p *atomic.Pointer[error]) error {
	if err := p.Load(); err != nil {
		return *err
	}
	return nil
}

// fail takes this voter out of service until it is restarted.
func (cfg *Config) fail(err error) {
	if cfg.faults.failure.CompareAndSwap(nil, &err) && cfg.OnFailure != nil {
		cfg.OnFailure(err)
	}
}

// tolerate reports damage to the operator, and leaves the voter running.
func (cfg *Config) tolerate(err error) {
	cfg.faults.tolerated.Store(&err)
	cfg.logTolerated(err)
}

func (cfg *Config) logTolerated(err error) {
	cfg.Logger.Error("the commit log is damaged: continuing, because this is the region's only voter", "err", err)
}

// damageHandler acts on the damage in one shard's files.
type damageHandler struct {
	cfg   *Config
	shard atomic.Pointer[Shard]            // nil until Raft has started, and so knows the voters
	early atomic.Pointer[disk.DamageError] // damage found before Raft started

	alarm   atomic.Pointer[error] // see damage_alarm.go; each failure stores a new pointer
	alarmed chan struct{}         // has a signal after alarm was set
}

// start returns the damage that was found so far, if it keeps the shard from starting.
func (h *damageHandler) start(s *Shard) error {
	h.cfg.faults.started[s.number].Store(s)
	h.shard.Store(s)
	damage := h.early.Load()
	if damage == nil {
		return nil
	}
	if !s.isOnlyVoter() {
		h.cfg.recordDamage(damage, false)
		return damage
	}
	h.report(damage)
	return nil
}

// observe is called by a goroutine whose read of a file is about to fail. An I/O error may be transient, so it only
// makes other voters lead for a while.
func (h *damageHandler) observe(err error) {
	damage := disk.DamageOf(err)
	s := h.shard.Load()
	switch {
	case damage != nil:
		h.report(damage)
	case s == nil:
	case !errors.Is(err, syscall.EIO) && !engine.IsReadError(err):
	case !s.isOnlyVoter():
		s.disk.ReportAttempt(s.dir+" read", err)
	default:
		h.raiseAlarm(fmt.Errorf("%w. This alert ends once the file verifies", disk.Explain(h.cfg.Dir, err)))
	}
}

// report stops the voter, or only alerts the operator if there is no other voter.
func (h *damageHandler) report(damage *disk.DamageError) {
	h.early.CompareAndSwap(nil, damage)
	s := h.shard.Load()
	switch {
	case s == nil:
	case s.stopped.Err() != nil: // the shard is closed, so its files may have been removed
	case !s.isOnlyVoter():
		h.stop(damage)
	case isStateFile(damage.File):
		h.raiseAlarm(addRemedy(damage, h.cfg.Dir, true))
		h.cfg.recordDamage(damage, true)
	case h.cfg.recordDamage(damage, true):
		h.cfg.tolerate(addRemedy(damage, h.cfg.Dir, true))
	}
}

// stop takes the voter out of service, even if it is the only one.
func (h *damageHandler) stop(damage *disk.DamageError) {
	s := h.shard.Load()
	isOnlyVoter := h.cfg.Peers == nil || (s != nil && s.isOnlyVoter())
	h.cfg.recordDamage(damage, isOnlyVoter || s == nil) // if that is unknown, the next start decides
	h.cfg.fail(addRemedy(damage, h.cfg.Dir, isOnlyVoter))
	if s != nil {
		s.cancelLeader()
	}
}

// stopAfter stops the voter if the disk has kept it from applying an entry. After an I/O error, the next start tries
// again.
func (h *damageHandler) stopAfter(err error) {
	if damage := engine.DamageOf(err); damage != nil {
		h.stop(damage)
	} else if disk.IsIOError(err) {
		h.cfg.fail(fmt.Errorf("cannot apply the commit log: %w", disk.Explain(h.cfg.Dir, err)))
	}
}

// IsOnlyVoter reports whether this node holds all shards, and no other node has a vote in any. It doesn't wait for the
// disk.
func (l *Log) IsOnlyVoter() bool {
	shards := l.Shards()
	return len(shards) == l.count && !slices.ContainsFunc(shards, func(s *Shard) bool { return !s.isOnlyVoter() })
}

// isOnlyVoter reports whether this node is the only one with a vote in the shard.
func (s *Shard) isOnlyVoter() bool {
	return hasOnlyVoter(s.raft.GetConfiguration().Configuration(), s.name)
}

func hasOnlyVoter(c raft.Configuration, name string) bool {
	return len(c.Servers) > 0 && !slices.ContainsFunc(c.Servers, func(v raft.Server) bool {
		return v.Suffrage == raft.Voter && string(v.ID) != name
	})
}
