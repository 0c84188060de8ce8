package commitlog

import (
	"context"
	"errors"
	"io/fs"
	"math"
	"os"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/parley-chat/parley/internal/util/atomicfile"
	"github.com/parley-chat/parley/region/commitlog/internal/raftlog"
	"github.com/parley-chat/parley/region/internal/disk"
)

// A recovered shard is the source of all later replicas and backups, and a damaged state can't be copied. So a recovery
// prefers an intact copy to a more complete one that is damaged. It reports such a copy, and doesn't delete it.
//
// A recovery replaces Raft's files anyway. If only those are damaged, the copy counts as intact up to the first damaged
// entry that its state needs.

// unknownEnd is the end of a Raft log whose damage hides how many entries it had.
var unknownEnd = Position{Term: math.MaxUint64, Index: math.MaxUint64}

func (c *candidate) isDamaged() bool { return c.damage != nil }

func (c *candidate) hasDamagedState() bool { return c.isDamaged() && !c.isSalvageable }

// mayBeAheadOf reports whether a damaged copy may have entries that another copy lacks.
func (c *candidate) mayBeAheadOf(other *candidate) bool {
	if c.id.FirstOrigin != "" && c.id != other.id {
		return c.id.BootstrappedAt > other.id.BootstrappedAt
	}
	return c.had.Compare(other.last) > 0 || c.applied > other.lastIndex()
}

// assess fills in a candidate from a voter's files, which may be damaged.
func (cfg Config) assess(ctx context.Context, c *candidate, number int) error {
	dir := filepath.Join(cfg.Dir, c.dir)
	files, err := os.ReadDir(dir)
	switch {
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return err
	case len(files) == 0:
		cfg.Logger.Warn("ignoring a copy of a shard whose files are missing", "shard", number, "from", c.dir)
		return nil
	case hasShardFiles(dir):
		cfg.Logger.Info("verifying a copy of a shard", "shard", number, "from", c.dir)
		err = cfg.verify(ctx, c, number)
	default:
		err = disk.Damaged(dir, errors.New("its Raft log or its state is missing"))
	}
	c.damage = disk.DamageOf(err)
	if c.damage == nil {
		return err
	}

	cfg.Logger.Warn("a copy of a shard is damaged", "shard", number, "from", c.dir, "err", c.damage)
	c.isSalvageable = isRaftDamage(c.damage, dir) // verify reports damage to the state first
	return c.readRemains(dir)
}

// readRemains sets the positions of the damaged copy in dir. last is where a replay of its log would stop.
func (c *candidate) readRemains(dir string) error {
	remains, err := raftlog.Salvage(filepath.Join(dir, "raft"))
	if err != nil {
		return err
	}
	if mark, _ := readMark(vfs.Default, filepath.Join(dir, "snapshots")); mark != nil { // it may be what is damaged
		c.last = Position{Term: mark.Meta.Term, Index: mark.Meta.Index}
	}

	c.had = c.last
	for _, entry := range remains.Entries {
		if entry.Index <= c.had.Index {
			continue
		}
		c.had = Position{Term: entry.Term, Index: entry.Index}
		if entry.Index <= c.lastIndex()+1 {
			c.last = c.had
		}
	}

	c.term = c.had.Term
	if remains.Last > c.had.Index {
		c.had = unknownEnd // the lost entries may be of any later term
	}
	return nil
}

// planDamaged reports and records what the choice of a shard's copy means for its damaged copies.
func (cfg Config) planDamaged(r *recovery, number int, chosen *candidate, all []*candidate) {
	log := cfg.Logger.With("shard", number)
	for _, c := range all {
		switch {
		case !c.isDamaged():
		case c == chosen && c.isSalvageable: // salvage reports any loss, and keeps Raft's files
		case c == chosen:
			log.Error("no copy of a shard is intact: using a damaged one", "from", c.dir, "err", c.damage)
			file, _ := filepath.Rel(filepath.Join(cfg.Dir, c.dir), c.damage.File) // it is in that folder
			r.DamagedFiles = append(r.DamagedFiles, filepath.Join(shardDir(number), file))
		case c.mayBeAheadOf(chosen):
			var last any = max(c.had.Index, c.applied)
			if c.had == unknownEnd {
				last = "unknown"
			}
			log.Error("a damaged copy of a shard may have entries that the recovery lacks",
				"from", c.dir, "last_entry", last, "recovered_up_to", chosen.lastIndex(),
				"kept_in", filepath.Join(cfg.Dir, r.KeptIn), "err", c.damage)
			r.Kept = append(r.Kept, c.dir)
		case chosen.hasDamagedState(): // this copy may have the part that is damaged there
			r.Kept = append(r.Kept, c.dir)
		}
	}
}

// keepDamaged moves the copies in Kept out of the recovery's way. It continues an interrupted call.
func (r *recovery) keepDamaged(dir string) error {
	for _, kept := range r.Kept {
		from, to := filepath.Join(dir, kept), filepath.Join(dir, r.KeptIn, kept)
		if err := makeDir(filepath.Dir(to)); err != nil {
			return err
		}
		if err := os.Rename(from, to); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if err := atomicfile.SyncDir(filepath.Dir(to)); err != nil {
			return err
		}
	}

	if len(r.Kept) == 0 {
		return nil
	}
	r.Kept = nil // chosen copies are about to take their places
	return r.write(dir)
}
