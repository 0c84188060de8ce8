package commitlog

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/parley-chat/parley/internal/util/atomicfile"
	"github.com/parley-chat/parley/region/internal/disk"
)

// damageFile is a file in the log's folder with a damageRecord. A start doesn't read all of the state, so without this
// file a restart would forget the damage.
const damageFile = "damaged"

// damageRecord is the content of damageFile.
type damageRecord struct {
	File    string `json:"file"` // relative to the log's folder
	Problem string `json:"problem"`
	// IsOnlyVoter means that the voter may start. It then checks Files again.
	IsOnlyVoter bool     `json:"only_voter"`
	Files       []string `json:"files"` // File, and the damaged files that were found earlier
	// Progress has the shards that had started, by number. Earlier versions don't record it.
	Progress map[int]raftProgress `json:"progress"`
}

// raftProgress is what a voter may have confirmed to the other voters of a shard.
type raftProgress struct {
	Term uint64   `json:"term"`
	Last Position `json:"last"`
}

// keepsVoterOut reports whether the voter must stop, and may start only after checkReturn.
func (r damageRecord) keepsVoterOut() bool { return r.File != "" && !r.IsOnlyVoter }

func (r damageRecord) write(dir string) error {
	data, err := disk.MarshalChecked(r)
	if err != nil {
		return err
	}
	return writeFile(filepath.Join(dir, damageFile), append(data, '\n'))
}

// readDamageRecord returns the damage that was recorded for the log in a folder, or nil.
func readDamageRecord(dir string) (*damageRecord, error) {
	data, err := os.ReadFile(filepath.Join(dir, damageFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}

	r := &damageRecord{}
	if err := disk.UnmarshalChecked(data, r); err != nil {
		r = &damageRecord{File: damageFile, Problem: err.Error()}
	}
	return r, nil
}

// checkDamageRecord sets suspectFiles, and returns the damage that keeps this voter out of service. If the voter may
// return, it removes the record.
func (cfg *Config) checkDamageRecord(ctx context.Context) error {
	r, err := readDamageRecord(cfg.Dir)
	if r == nil {
		return err
	}
	if !Exists(cfg.Dir) { // the file has outlived its log
		return removeDamageRecord(cfg.Dir)
	}

	for _, file := range r.Files {
		cfg.suspectFiles = append(cfg.suspectFiles, filepath.Join(cfg.Dir, file))
	}
	if r.IsOnlyVoter || cfg.Peers == nil {
		return nil
	}

	cfg.Logger.Info("verifying the commit log, because this voter has found damage before", "file", r.File)
	if err := cfg.checkReturn(ctx, r); err != nil {
		return err
	}
	cfg.Logger.Warn("the commit log is intact and has lost nothing, so this voter returns: check the disk",
		"file", r.File, "problem", r.Problem)
	return removeDamageRecord(cfg.Dir)
}

// forgiveDamage lets a voter start despite recorded damage, after a recovery has made it the only voter.
// It adds the damaged files that the recovery has found.
func forgiveDamage(dir string, found []string) error {
	r, err := readDamageRecord(dir)
	if err != nil || (r == nil && len(found) == 0) {
		return err
	}
	if r == nil {
		r = &damageRecord{File: found[0]}
	}

	r.Files = append(r.Files, found...)
	r.IsOnlyVoter = true
	return r.write(dir)
}

// recordDamage writes damageFile, and reports whether anything has changed: either another file is damaged, or the
// voter must now stop.
func (cfg *Config) recordDamage(damage *disk.DamageError, isOnlyVoter bool) bool {
	f := cfg.faults
	f.recording.Lock()
	defer f.recording.Unlock()
	file, _ := filepath.Rel(cfg.Dir, damage.File) // it is in that folder
	if f.recorded.keepsVoterOut() || (isOnlyVoter && slices.Contains(f.recorded.Files, file)) {
		return false
	}

	f.recorded = damageRecord{
		File:        file,
		Problem:     damage.Err.Error(),
		IsOnlyVoter: isOnlyVoter,
		Files:       append(f.recorded.Files, file),
	}
	cfg.writeRecordLocked()
	return true
}

// recordFinalProgress updates the record of a voter that damage has stopped, once its shards are closed. Until then,
// they may have acknowledged more entries.
func (cfg *Config) recordFinalProgress() {
	f := cfg.faults
	f.recording.Lock()
	defer f.recording.Unlock()
	if f.recorded.keepsVoterOut() {
		cfg.writeRecordLocked()
	}
}

// writeRecordLocked writes damageFile, with the current progress of each shard that has started.
func (cfg *Config) writeRecordLocked() {
	f := cfg.faults
	f.recorded.Progress = make(map[int]raftProgress)
	for number := range f.started {
		if s := f.started[number].Load(); s != nil {
			f.recorded.Progress[number] = raftProgress{Term: s.raft.CurrentTerm(), Last: s.lastPosition()}
		}
	}

	if err := f.recorded.write(cfg.Dir); err != nil {
		cfg.Logger.Error("cannot record that the commit log is damaged: a restart would forget it", "err", err)
	}
}

// removeDamageRecord durably removes damageFile.
func removeDamageRecord(dir string) error {
	return errors.Join(os.RemoveAll(filepath.Join(dir, damageFile)), atomicfile.SyncDir(dir))
}
