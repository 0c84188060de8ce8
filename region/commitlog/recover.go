package commitlog

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"

	"github.com/parley-chat/parley/internal/util/atomicfile"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/commitlog/state"
	"github.com/parley-chat/parley/region/internal/disk"
)

// recoveryFile is a file in the log's folder that exists while a recovery is in progress.
const recoveryFile = "recovery"

// recovery is the content of recoveryFile.
type recovery struct {
	Terms    []uint64 // for each shard, a term higher than any in which the former voters may have written
	Restored bool     // the shards in restoreFolder are to replace the log's shards
	Complete bool     // the states have applied all entries of the logs, which are not needed any more
	// Sources has the directory of each shard's best copy, relative to the log's. It is empty if all shards come from
	// the same place.
	Sources  []string
	FormerID LogID // for shards that have no copy

	// These paths are relative to the log's directory.
	Kept         []string // damaged copies that are not among the Sources, and have yet to be moved into KeptIn
	KeptIn       string   // a folder that MovedAside lists
	DamagedFiles []string // of the Sources, once they are in place
}

// Recover restarts a log with this node as its only voter, from the node's own data or, if backup is not nil, from a
// backup. It is for a region whose other voters are lost permanently.
//
// If the log is sparse, or its directory has a survivorsDir, Recover instead takes the most complete copy of each shard
// from the node's own data, the survivors' and the backup. It returns a *MissingShardsError if a shard has none, unless
// Config.AllowEmptyShards is set. The recovered log holds all shards. If the shards were placed, Recover returns an
// *OmittedVotersError while it lacks the data of a voter that is not lost, even if it has only a backup. An intact
// copy goes before any damaged one: see survivors_damaged.go.
//
// The log gets a new bootstrap and origin, because the lost voters may have assigned numbers that are unknown here. No
// other node of the region may run. Recover calls confirm before it ends, to check once more that no other node is
// running; nil means no check. If confirm returns an error, the recovery counts as interrupted. An interrupted recovery
// is continued by the next call; until then Open fails.
func Recover(ctx context.Context, cfg Config, backup fs.FS, confirm func() error) (err error) {
	cfg.setDefaults()
	cfg.Peers = nil // no other voter may be reached before the new bootstrap

	if err := makeDir(cfg.Dir); err != nil {
		return err
	}
	lock, err := lockDir(cfg.Dir)
	if err != nil {
		return disk.Explain(cfg.Dir, err)
	}
	defer func() { err = errors.Join(err, lock.Close()) }()

	cfg.disk, err = disk.Watch(disk.Config{Dir: cfg.Dir, FS: cfg.FS, Reserve: cfg.ReserveBytes, Logger: cfg.Logger})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, cfg.disk.Close()) }()

	r, err := readRecovery(cfg.Dir)
	if err != nil {
		return err
	}
	if r == nil {
		if r, err = cfg.planRecovery(ctx, backup); err != nil {
			return err
		}
		if err := r.write(cfg.Dir); err != nil {
			return err
		}
	}

	if !r.Complete { // from here on the states may hold entries that no majority had
		if err := r.gather(cfg.Dir); err != nil {
			return err
		}
		for i := range r.Terms {
			if err := cfg.replayOrSalvage(filepath.Join(cfg.Dir, shardDir(i))); err != nil {
				return fmt.Errorf("commit log shard %d: %w", i, err)
			}
		}
		r.Complete = true
		if err := r.write(cfg.Dir); err != nil {
			return err
		}
	}

	if r.Restored {
		if err := installRestored(cfg.Dir, len(r.Terms)); err != nil {
			return err
		}
	}

	for i := range r.Terms {
		if err := cfg.checkRecoverable(i); err != nil {
			return err
		}
	}

	cfg.formerID = r.FormerID
	for i, term := range r.Terms {
		if err := cfg.rebootstrapShard(ctx, i, len(r.Terms), term); err != nil {
			return fmt.Errorf("bootstrap shard %d again: %w", i, err)
		}
	}

	if err := writeOwner(cfg, false); err != nil {
		return err
	}
	if err := forgiveDamage(cfg.Dir, r.DamagedFiles); err != nil {
		return err
	}

	if confirm != nil {
		if err := confirm(); err != nil {
			return err
		}
	}

	if len(r.Sources) > 0 { // no purge would reach the copies that were not chosen
		if err := os.RemoveAll(filepath.Join(cfg.Dir, survivorsDir)); err != nil {
			return err
		}
	}
	if err := os.Remove(filepath.Join(cfg.Dir, recoveryFile)); err != nil {
		return err
	}
	return atomicfile.SyncDir(cfg.Dir)
}

// readRecovery returns the recovery in progress in a folder, or nil.
func readRecovery(dir string) (*recovery, error) {
	data, err := os.ReadFile(filepath.Join(dir, recoveryFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	r := &recovery{}
	return r, json.Unmarshal(data, r)
}

func (r *recovery) write(dir string) error {
	data, err := json.Marshal(r)
	if err != nil {
		return err
	}
	return writeFile(filepath.Join(dir, recoveryFile), data)
}

// planRecovery determines how to recover the log. It does not change an existing log.
func (cfg Config) planRecovery(ctx context.Context, backup fs.FS) (*recovery, error) {
	if hasScatteredShards(cfg.Dir) {
		return cfg.planGathering(ctx, backup)
	}

	hasLog, err := cfg.hasLog()
	switch {
	case err != nil:
		return nil, err
	case backup == nil && !hasLog:
		return nil, fmt.Errorf("%s contains no commit log: want a former voter's data or a backup", cfg.Dir)
	case backup != nil && hasLog:
		return nil, fmt.Errorf("%s already contains a commit log: want an empty directory to restore a backup into",
			cfg.Dir)
	case backup != nil:
		shards, err := cfg.restoreChecked(backup, []string{"."})
		if err != nil {
			return nil, err
		}
		return &recovery{Terms: slices.Repeat([]uint64{1}, shards), Restored: true, Complete: true}, nil
	}

	shards, err := loadShardCount(cfg.Dir, cfg.Shards)
	if err != nil {
		return nil, err
	}
	r := &recovery{Terms: make([]uint64, shards)}
	for i := range shards {
		if r.Terms[i], err = cfg.checkShard(i, shards); err != nil {
			return nil, fmt.Errorf("commit log shard %d: %w", i, err)
		}
	}
	return r, nil
}

// hasLog reports whether the folder has a log, or at least a shard of one. The empty files of a voter that waited for
// the others do not count.
func (cfg Config) hasLog() (bool, error) {
	for i := range maxShards {
		dir := filepath.Join(cfg.Dir, shardDir(i))
		if files, err := os.ReadDir(dir); err != nil || len(files) == 0 {
			continue
		}

		found, err := cfg.hasEntries(dir)
		if disk.DamageOf(err) != nil {
			return true, nil
		}
		if err != nil || found {
			return found, err
		}
	}
	return false, nil
}

// hasEntries reports whether the folder of a shard has any data.
func (cfg Config) hasEntries(dir string) (found bool, err error) {
	for _, d := range []string{"raft", "state"} {
		if err := makeDir(filepath.Join(dir, d)); err != nil {
			return false, err
		}
	}

	st, err := cfg.openState(dir)
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, st.Close()) }()

	log, err := cfg.openRaft(dir)
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, log.Close()) }()

	meta, err := st.Meta()
	if err != nil {
		return false, err
	}
	last, err := log.LastIndex()
	return last > 0 || meta.GetApplied() > 0 || meta.GetBootstrap() != nil, err
}

// checkShard checks that a folder contains the shard that it is named after, and returns a term higher than any in that
// shard's log.
func (cfg Config) checkShard(number, shards int) (term uint64, err error) {
	dir := filepath.Join(cfg.Dir, shardDir(number))
	st, err := cfg.openState(dir)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, st.Close()) }()

	meta, err := st.Meta()
	if err != nil {
		return 0, err
	}
	switch b := meta.GetBootstrap(); {
	case b == nil:
		return 0, errors.New("this node has no data for the shard: use another voter's data")
	case int(b.GetShard()) != number || int(b.GetShards()) != shards:
		return 0, fmt.Errorf("found shard %d of %d, want shard %d of %d: use another voter's data",
			b.GetShard(), b.GetShards(), number, shards)
	}

	log, err := cfg.openRaft(dir)
	if isRaftDamage(err, dir) {
		return 1, nil // as for a backup: the new bootstrap keeps the former voters out
	}
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, log.Close()) }()

	last, err := log.LastIndex()
	if err != nil {
		return 0, err
	}
	term, err = log.GetUint64(currentTerm)
	cfg.Logger.Info("recovering a shard from this voter's data",
		"shard", number, "last_entry", max(last, meta.GetApplied()), "term", term)
	return term + 1, err
}

// replayOrSalvage is replayShard, but stops at the first damaged entry if Raft's files are damaged.
func (cfg Config) replayOrSalvage(dir string) error {
	err := cfg.replayShard(dir)
	if isRaftDamage(err, dir) {
		cfg.Logger.Warn("recovering from a damaged Raft log", "err", err)
		_, err = cfg.salvage(dir, true)
	}
	return err
}

// replayShard applies all entries in the log of a shard, whether a majority had them or not.
func (cfg Config) replayShard(dir string) (err error) {
	st, err := cfg.openState(dir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, st.Close()) }()

	log, err := cfg.openRaft(dir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, log.Close()) }()

	if _, err := openSnapshots(vfs.Default, filepath.Join(dir, "snapshots"), st, log, cfg.Logger); err != nil {
		return err
	}
	if err := replay(log, st); err != nil {
		return err
	}
	return st.Flush()
}

// replay applies the entries of the log that the state has not applied.
func replay(log raft.LogStore, st *state.State) error {
	meta, err := st.Meta()
	if err != nil {
		return err
	}
	last, err := log.LastIndex()
	if err != nil {
		return err
	}

	for i := meta.GetApplied() + 1; i <= last; i++ {
		var l raft.Log
		if err := log.GetLog(i, &l); err != nil {
			return err
		}
		if err := replayEntry(&l, st); err != nil {
			return err
		}
	}
	return nil
}

func replayEntry(l *raft.Log, st *state.State) error {
	if l.Type != raft.LogCommand {
		return nil
	}

	e := &logpb.Entry{}
	if err := e.UnmarshalVT(l.Data); err != nil {
		return err
	}
	_, _, err := st.Apply([]state.Entry{{Index: l.Index, Decoded: e}})
	return err
}

// rebootstrapShard replaces the log of a shard with a new one that continues the state, has this node as its only
// voter, and has a new bootstrap.
func (cfg Config) rebootstrapShard(ctx context.Context, number, shards int, term uint64) error {
	if err := cfg.resetLog(filepath.Join(cfg.Dir, shardDir(number)), term); err != nil {
		return err
	}

	cfg.rebootstrap = true
	s, err := openShard(ctx, cfg, number, shards)
	if err != nil {
		return err
	}
	_, err = s.WaitLeadership(ctx)
	return errors.Join(err, s.close())
}

// resetLog replaces the log of a shard with an empty one that starts after the last entry in the state.
func (cfg Config) resetLog(dir string, term uint64) error {
	if err := cfg.createRaftFiles(dir, term); err != nil {
		return err
	}
	return errors.Join(os.RemoveAll(filepath.Join(dir, salvagedFile)), atomicfile.SyncDir(dir))
}

func (cfg Config) createRaftFiles(dir string, term uint64) (err error) {
	st, err := cfg.openState(dir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, st.Close()) }()
	meta, err := st.Meta()
	if err != nil {
		return err
	}

	for _, name := range raftFolders {
		if err := os.RemoveAll(filepath.Join(dir, name)); err != nil {
			return err
		}
		if err := makeDir(filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	if meta.GetApplied() == 0 {
		return nil // no copy survived, so the shard starts empty
	}

	log, err := cfg.openRaft(dir)
	if err != nil {
		return err
	}
	if err := errors.Join(log.SetUint64(currentTerm, term), log.Close()); err != nil {
		return err
	}

	s := &snapshots{fs: vfs.Default, dir: filepath.Join(dir, "snapshots"), state: st}
	configuration := raft.Configuration{
		Servers: []raft.Server{{ID: raft.ServerID(cfg.Node), Address: raft.ServerAddress(cfg.Node)}},
	}
	return s.writeMarkLocked(&flushMark{Applied: meta.GetApplied(), Meta: raft.SnapshotMeta{
		Version:            raft.SnapshotVersionMax,
		ID:                 "recovered",
		Index:              meta.GetApplied(),
		Term:               term,
		Configuration:      configuration,
		ConfigurationIndex: 1,
	}})
}
