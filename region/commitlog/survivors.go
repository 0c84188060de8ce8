package commitlog

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"

	"github.com/parley-chat/parley/internal/util/atomicfile"
	"github.com/parley-chat/parley/region/commitlog/engine"
	"github.com/parley-chat/parley/region/commitlog/logpb"
	"github.com/parley-chat/parley/region/internal/disk"
)

// survivorsDir is the directory in a log's directory into which an operator copies the data of other voters before a
// recovery, each into its own subdirectory. The recovery takes what it needs, and deletes the rest.
const survivorsDir = "survivors"

// MissingShardsError means that a recovery found no copy of some shards. It has changed nothing.
type MissingShardsError struct {
	Shards []int
	Dir    string // where the recovery looks for the data of other voters
}

// Error names the shards, and says where to put their data.
func (e *MissingShardsError) Error() string {
	return fmt.Sprintf("no copy of shards %v: copy the data_dir of each other surviving voter to %s",
		e.Shards, filepath.Join(e.Dir, "NODE"))
}

// candidate is a copy of a shard from which a recovery could continue.
type candidate struct {
	dir      string // relative to the log's directory
	isBackup bool
	id       LogID // of the shard
	shards   int
	applied  uint64   // the state includes the entries up to this one, which are all committed
	last     Position // of the last entry, committed or not; an old backup has no term
	term     uint64   // Raft's current term

	damage        *disk.DamageError // nil if the copy is intact
	had           Position          // of a damaged copy's last entry, which may be lost; see unknownEnd
	isSalvageable bool              // only Raft's files are damaged
}

// lastIndex returns the last entry that the copy has in its state or its log.
func (c *candidate) lastIndex() uint64 { return max(c.applied, c.last.Index) }

// setMeta fills in what the copy's state says, and checks that it belongs to the given shard.
func (c *candidate) setMeta(meta *logpb.Meta, number int) error {
	b := meta.GetBootstrap()
	if b != nil && int(b.GetShard()) != number {
		return fmt.Errorf("found shard %d, want shard %d", b.GetShard(), number)
	}
	c.id = IDOf(b)
	c.shards = int(b.GetShards())
	c.applied = meta.GetApplied()
	return nil
}

// usable leaves out the copies whose state can't be opened, or hasn't received any of the shard.
func usable(all []*candidate) []*candidate {
	return slices.DeleteFunc(slices.Clone(all), func(c *candidate) bool { return c.id.FirstOrigin == "" })
}

// bestCandidate returns the copy of a shard that loses the least, or nil if there is none. It returns a copy with a
// damaged state only if there is no other.
func bestCandidate(all []*candidate) (*candidate, error) {
	all = usable(all)
	if len(all) == 0 {
		return nil, nil
	}

	first := all[0] // a voter's copy, unless there is only the backup
	for _, c := range all {
		if c.id.FirstOrigin != first.id.FirstOrigin && !c.isBackup {
			return nil, fmt.Errorf(
				"%s and %s belong to different commit logs: remove the one that the region did not use",
				first.dir, c.dir)
		}
	}
	all = slices.DeleteFunc(all, func(c *candidate) bool { return c.id.FirstOrigin != first.id.FirstOrigin })
	if intact := slices.DeleteFunc(slices.Clone(all), (*candidate).hasDamagedState); len(intact) > 0 {
		all = intact
	}

	// By Raft's rule, the greatest last position has every committed entry that any of the logs has.
	best := slices.MaxFunc(all, func(a, b *candidate) int {
		return cmp.Or(cmp.Compare(a.id.BootstrappedAt, b.id.BootstrappedAt), a.last.Compare(b.last))
	})
	for _, c := range all { // a backup or a snapshot has committed entries that no log accounts for
		if c.id == best.id && c.applied > best.lastIndex() {
			best = c
		}
	}
	for _, c := range all {
		isAsComplete := c.id == best.id && c.last == best.last && c.lastIndex() == best.lastIndex()
		if isAsComplete && best.isDamaged() && !c.isDamaged() {
			best = c
		}
	}
	return best, nil
}

// hasScatteredShards reports whether a recovery must choose the source of each shard separately.
func hasScatteredShards(dir string) bool {
	_, err := os.Lstat(filepath.Join(dir, survivorsDir))
	return err == nil || IsSparse(dir)
}

// planGathering chooses the best copy of each shard among this voter's, the survivors' and the backup's.
func (cfg Config) planGathering(ctx context.Context, backup fs.FS) (_ *recovery, err error) {
	defer func() {
		if err != nil {
			err = errors.Join(err, os.RemoveAll(filepath.Join(cfg.Dir, restoreFolder)))
		}
	}()

	candidates, err := cfg.findCandidates(ctx, backup)
	if err != nil {
		return nil, err
	}
	all := usable(slices.Concat(candidates[:]...))
	if len(all) == 0 {
		return nil, fmt.Errorf("%s contains no shard: want a former voter's data or a backup", cfg.Dir)
	}

	r := &recovery{KeptIn: "damaged-" + time.Now().UTC().Format(asideTime)}
	shards := all[0].shards
	for _, c := range all {
		if c.shards != shards {
			return nil, fmt.Errorf("%s is one of %d shards, but %s is one of %d: want data of the same commit log",
				all[0].dir, shards, c.dir, c.shards)
		}
		if c.id.BootstrappedAt > r.FormerID.BootstrappedAt {
			r.FormerID = c.id
		}
	}

	var missing []int
	for number := range shards {
		best, err := bestCandidate(candidates[number])
		if err != nil {
			return nil, err
		}
		if best == nil {
			missing = append(missing, number)
			best = &candidate{dir: filepath.Join(restoreFolder, shardDir(number))}
		} else {
			cfg.Logger.Info("chose the most complete copy of a shard", "shard", number, "from", best.dir,
				"is_backup", best.isBackup, "last_entry", best.lastIndex(), "copies", len(candidates[number]))
		}
		cfg.planDamaged(r, number, best, candidates[number])
		r.Sources = append(r.Sources, best.dir)
		r.Terms = append(r.Terms, best.term+1)
	}

	if len(missing) > 0 && !cfg.AllowEmptyShards {
		return nil, &MissingShardsError{Shards: missing, Dir: filepath.Join(cfg.Dir, survivorsDir)}
	}
	for _, number := range missing {
		cfg.Logger.Warn("no copy of a shard survived: it starts empty", "shard", number)
		if err := makeDir(filepath.Join(cfg.Dir, r.Sources[number])); err != nil {
			return nil, err
		}
	}
	return r, nil
}

// findCandidates returns the copies of each shard by its number: this voter's, the survivors', and the backup's, which
// it restores into restoreFolder.
func (cfg Config) findCandidates(ctx context.Context, backup fs.FS) (found [maxShards][]*candidate, err error) {
	if err := os.RemoveAll(filepath.Join(cfg.Dir, restoreFolder)); err != nil {
		return found, err
	}

	logs, err := cfg.listSurvivors()
	if err != nil {
		return found, err
	}
	logs = slices.Insert(logs, 0, ".")
	if err := cfg.checkOmitted(logs, nil); err != nil { // before the backup, which may take long
		return found, err
	}

	if backup != nil {
		if _, err := cfg.restoreChecked(backup, logs); err != nil {
			return found, err
		}
		logs = append(logs, restoreFolder)
	}

	for _, log := range logs {
		m, err := readManifest(filepath.Join(cfg.Dir, log))
		if err != nil {
			return found, fmt.Errorf("%w: copy it again, or remove it", err)
		}
		for number := range maxShards {
			c := &candidate{dir: filepath.Join(log, shardDir(number)), isBackup: log == restoreFolder}
			dir := filepath.Join(cfg.Dir, c.dir)
			if _, err := os.Stat(dir); (m == nil && errors.Is(err, fs.ErrNotExist)) ||
				(m != nil && !slices.Contains(m.Held, number)) { // what is left of a dropped shard may be half deleted
				continue
			}

			if c.isBackup {
				err = cfg.inspect(c, number)
			} else {
				err = cfg.assess(ctx, c, number)
			}
			if err != nil {
				return found, fmt.Errorf("%s: %w: copy it again, or remove it to recover without it", dir, err)
			}
			if c.isBackup {
				c.last.Index = c.applied
				if c.last.Term, err = backupTerm(backup, number); err != nil {
					return found, fmt.Errorf("read the backup: %w", err)
				}
			}

			found[number] = append(found[number], c)
		}
	}
	return found, nil
}

// listSurvivors returns the directories in survivorsDir, relative to the log's. It rejects anything but copies of
// logs, because the recovery moves and deletes their files.
func (cfg Config) listSurvivors() (logs []string, err error) {
	root := filepath.Join(cfg.Dir, survivorsDir)
	info, err := os.Lstat(root)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err == nil && !info.IsDir() {
		err = fmt.Errorf("%s is a file or a link: want a directory with copies", root)
	}
	if err != nil {
		return nil, err
	}

	files, err := os.ReadDir(root)
	if err != nil {
		return nil, err
	}
	for _, f := range files {
		dir := filepath.Join(root, f.Name())
		if !f.IsDir() || !Exists(dir) {
			return nil, fmt.Errorf("%s: want a copy of a voter's data_dir, with its shard directories and no link", dir)
		}
		if r, err := readRecovery(dir); err != nil || r != nil {
			return nil, errors.Join(fmt.Errorf("%s has an interrupted recovery: finish it on that node", dir), err)
		}
		if err := checkMovable(dir, cfg.Dir); err != nil {
			return nil, fmt.Errorf("%s: want a writable copy on the same file system, not a mount: %w", dir, err)
		}
		logs = append(logs, filepath.Join(survivorsDir, f.Name()))
	}
	return logs, nil
}

// checkMovable returns an error if files cannot be renamed from one directory to another.
func checkMovable(from, to string) error {
	from, to = filepath.Join(from, "probe"), filepath.Join(to, "probe")
	if err := os.WriteFile(from, nil, 0o600); err != nil {
		return err
	}
	if err := os.Rename(from, to); err != nil {
		return errors.Join(err, os.Remove(from))
	}
	return os.Remove(to)
}

// verify is inspect for a copy that may be damaged, and reads all its files. Despite damage, it fills in what the state
// says if that can be opened.
func (cfg Config) verify(ctx context.Context, c *candidate, number int) error {
	dir := filepath.Join(cfg.Dir, c.dir)
	stateConfig, err := cfg.stateConfig(dir)
	if err != nil {
		return err
	}

	meta, err := engine.Verify(ctx, stateConfig)
	if err := cmp.Or(c.setMeta(meta, number), err, checkRaftExists(dir)); err != nil {
		return err
	}
	return cfg.inspect(c, number)
}

// inspect fills in a candidate from its files, and checks that the files belong to the given shard.
func (cfg Config) inspect(c *candidate, number int) (err error) {
	dir := filepath.Join(cfg.Dir, c.dir)
	if err := makeDir(filepath.Join(dir, "raft")); err != nil {
		return err
	}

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
	snapshots, err := openSnapshots(vfs.Default, filepath.Join(dir, "snapshots"), st, log, cfg.Logger)
	if err != nil {
		return err
	}

	meta, err := st.Meta()
	if err != nil {
		return err
	}
	if err := c.setMeta(meta, number); err != nil {
		return err
	}

	if mark := snapshots.mark; mark != nil {
		c.last = Position{Term: mark.Meta.Term, Index: mark.Meta.Index}
	}
	last, err := log.LastIndex()
	if err != nil {
		return err
	}
	if last > c.last.Index {
		var entry raft.Log
		if err := log.GetLog(last, &entry); err != nil {
			return err
		}
		c.last = Position{Term: entry.Term, Index: last}
	}

	if c.isBackup {
		return nil
	}
	c.term, err = log.GetUint64(currentTerm)
	return err
}

// gather moves the chosen copy of each shard into place, after which the log holds all shards. It continues an
// interrupted call.
func (r *recovery) gather(dir string) error {
	if err := r.keepDamaged(dir); err != nil {
		return err
	}

	for number, source := range r.Sources {
		from, to := filepath.Join(dir, source), filepath.Join(dir, shardDir(number))
		if _, err := os.Stat(from); err == nil && from != to {
			if err := os.RemoveAll(to); err != nil {
				return err
			}
			if err := os.Rename(from, to); err != nil {
				return err
			}
		} else if _, err := os.Stat(to); err != nil {
			return fmt.Errorf("%s was removed during the recovery: put it back: %w", from, err)
		}

		if err := makeDir(filepath.Join(to, "raft")); err != nil {
			return err
		}
	}

	if err := atomicfile.SyncDir(dir); err != nil {
		return err
	}
	return errors.Join(os.RemoveAll(filepath.Join(dir, restoreFolder)), os.RemoveAll(filepath.Join(dir, manifestFile)))
}
