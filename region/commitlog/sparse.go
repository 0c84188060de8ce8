package commitlog

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/parley-chat/parley/internal/util/atomicfile"
	"github.com/parley-chat/parley/region/internal/disk"
)

// manifestFile is the file in the directory of a sparse log that has its manifest.
const manifestFile = "shards.json"

// manifest describes a sparse log: one that may hold any subset of its region's shards.
//
// A shard is listed after its directory is complete, and unlisted before its directory is deleted. So a directory that
// isn't listed is left over from a crash, and a listed shard without a directory was lost.
type manifest struct {
	ID     LogID `json:"id"`
	Shards int   `json:"shards"` // in the region
	Held   []int `json:"held"`   // ascending
}

var (
	// errNotAdmitted means that Peers.Bootstrap returned a plan without an admission for a shard of a sparse log.
	errNotAdmitted = errors.New("the shard's leader has not admitted this voter")
	// errLost means that files of a shard that the manifest lists are missing.
	errLost = errors.New("the shard's files are missing")
)

// IsSparse reports whether a directory has a sparse log.
func IsSparse(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, manifestFile))
	return err == nil
}

// readManifest returns the manifest in a directory, or nil if the directory has no sparse log.
func readManifest(dir string) (*manifest, error) {
	name := filepath.Join(dir, manifestFile)
	data, err := os.ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}

	m := &manifest{}
	if err = disk.UnmarshalChecked(data, m); err == nil {
		err = m.check()
	}
	if err != nil {
		return nil, disk.Damaged(name, err)
	}
	return m, nil
}

func (m *manifest) check() error {
	if m.ID.FirstOrigin == "" {
		return errors.New("id: empty, want the identity of the region's commit log")
	}
	if err := checkShardCount(m.Shards); err != nil {
		return err
	}
	for _, number := range m.Held {
		if err := checkShardNumber(number, m.Shards); err != nil {
			return err
		}
	}
	return nil
}

func checkShardNumber(number, shards int) error {
	if number < 0 || number >= shards {
		return fmt.Errorf("shard: %d, want 0 to %d", number, shards-1)
	}
	return nil
}

// CreateSparse creates a log without shards in a directory that has no log, for a node that joins a region whose log
// has the identity id and a number of shards. It does not contact other voters.
func CreateSparse(ctx context.Context, cfg Config, id LogID, shards int) (*Log, error) {
	return openWith(ctx, cfg, func(l *Log) error {
		if Exists(cfg.Dir) {
			return fmt.Errorf("%s already contains a commit log", cfg.Dir)
		}
		l.setCount(shards)
		return l.becomeSparse(&manifest{ID: id, Shards: shards})
	})
}

// IsSparse reports whether the log may hold a subset of the shards.
func (l *Log) IsSparse() bool { return l.manifest.Load() != nil }

// MakeSparse lets the log hold a subset of the shards. It is idempotent and irreversible. It returns ErrUnavailable
// until the log knows its identity.
func (l *Log) MakeSparse() error {
	if l.IsSparse() {
		return nil
	}

	l.changing[0].Lock()
	defer l.changing[0].Unlock()
	if l.IsSparse() {
		return nil
	}

	m := &manifest{ID: l.ID(), Shards: l.count}
	if m.ID.FirstOrigin == "" || l.closed.Err() != nil {
		return fmt.Errorf("%w: this voter is closed, or has not received shard 0 yet", ErrUnavailable)
	}
	for _, s := range l.Shards() {
		m.Held = append(m.Held, s.number)
	}
	return l.becomeSparse(m)
}

// becomeSparse writes the first manifest, and marks the owner.
func (l *Log) becomeSparse(m *manifest) error {
	if err := m.check(); err != nil {
		return err
	}
	if err := m.write(l.cfg.Dir); err != nil {
		return err
	}
	if err := writeOwner(l.cfg, true); err != nil {
		return err
	}
	l.manifest.Store(m)
	return nil
}

func (m *manifest) write(dir string) error {
	data, err := disk.MarshalChecked(m)
	if err != nil {
		return err
	}
	return writeFile(filepath.Join(dir, manifestFile), append(data, '\n'))
}

// openSparse opens the shards that the manifest lists, and deletes the leftovers of unlisted shards. It does not wait
// for other voters, so that a lost shard whose leader is unavailable doesn't hold up the rest.
func (l *Log) openSparse(ctx context.Context, m *manifest) error {
	if l.cfg.Peers == nil {
		return fmt.Errorf("%s is from a region with placed shards: want the gossip settings of that region", l.cfg.Dir)
	}
	if err := l.cfg.Peers.CheckCurrent(m.ID); err != nil {
		return err
	}

	if err := writeOwner(l.cfg, true); err != nil { // a crash may have interrupted becomeSparse
		return err
	}
	l.setCount(m.Shards)
	l.manifest.Store(m)

	for number := range m.Shards {
		var err error
		if slices.Contains(m.Held, number) {
			err = l.startShard(ctx, number)
		} else {
			err = l.deleteFiles(number)
		}
		if errors.Is(err, errLost) {
			l.cfg.Logger.Error("this voter lost its copy of a shard: it has no vote there until it has a new one",
				"shard", number)
			continue
		}
		if err != nil {
			return fmt.Errorf("commit log shard %d: %w", number, err)
		}
	}
	return nil
}

// hasShardFiles reports whether a shard's directory contains both Raft's log and the state. Errors other than a missing
// file are ignored here, and surface when the shard is opened.
func hasShardFiles(dir string) bool {
	for _, name := range []string{"raft", "state"} {
		files, err := os.ReadDir(filepath.Join(dir, name))
		if len(files) == 0 && (err == nil || errors.Is(err, fs.ErrNotExist)) {
			return false
		}
	}
	return true
}

// startShard opens a shard of a sparse log, adds it to the manifest, and makes it visible to readers.
func (l *Log) startShard(ctx context.Context, number int) error {
	cfg := l.cfg
	cfg.isSparse = true
	cfg.isOwnerKnown = true
	cfg.mustExist = slices.Contains(l.manifest.Load().Held, number)
	if cfg.mustExist && !hasShardFiles(filepath.Join(cfg.Dir, shardDir(number))) {
		return errLost
	}

	s, err := openShard(ctx, cfg, number, l.count)
	if err != nil {
		return err
	}
	if err := l.setHeld(number, true); err != nil {
		return errors.Join(err, s.close())
	}
	l.setShard(number, s)
	return nil
}

// Lost returns the shards whose files were missing when the log was opened, and that have not been added or dropped
// since.
func (l *Log) Lost() []int {
	m := l.manifest.Load()
	if m == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(m.Held), func(number int) bool { return l.Shard(number) != nil })
}

// AddShard adds an empty replica of a shard to a sparse log, which the shard's leader then fills. It does nothing if
// the log holds the shard.
//
// The voter may have had the shard before and voted in it, so Peers.Bootstrap must return the leader's admission, which
// leaves the voter without a vote until it has caught up. AddShard waits for that as long as Bootstrap does.
func (l *Log) AddShard(ctx context.Context, number int) error {
	if !l.IsSparse() && l.Shard(number) != nil {
		return nil
	}

	return l.changeShard(number, func() error {
		if l.Shard(number) != nil {
			return nil
		}
		if l.cfg.Peers == nil {
			return errNotAdmitted
		}

		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		defer context.AfterFunc(l.closed, cancel)()

		if err := l.forget(number); err != nil {
			return err
		}
		if err := l.startShard(ctx, number); err != nil {
			return errors.Join(err, l.forget(number))
		}
		return nil
	})
}

// DropShard closes a shard and deletes its files, after it has made the log sparse. The shard's readers get
// ErrUnavailable. The caller must know that this voter's removal from the shard is committed. DropShard is idempotent;
// after an error, the next call or the next start deletes what is left.
func (l *Log) DropShard(number int) error {
	if err := l.MakeSparse(); err != nil {
		return err
	}

	return l.changeShard(number, func() error {
		if err := l.setHeld(number, false); err != nil {
			return err
		}

		if s := l.Shard(number); s != nil {
			l.setShard(number, nil)
			if err := s.close(); err != nil {
				s.log.Warn("cannot close a dropped shard cleanly", "err", err)
			}
		}
		return l.deleteFiles(number)
	})
}

// changeShard calls change while no other call adds or drops the same shard, and the log stays open.
func (l *Log) changeShard(number int, change func() error) error {
	if err := checkShardNumber(number, l.count); err != nil {
		return err
	}

	l.changing[number].Lock()
	defer l.changing[number].Unlock()
	if l.closed.Err() != nil {
		return ErrUnavailable
	}

	if err := change(); err != nil {
		return fmt.Errorf("commit log shard %d: %w", number, err)
	}
	return nil
}

// setHeld durably lists or unlists a shard in the manifest.
func (l *Log) setHeld(number int, isHeld bool) error {
	l.writing.Lock()
	defer l.writing.Unlock()
	m := *l.manifest.Load()
	if slices.Contains(m.Held, number) == isHeld {
		return nil
	}

	m.Held = slices.DeleteFunc(slices.Clone(m.Held), func(n int) bool { return n == number })
	if isHeld {
		m.Held = append(m.Held, number)
		slices.Sort(m.Held)
	}

	if err := m.write(l.cfg.Dir); err != nil {
		return err
	}
	l.manifest.Store(&m)
	return nil
}

// forget unlists a shard that is not open, and deletes its files.
func (l *Log) forget(number int) error {
	if err := l.setHeld(number, false); err != nil {
		return err
	}
	return l.deleteFiles(number)
}

// deleteFiles deletes the directory of a shard that is neither listed nor open.
func (l *Log) deleteFiles(number int) error {
	l.cfg.faults.started[number].Store(nil)
	dir := filepath.Join(l.cfg.Dir, shardDir(number))
	if _, err := os.Lstat(dir); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err := os.RemoveAll(dir); err != nil {
		return err
	}

	l.cfg.disk.ReportResult(dir+" state", nil) // a write that failed there is never retried
	l.cfg.disk.ReportResult(dir+" raft", nil)
	return atomicfile.SyncDir(l.cfg.Dir)
}
